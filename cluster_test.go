// SPDX-License-Identifier: MIT

package troupe

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/transport"
)

// TestAuthorizeMember: only voters change the voters, and add only themselves.
func TestAuthorizeMember(t *testing.T) {
	voter := metastore.Peer{Node: "n1", Roles: []string{"game", "voter"}}
	worker := metastore.Peer{Node: "n2", Roles: []string{"game"}}
	for _, test := range []struct {
		name string
		from metastore.Peer
		add  bool
		id   string
		ok   bool
	}{
		{"a voter joins", voter, true, "n1", true},
		{"a voter brings another", voter, true, "n2", false},
		{"a voter removes a dead one", voter, false, "n3", true},
		{"a worker joins", worker, true, "n2", false},
		{"a worker brings itself in as another", worker, true, "n1", false},
		{"a worker removes a voter", worker, false, "n1", false},
		{"nobody joins", metastore.Peer{}, true, "", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			err := authorizeMember(test.from, test.add, test.id)
			if test.ok {
				require.NoError(t, err)
			} else {
				require.ErrorIs(t, err, errForbidden)
			}
		})
	}
}

// TestAuthorizeInfo: a session says of its node what the certificate grants.
func TestAuthorizeInfo(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	require.NoError(t, n.Register(Virtual[probe]("probe"), Virtual[probe]("gm", Role("gm"))))
	cl := &cluster{node: n}
	worker := metastore.Peer{Node: "n2", Roles: []string{"game"}}
	for _, test := range []struct {
		name string
		info core.Info
		ok   bool
	}{
		{"nothing", core.Info{}, true},
		{"own role and kinds", core.Info{Roles: []string{"game"}, Kinds: []string{"probe", "unknown here"}}, true},
		{"another role", core.Info{Roles: []string{"game", "gm"}}, false},
		{"a voter", core.Info{Voter: true}, false},
		{"a kind for another role", core.Info{Roles: []string{"game"}, Kinds: []string{"probe", "gm"}}, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			err := cl.authorizeInfo(worker, test.info)
			if test.ok {
				require.NoError(t, err)
			} else {
				require.ErrorIs(t, err, errForbidden)
			}
		})
	}
}

// TestAuthorizeClaim: nobody owns what it may not host.
func TestAuthorizeClaim(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	require.NoError(t, n.Register(Virtual[probe]("probe"), Virtual[probe]("gm", Role("gm")), Virtual[probe]("lobby", Role("gate"))))
	cl := &cluster{node: n}
	for role, may := range map[string]map[string]bool{
		"game": {"probe": true, "gm": false, "lobby": false, "unknown here": true},
		"gate": {"probe": false, "gm": false, "lobby": true, "unknown here": true},
	} {
		for kind, ok := range may {
			err := cl.authorizeClaim(metastore.Peer{Node: "n2", Roles: []string{role}}, kind)
			require.Equal(t, ok, err == nil, "%s claims %s: %v", role, kind, err)
		}
	}
}

// TestAuthorizeKey: each key has one writer.
func TestAuthorizeKey(t *testing.T) {
	for _, test := range []struct {
		role, key string
		ok        bool
	}{
		{"gate", "topic/n2/gate.x/n1", true},
		{"gate", "topic/n1/gate.x", false},
		{"game", "unsaved/n2", true},
		{"game", "unsaved/n1", false},
		{"game", "shards/n2/shop", true},
		{"game", "saves/n2/n1", true},
		{"game", "saves/n1/n2", false},
		{"game", "log/n2", false},
		{"voter", "log/n2", true},
		{"voter", "log/n1", false},
		{"game", "voter/n2", false},
		{"voter", "voter/n2", true},
		{"voter", "voter/n1", false},
		{"voter", "n2", false},
		{"voter", "", false},
	} {
		err := authorizeKey(metastore.Peer{Node: "n2", Roles: []string{test.role}}, test.key)
		require.Equal(t, test.ok, err == nil, "%s writes %q: %v", test.role, test.key, err)
	}
}

