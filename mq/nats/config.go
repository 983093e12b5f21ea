// SPDX-License-Identifier: MIT

package nats

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
	"github.com/troupe-go/troupe/mq/nats/internal/connect"
)

// Config configures a Bridge. It must be the same on all nodes.
type Config struct {
	// Servers has the URLs of NATS servers with JetStream, such as "nats://user:password@10.0.0.5:4222". It is required.
	Servers []string
	// TLS is for the connections to Servers. It is optional.
	TLS *tls.Config
	// Name is the first token of all subjects, and the name of the stream of messages. The stream of events is
	// NAME_events. It has at most 40 characters from a-z, A-Z, 0-9, '-' and '_', and defaults to "game".
	Name string
	// Replicas is the number of copies of a new stream, at most 5. It defaults to 3 on a NATS cluster, and otherwise to 1.
	Replicas int
	// Programs lists the external programs by name.
	Programs map[string]Program
}

// Program lists what an external program sends and receives.
type Program struct {
	// Kinds lists the kinds of actors that the program may send messages to.
	Kinds []string
	// Events lists the names of the events that the program receives, from the time when they are
	// listed. The stream NAME_events has a pull consumer of the program's name, which its processes share.
	Events []string
}

// withDefaults does not require Servers.
func (c Config) withDefaults() (_ Config, err error) {
	const maxName, maxProgram, maxReplicas = 40, 255, 5
	bad := func(field string, err error) (Config, error) {
		return c, fmt.Errorf("%w: nats.Config.%s: %w", queue.ErrConfig, field, err)
	}
	c.Name = cmp.Or(c.Name, natsmsg.DefaultName)
	if err := queue.CheckWord(c.Name, maxName); err != nil {
		return bad("Name", err)
	}
	if c.Servers, err = connect.Normalize(c.Servers); err != nil {
		return bad("Servers", err)
	}
	if c.Replicas < 0 || c.Replicas > maxReplicas {
		return bad("Replicas", fmt.Errorf("%d: want 1 to %d", c.Replicas, maxReplicas))
	}
	for name, p := range c.Programs {
		err := queue.CheckWord(name, maxProgram)
		for _, event := range p.Events {
			err = cmp.Or(err, queue.CheckWord(event, troupe.MaxEventName))
		}
		if err != nil {
			return bad("Programs", err)
		}
	}
	return c, nil
}

// events returns the events that any program receives.
func (c *Config) events() (names []string) {
	for _, p := range c.Programs {
		names = append(names, p.Events...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
