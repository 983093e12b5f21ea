// SPDX-License-Identifier: MIT

package mq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
)

// site is where this node finds the queue.
type site struct {
	layout Layout
	// server is nil if this node has none.
	server ownServer
	nc     *nats.Conn // nil: it has not found it yet
	js     jetstream.JetStream
	// addresses are those to which nc has connected at first, or "" for this node's server. With ordered, nc
	// has tried them in their order, and otherwise at random.
	addresses string
	ordered   bool
	// replicas is how many copies a stream gets that this node makes; see the constants.
	replicas int
	// backup is nil except on a standalone node with a shared database.
	backup *backup
}

// ownServer is a *server.Server. With that type in a field, Go would compile the server's generic
// types again in each package that imports this one.
type ownServer interface {
	nats.InProcessConnProvider
	JetStreamEnabled() bool
	Shutdown()
	WaitForShutdown()
}

// What a node does if there is no stream, besides making one with so many copies.
const (
	replicasOwn  = 0  // it makes one with as many as the user's own servers can have
	replicasNone = -1 // it waits until somebody else has made it
)

const (
	// beginEvery is how often a node looks whether it can begin.
	beginEvery = 50 * time.Millisecond
	// lookEvery is how often it looks whether the servers are where they were.
	lookEvery = 2 * time.Second
	// recheckEvery replaces lookEvery while the node does not reach the queue.
	recheckEvery = time.Second
)

// host sees to this node's server, if it has one, and to its connection.
func (q *Queue) host() {
	every := cmp.Or(q.cfg.lookEvery, lookEvery)
	for checked := (time.Time{}); ; {
		settled, err := q.settle()
		if q.ctx.Err() != nil {
			return
		}
		q.problems.set(faultHosting, err)
		q.refused.expire(time.Now().Add(-q.cfg.Keep))
		q.positions.expire(q.cfg.Keep)
		pause := beginEvery
		switch {
		case err != nil:
			pause = min(every, time.Second)
		case settled && q.here().layout.From == "": // else all nodes wait for the copy
			pause = every
		}
		if pause != beginEvery || time.Since(checked) >= every {
			if q.checkReach(err) != nil {
				pause = min(pause, recheckEvery)
			}
			checked = time.Now()
		}
		t := time.NewTimer(pause)
		select {
		case <-t.C:
		case <-q.wake:
			sleep(q.ctx, nil, readAgain) // a server may close each connection at once
		case <-q.ctx.Done():
		}
		if t.Stop(); q.ctx.Err() != nil {
			return
		}
	}
}

// settle brings server and connection to where they belong, and reports whether they are there.
// No error means that it is too early.
func (q *Queue) settle() (bool, error) {
	if err := q.replaceClosed(); err != nil {
		return false, err
	}
	now := q.here()
	if len(q.cfg.Servers) > 0 {
		if now.nc == nil {
			return true, q.connect(site{replicas: cmp.Or(q.cfg.Replicas, replicasOwn), addresses: strings.Join(q.cfg.Servers, ",")})
		}
		if q.node.Health().Lease != "" {
			_, _ = q.tell(report{}) // for KnowsParked; without it, the reader only postpones parking
		}
		return true, nil
	}
	full := q.disk.full()
	hasServer := now.server != nil
	diskFailed := hasServer && !now.server.JetStreamEnabled() // NATS turns JetStream off after errors of the disk
	mustStop := full || diskFailed || now.backup.isBroken()
	if hasServer && mustStop {
		q.leave()
		now = site{}
	}
	switch health := q.node.Health(); {
	case health.Lease == "fenced" && q.cfg.Credentials != nil && time.Now().After(q.cfg.Credentials.NotAfter()):
		q.leave() // NATS checks certificates only at the handshake, so the routes would stay open
		return false, errExpired
	case health.Lease != "":
		return q.follow(full)
	case q.process == nil: // a cluster member that has not opened its metadata store yet
		return false, nil
	case now.nc != nil || health.State != "running": // it has begun, or will, or stops
		return now.nc != nil, nil
	case full:
		q.triedStart.Store(true)
		return false, errDisk
	}
	err := q.startStandalone()
	q.triedStart.Store(true)
	if err != nil && q.node.Health().State != "running" { // the node has ended meanwhile, and its database may be closed
		return false, nil //nolint:nilerr // it is no fault of the queue
	}
	return err == nil, err
}

var errExpired = errors.New("mq: the node's certificate has expired: the node leaves the queue until it is renewed")

// errDisk: see disk.
var errDisk = errors.New("mq: the volume of Config.DataDir is almost full: the server is stopped until there is free space")