// TestFenceKnowsWhoSpokeHere: what an activation sends to actors on its own node
// passes no check. Nothing of an earlier one, whose node still lives, may be
// heard after it.
func TestFenceKnowsWhoSpokeHere(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	require.NoError(t, n.Register(Virtual[probe]("probe")))
	require.NoError(t, n.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, n.Stop(context.Background())) })
	k, ref, cl := n.kindOf("probe"), ID("probe", 1), &cluster{node: n}
	c, err := k.resolve(ref)
	require.NoError(t, err)
	before := c.kind.node.cluster
	n.cluster = cl
	defer func() { n.cluster = before }()

	c.epoch.Store(5)
	require.NoError(t, cl.fences.pass(cl, k, ref, 4, true), "it has not sent anything yet")
	c.stamp()
	require.ErrorIs(t, cl.fences.pass(cl, k, ref, 4, true), ErrFenced)
	require.NoError(t, cl.fences.pass(cl, k, ref, 5, true))
	require.NoError(t, cl.fences.pass(cl, k, ref, 6, true), "a later one")
	require.ErrorIs(t, cl.fences.pass(cl, k, ref, 5, true), ErrFenced)
	c.stamp()
	require.NoError(t, cl.fences.pass(cl, k, ref, 6, true), "the first message counts, not each")

	require.NoError(t, cl.fences.pass(cl, k, ref, 7, true), "another connection is faster")
	checked := envelope{m: flushMethod, meta: &meta{from: ref, fromEpoch: 6}}
	require.ErrorIs(t, cl.fences.deliver(c, checked), ErrFenced, "it would be queued behind the newer message")
}

func TestFenceTableIsBounded(t *testing.T) {
	var s fenceStripe
	for id := range int64(3 * maxStripeFences) {
		require.Zero(t, s.note(ID("probe", id), 5))
		require.EqualValues(t, 5, s.note(ID("probe", id), 4))
		require.LessOrEqual(t, len(s.seen), maxStripeFences)
	}
	s.note(ID("probe", 3*maxStripeFences-1), 6)
	require.Len(t, s.seen, maxStripeFences, "a known sender needs no space")
}

func TestFrameBufferShrinks(t *testing.T) {
	var w frameBuffer
	w.keep(make([]byte, 1<<20))
	for range maxSmallUses {
		w.keep(append(w.b, 1))
	}
	require.Equal(t, 1<<20, cap(w.b), "small frames between large ones")
	w.keep(append(w.b, 1))
	require.Zero(t, cap(w.b))
	w.keep(make([]byte, maxSpareFrame+1))
	require.Zero(t, cap(w.b))
}

func TestRelayBook(t *testing.T) {
	cl := &cluster{node: &Node{name: "a"}}
	cl.view.Store(&view{members: []Member{
		{Name: "a", Addr: "a:1"},
		{Name: "b", Addr: "b:1"},
		{Name: "c", Addr: "c:1"},
		{Name: "d", Addr: "d:1"},
		{Name: "e", Addr: "e:1", Draining: true},
	}})
	cl.lost.note("d", false, 1)
	r := cl.relay()

	through := r.Through("b:1")
	require.Len(t, through, 3)
	require.Equal(t, "c:1", through[0], "whom this node has lost, or who leaves, comes last")
	require.Empty(t, r.Through("db.example.com:5432"))
	require.Empty(t, r.Through(""))

	allowed := func(from, addr string) string {
		node, ok := r.Allow(transport.Peer{NodeID: from}, addr)
		require.Equal(t, ok, node != "", "%s to %s", from, addr)
		return node
	}
	require.Equal(t, "c", allowed("b", "c:1"))
	require.Empty(t, allowed("b", "db.example.com:5432"))
	require.Empty(t, allowed("b", ""))
	require.Empty(t, allowed("x", "c:1"))

	// A node that lost its session because of the broken way comes back through others.
	cl.watchers.notify(cl.node, MemberEvent{Member: Member{Name: "x", Addr: "x:1"}, Left: true})
	require.Equal(t, "c", allowed("x", "c:1"))
	require.Equal(t, "x", allowed("c", "x:1"))
	cl.watchers.notify(cl.node, MemberEvent{Member: Member{Name: "x", Addr: "x:2"}})
	require.Empty(t, allowed("c", "x:1"))
}

// waitingAt builds what came to a node from one sender: each message with the
// number of the sender's way and those of the nodes between.
func waitingAt(from int64, ways ...uint64) envelope {
	m := &meta{from: Ref{Kind: "desk", ID: from}, hops: uint64(len(ways)), route: ways[0]}
	for _, way := range ways[1:] {
		m.path = m.pathWith(way)
	}
	return envelope{m: hearMethod, meta: m}
}

var hearMethod = (&Method[struct{}, struct{}]{Name: "Hear", Number: 1}).untyped()

