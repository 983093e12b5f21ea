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

	"github.com/troupe-go/troupe/internal/postman"
)

// Status is how the letters of the cluster are, as far as this node knows: only the one with
// the reader does.
type Status struct {
	// Reader is the name of this node if it has the reader, else empty, as all the rest.
	Reader string `json:"reader"`
	// Waiting is how many messages are read and not done. Oldest is when the first of them was stored.
	// Parked is how many of them have waited so long that they were moved out of the main stream.
	Waiting int       `json:"waiting"`
	Parked  int       `json:"parked"`
	Oldest  time.Time `json:"oldest,omitzero"`
	// InTrouble is how many actors have letters that wait, Troubles the first 100 of them.
	InTrouble int       `json:"inTrouble"`
	Troubles  []Trouble `json:"troubles"`
}

// Trouble is an actor whose letters wait, because it is slow, fails or cannot be activated.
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

// Status returns how the queue is. It asks the servers for the oldest letter, and blocks.
func (q *Queue) Status(ctx context.Context) Status {
	q.mu.Lock()
	r := q.reader
	q.mu.Unlock()
	if r == nil || r.ctx.Err() != nil {
		return Status{}
	}
	r.mu.Lock()
	d := r.delivery
	r.mu.Unlock()
	out := Status{Reader: q.node.Name()}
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
		out.Troubles = append(out.Troubles, Trouble{t.To.String(), t.Since, reason, t.Tries})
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

// Server is one of the servers that keep the letters.
type Server struct {
	Name string `json:"name"`
	// Current: it runs, and has all letters.
	Current bool `json:"current"`
}

// Servers returns the servers that keep the letters. Stop one on purpose, or take its files away,
// when all are current: otherwise letters may have to wait, or be lost. It fails with
// ErrNotReady, and blocks.
func (q *Queue) Servers(ctx context.Context) ([]Server, error) {
	s, err := q.open(ctx)
	if err != nil {
		return nil, err
	}
	var list []Server
	for _, suffix := range suffixes() {
		stream, err := s.js.Stream(ctx, s.name+suffix)
		if errors.Is(err, jetstream.ErrStreamNotFound) && (suffix == parkedSuffix || suffix == historySuffix) {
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
