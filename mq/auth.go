// SPDX-License-Identifier: MIT

// Authentication and access rules of the embedded NATS servers.

package mq

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"slices"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/troupe-go/troupe/transport"
)

// The permissions at the embedded servers, by client certificate:
//
//	a voter                        all, and it may run a server
//	another node                   all, or none if gate is its only role
//	a program of Config.Programs   those in its Program
//
// Without certificates, the servers listen only on loopback, and every
// connection has all permissions.

// roleVoter and roleGate are roles in certificates of nodes.
const (
	roleVoter = "voter"
	roleGate  = "gate"
)

// authenticator authenticates the clients of an embedded server.
type authenticator struct {
	credentials *transport.Credentials
	programs    map[string]Program
	server      *server.Server
}

// systemUser is the user name with which an in-process connection manages the
// servers.
const systemUser = "system"

// Check implements server.Authentication.
func (d *authenticator) Check(c server.ClientAuthentication) bool {
	address := c.RemoteAddress()
	if address == nil { // the connection has closed
		return false
	}
	if address.Network() == "pipe" { // this process
		if c.GetOpts().Username == systemUser {
			c.RegisterUser(&server.User{Username: systemUser, Account: d.server.SystemAccount()})
		}
		return true
	}
	if d.credentials == nil {
		return true
	}
	state := c.GetTLSConnectionState()
	if state == nil || len(state.PeerCertificates) == 0 {
		return false
	}
	leaf := state.PeerCertificates[0]
	if id, err := transport.IdentityOf(leaf); err == nil {
		return !slices.Equal(id.Roles, []string{roleGate})
	}
	name := leaf.Subject.CommonName
	if _, ok := d.programs[name]; !ok {
		return false
	}
	account, err := d.server.LookupAccount(accountOf(name))
	if err == nil {
		c.RegisterUser(&server.User{Username: name, Account: account})
	}
	return err == nil
}

// accountOf returns the name of a program's account at the servers.
func accountOf(program string) string { return "program." + program }

// open gives each program a NATS account of its own. The program can reach only
// the subjects that are shared with that account, and cannot use any other as a
// reply subject.
func (d *authenticator) open(name string) error {
	all := d.server.GlobalAccount()
	for program, may := range d.programs {
		account, _ := d.server.LookupOrRegisterAccount(accountOf(program))
		share := func(subject string, answers server.ServiceRespType) error {
			if err := all.AddServiceExportWithResponse(subject, answers, []*server.Account{account}); err != nil {
				return fmt.Errorf("mq: share %s with %s: %w", subject, program, err)
			}
			if err := account.AddServiceImport(all, subject, subject); err != nil {
				return fmt.Errorf("mq: share %s with %s: %w", subject, program, err)
			}
			return nil
		}
		for _, subject := range may.sends(name, program) {
			if err := share(subject, server.Singleton); err != nil {
				return err
			}
		}
		if len(may.Events) == 0 {
			continue
		}
		consumer := name + eventsSuffix + "." + part(program)
		for subject, answers := range map[string]server.ServiceRespType{
			"$JS.API.CONSUMER.INFO." + consumer: server.Singleton, "$JS.API.CONSUMER.MSG.NEXT." + consumer: server.Streamed, "$JS.ACK." + consumer + ".>": server.Singleton,
		} {
			if err := share(subject, answers); err != nil {
				return err
			}
		}
	}
	return nil
}

// sends returns the subjects to which a program may publish.
func (p *Program) sends(name, program string) []string {
	own := name + "." + part(program) + ".*."
	subjects := []string{own + "event.*"}
	for _, kind := range p.Kinds {
		subjects = append(subjects, own+"to."+part(kind)+".*.*")
	}
	return subjects
}

// forServer returns the TLS configuration for a node's connection to a server,
// and for both ends of a route between servers. It requires the peer to be a
// voter. forClients is for the server's end of a client connection.
func forServer(c *transport.Credentials) *tls.Config {
	return c.TLS(func(leaf *x509.Certificate) error {
		id, err := transport.IdentityOf(leaf)
		if err == nil && !id.HasRole(roleVoter) {
			err = fmt.Errorf("%w: %s is no voter, and has no server", transport.ErrIdentity, id.NodeID)
		}
		return err
	})
}

func forClients(c *transport.Credentials) *tls.Config {
	return c.TLS(func(*x509.Certificate) error { return nil }) // authenticator decides
}
