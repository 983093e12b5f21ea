// SPDX-License-Identifier: MIT

package carriers

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/hardvalues"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

type value = hardvalues.Value

// A world is a cluster in virtual time. The first node has the role "near" and the clients, and the last one the role "far".
type world struct {
	*gatetest.Cluster
	Probe
	t     *testing.T
	queue *troupetest.Queue
	// id is that of the actors of the current case.
	id int64
}

func startWorld(t *testing.T, roles [][]string) *world {
	w := &world{t: t, queue: troupetest.NewQueue(t)}
	w.Cluster = gatetest.Start(t, troupetest.Config{
		Nodes: len(roles), Voters: 1, Store: ormtest.NewMemory(), Server: w.assemble,
		Roles: func(i int) []string { return roles[i] },
		Setup: func(_ int, n *troupe.Node) {
			troupe.Provide(n, &w.Probe)
			w.queue.Join(n)
		},
		Node: func(_ int, cfg *troupe.Config) {
			cfg.DeadLetter = func(d troupe.DeadLetter) { w.deadLetter(fmt.Sprint(d.Method, ": ", d.Reason)) }
		},
	})
	time.Sleep(10 * time.Second) // the gates announce themselves, and the matchmaker starts
	return w
}

func (w *world) assemble(int) server.Config {
	near, far := troupe.Role("near"), troupe.Role("far")
	noLogin := func(context.Context, *http.Request) (gate.Identity, error) { return gate.Identity{}, gate.ErrToken }
	return server.Config{
		Kinds: []troupe.Kind{
			troupe.Virtual[Holder]("near", near), troupe.Virtual[Holder]("far", far), troupe.Virtual[reflected]("reflected", far),
			troupe.Virtual[attached]("attached", far), troupe.Virtual[Guest]("player", near), troupe.Virtual[Booth]("booth", far),
			troupe.Virtual[seeker]("seeker", near), troupe.Virtual[coded]("coded", far),
		},
		Documents: []*orm.Type{
			orm.Document[Data]("holder"), orm.Document[GuestData]("player"), orm.Document[BoothData]("booth"), orm.Document[seekerData]("seeker"),
		},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{Authenticate: noLogin}), room.Part(room.Config{}),
			matchmaking.Part(matchmaking.Config[value]{
				Rule: func(_ string, waiting []matchmaking.Party[value]) [][]matchmaking.Party[value] {
					return [][]matchmaking.Party[value]{waiting[:1]}
				},
				Begin: func(_ context.Context, _ *troupe.Node, m matchmaking.Match[value]) error {
					w.arrive(m.Players()[0].Ticket)
					return nil
				},
			}),
		},
	}
}

func (w *world) deadLetter(reason string) {
	w.locked(func() { w.outcome.DeadLetters = append(w.outcome.DeadLetters, reason) })
}

func (w *world) ref(kind string) troupe.Ref { return troupe.ID(kind, w.id) }

func (w *world) far(from troupe.Caller) HolderRef { return HolderAt(from, w.ref("far")) }

// on runs a script on the turn of a Holder.
func (w *world) on(kind string, script func(context.Context, *Holder) error) error {
	w.locked(func() { w.script = script })
	return HolderAt(w.Node(0), w.ref(kind)).Run(w.t.Context())
}

// settle waits for everything that is under way.
func settle() { time.Sleep(2 * time.Second) }

// carry sends one value between new actors.
func (w *world) carry(c carrier, v value) (o hardvalues.Outcome) {
	w.id++
	w.locked(func() { w.value, w.outcome = v, hardvalues.Outcome{} })
	earlier := len(w.queue.Dead())
	err := c.send(w, v)
	settle()
	for _, d := range w.queue.Dead()[earlier:] {
		w.deadLetter(d.Reason)
	}
	saveErr := errors.Join(w.save("near"), w.save("far"))
	w.locked(func() { o = w.outcome })
	o.Err, o.SaveErr = err, saveErr
	return o
}

// save changes the document of a Holder, and looks for the change in the database.
func (w *world) save(kind string) error {
	err := w.on(kind, func(ctx context.Context, h *Holder) error {
		h.doc.Data.Saves++
		return h.doc.Save(ctx)
	})
	if err == nil && w.stored(kind).Saves != 1 {
		return errors.New("the database lacks the change, or has that of a failed handler")
	}
	return err
}

func (w *world) stored(kind string) (d Data) {
	_, err := w.Server(0).DB().Read(w.t.Context(), w.ref(kind), &d)
	require.NoError(w.t, err)
	return d
}

// A reflected actor has no generated code.
type reflected struct{ troupe.Actor }

func (r *reflected) Take(_ context.Context, v value) error {
	probeOf(r).arrive(v)
	return nil
}

func (r *reflected) Give(context.Context) (value, error) { return probeOf(r).current(), nil }

type seekerData struct{ Search matchmaking.State }

type seeker struct {
	troupe.Actor
	doc    orm.Doc[seekerData]
	search matchmaking.Seeker[value]
}

func (s *seeker) OnActivate(ctx context.Context) error {
	if err := s.doc.Load(ctx, s); err != nil {
		return err
	}
	return s.search.Start(s, matchmaking.Options{State: &s.doc.Data.Search, Save: s.doc.Save, Present: func() bool { return true }})
}

func (s *seeker) Matchmaking(ctx context.Context, e matchmaking.Event) error {
	return s.search.Handle(ctx, e)
}

func (s *seeker) Play(ctx context.Context) error {
	return s.search.Search(ctx, "solo", probeOf(s).current())
}
