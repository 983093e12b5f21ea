// SPDX-License-Identifier: MIT

// An actor with documents shares no memory through arguments or results.

package clustertest

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

type goods = map[string]int64

func oneSword() goods { return goods{"sword": 1} }

func isSameMap(a, b goods) bool {
	return reflect.ValueOf(a).UnsafePointer() == reflect.ValueOf(b).UnsafePointer()
}

type shelfData struct{ Goods goods }

// A shelf keeps the map that it receives, and returns the map that it keeps.
type shelf struct {
	troupe.Actor
	goods goods
	data  *shelfData // nil without a document
}

func (s *shelf) base() *shelf { return s }

func shelfOf(self any) *shelf { return self.(interface{ base() *shelf }).base() }

func (s *shelf) Run(ctx context.Context, fn func(context.Context, *shelf)) error {
	fn(ctx, s)
	return nil
}

func (s *shelf) Keep(_ context.Context, g goods) error {
	s.goods = g
	if s.data != nil {
		s.data.Goods = g
	}
	return nil
}

// KeepNested has a signature that is called by reflection.
func (s *shelf) KeepNested(ctx context.Context, _, _, _ string, nested any) error {
	return s.Keep(ctx, nested.(*shelfData).Goods)
}

func (s *shelf) Show(context.Context) (goods, error) { return s.goods, nil }

func (s *shelf) ShowTwo(context.Context) (first, second goods, err error) { return nil, s.goods, nil }

// ShowEarly responds within the handler, and then changes the map.
func (s *shelf) ShowEarly(context.Context) (goods, error) {
	reply, err := troupe.DeferReply[goods](s)
	if err != nil {
		return nil, err
	}
	defer clear(s.goods)
	return nil, reply.Send(s.goods)
}

// ShowLater responds on a later turn, and then changes the map.
func (s *shelf) ShowLater(context.Context) (goods, error) {
	reply, err := troupe.DeferReply[goods](s)
	s.After(time.Second, func(context.Context) {
		_ = reply.Send(s.goods)
		clear(s.goods)
	})
	return nil, err
}

// storedShelf has a document in a field.
type storedShelf struct {
	shelf
	doc orm.Doc[shelfData]
}

func (s *storedShelf) OnActivate(ctx context.Context) error {
	s.data = &s.doc.Data
	return s.doc.Load(ctx, s)
}

// listedShelf has its documents in a map, and has not loaded one yet.
type listedShelf struct {
	shelf
	Docs map[string]*orm.Doc[shelfData]
}

// hiddenShelf has a document that its type does not show.
type hiddenShelf struct {
	shelf
	hidden any
}

func (s *hiddenShelf) OnActivate(ctx context.Context) error {
	doc := new(orm.Doc[shelfData])
	s.hidden, s.data = doc, &doc.Data
	return doc.Load(ctx, s)
}

// The arguments of these methods have the three layouts of an envelope.
type (
	inlineGoods  struct{ Goods goods }
	rotatedGoods struct {
		Slot  int64
		Goods goods
	}
	pooledGoods struct {
		Owner string
		Goods goods
	}
)

func keepMethod[A any](number int32, goodsOf func(*A) goods) *troupe.Method[A, struct{}] {
	return &troupe.Method[A, struct{}]{
		Name: fmt.Sprint("Keep", number), Number: number,
		Invoke: func(ctx context.Context, self any, args *A, _ *struct{}) error {
			return shelfOf(self).Keep(ctx, goodsOf(args))
		},
	}
}

var (
	keepInline  = keepMethod(1, func(a *inlineGoods) goods { return a.Goods })
	keepRotated = keepMethod(2, func(a *rotatedGoods) goods { return a.Goods })
	keepPooled  = keepMethod(3, func(a *pooledGoods) goods { return a.Goods })
	showGoods   = &troupe.Method[struct{}, inlineGoods]{
		Name: "ShowGoods", Number: 4,
		Invoke: func(_ context.Context, self any, _ *struct{}, reply *inlineGoods) error {
			reply.Goods = shelfOf(self).goods
			return nil
		},
	}
)

// shelves is a cluster of shelves.
type shelves struct {
	*troupetest.Cluster
	t     *testing.T
	store *ormtest.Memory
}

