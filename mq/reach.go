// SPDX-License-Identifier: MIT

// Whether this node reaches the queue, and the change to another server if it does not.
//
// A server that is cut off from its peers still answers pings, so its clients stay connected, but it cannot store
// or deliver. The node therefore asks the main stream's leader for a response. If that fails through the present
// server and works through another, the node connects to the other one. A node with a server of its own returns
// to that server when it has routes again.

package mq

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
)

// pingPadding makes a ping larger than the largest packet of an Ethernet with jumbo frames.
const pingPadding = 10_000

// checkReach reports to the node's serving.Monitor, and returns the result. hostErr is the error of settle.
func (q *Queue) checkReach(hostErr error) error {
	at := q.here()
	notNeeded := errors.Is(hostErr, troupe.ErrAccess) || q.node.Health().State != "running"
	if notNeeded || at.layout.From != "" { // all nodes wait for the copy
		q.reach.End(nil)
		return nil
	}
	var incomplete error
	if names := q.votersWithoutQueue(); len(names) > 0 {
		incomplete = fmt.Errorf("the program of %s has no queue", strings.Join(names, ", "))
	}
	q.problems.set(faultIncomplete, incomplete)
	if at.nc == nil {
		err := errors.Join(hostErr, errNoServer)
		q.reach.End(q.missing.excuse(err))
		return err
	}
	err := q.checkAvailable()
	q.reach.End(q.missing.excuse(err))
	if q.changeServer(at, err) {
		err = q.checkAvailable()
		q.reach.End(q.missing.excuse(err))
	}
	return err
}

var errNoServer = errors.New("the node has no connection to a server")

// checkAvailable opens the streams, also if this node has no senders, and reports a lasting failure.
func (q *Queue) checkAvailable() error {
	at := q.here()
	err := q.notConnected(at.nc)
	if err == nil {
		_, err = q.open(q.ctx)
	}
	isOnlyServer := at.server != nil && len(at.layout.Servers) <= 1
	if err == nil && !isOnlyServer {
		err = q.ping(at.nc)
	}
	f := faultUnavailable
	if err != nil && len(q.cfg.Servers) > 0 && remedyFor(err) != "" {
		f.after = refusalDelay
	}
	if len(q.votersWithoutQueue()) > 0 {
		f.remedy = faultIncomplete.remedy
	}
	if q.ctx.Err() == nil {
		q.problems.set(f, err)
	}
	return err
}

// ping returns nil if the main stream has a leader that responds through nc. It stores nothing.
//
// Pings are large until one has succeeded on the connection. If the path drops large packets later, the first large
// message stalls the connection, and the client reconnects.
func (q *Queue) ping(nc *nats.Conn) error {
	path := &pingedPath{nc, nc.Stats().Reconnects}
	padding := pingPadding
	if proven := q.pinged.Load(); proven != nil && *proven == *path {
		padding = 0
	}
	err := q.askLeader(nc, padding)
	if err != nil {
		path = nil
	}
	q.pinged.Store(path)
	return err
}

// pingedPath identifies one TCP connection of a client.
type pingedPath struct {
	nc         *nats.Conn
	reconnects uint64
}

func (q *Queue) askLeader(nc *nats.Conn, padding int) error {
	ctx, cancel := context.WithTimeout(q.ctx, q.cfg.requestTimeout)
	defer cancel()
	request := "{" + strings.Repeat(" ", padding) + "}"
	reply, err := nc.RequestWithContext(ctx, "$JS.API.STREAM.INFO."+mainStream.name(q.cfg.Name), []byte(request))
	if err != nil {
		return fmt.Errorf("%w: the stream's leader does not respond: %w", ErrNotReady, err)
	}
	var info struct {
		Error   *jetstream.APIError
		Cluster *jetstream.ClusterInfo
	}
	err = json.Unmarshal(reply.Data, &info)
	switch {
	case err != nil:
		return fmt.Errorf("%w: %w", ErrNotReady, err)
	case info.Error != nil:
		return fmt.Errorf("%w: %w", ErrNotReady, info.Error)
	case info.Cluster != nil && !hasMajority(info.Cluster):
		return fmt.Errorf("%w: the stream has no leader with a majority", ErrNotReady)
	}
	return nil
}

// followerSilence is several heartbeats of a stream's leader.
const followerSilence = 4 * time.Second

// hasMajority reports whether a stream has a leader that its followers respond to. A leader that is cut off
// keeps its role for up to 20 s.
func hasMajority(c *jetstream.ClusterInfo) bool {
	responding := 1
	for _, follower := range c.Replicas {
		everSeen := follower.Current || follower.Active > 0
		if everSeen && follower.Active < followerSilence {
			responding++
		}
	}
	return c.Leader != "" && 2*responding > len(c.Replicas)+1
}

// changeServer connects to a better server, and reports whether it has. err is the result of checkAvailable.
func (q *Queue) changeServer(at site, err error) bool {
	failedBefore := q.unavailable
	q.unavailable = err != nil
	if own, ok := at.server.(*server.Server); ok && at.addresses != "" {
		routed := unrouted(own, at.layout.Servers, q.node.Members()) == nil
		if (routed || err != nil) && q.works(site{server: own}) {
			q.log.Info("mq: returning to this node's server")
			return q.reconnect(at, "")
		}
	}
	if err == nil || !failedBefore {
		return false
	}
	others := q.otherServers(at)
	knowsOnlyByDiscovery := len(q.cfg.Servers) == 1 && len(at.nc.DiscoveredServers()) > 0
	if knowsOnlyByDiscovery && at.nc.IsConnected() && remedyFor(err) == "" {
		_ = at.nc.ForceReconnect() // the client takes the next server; the next check shows the result
	}
	for i, address := range others {
		if !q.works(site{addresses: address}) {
			continue
		}
		if q.ping(at.nc) == nil { // an election has just ended
			return false
		}
		q.log.Warn("mq: the connected server does not reach the stream's leader, using another server", "server", redact(address), "err", err)
		others[0], others[i] = others[i], others[0]
		return q.reconnect(at, strings.Join(others, ","))
	}
	return false
}

// otherServers returns the addresses of all servers but this node's own, or none if the queue has only one.
func (q *Queue) otherServers(at site) (addresses []string) {
	if len(q.cfg.Servers) > 1 {
		return slices.Clone(q.cfg.Servers)
	}
	hosts, err := hostsOf(q.node, at.layout.Servers)
	if err != nil || len(hosts) < 2 {
		return nil
	}
	for _, h := range hosts {
		if h.name != q.node.Name() {
			addresses = append(addresses, "nats://"+h.at(q.cfg.ClientPort))
		}
	}
	return addresses
}

// redact removes the user and the password from a server's address.
func redact(address string) string { return address[strings.LastIndex(address, "@")+1:] }

// works reports whether a ping succeeds through a new connection to one server.
func (q *Queue) works(candidate site) bool {
	options := append(q.transportOptions(candidate), nats.Timeout(q.cfg.requestTimeout), nats.NoReconnect())
	nc, err := nats.Connect(candidate.addresses, options...)
	if err != nil {
		return false
	}
	defer nc.Close()
	return q.ping(nc) == nil
}

// reconnect replaces the connection with one to the first of the addresses, or to the node's own server.
func (q *Queue) reconnect(at site, addresses string) bool {
	next := at
	next.addresses, next.ordered = addresses, true
	if err := q.connect(next); err != nil {
		q.leave()
		return false
	}
	at.nc.Close()
	return true
}