// TestSentBefore: which of two messages of a sender is the earlier one (D9).
func TestSentBefore(t *testing.T) {
	for name, ways := range map[string][2][]uint64{
		"straight, the next one round":         {{1}, {2, 9}},
		"round, the next one straight":         {{1, 9}, {2}},
		"was here and came back":               {{1, 9, 3}, {1}},
		"parted at another node":               {{1, 4}, {1, 5, 2}},
		"came back to another node first":      {{1, 4, 7}, {1, 4}},
		"the numbers of nodes are not related": {{1, 900}, {2, 3}},
		"more than a byte":                     {{1, 255}, {1, 256}},
	} {
		t.Run(name, func(t *testing.T) {
			early, late := waitingAt(1, ways[0]...).meta, waitingAt(1, ways[1]...).meta
			if !early.sentBefore(late) || late.sentBefore(early) || early.sentBefore(early) {
				t.Errorf("%v is not before %v", ways[0], ways[1])
			}
		})
	}
	here := &meta{from: Ref{Kind: "desk", ID: 1}}
	if round := waitingAt(1, 1, 9).meta; !round.sentBefore(here) || here.sentBefore(round) || here.sentBefore(here) {
		t.Error("what waits here was sent before what went round")
	}
	old, successor := &meta{fromEpoch: 5, route: 100}, &meta{fromEpoch: 7, route: 90}
	if !old.sentBefore(successor) || successor.sentBefore(old) {
		t.Error("an activation sent after its successor")
	}
}

// TestArrange: whatever order messages came in, those of each sender end in the
// order in which they were sent, and a flush has behind it nothing that it had
// before it.
func TestArrange(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		var all []envelope
		for sender := range int64(3) {
			for way := range uint64(5) {
				for range rng.IntN(3) {
					all = append(all, waitingAt(sender, way))
				}
			}
		}
		rng.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		at := rng.IntN(len(all) + 1)
		before := slices.Clone(all[:at])
		all = slices.Insert(all, at, envelope{m: flushMethod, meta: &meta{hops: 1}})
		arrange(all, func(Ref) bool { return false })
		last := map[Ref]uint64{}
		flushed := false
		for _, e := range all {
			if e.m == flushMethod {
				flushed = true
				continue
			}
			if e.meta.route < last[e.meta.from] {
				t.Fatalf("%v: way %d behind way %d", e.meta.from, e.meta.route, last[e.meta.from])
			}
			last[e.meta.from] = e.meta.route
			if flushed && slices.ContainsFunc(before, func(b envelope) bool { return b.meta == e.meta }) {
				t.Fatal("a flush overtook a message")
			}
		}
	}
}

// TestEvenOut: hosts that decide by themselves, at moments of their own, from
// loads that are old and a tenth wrong, even out, and then nothing moves.
func TestEvenOut(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		loads := rapid.SliceOfN(rapid.Int64Range(0, 5000), 2, 8).Draw(t, "loads")
		total := int64(0)
		for _, load := range loads {
			total += load
		}
		mean := total / int64(len(loads))
		moved, surplus := int64(0), int64(0)
		for _, load := range loads {
			surplus += max(load-mean, 0)
		}
		told := slices.Clone(loads)
		uneven := make([]bool, len(loads))
		last := 0
		for round := 1; round <= 40; round++ {
			for _, self := range rapid.Permutation(indexes(len(loads))).Draw(t, "order") {
				seen := slices.Clone(told)
				seen[self] = loads[self]
				plan := evenOut(seen, self)
				was := uneven[self]
				if uneven[self] = plan != nil; !was {
					continue
				}
				for to, count := range plan {
					if count == 0 {
						continue
					}
					moved, last = moved+count, round
					loads[self] -= count
					loads[to] += count
				}
				if rapid.Bool().Draw(t, "report") {
					report(told, loads, self)
				}
			}
			for i := range loads { // the pause in which nothing moves
				report(told, loads, i)
			}
		}
		if last > 10 || moved > 2*surplus {
			t.Fatalf("%d moves until round %d, %d would do: %v", moved, last, surplus, loads)
		}
		for i, load := range loads {
			// What was not reported counts on both sides.
			if limit := mean + max(mean/4, balanceSlack) + mean/4 + balanceSlack; load > limit {
				t.Fatalf("host %d has %d of mean %d: %v", i, load, mean, loads)
			}
		}
	})
}

// report is when a load is told, see reportLoad.
func report(told, loads []int64, i int) {
	if diff := max(loads[i]-told[i], told[i]-loads[i]); diff*10 > told[i] {
		told[i] = loads[i]
	}
}

func indexes(n int) []int {
	list := make([]int, n)
	for i := range list {
		list[i] = i
	}
	return list
}

func TestEvenOutCases(t *testing.T) {
	for _, test := range []struct {
		loads []int64
		self  int
		want  []int64
	}{
		{[]int64{100, 100, 0}, 0, []int64{0, 0, 33}},
		{[]int64{100, 100, 0}, 2, nil},
		{[]int64{100, 90, 80}, 0, nil},
		{[]int64{10, 0}, 0, nil},
		{[]int64{300, 0, 0}, 0, []int64{0, 100, 100}},
		{[]int64{300, 0, 0}, -1, nil},
		{[]int64{7}, 0, nil},
	} {
		require.Equal(t, test.want, evenOut(test.loads, test.self), "%v of %d", test.loads, test.self)
	}
}