func withShelves(t *testing.T, nodes int, kinds func() []troupe.Kind, test func(t *testing.T, w shelves)) {
	synctest.Test(t, func(t *testing.T) {
		store := ormtest.NewMemory()
		c := troupetest.Start(t, troupetest.Config{Nodes: nodes, Store: store, Server: func(int) server.Config {
			return server.Config{Kinds: kinds(), Documents: []*orm.Type{orm.Document[shelfData]("shelf")}}
		}})
		test(t, shelves{c, t, store})
	})
}

// shelfKinds returns the virtual kinds "plain" and "stored".
func shelfKinds(options ...troupe.Option) func() []troupe.Kind {
	return func() []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[shelf]("plain", options...), troupe.Virtual[storedShelf]("stored", options...)}
	}
}

// on runs fn on the turn of a shelf, and then waits until all actors are idle.
func (w shelves) on(ref troupe.Ref, fn func(ctx context.Context, s *shelf)) {
	w.t.Helper()
	require.NoError(w.t, w.Node(0).Call(w.t.Context(), ref, "Run", nil, fn))
	synctest.Wait()
}

func (w shelves) goodsOf(ref troupe.Ref) (g goods) {
	w.on(ref, func(_ context.Context, s *shelf) { g = s.goods })
	return g
}

// forEachPair runs test for a sender and a receiver with and without documents.
func forEachPair(t *testing.T, test func(t *testing.T, w shelves, from, to troupe.Ref, isIsolated bool)) {
	for name, options := range map[string][]troupe.Option{"queued": nil, "inline": {troupe.Inline()}} {
		t.Run(name, func(t *testing.T) {
			withShelves(t, 1, shelfKinds(options...), func(t *testing.T, w shelves) {
				var id int64
				for _, from := range []string{"plain", "stored"} {
					for _, to := range []string{"plain", "stored"} {
						id += 2
						test(t, w, troupe.ID(from, id), troupe.ID(to, id+1), from == "stored" || to == "stored")
					}
				}
			})
		})
	}
}

func TestIsolationOfArguments(t *testing.T) {
	paths := map[string]func(ctx context.Context, s *shelf, to troupe.Ref, g goods) error{
		"inline post": func(_ context.Context, s *shelf, to troupe.Ref, g goods) error {
			return troupe.Post(troupe.HandleOf(s, to), keepInline, inlineGoods{g})
		},
		"rotated post": func(_ context.Context, s *shelf, to troupe.Ref, g goods) error {
			return troupe.Post(troupe.HandleOf(s, to), keepRotated, rotatedGoods{7, g})
		},
		"pooled post": func(_ context.Context, s *shelf, to troupe.Ref, g goods) error {
			return troupe.Post(troupe.HandleOf(s, to), keepPooled, pooledGoods{"ann", g})
		},
		"post as the node with the context": func(ctx context.Context, s *shelf, to troupe.Ref, g goods) error {
			return troupe.Post(troupe.HandleOf(s.Node(), to).With(ctx), keepInline, inlineGoods{g})
		},
		"call": func(ctx context.Context, s *shelf, to troupe.Ref, g goods) error {
			_, err := troupe.Invoke(ctx, troupe.HandleOf(s, to), keepRotated, rotatedGoods{7, g})
			return err
		},
		"async call": func(ctx context.Context, s *shelf, to troupe.Ref, g goods) error {
			troupe.InvokeAsync(ctx, troupe.HandleOf(s, to), keepInline, inlineGoods{g}, new(troupe.Future[struct{}]))
			return nil
		},
		"send by name": func(_ context.Context, s *shelf, to troupe.Ref, g goods) error {
			return troupe.SendFrom(s, to, "Keep", g)
		},
		"call by name": func(ctx context.Context, s *shelf, to troupe.Ref, g goods) error {
			return troupe.CallFrom(ctx, s, to, "Keep", nil, g)
		},
		"call as the node with the context": func(ctx context.Context, s *shelf, to troupe.Ref, g goods) error {
			return s.Node().Call(ctx, to, "Keep", nil, g)
		},
		"async call by name": func(ctx context.Context, s *shelf, to troupe.Ref, g goods) error {
			troupe.AskFrom[struct{}](ctx, s, to, "Keep", g)
			return nil
		},
		"interface by reflection": func(_ context.Context, s *shelf, to troupe.Ref, g goods) error {
			return troupe.SendFrom(s, to, "KeepNested", "", "", "", &shelfData{g})
		},
	}
	forEachPair(t, func(t *testing.T, w shelves, from, to troupe.Ref, isIsolated bool) {
		for name, send := range paths {
			for _, receiver := range []string{"inactive", "active"} {
				if receiver == "inactive" {
					w.on(to, func(_ context.Context, s *shelf) { s.Passivate() })
					time.Sleep(time.Second)
				}
				sent := oneSword()
				w.on(from, func(ctx context.Context, s *shelf) {
					assert.NoError(t, send(ctx, s, to, sent), name)
					if isIsolated {
						clear(sent)
					}
				})
				got := w.goodsOf(to)
				assert.Equal(t, oneSword(), got, "%s from %v to the %s %v", name, from, receiver, to)
				assert.Equal(t, !isIsolated, isSameMap(sent, got), "%s from %v to the %s %v", name, from, receiver, to)
			}
		}
	})
}

