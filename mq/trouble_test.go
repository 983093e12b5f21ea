// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

// TestServersAway: the game continues without the servers until an outbox is full. Afterwards, all messages arrive
// once and in order (Q6).
func TestServersAway(t *testing.T) {
	t.Parallel()
	dir, port := t.TempDir(), freePorts(t, 1)[0]
	open := func() *server.Server {
		s, err := startServer(&server.Options{Host: "127.0.0.1", Port: port, StoreDir: dir}, &Config{MaxBytes: 1 << 30, SyncLater: true}, slog.Default())
		require.NoError(t, err)
		return s
	}
	s := open()
	p := newPlace(t, Config{Servers: []string{s.ClientURL()}, requestTimeout: apiTime})
	defer p.stop()
	p.write(1, 2, "0")
	p.want(2, "0")
	stopServer(s)
	all := []string{"0"}
	for i := range orm.MaxLetters {
		all = append(all, fmt.Sprint(i+1))
		p.write(1, 2, all[i+1])
	}
	_, err := troupe.Invoke(t.Context(), troupe.HandleOf(p.node, troupe.ID("box", 1)), boxWrite, note{To: 2, Text: "too many"})
	require.ErrorIs(t, err, troupe.ErrOutboxFull)
	s = open()
	defer stopServer(s)
	p.want(2, all...)
}

// TestReaderRetriesWithoutWarning: a reader starts while its server shuts down, as in a rolling restart. The
// failed request counts towards faultRead, which is logged if it lasts.
func TestReaderRetriesWithoutWarning(t *testing.T) {
	t.Parallel()
	options := &server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, StoreDir: t.TempDir()}
	s, err := startServer(options, &Config{MaxBytes: 1 << 30, SyncLater: true}, slog.Default())
	require.NoError(t, err)
	defer stopServer(s)
	p := newPlace(t, Config{Servers: []string{s.ClientURL()}, requestTimeout: apiTime})
	defer p.stop()
	p.write(1, 2, "a")
	p.want(2, "a")
	q := p.queue
	q.mu.Lock()
	first := q.readers[mainStream]
	q.mu.Unlock()
	first.stop()
	<-first.ended
	p.ready() // the next reader finds the stream open
	stopServer(s)

	next := newReading(q, mainStream, new(reader))
	q.done.Go(next.run)
	require.True(t, assertSoon(func() bool {
		q.problems.mu.Lock()
		defer q.problems.mu.Unlock()
		return q.problems.open[problemKey{faultRead.what, faultRead.remedy, mainStream}] != nil
	}))
	next.stop()
	<-next.ended
	require.NotContains(t, p.log.String(), "reader restarts")
}

// ownServers starts three external servers. The returned function restarts one of them.
func ownServers(t *testing.T) ([]*server.Server, func(i int)) {
	servers, open := ownCluster(t)
	for i := range servers {
		open(i)
	}
	return servers, open
}

// ownCluster is ownServers before any of them has started.
func ownCluster(t *testing.T) ([]*server.Server, func(i int)) {
	dir, ports, servers := t.TempDir(), freePorts(t, 3), make([]*server.Server, 3)
	open := func(i int) {
		o := &server.Options{ServerName: fmt.Sprint("s", i), Host: "127.0.0.1", Port: ports[i], StoreDir: filepath.Join(dir, fmt.Sprint(i))}
		o.Cluster = server.ClusterOpts{Name: "own", Host: "127.0.0.1", Port: ports[i] + 100}
		for j, port := range ports {
			if j != i {
				o.Routes = append(o.Routes, &url.URL{Scheme: "nats", Host: fmt.Sprint("127.0.0.1:", port+100)})
			}
		}
		s, err := startServer(o, &Config{MaxBytes: 1 << 30, SyncLater: true}, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		servers[i] = s
	}
	t.Cleanup(func() {
		for _, s := range servers {
			stopServer(s)
		}
	})
	return servers, open
}

func addressesOf(servers []*server.Server) (all []string) {
	for _, s := range servers {
		all = append(all, s.ClientURL())
	}
	return all
}

// TestLastServer: the last of three servers starts after the queue has found the others. Meanwhile, the queue
// creates no streams with fewer replicas, because they would keep that number.
func TestLastServer(t *testing.T) {
	testlevel.Long(t, "three servers")
	servers, open := ownCluster(t)
	open(0)
	open(1)
	p := newPlace(t, Config{Servers: addressesOf(servers[:2]), requestTimeout: apiTime})
	defer p.stop()
	p.write(1, 2, "a")
	require.True(t, assertSoon(func() bool {
		_, err := p.queue.open(t.Context())
		require.Error(t, err)
		return errors.Is(err, errTooFew)
	}))
	open(2)
	p.want(2, "a")
	s := p.ready()
	for _, stream := range []jetstream.Stream{s.messages, s.dead, s.events} {
		require.Equal(t, 3, stream.CachedInfo().Config.Replicas)
	}
}

// TestMinority: two of three servers are down. Messages wait in their senders' outboxes, and delivery resumes
// automatically (Q6).
func TestMinority(t *testing.T) {
	testlevel.Long(t, "three servers")
	servers, open := ownServers(t)
	p := newPlace(t, Config{Servers: addressesOf(servers), requestTimeout: apiTime})
	defer p.stop()
	p.write(1, 2, "a")
	p.want(2, "a")
	stopServer(servers[0])
	stopServer(servers[1])
	p.write(1, 2, "b")
	p.write(1, 2, "c")
	box, _, err := p.db.StoredOutbox(t.Context(), troupe.ID("box", 1))
	require.NoError(t, err)
	require.Equal(t, uint64(3), box.Sent)
	require.NotEmpty(t, box.Out)
	require.Equal(t, []string{"a"}, p.texts(2))
	open(0)
	begin := time.Now()
	for len(p.texts(2)) < 3 {
		if time.Since(begin) > 5*time.Minute {
			_, err := p.queue.Servers(t.Context())
			box, _, _ := p.db.StoredOutbox(t.Context(), troupe.ID("box", 1))
			t.Fatalf("two of three servers are there: %v; the sender has %d letters left, the reader says %+v", err, len(box.Out), p.queue.Status(t.Context()))
		}
		time.Sleep(10 * poll)
	}
	t.Log("letters went on after", time.Since(begin))
	p.write(1, 2, "d")
	p.want(2, "a", "b", "c", "d")
}

// TestFullStream: a stream that has reached MaxBytes refuses messages without losing any, and accepts them again
// when it has space.
func TestFullStream(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{MaxBytes: 1 << 20})
	s := p.ready()
	ctx := t.Context()
	for {
		_, err := s.js.Publish(ctx, "game.filler.1.x", make([]byte, 50<<10))
		if err != nil {
			require.ErrorContains(t, err, "maximum bytes")
			break
		}
	}
	long := string(make([]byte, 50<<10))
	_, _, err := p.queue.Carry(ctx, troupe.ID("sender", 1), troupe.Mark{}, []troupe.Letter{
		{Number: 1, At: time.Now().UnixMicro(), To: troupe.ID("box", 3), Method: "Take", Args: []byte(long)},
	})
	require.ErrorIs(t, err, ErrNotReady)
	p.write(1, 2, long)
	require.NoError(t, s.messages.Purge(ctx, jetstream.WithPurgeSubject("game.filler.>")))
	p.want(2, long)
}

