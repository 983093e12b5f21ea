// SPDX-License-Identifier: MIT

package mq

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe/internal/postman"
)

// Status is how the letters of the cluster are, as far as this node knows: only the one with
// the reader does.
type Status struct {
	// Reader is the name of this node if it has the reader, else empty, as all the rest.
	Reader string `json:"reader"`
	// Waiting is how many letters are stored and not done, or some more: those to an actor in
	// trouble count as one. Oldest is when the first of them was stored.
	Waiting int       `json:"waiting"`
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

// maxTroubles bounds Status.Troubles.
const maxTroubles = 100

// Status returns how the queue is. It asks the servers for the oldest letter, and blocks.
func (q *Queue) Status(ctx context.Context) Status {
	q.mu.Lock()
	r, s := q.reader, q.stream
	q.mu.Unlock()
	if r == nil || r.ctx.Err() != nil {
		return Status{}
	}
	r.mu.Lock()
	p := r.postman
	r.mu.Unlock()
	out := Status{Reader: q.node.Name()}
	if p == nil {
		return out
	}
	troubles := p.Troubles()
	slices.SortFunc(troubles, func(a, b postman.Trouble) int { return cmp.Compare(a.Next, b.Next) })
	out.Waiting, out.InTrouble = p.Open()+len(troubles), len(troubles)
	first, _ := p.State()
	first++
	for i, t := range troubles {
		first = min(first, t.Next)
		if i < maxTroubles {
			out.Troubles = append(out.Troubles, Trouble{t.To.String(), t.Since, t.Reason, t.Tries})
		}
	}
	if out.Waiting > 0 && s != nil {
		if m, err := s.next(ctx, s.name+".*.*.to.>", first); err == nil && m != nil {
			out.Oldest = m.Time
		}
	}
	return out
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
	for _, stream := range []jetstream.Stream{s.letters, s.dead, s.events} {
		info, err := stream.Info(ctx)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrNotReady, err)
		}
		if info.Cluster == nil {
			return []Server{{q.here().nc.ConnectedServerName(), true}}, nil
		}
		peers := append([]*jetstream.PeerInfo{{Name: info.Cluster.Leader, Current: info.Cluster.Leader != ""}}, info.Cluster.Replicas...)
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
