// SPDX-License-Identifier: MIT

// Replicas that are not read-only, which is the default. Their primary never gets what is written to them.
//
// A server is a replica while one of its replication threads runs, also one that waits for its source. STOP REPLICA
// is therefore enough for a promotion, as in the manuals of both servers.

package mysql

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// allowReplicaParam is the DSN parameter for a primary that also replicates from another server.
const allowReplicaParam = "allow_replica"

var errReplica = fmt.Errorf("the database server is a replica, %w; to promote it, run STOP REPLICA and RESET REPLICA ALL; "+
	"if it is a primary that also replicates, add %s=true to the URL", errNotPrimary, allowReplicaParam)

// isReplica reports whether the server copies the store's database from a server that does not copy it back.
func (s *session) isReplica(ctx context.Context) (bool, error) {
	query := "SHOW REPLICA STATUS" // it omits the channels of group replication
	if s.server.isMariaDB {
		query = "SHOW ALL SLAVES STATUS"
	}
	channels, err := s.show(ctx, query)
	if number(err) == errPrivilegeNeeded {
		return s.appliesRelayLog(ctx)
	}
	if err != nil {
		return false, ignoreUnsupported(err)
	}
	for _, c := range channels {
		if !c.isRunning() || !c.copies(s.backend.cfg.DBName) {
			continue
		}
		mutual, err := s.isSourceOf(ctx, c.get("Source_Server_Id", "Master_Server_Id"))
		if err != nil || !mutual {
			return true, err
		}
	}
	return false, nil
}

// isRunning is for a row of the replication status.
func (r resultRow) isRunning() bool {
	threads := []string{r.get("Replica_IO_Running", "Slave_IO_Running"), r.get("Replica_SQL_Running", "Slave_SQL_Running")}
	return slices.ContainsFunc(threads, func(state string) bool { return state != "No" && state != "" })
}

// copies reports whether the filters in a row of the replication status let a database pass.
func (r resultRow) copies(database string) bool {
	lists := func(column string) bool {
		return slices.ContainsFunc(strings.Split(r[column], ","), func(name string) bool { return strings.EqualFold(name, database) })
	}
	if r["Replicate_Do_DB"] != "" {
		return lists("Replicate_Do_DB")
	}
	return !lists("Replicate_Ignore_DB")
}

// serverPair has the IDs of two servers, the lower first.
type serverPair [2]string

func pairOf(a, b string) serverPair { return serverPair{min(a, b), max(a, b)} }

// isSourceOf reports whether the server's own source replicates from it, or has done so earlier. Such a server must
// stay usable while the other one restarts.
func (s *session) isSourceOf(ctx context.Context, source string) (bool, error) {
	pair := pairOf(s.server.id, source)
	if _, known := s.backend.mutual.Load(pair); known {
		return true, nil
	}
	if source == "0" { // the server has not reached its source since its start
		return false, nil
	}
	query := "SHOW REPLICAS"
	if s.server.isMariaDB {
		query = "SHOW SLAVE HOSTS"
	}
	replicas, err := s.show(ctx, query)
	if !slices.ContainsFunc(replicas, func(r resultRow) bool { return r.get("Server_Id", "Server_id") == source }) {
		return false, ignoreUnsupported(err)
	}
	s.backend.mutual.Store(pair, true)
	return true, nil
}

// selectPositionReached is NULL unless the server applies a relay log. SOURCE_POS_WAIT needs no privilege, but the name of
// the source's binary log. The query tries the server's own name and the two common ones.
const selectPositionReached = "SELECT COALESCE(" +
	"SOURCE_POS_WAIT(CONCAT(SUBSTRING_INDEX(@@global.log_bin_basename, '/', -1), '.0'), 0, 0.001), " +
	"SOURCE_POS_WAIT('binlog.0', 0, 0.001), SOURCE_POS_WAIT('mysql-bin.0', 0, 0.001)) IS NOT NULL AS Value"

// appliesRelayLog is isReplica for a user who may not see the replication status.
func (s *session) appliesRelayLog(ctx context.Context) (bool, error) {
	query := selectPositionReached
	if s.server.isMariaDB {
		query = `SHOW GLOBAL STATUS LIKE 'Slaves\_running'`
	}
	rows, err := s.show(ctx, query)
	if number(err) == errSeveralChannels { // Percona XtraDB Cluster has a channel of its own
		inGroup, err := s.isInGroup(ctx)
		return !inGroup, err
	}
	return len(rows) > 0 && rows[0]["Value"] != "0", ignoreUnsupported(err)
}

// isInGroup reports whether the server belongs to a Galera cluster or a replication group. Those can have several primaries.
func (s *session) isInGroup(ctx context.Context) (bool, error) {
	rows, err := s.show(ctx, "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('wsrep_on', 'group_replication_group_name')")
	return slices.ContainsFunc(rows, func(r resultRow) bool { return r["Value"] != "" && r["Value"] != "OFF" }), ignoreUnsupported(err)
}