// follow is settle in a cluster. full says that no server can run here.
func (q *Queue) follow(full bool) (bool, error) {
	if ready, err := q.inheritBackup(); !ready {
		return false, err
	}
	now := q.here()
	l, err := q.ask()
	switch {
	case errors.Is(err, troupe.ErrAccess):
		return false, err
	case err != nil || len(l.Servers) == 0:
		return now.nc != nil, nil // the reader is on its way
	}
	hosts, err := hostsOf(q.node, l.Servers)
	if err != nil {
		return false, err
	}
	var addresses []string
	self := -1
	for i, h := range hosts {
		addresses = append(addresses, "nats://"+h.at(q.cfg.ClientPort))
		if h.name == q.node.Name() && !full {
			self = i
		}
	}
	stays := now.nc != nil && now.layout.Cluster == l.Cluster && (now.server != nil) == (self >= 0)
	if stays && !now.nc.IsConnected() && now.server == nil && now.addresses != strings.Join(addresses, ",") {
		stays = false
	}
	next := site{layout: l, replicas: replicasNone}
	if self >= 0 {
		next.replicas = len(l.Servers)
	}
	if stays {
		q.mu.Lock()
		q.site.layout, q.site.replicas = l, next.replicas
		q.mu.Unlock()
		return true, q.tend(l)
	}
	// A server with files knows its group, and starts without the address of a voter that was removed.
	enough := len(hosts) == len(l.Servers) || len(hosts) > 1 && hasFiles(q.cfg.folderOf(l.Cluster))
	if !enough && self >= 0 || len(hosts) == 0 {
		return false, nil // it is not known yet where the others are
	}
	q.leave()
	if self >= 0 {
		if next.server, err = startMember(&q.cfg, hosts[self], q.node.ListenAddr(), hosts, l, q.log); err != nil {
			return false, err
		}
		addresses = nil
	}
	next.addresses = strings.Join(addresses, ",")
	if err := q.connect(next); err != nil {
		return false, err
	}
	if full && slices.Contains(l.Servers, q.node.Name()) {
		return false, errDisk
	}
	return true, nil
}

// askTime bounds a question to the reader.
const askTime = 2 * time.Second

// ask asks the reader where the servers are, and tells it what it has to know for that.
func (q *Queue) ask() (Layout, error) {
	self := report{Alone: q.cfg.hasOnly(), Copied: q.copied}
	for _, v := range q.node.Voters() {
		if v.Voting {
			self.Voters = append(self.Voters, v.Name)
		}
	}
	return q.tell(self)
}

// tell sends this node's report to the reader.
func (q *Queue) tell(self report) (Layout, error) {
	self.Node, self.KnowsParked, self.KnowsPartitions = q.node.Name(), true, true
	ctx, cancel := context.WithTimeout(q.ctx, askTime)
	defer cancel()
	return troupe.Invoke(ctx, troupe.HandleOf(q.node, mainStream.reader()), whereMethod, self)
}

// tend is what a node does while nothing changes for it.
func (q *Queue) tend(l Layout) error {
	s, _ := q.here().server.(*server.Server)
	if l.From == q.node.Name() && q.copied != l.Cluster {
		if err := q.move(l); err != nil {
			return fmt.Errorf("mq: copy the streams of the single server in %s to the cluster: %w", q.cfg.onlyFolder(), err)
		}
		q.copied = l.Cluster
	}
	if l.From == "" && len(l.Servers) > 1 && q.cfg.hasOnly() {
		if err := os.RemoveAll(q.cfg.onlyFolder()); err != nil { // the others have it all
			q.log.Warn("mq: failed to delete the files of the single server", "err", err)
		}
	}
	if l.From == "" && q.hasOldBackup {
		if err := q.dropBackup(); err != nil {
			return err
		}
	}
	if s == nil {
		return nil
	}
	q.problems.set(faultRoutes, unrouted(s, l.Servers, q.node.Members()))
	for _, id := range unwanted(s, l.Servers) {
		q.log.Warn("mq: removing a server that is no longer a voter", "peer", id, "servers", l.Servers)
		return removePeer(q.ctx, s, id)
	}
	return nil
}

// here returns where this node finds the queue.
func (q *Queue) here() site {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.site
}

// leave ends the connection and this node's server.
func (q *Queue) leave() {
	q.mu.Lock()
	old := q.site
	q.site = site{}
	clear(q.streams[:])
	q.mu.Unlock()
	if old.nc != nil {
		old.nc.Close()
	}
	old.backup.close()
	stopServer(old.server)
}