func TestIsolationOfResults(t *testing.T) {
	byName := func(method string) func(context.Context, *shelf, troupe.Ref) error {
		return func(ctx context.Context, s *shelf, to troupe.Ref) error {
			return troupe.CallFrom(ctx, s, to, method, &s.goods)
		}
	}
	keepResult := func(s *shelf) func(context.Context, goods, error) {
		return func(_ context.Context, g goods, _ error) { s.goods = g }
	}
	paths := map[string]func(ctx context.Context, s *shelf, to troupe.Ref) error{
		"call": func(ctx context.Context, s *shelf, to troupe.Ref) error {
			reply, err := troupe.Invoke(ctx, troupe.HandleOf(s, to), showGoods, struct{}{})
			s.goods = reply.Goods
			return err
		},
		"async call": func(ctx context.Context, s *shelf, to troupe.Ref) error {
			var f troupe.Future[goods]
			troupe.InvokeAsync(ctx, troupe.HandleOf(s, to), showGoods, struct{}{}, &f)
			f.Then(keepResult(s))
			return nil
		},
		"call by name": byName("Show"),
		"call as the node with the context": func(ctx context.Context, s *shelf, to troupe.Ref) error {
			return s.Node().Call(ctx, to, "Show", &s.goods)
		},
		"async call by name": func(ctx context.Context, s *shelf, to troupe.Ref) error {
			troupe.AskFrom[goods](ctx, s, to, "Show").Then(keepResult(s))
			return nil
		},
		"two results by reflection": func(ctx context.Context, s *shelf, to troupe.Ref) error {
			return troupe.CallFrom(ctx, s, to, "ShowTwo", troupe.Results(new(goods), &s.goods))
		},
		"early deferred reply": byName("ShowEarly"),
		"later deferred reply": byName("ShowLater"),
	}
	forEachPair(t, func(t *testing.T, w shelves, from, to troupe.Ref, isIsolated bool) {
		for name, call := range paths {
			kept := oneSword()
			w.on(to, func(_ context.Context, s *shelf) { s.goods = kept })
			w.on(from, func(ctx context.Context, s *shelf) { assert.NoError(t, call(ctx, s, to), name) })
			got := w.goodsOf(from)
			assert.Equal(t, !isIsolated, isSameMap(kept, got), "%s from %v to %v", name, from, to)
			if isIsolated {
				assert.Equal(t, oneSword(), got, "%s from %v to %v", name, from, to)
			}
		}
	})
}

func TestIsolationOfAResultPrecedesTheNextTurn(t *testing.T) {
	forEachPair(t, func(t *testing.T, w shelves, from, to troupe.Ref, isIsolated bool) {
		if !isIsolated {
			return
		}
		w.on(to, func(_ context.Context, s *shelf) { s.goods = oneSword() })
		w.on(from, func(ctx context.Context, s *shelf) {
			troupe.AskFrom[goods](ctx, s, to, "Show").Then(func(_ context.Context, g goods, _ error) { s.goods = g })
			assert.NoError(t, troupe.CallFrom(ctx, s, to, "Run", nil, func(_ context.Context, s *shelf) { clear(s.goods) }))
		})
		assert.Equal(t, oneSword(), w.goodsOf(from), "from %v to %v", from, to)
	})
}

