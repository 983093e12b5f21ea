// SPDX-License-Identifier: MIT

// Hosting: runs this node's embedded NATS server, if it has one, and maintains
// the node's connection.
//
// The goroutine Queue.host compares the present state with the wanted one in a
// loop. A standalone node runs its own server. A cluster member asks the main
// reader for the Layout, and starts a server if it is listed there. With
// Config.Servers, the node only connects. The server is stopped while its disk
// is almost full, and restarted after a disk error.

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

// site is this node's access to the queue: its connection, and its embedded
// server if it has one.
type site struct {
	layout Layout
	// server is nil if this node has none.
	server ownServer
	nc     *nats.Conn // nil until the node has connected
	js     jetstream.JetStream
	// addresses are those that nc was created with, or "" for this node's own
	// server. If ordered is true, nc tries them in order, and otherwise in
	// random order.
	addresses string
	ordered   bool
	// replicas is the replica count of the streams that this node creates, or
	// replicasOwn or replicasNone.
	replicas int
	// backup is nil except on a standalone node; see backupIn.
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

// The special values of site.replicas.
const (
	replicasOwn  = 0  // create missing streams with as many replicas as the servers of Config.Servers allow
	replicasNone = -1 // do not create missing streams; wait for another node to do so
)

const (
	// beginEvery is the polling interval while a node waits for the queue to
	// start.
	beginEvery = 50 * time.Millisecond
	// lookEvery is the interval of periodic checks, such as for a changed
	// layout.
	lookEvery = 2 * time.Second
	// recheckEvery replaces lookEvery while the node does not reach the queue.
	recheckEvery = time.Second
)

// host keeps this node's server and connection in the wanted state until the
// queue stops.
func (q *Queue) host() {
	every := cmp.Or(q.cfg.lookEvery, lookEvery)
	for checked := (time.Time{}); ; {
		settled, err := q.settle()
		if q.ctx.Err() != nil {
			return
		}
		if !q.isUnused() {
			q.problems.set(faultHosting, err)
		}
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

// isUnused reports whether this node has the queue only because all nodes run the same program.
func (q *Queue) isUnused() bool { return q.denied.Load() && !q.hasSenders.Load() }

// settle starts or stops this node's server and connects, as needed. It reports
// whether both are in the wanted state. false without an error means that the
// caller should try again soon.
func (q *Queue) settle() (bool, error) {
	if err := q.replaceClosed(); err != nil {
		return false, err
	}
	now := q.here()
	if len(q.cfg.Servers) > 0 {
		if now.nc == nil {
			return true, q.connect(site{replicas: cmp.Or(q.cfg.Replicas, replicasOwn), addresses: strings.Join(q.cfg.Servers, ",")})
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
	case now.nc != nil || health.State != "running": // already connected, or the node is starting or stopping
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

// errDisk is returned while disk.full is true.
var errDisk = errors.New("mq: the volume of Config.DataDir is almost full: the server is stopped until there is free space")

// follow is settle for a cluster member: it applies the reader's layout. full
// means that the disk has no room for a server.
func (q *Queue) follow(full bool) (bool, error) {
	if ready, err := q.inheritBackup(); !ready {
		return false, err
	}
	if q.isUnused() {
		return false, troupe.ErrAccess // the roles of a running node do not change
	}
	now := q.here()
	l, err := q.ask()
	switch {
	case errors.Is(err, troupe.ErrAccess):
		q.denied.Store(true)
		return false, fmt.Errorf("%w; actors that send durable messages need a node with another role", err)
	case err != nil || len(l.Servers) == 0:
		return now.nc != nil, nil // the reader is not ready yet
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
		return true, q.maintain(l)
	}
	// A server with files knows its group, and starts without the address of a voter that was removed.
	knowsAll := len(hosts) == len(l.Servers)
	enough := knowsAll || (len(hosts) > 1 && hasFiles(q.cfg.folderOf(l.Cluster)))
	lacksPeers := self >= 0 && !enough
	if lacksPeers || len(hosts) == 0 {
		return false, nil // the addresses of the other servers are not known yet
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

// askTime is the timeout of a call to the reader.
const askTime = 2 * time.Second

// ask sends a complete report to the main reader, and returns the layout.
func (q *Queue) ask() (Layout, error) {
	self := report{Node: q.node.Name(), Alone: q.cfg.hasSingleFiles(), Copied: q.copied}
	for _, v := range q.node.Voters() {
		if v.Voting {
			self.Voters = append(self.Voters, v.Name)
		}
	}
	ctx, cancel := context.WithTimeout(q.ctx, askTime)
	defer cancel()
	return troupe.Invoke(ctx, troupe.HandleOf(q.node, mainStream.reader()), whereMethod, self)
}

// maintain does the work that needs no new server or connection: it copies and
// deletes the files of a former single server, checks the routes, and removes
// servers that have left the layout.
func (q *Queue) maintain(l Layout) error {
	s, _ := q.here().server.(*server.Server)
	if l.From == q.node.Name() && q.copied != l.Cluster {
		if err := q.move(l); err != nil {
			return fmt.Errorf("mq: copy the streams of the single server in %s to the cluster: %w", q.cfg.singleFolder(), err)
		}
		q.copied = l.Cluster
	}
	if l.From == "" && len(l.Servers) > 1 && q.cfg.hasSingleFiles() {
		if err := os.RemoveAll(q.cfg.singleFolder()); err != nil { // the cluster has all its streams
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

// here returns the current site.
func (q *Queue) here() site {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.site
}

// leave closes the connection and stops this node's server.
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
