// SPDX-License-Identifier: MIT

// The versions of the user's own servers. Servers before 2.11.7 overlook headerExpected if
// headerExpectedSubject precedes it, and then store a repeated message again. The client writes headers
// in random order.

package mq

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const (
	versionsEvery = 3 * time.Second
	maxGreeting   = 1 << 20
	// metaVersion is the metadata in which a stream's leader reports its version, as of NATS 2.11.
	metaVersion = "_nats.ver"
)

var errVersion = errors.New("NATS 2.11.7 or newer is required, because older servers can store a message twice")

// checkVersion refuses a server that is too old. An unreadable version passes.
func checkVersion(server, version string) error {
	var major, minor, patch int
	n, _ := fmt.Sscanf(version, "%d.%d.%d", &major, &minor, &patch) // n has the outcome
	if n >= 2 && slices.Compare([]int{major, minor, patch}, []int{2, 11, 7}) < 0 {
		return fmt.Errorf("%w: Config.Servers: %w; the server has %s (%s)", ErrConfig, errVersion, version, server)
	}
	return nil
}

// checkLeader covers the servers that the node cannot connect to.
func checkLeader(info *jetstream.StreamInfo) error {
	leader := "the leader of the stream " + info.Config.Name
	if info.Cluster != nil {
		leader = info.Cluster.Leader + ", " + leader
	}
	version, reported := info.Config.Metadata[metaVersion]
	if !reported {
		version = "2.10 or older"
	}
	return checkVersion(leader, version)
}

// versions is what a node knows about the versions of its servers. Any goroutine may call its methods.
type versions struct {
	passed atomic.Bool // the last check has found no old server
	recent sync.Map    // the addresses of servers that are new enough
}

// require is check, unless the last check has passed.
func (v *versions) require(ctx context.Context, nc *nats.Conn) error {
	if v.passed.Load() {
		return checkVersion(nc.ConnectedAddr(), nc.ConnectedServerVersion())
	}
	return v.check(ctx, nc)
}

// check asks all servers that are configured, or that the cluster advertises. It skips those that do not respond.
func (v *versions) check(ctx context.Context, nc *nats.Conn) error {
	urls, connected := nc.Servers(), nc.ConnectedAddr()
	refusals := make([]error, len(urls), len(urls)+1)
	var asking sync.WaitGroup
	for i, url := range urls {
		scheme, address, _ := strings.Cut(url, "://")
		_, isRecent := v.recent.Load(address)
		isWebSocket := strings.HasPrefix(scheme, "ws")
		if isRecent || isWebSocket || address == connected {
			continue
		}
		asking.Go(func() {
			version, err := askVersion(ctx, address)
			if err != nil {
				return
			}
			refusals[i] = checkVersion(address, version)
			if refusals[i] == nil {
				v.recent.Store(address, true)
			}
		})
	}
	asking.Wait()
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%w: %w", ErrNotReady, err)
	}
	err := errors.Join(append(refusals, checkVersion(connected, nc.ConnectedServerVersion()))...)
	v.passed.Store(err == nil)
	return err
}

// askVersion reads the greeting of a server, which precedes TLS and authentication.
func askVersion(ctx context.Context, address string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	line, err := bufio.NewReader(io.LimitReader(conn, maxGreeting)).ReadString('\n')
	if err != nil {
		return "", err
	}
	var info struct{ Version string }
	err = json.Unmarshal([]byte(strings.TrimPrefix(line, "INFO ")), &info)
	return info.Version, err
}

// watchVersions closes the streams when an old server joins the cluster or becomes a leader. The next
// attempt to open a stream then fails with the cause.
func (q *Queue) watchVersions() {
	for sleep(q.ctx, nil, versionsEvery) {
		q.mu.Lock()
		nc, streams := q.site.nc, q.streams
		q.mu.Unlock()
		if nc == nil || !nc.IsConnected() {
			continue
		}
		hasOldServer := q.versions.check(q.ctx, nc) != nil
		for _, s := range streams {
			if s != nil && (hasOldServer || s.hasOldLeader(q.ctx)) {
				q.lost(s)
				q.wakeHost()
			}
		}
	}
}

func (s *stream) hasOldLeader(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	now, err := s.js.Stream(ctx, s.name)
	return err == nil && checkLeader(now.CachedInfo()) != nil
}