func TestIsolationFromAGoroutine(t *testing.T) {
	kinds := func() []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[storedShelf]("stored"), troupe.Virtual[listedShelf]("listed"), troupe.Virtual[hiddenShelf]("hidden")}
	}
	withShelves(t, 1, kinds, func(t *testing.T, w shelves) {
		for _, kind := range []string{"stored", "listed", "hidden"} {
			ref, sent := troupe.ID(kind, 1), oneSword()
			require.NoError(t, w.Node(0).Call(context.Background(), ref, "Keep", nil, sent)) // the kind's first message
			clear(sent)
			var shown goods
			require.NoError(t, w.Node(0).Call(context.Background(), ref, "Show", &shown))
			assert.Equal(t, oneSword(), shown, kind)
			clear(shown)
			assert.Equal(t, oneSword(), w.goodsOf(ref), kind)

			sent = oneSword()
			w.on(ref, func(_ context.Context, s *shelf) { // the message waits for this turn
				assert.NoError(t, s.Node().Send(ref, "Keep", sent))
				clear(sent)
			})
			assert.Equal(t, oneSword(), w.goodsOf(ref), kind)
		}
	})
}

func TestIsolationKeepsAnItemInTheStoredDocument(t *testing.T) {
	withShelves(t, 1, shelfKinds(), func(t *testing.T, w shelves) {
		player, showcase := troupe.ID("stored", 1), troupe.ID("stored", 2)
		w.on(player, func(ctx context.Context, s *shelf) {
			s.data.Goods = oneSword()
			assert.NoError(t, troupe.CallFrom(ctx, s, showcase, "Keep", nil, s.data.Goods))
		})
		time.Sleep(5 * time.Second)
		w.on(showcase, func(_ context.Context, s *shelf) { delete(s.data.Goods, "sword") })
		w.Stop(0)
		assert.Contains(t, w.store.Documents("shelf")["stored/1"], "sword")
		assert.NotContains(t, w.store.Documents("shelf")["stored/2"], "sword")
	})
}

func TestIsolationOfACallBack(t *testing.T) {
	withShelves(t, 1, shelfKinds(troupe.Reentrant()), func(t *testing.T, w shelves) {
		for _, kinds := range [][2]string{{"stored", "plain"}, {"plain", "stored"}} {
			outer, inner := troupe.ID(kinds[0], 1), troupe.ID(kinds[1], 2)
			w.on(outer, func(ctx context.Context, s *shelf) {
				sent, shown := oneSword(), goods(nil)
				assert.NoError(t, troupe.CallFrom(ctx, s, inner, "Run", nil, func(ctx context.Context, s *shelf) {
					assert.NoError(t, troupe.CallFrom(ctx, s, outer, "Keep", nil, sent))
					assert.NoError(t, troupe.CallFrom(ctx, s, outer, "Show", &shown))
				}))
				assert.Equal(t, oneSword(), shown)
				assert.False(t, isSameMap(sent, s.goods), "arguments for %v", outer)
				assert.False(t, isSameMap(shown, s.goods), "results of %v", outer)
			})
		}
	})
}

func TestIsolationOfABroadcast(t *testing.T) {
	kinds := func() []troupe.Kind { return []troupe.Kind{troupe.Stub[storedShelf]("stored", troupe.Shards(2))} }
	withShelves(t, 1, kinds, func(t *testing.T, w shelves) {
		sent := oneSword()
		require.NoError(t, troupe.Broadcast(w.Node(0), "stored", keepInline, inlineGoods{sent}))
		clear(sent)
		w.on(troupe.ID("stored", 0), func(_ context.Context, s *shelf) { clear(s.goods) })
		assert.Equal(t, oneSword(), w.goodsOf(troupe.ID("stored", 1)))
	})
}

func TestIsolationOfTopics(t *testing.T) {
	t.Run("inline", func(t *testing.T) {
		testTopicIsolation(t, func(g goods) goods { return g }, func(g goods) goods { return g })
	})
	t.Run("shared", func(t *testing.T) {
		testTopicIsolation(t, func(g goods) pooledGoods { return pooledGoods{"ann", g} }, func(m pooledGoods) goods { return m.Goods })
	})
}

