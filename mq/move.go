// SPDX-License-Identifier: MIT

// Growing from a single server to three. The node that ran the single server
// starts it again without a port, and copies each stream to the new servers
// with JetStream's snapshot and restore requests. No node uses the copies until
// Layout.From is cleared, so an incomplete copy can be deleted and repeated.

package mq

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// moveTime limits one attempt to copy all streams. clusterFormTime is how long
// errors are ignored while the new servers form their cluster. brokenTime is
// how long a copy may fail to respond before it is deleted.
const (
	moveTime        = 10 * time.Minute
	clusterFormTime = 30 * time.Second
	brokenTime      = 10 * time.Second
)

// move copies the streams of the former single server to the new servers. It
// preserves the sequence numbers and times of messages, and the offsets of
// consumers.
func (q *Queue) move(l Layout) error {
	ctx, cancel := context.WithTimeout(q.ctx, moveTime)
	defer cancel()
	to := q.here()
	old, err := startSingle(&q.cfg, q.log)
	if err != nil {
		return err
	}
	defer stopServer(old)
	from, err := nats.Connect("", inProcess(old))
	if err != nil {
		return err
	}
	defer from.Close()
	js, err := jetstream.New(from)
	if err != nil {
		return err
	}
	var names []string
	raises, err := q.currentRaises(ctx)
	if err != nil {
		return err
	}
	// The main stream comes last: once it is there, nodes create the partitions that are missing.
	for _, p := range slices.Concat(raises.partitions()[1:], partitionsOf(raises.target()), []partition{mainStream}) {
		for _, suffix := range p.suffixes() {
			if name := p.name(q.cfg.Name) + suffix; !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	var copied []string
	for _, name := range names {
		source, err := lookFor(ctx, js, name)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			continue
		}
		if err != nil {
			return err
		}
		if err := q.moveStream(ctx, from, to, name, source.CachedInfo().State.LastSeq, len(l.Servers)); err != nil {
			return fmt.Errorf("stream %s: %w", name, err)
		}
		copied = append(copied, name)
	}
	for _, name := range copied {
		if err := awaitCopies(ctx, to.js, name); err != nil {
			return fmt.Errorf("stream %s: %w", name, err)
		}
	}
	q.log.Warn("mq: streams copied from the single server to the cluster", "servers", l.Servers)
	return nil
}

// moveStream copies a stream whose last sequence number is last. It retries
// while the new servers form their cluster, and deletes the remains of failed
// attempts.
func (q *Queue) moveStream(ctx context.Context, from *nats.Conn, to site, name string, last uint64, replicas int) error {
	broken := false
	for begin := time.Now(); ; {
		copied, err := lookFor(ctx, to.js, name)
		switch {
		case errors.Is(err, jetstream.ErrStreamNotFound):
			err = copyStream(ctx, from, to.nc, name, replicas)
			broken = err != nil
		case err == nil && !broken && copied.CachedInfo().State.LastSeq >= last:
			return nil
		case err == nil || time.Since(begin) > brokenTime:
			err = deleteCopy(ctx, to.js, name)
			broken = err != nil // a request that has timed out may still delete the copy
		}
		if err != nil && time.Since(begin) > clusterFormTime || !sleep(ctx, nil, readAgain) {
			return errors.Join(err, ctx.Err())
		}
	}
}

// lookFor is js.Stream with a timeout.
func lookFor(ctx context.Context, js jetstream.JetStream, name string) (jetstream.Stream, error) {
	ctx, cancel := context.WithTimeout(ctx, apiTime) // a stream without a leader does not respond
	defer cancel()
	return js.Stream(ctx, name)
}

// deleteCopy deletes what a failed copy has left of a stream.
func deleteCopy(ctx context.Context, js jetstream.JetStream, name string) error {
	ctx, cancel := context.WithTimeout(ctx, brokenTime) // NATS drops the request during an election
	defer cancel()
	return js.DeleteStream(ctx, name)
}

// awaitCopies waits until all replicas of a stream are current.
func awaitCopies(ctx context.Context, js jetstream.JetStream, name string) error {
	for {
		s, err := lookFor(ctx, js, name)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			return err
		}
		if err == nil {
			current := 0
			if c := s.CachedInfo().Cluster; c != nil {
				for _, r := range c.Replicas {
					if r.Current {
						current++
					}
				}
			}
			if current+1 >= s.CachedInfo().Config.Replicas {
				return nil
			}
		}
		if !sleep(ctx, nil, 100*time.Millisecond) {
			return errors.Join(ctx.Err(), err)
		}
	}
}

