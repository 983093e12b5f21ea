// SPDX-License-Identifier: MIT

package mq

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/ballast"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/transport"
)

// ErrConfig means that a Config value or a name is invalid. The text names it.
var ErrConfig = errors.New("mq: bad configuration")

// Config configures a Queue. It must be the same on all nodes, except DataDir and Credentials. The zero value of a
// field is its default.
type Config struct {
	// Name is the prefix of all subjects and stream names: at most 40 characters from a-z, A-Z, 0-9, '-'
	// and '_'. Defaults to "game".
	Name string
	// Servers are addresses of your own NATS servers, 2.11.7 or newer with JetStream, such as
	// "nats://10.0.0.5:4222". Defaults to none: embedded servers.
	Servers []string
	// DataDir is where this node's server keeps its files. Required without Servers.
	DataDir string
	// RoutePort and ClientPort are the offsets of an embedded server's ports from its node's port.
	// RoutePort is for the other servers, ClientPort for programs and nodes without a server. They
	// default to 100 and 200. A standalone node listens on neither.
	RoutePort, ClientPort int
	// Credentials are those of the node, see troupe.ClusterConfig. They secure the connections
	// between nodes and their servers; without them, servers of a cluster are on loopback
	// addresses only.
	Credentials *transport.Credentials
	// Programs lists the external programs that may connect to the embedded servers, by the common
	// name of their certificates. See certs.CA.IssueProgram. Without Credentials, every process on
	// the same machine has full access.
	Programs map[string]Program
	// TLS is for connections to Servers.
	TLS *tls.Config
	// Replicas is the number of copies on Servers, at most 5. Defaults to 3 on a NATS cluster and to 1
	// on a single server.
	Replicas int
	// ServersSync declares that Servers have jetstream.sync_interval set to always, which a client
	// cannot verify. Without it and without SyncLater, Join logs a warning.
	ServersSync bool

	// SyncLater lets embedded servers acknowledge a message when two of them have it in memory, and
	// sync within two minutes. By default they sync first. It does not configure Servers.
	SyncLater bool
	// MaxBytes bounds the main stream. When it is full, messages wait in their senders' outboxes. All
	// streams together take at most 3 times as much. Defaults to 1 GiB, but at most 1/8 of the volume
	// of DataDir. Changes of this and the other limits apply to existing streams.
	MaxBytes int64
	// Keep is how long messages stay in the main stream, and so how long duplicates are detected. It
	// defaults to 10 minutes. KeepDead is how long dead letters are kept, and defaults to 30 days.
	// KeepEvents is how long events are kept, within 1/4 of MaxBytes, and defaults to a week. Each is at
	// least a minute.
	Keep, KeepDead, KeepEvents time.Duration
	// KeepHistory is how long purged messages are kept for a database restore: compressed, and within
	// 1/2 of MaxBytes. It should exceed the age of your backups. At least a minute. Defaults to a week.
	KeepHistory time.Duration

	// Tries is how often a handler may fail before its message becomes a dead letter, with
	// pauses that double from 100 ms to 5 minutes. Defaults to 15: a quarter of an hour.
	Tries int
	// GiveUp is the age at which a message becomes a dead letter if its receiver cannot be reached
	// or activated. Defaults to a day.
	GiveUp time.Duration

	// Metrics receives measurements. Defaults to none.
	Metrics Metrics

	lookEvery      time.Duration // for tests; 0 means the constant lookEvery
	requestTimeout time.Duration // for tests; 0: apiTime
	virtualTime    bool          // omits the warning, for tests that have prepared the NATS packages for it
	// clock is set by Join.
	clock *clustertime.Clock
}

// Program lists the permissions of an external program.
type Program struct {
	// Kinds lists the kinds of actors that the program may send messages to.
	Kinds []string
	// Events lists the names of the events that the program receives, from the time when they are
	// listed. The stream NAME_events has a pull consumer of the program's name, which its processes share.
	Events []string
}

func (c Config) withDefaults() (Config, error) {
	bad := func(field, why string) (Config, error) {
		return c, fmt.Errorf("%w: Config.%s: %s", ErrConfig, field, why)
	}
	if c.Name == "" {
		c.Name = "game"
	}
	switch {
	case strings.Trim(c.Name, wordLetters) != "" || len(c.Name) > 40:
		return bad("Name", fmt.Sprintf("%q: want at most 40 letters, digits, '-' and '_'", c.Name))
	case len(c.Servers) == 0 && c.DataDir == "":
		return bad("DataDir", "is required, or Servers")
	case c.RoutePort < 0 || c.ClientPort < 0 || c.RoutePort != 0 && c.RoutePort == c.ClientPort:
		return bad("RoutePort", "RoutePort and ClientPort must be positive and different")
	case c.MaxBytes < 0:
		return bad("MaxBytes", "is negative")
	case c.Keep != 0 && c.Keep < time.Minute:
		return bad("Keep", fmt.Sprintf("%v is less than a minute", c.Keep))
	case c.KeepDead != 0 && c.KeepDead < time.Minute || c.KeepEvents != 0 && c.KeepEvents < time.Minute:
		return bad("KeepDead", "KeepDead and KeepEvents must be at least a minute")
	case c.KeepHistory != 0 && c.KeepHistory < time.Minute:
		return bad("KeepHistory", fmt.Sprintf("%v is less than a minute", c.KeepHistory))
	case c.Replicas < 0 || c.Replicas > 5 || c.Replicas > 0 && len(c.Servers) == 0:
		return bad("Replicas", "want 1 to 5, and only with Servers")
	case c.Tries < 0 || c.GiveUp < 0:
		return bad("Tries", "Tries and GiveUp must not be negative")
	}
	for name, p := range c.Programs {
		err := checkWord(name, maxConsumerName)
		for _, event := range p.Events {
			err = cmp.Or(err, checkWord(event, troupe.MaxEventName))
		}
		if err != nil {
			return bad("Programs", fmt.Sprintf("%.40q: %v", name, err))
		}
	}
	for _, d := range []struct {
		at  *time.Duration
		def time.Duration
	}{
		{&c.Keep, 10 * time.Minute},
		{&c.KeepDead, 30 * 24 * time.Hour},
		{&c.KeepEvents, 7 * 24 * time.Hour},
		{&c.KeepHistory, 7 * 24 * time.Hour},
		{&c.GiveUp, 24 * time.Hour},
	} {
		if *d.at == 0 {
			*d.at = d.def
		}
	}
	for _, n := range []struct {
		at  *int
		def int
	}{{&c.RoutePort, 100}, {&c.ClientPort, 200}, {&c.Tries, 15}} {
		if *n.at == 0 {
			*n.at = n.def
		}
	}
	if c.requestTimeout == 0 {
		c.requestTimeout = apiTime
	}
	if c.Metrics == nil {
		c.Metrics = noMetrics{}
	}
	if c.MaxBytes == 0 {
		c.MaxBytes = 1 << 30
		if c.DataDir != "" {
			if space, err := ballast.Look(c.DataDir); err == nil && space.Total > 0 {
				c.MaxBytes = min(c.MaxBytes, space.Total/8)
			}
		}
	}
	return c, nil
}