func testTopicIsolation[M any](t *testing.T, message func(goods) M, goodsOf func(M) goods) {
	withShelves(t, 2, shelfKinds(troupe.PlaceBy(troupe.PlaceLocal)), func(t *testing.T, w shelves) {
		subscribers := []troupe.Ref{troupe.ID("stored", 1), troupe.ID("plain", 1), troupe.ID("stored", 2), troupe.ID("plain", 2)}
		for _, ref := range subscribers {
			w.on(ref, func(_ context.Context, s *shelf) {
				_, err := troupe.Subscribe(s, "goods", func(_ context.Context, m M) { s.goods = goodsOf(m) })
				assert.NoError(t, err)
			})
		}
		time.Sleep(time.Second)
		for _, publisher := range []string{"stored", "plain", "another node"} {
			sent := oneSword()
			if publisher == "another node" {
				require.NoError(t, troupe.Publish(w.Node(1), "goods", message(sent)))
			} else {
				w.on(troupe.ID(publisher, 3), func(_ context.Context, s *shelf) { assert.NoError(t, troupe.Publish(s, "goods", message(sent))) })
			}
			time.Sleep(time.Second)
			var got []goods
			for _, ref := range subscribers {
				got = append(got, w.goodsOf(ref))
				w.on(ref, func(_ context.Context, s *shelf) { s.goods = nil })
			}
			assert.Equal(t, []goods{oneSword(), oneSword(), oneSword(), oneSword()}, got, publisher)
			assert.True(t, isSameMap(got[1], got[3]), "subscribers without documents share the message of %s", publisher)
			assert.Equal(t, publisher == "plain", isSameMap(got[1], sent), publisher)
			clear(got[0])
			clear(got[1])
			clear(sent)
			assert.Equal(t, oneSword(), got[2], publisher)
		}
	})
}

func TestIsolationOfAnEarlyReplyToAnotherNode(t *testing.T) {
	withShelves(t, 2, shelfKinds(troupe.PlaceBy(troupe.PlaceLocal)), func(t *testing.T, w shelves) {
		ref := troupe.ID("stored", 1)
		w.on(ref, func(_ context.Context, s *shelf) { s.goods = oneSword() })
		var shown goods
		require.NoError(t, w.Node(1).Call(t.Context(), ref, "ShowEarly", &shown))
		assert.Equal(t, oneSword(), shown)
	})
}

// countingShelf has no document. Each of its handlers returns its map, which the next turn clears.
type countingShelf struct{ shelf }

// countMethod encodes the length of the map, after other goroutines have had time to run.
func countMethod(number int32, invoke func(s *shelf, reply *inlineGoods) error) troupe.AnyMethod {
	return &troupe.Method[struct{}, inlineGoods]{
		Name: fmt.Sprint("Count", number), Number: number, Access: troupe.AccessClient,
		Invoke: func(_ context.Context, self any, _ *struct{}, reply *inlineGoods) error {
			s := shelfOf(self)
			s.goods = oneSword()
			return invoke(s, reply)
		},
		AppendReply: func(b []byte, reply *inlineGoods) []byte {
			time.Sleep(time.Millisecond)
			return append(b, byte(len(reply.Goods)))
		},
	}
}

var countMethods = []troupe.AnyMethod{
	countMethod(1, func(s *shelf, reply *inlineGoods) error {
		reply.Goods = s.goods
		return s.Do(func(context.Context) { clear(s.goods) })
	}),
	countMethod(2, func(s *shelf, _ *inlineGoods) error {
		reply, err := troupe.DeferReply[goods](s)
		return errors.Join(err, s.Do(func(context.Context) {
			_ = reply.Send(s.goods)
			clear(s.goods)
		}))
	}),
}

func (*countingShelf) TroupeMethods() []troupe.AnyMethod { return countMethods }

func TestIsolationOfAClientsReply(t *testing.T) {
	kinds := func() []troupe.Kind { return []troupe.Kind{troupe.Virtual[countingShelf]("counting")} }
	withShelves(t, 1, kinds, func(t *testing.T, w shelves) {
		n, ref := w.Node(0), troupe.ID("counting", 1)
		for _, m := range countMethods {
			for name, call := range map[string]func(context.Context, troupe.Ref, int32, []byte, troupe.Access) ([]byte, error){
				"queued": n.CallEncoded, "here": n.CallEncodedHere,
			} {
				for _, ctx := range []context.Context{context.Background(), t.Context()} {
					encoded, err := call(ctx, ref, m.Info().Number, nil, troupe.AccessClient)
					require.NoError(t, err)
					assert.Equal(t, []byte{1}, encoded, "%s, %s", m.Info().Name, name)
					synctest.Wait()
				}
			}
		}
	})
}

// localObjects has no encoding.
type localObjects struct {
	done  chan struct{}
	group *sync.WaitGroup
	node  *troupe.Node
	actor *shelf
	to    troupe.Handle
	ctx   context.Context
	err   error
	at    time.Time
	goods goods
}