// answer has the fields of JetStream's responses that this file uses.
type answer struct {
	Error *struct {
		Code        int    `json:"code"`
		Description string `json:"description"`
	} `json:"error"`
	Config  map[string]any  `json:"config"`
	State   json.RawMessage `json:"state"`
	Deliver string          `json:"deliver_subject"`
}

// request sends a JetStream API request and decodes the response. A []byte is
// sent unchanged, and any other data as JSON.
func request(ctx context.Context, nc *nats.Conn, subject string, data any) (*answer, error) {
	raw, ok := data.([]byte)
	if !ok {
		var err error
		if raw, err = json.Marshal(data); err != nil {
			return nil, err
		}
	}
	m, err := nc.RequestWithContext(ctx, subject, raw)
	if err != nil {
		return nil, err
	}
	a := &answer{}
	if len(m.Data) == 0 {
		return a, nil
	}
	if err := json.Unmarshal(m.Data, a); err != nil {
		return nil, err
	}
	if a.Error != nil {
		return a, fmt.Errorf("%s: %d %s", subject, a.Error.Code, a.Error.Description)
	}
	return a, nil
}

// chunkTime limits the transfer of one chunk of a snapshot.
const chunkTime = 30 * time.Second

// copyStream copies a stream as a snapshot, in chunks. A missing stream is not
// an error.
func copyStream(ctx context.Context, from, to *nats.Conn, name string, replicas int) error {
	inbox := from.NewInbox()
	pieces, err := from.SubscribeSync(inbox)
	if err != nil {
		return err
	}
	defer func() { _ = pieces.Unsubscribe() }() // its connection is closed soon, too
	ask := func(nc *nats.Conn, subject string, data any) (*answer, error) {
		ctx, cancel := context.WithTimeout(ctx, chunkTime)
		defer cancel()
		return request(ctx, nc, subject, data)
	}
	old, err := ask(from, "$JS.API.STREAM.SNAPSHOT."+name, map[string]any{"deliver_subject": inbox, "chunk_size": 64 << 10})
	if old != nil && old.Error != nil && old.Error.Code == 404 {
		return nil
	}
	if err != nil {
		return err
	}
	old.Config["num_replicas"] = replicas
	copied, err := ask(to, "$JS.API.STREAM.RESTORE."+name, map[string]any{"config": old.Config, "state": old.State})
	if err != nil {
		return err
	}
	give := func(piece []byte) error {
		for begin := time.Now(); ; {
			_, err := ask(to, copied.Deliver, piece)
			// The subscription of the receiving server may not have propagated
			// yet.
			if !errors.Is(err, nats.ErrNoResponders) || time.Since(begin) > apiTime || !sleep(ctx, nil, 10*time.Millisecond) {
				return err
			}
		}
	}
	for {
		ctx, cancel := context.WithTimeout(ctx, chunkTime)
		m, err := pieces.NextMsgWithContext(ctx)
		cancel()
		if err != nil {
			return err
		}
		if status := m.Header.Get("Status"); status != "" && len(m.Data) == 0 && status != "204" {
			return fmt.Errorf("the single server responded %s %s", status, m.Header.Get("Description"))
		}
		if err := give(m.Data); err != nil || len(m.Data) == 0 {
			return err
		}
		if m.Reply != "" {
			if err := m.Respond(nil); err != nil {
				return err
			}
		}
	}
}

// removePeer permanently removes a server from the JetStream cluster. The other
// servers replicate its streams to its replacement.
func removePeer(ctx context.Context, s *server.Server, id string) error {
	nc, err := nats.Connect("", inProcess(s), nats.UserInfo(systemUser, ""))
	if err != nil {
		return err
	}
	defer nc.Close()
	ctx, cancel := context.WithTimeout(ctx, 2*apiTime)
	defer cancel()
	_, err = request(ctx, nc, "$JS.API.SERVER.REMOVE", map[string]string{"peer_id": id})
	return err
}