// TestFullDisk: a server whose disk is almost full stops, and starts when there is room.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	dir := smallDisk(t)
	p := newPlace(t, Config{DataDir: filepath.Join(dir, "queue"), lookEvery: 20 * time.Millisecond, requestTimeout: apiTime})
	defer p.stop() // before the disk is unmounted
	p.write(1, 2, "a")
	p.want(2, "a")
	filler, err := os.Create(filepath.Join(dir, "filler"))
	require.NoError(t, err)
	for err == nil {
		_, err = filler.Write(make([]byte, 64<<10))
	}
	require.NoError(t, filler.Close())
	require.True(t, assertSoon(func() bool { return p.queue.here().nc == nil }))
	p.write(1, 2, "b")
	require.NoError(t, os.Remove(filler.Name()))
	p.want(2, "a", "b")
}

// lagging is a stream whose new leader responds while it still replays its log.
type lagging struct {
	jetstream.Stream
	behind int // the number of lookups that miss
	leader string
}

func (l *lagging) GetMsg(ctx context.Context, seq uint64, opts ...jetstream.GetMsgOpt) (*jetstream.RawStreamMsg, error) {
	if l.behind > 0 {
		l.behind--
		return nil, jetstream.ErrMsgNotFound
	}
	return l.Stream.GetMsg(ctx, seq, opts...)
}

func (l *lagging) Info(ctx context.Context, opts ...jetstream.StreamInfoOpt) (*jetstream.StreamInfo, error) {
	info, err := l.Stream.Info(ctx, opts...)
	if err == nil && l.leader != "" {
		info.Cluster = &jetstream.ClusterInfo{Leader: l.leader}
		l.leader += "'"
	}
	return info, err
}

// TestLaggingLeader: a message does not count as done only because the responding server lacks it so far.
func TestLaggingLeader(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{})
	s := p.ready()
	m, err := s.js.Publish(t.Context(), "game.shop.eu1.to.box.2.Take", []byte("{}"))
	require.NoError(t, err)
	lags := &lagging{Stream: s.messages, behind: 1}
	require.ErrorIs(t, s.confirmMissing(t.Context(), lags, m.Sequence+1000), errLags)
	require.NoError(t, s.confirmMissing(t.Context(), lags, m.Sequence))
	require.ErrorIs(t, s.confirmMissing(t.Context(), lags, m.Sequence), errLags, "it is there by now")
	lags.behind, lags.leader = 1, "a" // others lead in between
	require.ErrorIs(t, s.confirmMissing(t.Context(), lags, m.Sequence), errLags)
}

// TestSendersShareAFailure: during an outage, a caller waits for one attempt to open the stream, and not for
// one attempt of each waiting sender. Queue.host is such a caller, and only it can move the servers.
func TestSendersShareAFailure(t *testing.T) {
	t.Parallel()
	s := configuredServer(t, "")               // without JetStream
	silent, err := nats.Connect(s.ClientURL()) // takes requests without a response, as servers without a leader do
	require.NoError(t, err)
	defer silent.Close()
	var requests atomic.Int32
	_, err = silent.Subscribe("$JS.API.STREAM.INFO.*", func(*nats.Msg) { requests.Add(1) })
	require.NoError(t, err)
	require.NoError(t, silent.Flush())
	p := newPlace(t, Config{Servers: []string{s.ClientURL()}, requestTimeout: 500 * time.Millisecond})
	defer p.stop()
	require.True(t, assertSoon(func() bool { return requests.Load() > 0 }))

	const senders = 200 // their attempts together would take longer than patience
	for i := range int64(senders) {
		p.write(100+i, 1, "")
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	_, err = p.queue.open(ctx)
	require.ErrorIs(t, err, ErrNotReady)
	require.NoError(t, ctx.Err())
	p.crash()
}