func hostsNamed(names ...string) []Host {
	var hosts []Host
	for _, n := range names {
		hosts = append(hosts, Host{Node: n, Hash: hashName(n)})
	}
	return hosts
}

// TestProposeShards: hosts come and go one by one. Loads stay within one of each
// other, and a change moves no more than 1.25*K/n shards (I14), rounded up.
func TestProposeShards(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		shards := rapid.IntRange(1, 200).Draw(t, "shards")
		names := []string{"n0"}
		next := 1
		owners := make(map[int]string)
		for range rapid.IntRange(1, 20).Draw(t, "changes") {
			left := ""
			if len(names) > 1 && rapid.Bool().Draw(t, "leave") {
				i := rapid.IntRange(0, len(names)-1).Draw(t, "who")
				left = names[i]
				names = append(names[:i:i], names[i+1:]...)
			} else {
				names = append(names, fmt.Sprintf("n%d", next))
				next++
			}
			hosts := hostsNamed(names...)
			index := map[string]int{}
			for i, n := range names {
				index[n] = i
			}
			present := make([]int, shards)
			for s := range present {
				present[s] = -1
				if i, ok := index[owners[s]]; ok {
					present[s] = i
				}
			}
			first := len(owners) == 0
			load := make([]int, len(names))
			moved := 0
			for s, i := range proposeShards("kind", present, hosts) {
				load[i]++
				if owners[s] != names[i] {
					moved++
					if owners[s] != left && names[i] != names[len(names)-1] {
						t.Fatalf("shard %d moved from %q to %q, neither of which came or went", s, owners[s], names[i])
					}
				}
				owners[s] = names[i]
			}
			n := len(names)
			if left != "" {
				n++
			}
			if limit := (shards*5 + 4*n - 1) / (4 * n); !first && moved > limit {
				t.Fatalf("%d of %d shards moved, at most %d on %d hosts", moved, shards, limit, n)
			}
			for i := range load {
				for j := range load {
					if load[i]-load[j] > 1 {
						t.Fatalf("loads %v", load)
					}
				}
			}
		}
	})
}

// TestPlaceHash: a host that comes takes ids, and no id moves between others.
func TestPlaceHash(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 10).Draw(t, "hosts")
		var names []string
		for i := range n + 1 {
			names = append(names, fmt.Sprintf("host-%d", i))
		}
		before, after := hostsNamed(names[:n]...), hostsNamed(names...)
		moved := 0
		const ids = 2000
		for id := range int64(ids) {
			a, b := PlaceHash(ID("k", id), before, -1), PlaceHash(ID("k", id), after, 0)
			if a != b {
				moved++
				if b != n {
					t.Fatalf("id %d moved from %d to %d", id, a, b)
				}
			}
		}
		if share := ids / (n + 1); moved < share/2 || moved > share*2 {
			t.Fatalf("%d of %d ids moved to one of %d hosts", moved, ids, n+1)
		}
	})
}

// FuzzError: whatever a node sends as an error is one.
func FuzzError(f *testing.F) {
	f.Add(appendError(nil, ErrMailboxFull))
	f.Add(appendError(nil, &UserError{Code: 7, Text: "not enough gold"}))
	f.Fuzz(func(t *testing.T, b []byte) {
		if parseError(b) == nil {
			t.Fatal("an error became none")
		}
	})
}

// FuzzWatchFrame: any bytes parse or are refused, and what parses encodes to a frame that
// parses to the same.
func FuzzWatchFrame(f *testing.F) {
	f.Add((&watchFrame{to: 9, from: 300, watcher: frame.Ref{Kind: 1, ID: 2}, target: frame.Ref{Kind: 3, Name: "x"}}).bytes()[1:])
	f.Add(appendError((&watchFrame{what: watchFailed}).bytes()[1:], ErrNoActor))
	f.Fuzz(func(t *testing.T, b []byte) {
		var m, again watchFrame
		if parseWatch(b, &m) != nil {
			return
		}
		if err := parseWatch(m.bytes()[1:], &again); err != nil {
			t.Fatalf("%v does not parse again: %v", m, err)
		}
		if !bytes.Equal(m.rest, again.rest) {
			t.Fatalf("%q became %q", m.rest, again.rest)
		}
		m.rest, again.rest = nil, nil
		if !reflect.DeepEqual(m, again) {
			t.Fatalf("%+v became %+v", m, again)
		}
	})
}
