// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

// The server's error numbers that have a meaning of their own here.
const (
	errBadField           = 1054
	errSyntax             = 1064
	errUnknown            = 1105
	errTableDenied        = 1142
	errNoSuchTable        = 1146
	errUnknownVariable    = 1193
	errLockTimeout        = 1205
	errDeadlock           = 1213
	errPrivilegeNeeded    = 1227
	errUnknownStatement   = 1243
	errTooManyStatements  = 1461
	errNeedReprepare      = 1615
	errOnlineLogFull      = 1799
	errUnknownAlgorithm   = 1800
	errNotInstant         = 1845
	errNotInstantBecause  = 1846
	errSeveralChannels    = 3079
	errInsecureTransport  = 3159
	errNowait             = 3572
	errTooManyRowVersions = 4092
)

// transient lists the transient errors of MySQL and MariaDB. The same write may
// succeed later, or on another server.
var transient = map[uint16]bool{
	// The connection or login is refused.
	1040:                 true, // too many connections
	1044:                 true, // access denied to the database; to a table it is 1142
	1045:                 true, // access denied
	1049:                 true, // unknown database
	1129:                 true, // host is blocked
	1130:                 true, // host is not allowed to connect
	1203:                 true, // too many connections of this user
	1226:                 true, // a limit of this user
	errInsecureTransport: true,
	1698:                 true, // access denied without a password
	1862:                 true, // the password has expired
	3118:                 true, // account is locked
	4151:                 true, // the same in MariaDB

	// The server is shutting down, or is not the primary.
	1047: true, // Galera: not ready
	1053: true, // shutdown
	1290: true, // read_only
	1792: true, // read-only transaction
	1836: true, // read-only mode

	// The server is out of resources.
	1021: true, // disk full
	1026: true, // error on write
	1037: true, // out of memory
	1038: true, // out of sort memory
	1041: true, // out of resources
	1114: true, // the table is full: the disk is
	1206: true, // out of memory for locks
	1637: true, // too many transactions

	// The transaction has a conflict or was interrupted, or the connection has
	// failed.
	1020:             true, // record has changed
	1158:             true, // network: read
	1159:             true, // network: read timeout
	1160:             true, // network: write
	1161:             true, // network: write timeout
	1180:             true, // error during COMMIT
	errDeadlock:      true,
	1297:             true, // a temporary error of the storage engine
	1317:             true, // interrupted
	1412:             true, // the table has been altered
	1598:             true, // the binary log is not there
	1927:             true, // connection killed
	1969:             true, // max_statement_time
	3024:             true, // max_execution_time
	3100:             true, // group replication: a hook has failed
	3101:             true, // group replication: rolled back
	4031:             true, // disconnected for inactivity
	errNeedReprepare: true, errTooManyStatements: true, errUnknownStatement: true,

	// A part of a distributed server has failed, or has a conflict.
	8002: true, // TiDB: a conflict after SELECT FOR UPDATE
	8005: true, // TiDB: a write conflict
	8022: true, // TiDB: the commit was rolled back
	8027: true, // TiDB: the schema is out of date
	8028: true, // TiDB: the schema has changed
	9001: true, // TiDB: a timeout of the placement driver
	9002: true, // TiDB: a timeout of a storage node
	9003: true, // TiDB: a storage node is busy
	9004: true, // TiDB: a timeout while resolving a lock
	9005: true, // TiDB: a region is unavailable
	9006: true, // TiDB: the snapshot has been collected
	9007: true, // TiDB: a write conflict in a storage node
	9008: true, // TiDB: too many requests to a storage node
	9010: true, // TiDB: a region has a new leader
	9011: true, // TiDB: the new leader is not ready
}

// isTransient also knows the errors without a number of their own: an undetermined commit in TiDB, and an unavailable
// tablet in Vitess. MySQL uses that number for permanent errors.
func isTransient(err error) bool {
	if number(err) == errUnknown {
		return strings.Contains(err.Error(), "undetermined") || strings.Contains(err.Error(), "tablet")
	}
	return transient[number(err)]
}

func number(err error) uint16 {
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
		return e.Number
	}
	return 0
}

// classify maps a server error to the errors of package orm. An error that is
// not known to be transient counts as permanent. That is the cheaper mistake:
// it delays one document until its next flush, while retrying a permanent error
// would block the whole batch.
func classify(err error) error {
	n := number(err)
	switch {
	case n == errNoSuchTable || n == errBadField:
		return fmt.Errorf("%w: %w", orm.ErrSchema, err)
	case n == errLockTimeout || n == errNowait: // MariaDB answers NOWAIT with the former
		return fmt.Errorf("%w: %w", orm.ErrLocked, err)
	case n == errTableDenied:
		return fmt.Errorf("%w: %w; %w", orm.ErrRefused, err, identity.ErrForbidden)
	case errors.Is(err, mysql.ErrPktTooLarge), n != 0 && !isTransient(err):
		return fmt.Errorf("%w: %w", orm.ErrRefused, err)
	}
	return err
}

// isRefusal reports whether a connection has failed because the server or the account has too many. A TCP proxy
// closes it, as it also does in an outage, but the open connections still work.
func (b *backend) isRefusal(ctx context.Context, err error) bool {
	switch number(err) {
	case 1040, 1203: // see transient
		return true
	case 1226: // an account also has limits per hour
		return strings.Contains(err.Error(), "max_user_connections")
	}
	return errors.Is(err, mysql.ErrInvalidConn) && b.watch.Responds(ctx)
}

// retry reports a deadlock, which rolls the whole transaction back.
func retry(err error) bool { return number(err) == errDeadlock }

func readOnly(err error) bool {
	n := number(err)
	return n == 1290 || n == 1792 || n == 1836 // see transient
}

// connectError adds a remedy to the errors that the parameters of a URL cause.
func connectError(err error) error {
	var authority x509.UnknownAuthorityError
	var name x509.HostnameError
	switch n := number(err); {
	case n == errUnknownVariable || n == errSyntax:
		return fmt.Errorf("%w; remove that parameter from the URL: unknown parameters are set as server variables", err)
	case n == errInsecureTransport:
		return fmt.Errorf("%w; the server requires TLS: add ssl-mode=VERIFY_IDENTITY to the URL, and ssl-ca=FILE for a private CA", err)
	case errors.Is(err, mysql.ErrNoTLS):
		return fmt.Errorf("%w; turn TLS on in the server, or change ssl-mode or tls in the URL", err)
	case errors.As(err, &authority):
		return fmt.Errorf("%w; set ssl-ca in the URL to the PEM file of the server's CA", err)
	case errors.As(err, &name):
		return fmt.Errorf("%w; use the host name in the certificate, or ssl-mode=VERIFY_CA with ssl-ca", err)
	case errors.Is(err, mysql.ErrInvalidConn):
		return fmt.Errorf("the server closed the connection during the MySQL handshake: %w", err)
	}
	return err
}
