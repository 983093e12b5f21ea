// SPDX-License-Identifier: MIT

package mq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/postman"
)

// Status describes the pending messages of the readers on one node. With one partition, the node that
// runs the reader knows all of the cluster. The queue's page adds up the nodes.
type Status struct {
	// Reader is the name of this node if it runs a reader. Otherwise all fields are zero.
	Reader string `json:"reader"`
	// Waiting is how many messages are read and not done. Oldest is when the first of them was stored.
	// Parked is how many of them have waited so long that they were moved out of the main stream.
	Waiting int       `json:"waiting"`
	Parked  int       `json:"parked"`
	Oldest  time.Time `json:"oldest,omitzero"`
	// InTrouble is the number of delayed receivers, and Troubles lists the first 100.
	InTrouble int       `json:"inTrouble"`
	Troubles  []Trouble `json:"troubles"`
}

// Trouble is a receiver whose messages are delayed because it is slow, fails or cannot be activated.
type Trouble struct {
	Actor  string    `json:"actor"`
	Since  time.Time `json:"since"`
	Reason string    `json:"reason"` // the last error; empty if it is only slow
	Tries  int       `json:"tries"`
}

// The limits of Status.Troubles, which must fit into admin.MaxAnswer.
const (
	maxTroubles      = 100
	maxTroubleReason = 200 // bytes
)

// Status returns the pending messages. It queries the servers for the oldest one, and blocks.
func (q *Queue) Status(ctx context.Context) Status {
	var sum Status
	for _, r := range q.readings() {
		sum.add(r.status(ctx))
	}
	return sum
}

// readings returns the readers that run on this node, ordered by partition.
func (q *Queue) readings() (list []*reading) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, r := range &q.readers {
		if r != nil && r.ctx.Err() == nil {
			list = append(list, r)
		}
	}
	return list
}

// add adds the messages of other readers.
func (s *Status) add(o Status) {
	if s.Reader == "" {
		*s = o
		return
	}
	if o.Reader != s.Reader {
		s.Reader += ", " + o.Reader
	}
	s.Waiting, s.Parked, s.InTrouble = s.Waiting+o.Waiting, s.Parked+o.Parked, s.InTrouble+o.InTrouble
	if s.Oldest.IsZero() || !o.Oldest.IsZero() && o.Oldest.Before(s.Oldest) {
		s.Oldest = o.Oldest
	}
	s.Troubles = append(s.Troubles, o.Troubles...)
	slices.SortStableFunc(s.Troubles, func(a, b Trouble) int { return a.Since.Compare(b.Since) })
	listed := make(map[string]bool) // the oldest entry of a receiver is why later streams hold it back
	s.Troubles = slices.DeleteFunc(s.Troubles, func(t Trouble) bool {
		again := listed[t.Actor]
		if listed[t.Actor] = true; again {
			s.InTrouble--
		}
		return again
	})
	s.Troubles = s.Troubles[:min(len(s.Troubles), maxTroubles)]
}

func (r *reading) status(ctx context.Context) Status {
	d, out := r.current(), Status{Reader: r.q.node.Name()}
	if d == nil {
		return out
	}
	troubles := d.worker.Troubles()
	slices.SortFunc(troubles, func(a, b postman.Trouble) int { return cmp.Compare(a.Next, b.Next) })
	out.InTrouble = len(troubles)
	for _, t := range troubles[:min(len(troubles), maxTroubles)] {
		reason := t.Reason
		if len(reason) > maxTroubleReason {
			reason = strings.ToValidUTF8(reason[:maxTroubleReason], "") + "..."
		}
		out.Troubles = append(out.Troubles, Trouble{admin.FormatRef(t.To), t.Since, reason, t.Tries})
	}
	var oldest location
	if out.Waiting, out.Parked, oldest = d.pending.totals(); out.Waiting > 0 {
		if m, _ := d.load(ctx, oldest); m != nil { // after an error, the age is left out
			out.Oldest = time.Unix(0, m.Stored)
		}
	}
	return out
}

// failing returns an error that describes the receivers whose last delivery failed, or nil.
func (d *delivery) failing() error {
	failing := slices.DeleteFunc(d.worker.Troubles(), func(t postman.Trouble) bool { return t.Reason == "" })
	if len(failing) == 0 {
		return nil
	}
	first := slices.MinFunc(failing, func(a, b postman.Trouble) int { return cmp.Compare(a.Next, b.Next) })
	return fmt.Errorf("failing receivers: %d; the first is %v: %s", len(failing), first.To, first.Reason)
}

// Server is one of the NATS servers that store the messages.
type Server struct {
	Name string `json:"name"`
	// Current reports that the server runs and has all messages.
	Current bool `json:"current"`
}

// Servers returns the servers that store the messages. A restarted server can appear current while it still
// has to fetch messages, so run check-restart before you stop a server or remove its files. Servers fails
// with ErrNotReady, and blocks.
func (q *Queue) Servers(ctx context.Context) ([]Server, error) {
	s, err := q.open(ctx)
	if err != nil {
		return nil, err
	}
	raises, err := q.currentRaises(ctx)
	if err != nil { // the servers matter also while the database is down
		raises = q.view.known()
	}
	var names []string
	for _, p := range raises.partitions() {
		for _, suffix := range p.suffixes() {
			names = append(names, p.name(s.name)+suffix)
		}
	}
	var list []Server
	for _, name := range names {
		stream, err := s.js.Stream(ctx, name)
		if errors.Is(err, jetstream.ErrStreamNotFound) && name != s.name && (strings.HasSuffix(name, parkedSuffix) || strings.HasSuffix(name, historySuffix)) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrNotReady, err)
		}
		info := stream.CachedInfo()
		if info.Cluster == nil {
			return []Server{{s.js.Conn().ConnectedServerName(), true}}, nil
		}
		if info.Cluster.Leader == "" {
			return nil, fmt.Errorf("%w: stream %s has no leader", ErrNotReady, info.Config.Name)
		}
		peers := append([]*jetstream.PeerInfo{{Name: info.Cluster.Leader, Current: true}}, info.Cluster.Replicas...)
		for _, p := range peers {
			i := slices.IndexFunc(list, func(s Server) bool { return s.Name == p.Name })
			if i < 0 {
				list = append(list, Server{p.Name, true})
				i = len(list) - 1
			}
			list[i].Current = list[i].Current && p.Current && !p.Offline
		}
	}
	slices.SortFunc(list, func(a, b Server) int { return cmp.Compare(a.Name, b.Name) })
	return list, nil
}