func TestIsolationKeepsObjects(t *testing.T) {
	withShelves(t, 1, shelfKinds(), func(t *testing.T, w shelves) {
		var got localObjects
		keepObjects := &troupe.Method[localObjects, struct{}]{Name: "KeepObjects", Invoke: func(_ context.Context, _ any, args *localObjects, _ *struct{}) error {
			got = *args
			return nil
		}}
		w.on(troupe.ID("stored", 1), func(ctx context.Context, s *shelf) {
			to := troupe.HandleOf(s, troupe.ID("stored", 2))
			sent := localObjects{make(chan struct{}), new(sync.WaitGroup), s.Node(), s, to, ctx, &troupe.UserError{Code: 1}, time.Now(), oneSword()}
			_, err := troupe.Invoke(ctx, to, keepObjects, sent)
			assert.NoError(t, err)
			assert.Equal(t, oneSword(), got.goods)
			assert.False(t, isSameMap(sent.goods, got.goods))
			for name, pair := range map[string][2]any{
				"channel": {sent.done, got.done}, "WaitGroup": {sent.group, got.group}, "node": {sent.node, got.node}, "actor": {sent.actor, got.actor},
				"handle": {sent.to, got.to}, "context": {sent.ctx, got.ctx}, "error": {sent.err, got.err}, "time": {sent.at, got.at},
			} {
				assert.True(t, pair[0] == pair[1], name)
			}
		})
	})
}

type encodedGoods struct {
	Goods goods
	Bytes []byte
}

// encodingShelf receives steps, durable messages and the messages of an actor topic.
type encodingShelf struct {
	shelf
	doc orm.Doc[outboxData]
}

type outboxData struct {
	Kept   []encodedGoods
	Outbox orm.Outbox
}

func (s *encodingShelf) OnActivate(ctx context.Context) error { return s.doc.Load(ctx, s) }

var keepEncoded = &troupe.Method[encodedGoods, struct{}]{
	Name: "KeepEncoded", Number: 1, Step: true, Durable: true,
	Invoke: func(_ context.Context, self any, args *encodedGoods, _ *struct{}) error {
		data := &self.(*encodingShelf).doc.Data
		data.Kept = append(data.Kept, *args)
		return nil
	},
}

func (*encodingShelf) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{keepEncoded} }

func TestIsolationOfEncodedMessages(t *testing.T) {
	const topic troupe.ActorTopic[encodedGoods] = "goods"
	synctest.Test(t, func(t *testing.T) {
		queue := troupetest.NewQueue(t)
		joinQueue := func(_ int, n *troupe.Node) { queue.Join(n) }
		c := troupetest.Start(t, troupetest.Config{Nodes: 1, Store: ormtest.NewMemory(), Setup: joinQueue, Server: func(int) server.Config {
			return server.Config{
				Kinds:     []troupe.Kind{troupe.Virtual[encodingShelf]("encoding")},
				Documents: []*orm.Type{orm.Document[outboxData]("outbox")},
			}
		}})
		on := func(id int64, fn func(ctx context.Context, s *encodingShelf) error) {
			run := &troupe.Method[struct{}, struct{}]{Name: "Run", Invoke: func(ctx context.Context, self any, _, _ *struct{}) error {
				return fn(ctx, self.(*encodingShelf))
			}}
			_, err := troupe.Invoke(t.Context(), troupe.HandleOf(c.Node(0), troupe.ID("encoding", id)), run, struct{}{})
			require.NoError(t, err)
			time.Sleep(10 * time.Second)
		}
		on(2, func(_ context.Context, s *encodingShelf) error {
			_, err := topic.Subscribe(s, troupe.ID("encoding", 1), func(ctx context.Context, m encodedGoods) {
				_ = keepEncoded.Invoke(ctx, s, &m, nil)
			})
			return err
		})
		on(1, func(ctx context.Context, s *encodingShelf) error {
			sent, to := encodedGoods{oneSword(), []byte{1}}, troupe.HandleOf(s, troupe.ID("encoding", 2))
			step := troupe.StepOf(to, keepEncoded, sent)
			err := errors.Join(
				topic.Publish(s, sent),
				troupe.PostDurable(to, keepEncoded, time.Time{}, sent),
				troupe.PostDurable(to, keepEncoded, time.Now().Add(time.Second), sent))
			clear(sent.Goods)
			clear(sent.Bytes)
			return errors.Join(err, troupe.Atomically(ctx, s, step))
		})
		on(2, func(_ context.Context, s *encodingShelf) error {
			want := encodedGoods{oneSword(), []byte{1}}
			assert.Equal(t, []encodedGoods{want, want, want, want}, s.doc.Data.Kept)
			return nil
		})
	})
}
