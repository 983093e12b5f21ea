// SPDX-License-Identifier: MIT

package console

import (
	"cmp"
	"context"
	"math"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/cputime"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/orm"
)

// The retention and the frequency of a node's samples.
const (
	sampleEvery = 15 * time.Second
	historyKept = 240 // points, an hour
	countsKept  = 20  // samples, 5 minutes
	latelyKept  = 2   // of them, half a minute
	lookFor     = time.Second
	// interest is how long the node samples continuously after a query.
	interest = 10 * time.Second
	mostBusy = 12
	waitOf   = 5 // the number of busiest actors whose mailbox wait is measured
	// startPoll is the pause between two checks whether the node has started.
	startPoll = 100 * time.Millisecond
)

// watcher samples one node: continuously while the console is open, and otherwise for 1 s in every 15. Its
// goroutine ends with the node.
type watcher struct {
	node   *troupe.Node
	cfg    Config
	build  string
	wake   chan struct{} // capacity 1; signals a query
	events *eventLog

	mu      sync.Mutex
	started time.Time
	asked   time.Time
	busy    []Busy
	load    load
	history []Point
	counts  []sample
	running troupe.Running
	without time.Time // since when there is no quorum; zero: there is one
}

// sample has the counters of a moment.
type sample struct {
	at      time.Time
	kinds   map[string][]int64 // by kind, in the order of troupe.Counters
	running troupe.Running
	saving  orm.Stats
}

func newWatcher(desk *admin.Desk, cfg Config) *watcher {
	node := desk.Node()
	w := &watcher{node: node, cfg: cfg, build: cfg.Build, started: time.Now(), wake: make(chan struct{}, 1), events: &eventLog{desk: desk}}
	w.load.cpu = -1
	if w.build == "" {
		w.build = revision()
	}
	go w.events.start(node.Inspect().Context())
	go w.run(node.Inspect().Context())
	return w
}

// revision returns the commit that the program was built from, if it knows.
func revision() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	build, changed := "", ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			build = s.Value[:min(7, len(s.Value))]
		case s.Key == "vcs.modified" && s.Value == "true":
			changed = "+"
		}
	}
	if build == "" {
		return ""
	}
	return build + changed
}

func (w *watcher) run(ctx context.Context) {
	// Kinds are registered until Start.
	for w.node.Health().State == "new" {
		if !pause(ctx, startPoll, nil) {
			return
		}
	}
	w.mu.Lock() // queries may already read started
	w.started = time.Now()
	w.mu.Unlock()
	lookout := w.node.Inspect().Lookout()
	var sampled time.Time
	for ctx.Err() == nil {
		lookout.Look(ctx, lookFor)
		busy := w.inspect(ctx, lookout.Busiest(math.MaxInt))
		now := time.Now()
		due := now.Sub(sampled) >= sampleEvery
		w.mu.Lock()
		w.busy, w.running = busy, lookout.Running()
		if w.load.update(now); due {
			w.sampleLocked(now)
			sampled = now
		}
		interested := now.Sub(w.asked) < interest
		w.mu.Unlock()
		w.watchQuorum(ctx, interested)
	}
}

// watchQuorum checks the leader and the quorum, so that the first query after an outage knows how long it has
// lasted. While the console is closed, it goes on once a second until the next sample is due.
func (w *watcher) watchQuorum(ctx context.Context, interested bool) {
	for end := time.Now().Add(sampleEvery - lookFor); ; {
		health, now := w.node.Health(), time.Now()
		w.events.noteLeader(health.Leader)
		w.mu.Lock()
		w.noteQuorumLocked(health.Quorum, now)
		interested = interested || now.Sub(w.asked) < interest
		w.mu.Unlock()
		if interested || !now.Before(end) || !pause(ctx, min(time.Second, end.Sub(now)), w.wake) {
			return
		}
	}
}

// pause reports false if ctx has ended.
func pause(ctx context.Context, d time.Duration, wake <-chan struct{}) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-t.C:
	case <-wake:
	}
	return true
}

// notableShare is the share of the time from which an actor's wait is measured, and from which one
// of the library's own actors is listed.
const notableShare = 0.2

// messageCost is what a message adds to Busy.Load, in seconds.
const messageCost = 0.002

func loadOf(b troupe.Busy) float64 { return b.Share + messageCost*b.Rate }

// busiest keeps the waitOf first actors of a list that is ordered by share, and then those with the highest load.
func busiest(found []troupe.Busy) []troupe.Busy {
	slices.SortStableFunc(found[min(len(found), waitOf):], func(a, b troupe.Busy) int { return cmp.Compare(loadOf(b), loadOf(a)) })
	return found[:min(len(found), mostBusy)]
}

// inspect selects the busiest actors, measures their mailbox wait, and finds stuck actors.
func (w *watcher) inspect(ctx context.Context, found []troupe.Busy) []Busy {
	internal := make(map[string]bool)
	for _, k := range w.node.Kinds() {
		internal[k.Name] = isInternal(k)
	}
	found = slices.DeleteFunc(found, func(b troupe.Busy) bool {
		node, isPlaced := w.node.Inspect().Where(b.Ref)
		hasMoved := isPlaced && node != w.node.Name()
		return hasMoved || internal[b.Ref.Kind] && b.Share < notableShare
	})
	found = busiest(found)
	busy := make([]Busy, len(found))
	ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	var all sync.WaitGroup
	for i, b := range found {
		busy[i] = Busy{Busy: b, Actor: admin.FormatRef(b.Ref), Load: loadOf(b)}
		if i >= waitOf || b.Share < notableShare {
			continue
		}
		all.Go(func() {
			if b.For >= stuckLimit {
				info, err := w.node.Inspect().Status(ctx, b.Ref)
				busy[i].Stuck = err == nil && info.State == "busy"
			}
			if !busy[i].Stuck {
				// Without a response, the elapsed time is a lower bound of the wait.
				busy[i].Wait, _ = w.node.Inspect().Wait(ctx, b.Ref)
			}
		})
	}
	all.Wait()
	return busy
}

func (w *watcher) sampleLocked(now time.Time) {
	s := sample{at: now, kinds: make(map[string][]int64), running: w.running}
	for _, k := range w.node.Kinds() {
		counts := make([]int64, 0, len(troupe.Counters()))
		for _, c := range troupe.Counters() {
			counts = append(counts, w.node.Count(k.Name, c))
		}
		s.kinds[k.Name] = counts
	}
	if db := w.db(); db != nil {
		s.saving = db.Stats()
	}
	if len(w.counts) == 0 {
		w.counts = append(w.counts, s) // rates need two
		return
	}
	p := Point{At: now.Unix(), CPU: w.load.cpu, Heap: heap(), Nodes: w.node.Health().Members, Rate: s.turnsSince(w.counts[len(w.counts)-1])}
	for _, b := range w.busy {
		p.Wait = max(p.Wait, b.Wait.Seconds())
		if b.Stuck {
			p.Wait = max(p.Wait, b.For.Seconds())
		}
	}
	if w.cfg.Players != nil {
		p.Players = w.cfg.Players()
	}
	w.history = last(append(w.history, p), historyKept)
	w.counts = last(append(w.counts, s), countsKept)
}

// last keeps the newest n of list.
func last[T any](list []T, n int) []T {
	if len(list) <= n {
		return list
	}
	return slices.Delete(list, 0, len(list)-n)
}

// turnsSince returns the messages per second between two samples.
func (s sample) turnsSince(before sample) float64 {
	var n int64
	for kind, counts := range s.kinds {
		n += counts[troupe.CountTurns]
		if old := before.kinds[kind]; old != nil {
			n -= old[troupe.CountTurns]
		}
	}
	return float64(n) / max(1, s.at.Sub(before.at).Seconds())
}

func (w *watcher) db() *orm.DB {
	db, _ := troupe.Service[*orm.DB](w.node)
	return db
}

// picture responds to a query about the node, and extends the continuous sampling.
func (w *watcher) picture(history bool) Node {
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	if now.Sub(w.asked) >= interest {
		select {
		case w.wake <- struct{}{}:
		default:
		}
	}
	w.asked = now
	n := Node{
		Name: w.node.Name(), At: now, Started: w.started, Build: w.build, Health: w.node.Health(),
		Processors: runtime.GOMAXPROCS(0), CPU: w.load.cpu, Heap: heap(), Goroutines: runtime.NumGoroutine(),
		Players: -1, Busy: slices.Clone(w.busy), Kinds: w.kindsLocked(now), Saving: w.savingLocked(), History: []Point{},
		EventsDigest: w.events.currentDigest(),
	}
	if n.Busy == nil {
		n.Busy = []Busy{}
	}
	if q, ok := troupe.Service[*queue.Queue](w.node); ok {
		n.Queue = q.Problems()
	}
	if desk := admin.Of(w.node); desk != nil {
		n.Reported = desk.Findings()
	}
	n.InDoubt = summarizeDoubts(w.node.Transactions().InDoubt, now)
	if w.cfg.Players != nil {
		n.Players = w.cfg.Players()
	}
	for _, m := range w.node.Members() {
		n.Voter = n.Voter || m.Name == n.Name && m.Voter
	}
	n.Without = w.noteQuorumLocked(n.Health.Quorum, now)
	if history {
		n.History = append(n.History, w.history...)
	}
	return n
}

// noteQuorumLocked returns how long the node has had no quorum.
func (w *watcher) noteQuorumLocked(quorum bool, now time.Time) time.Duration {
	switch {
	case quorum:
		w.without = time.Time{}
	case w.without.IsZero():
		w.without = now
	default:
		return now.Sub(w.without)
	}
	return 0
}

func (w *watcher) kindsLocked(now time.Time) []Kind {
	kinds := []Kind{}
	var oldest, lately, newest sample
	if len(w.counts) > 0 {
		oldest, newest = w.counts[0], w.counts[len(w.counts)-1]
		lately = w.counts[max(0, len(w.counts)-latelyKept)]
		if now.Sub(newest.at) < 2*time.Second && len(w.counts) > 1 {
			newest = w.counts[len(w.counts)-2] // a shorter interval gives an unreliable rate
		}
	}
	for _, info := range w.node.Kinds() {
		k := Kind{Name: info.Name, Class: info.Class, Internal: isInternal(info), Active: w.node.Active(info.Name), Counts: make(map[string]int64)}
		for i, c := range troupe.Counters() {
			n := w.node.Count(info.Name, c)
			if before := oldest.kinds[info.Name]; before != nil && n > before[i] {
				k.Counts[c.String()] = n - before[i]
			}
			if before := lately.kinds[info.Name]; before != nil && n > before[i] && c != troupe.CountTurns {
				k.Lately = append(k.Lately, c.String())
			}
			if before := newest.kinds[info.Name]; c == troupe.CountTurns && before != nil {
				k.Rate = float64(n-before[i]) / max(1, now.Sub(newest.at).Seconds())
			}
		}
		k.Turns = k.Counts[troupe.CountTurns.String()]
		k.Seen = w.running.Kinds[info.Name] - oldest.running.Kinds[info.Name]
		k.Turn = turnTime(k.Seen, w.running.Walks-oldest.running.Walks, k.Turns, now.Sub(oldest.at))
		delete(k.Counts, troupe.CountTurns.String())
		kinds = append(kinds, k)
	}
	return kinds
}

// turnTime is the mean duration of a turn: the number of running actors, divided by the messages per second.
func turnTime(seen, walks, turns int64, passed time.Duration) time.Duration {
	if seen == 0 || walks == 0 || turns == 0 {
		return 0
	}
	return time.Duration(float64(seen) / float64(walks) * float64(passed) / float64(turns))
}

// saving returns the statistics of saves, or nil if the node has no database.
func (w *watcher) saving() *Saving {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.savingLocked()
}

func (w *watcher) savingLocked() *Saving {
	db := w.db()
	if db == nil {
		return nil
	}
	stats := db.Stats()
	s := &Saving{Pending: stats.PendingDocs, Oldest: stats.OldestUnsaved, Since: db.CannotSaveSince()}
	if len(w.counts) > 0 {
		before := &w.counts[0].saving
		s.Refused = stats.Refused - before.Refused
		for i := range stats.SaveLatency {
			stats.SaveLatency[i] -= before.SaveLatency[i]
		}
	}
	s.Slow = slowest(stats.SaveLatency[:])
	return s
}

// slowest returns the time under which 99% of the transactions are, from orm's histogram.
func slowest(buckets []uint64) time.Duration {
	var all, sum uint64
	for _, n := range buckets {
		all += n
	}
	if all == 0 {
		return 0
	}
	under := 100 * time.Microsecond
	for _, n := range buckets {
		if sum += n; sum*100 >= all*99 {
			break
		}
		under *= 2
	}
	return under
}

// heap returns the bytes of live and not yet collected objects.
func heap() uint64 {
	s := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}

// load measures the processor time of the process.
type load struct {
	at   time.Time
	used time.Duration
	cpu  float64 // share of the processors since the last update; -1: unknown
}

func (l *load) update(now time.Time) {
	used := cputime.Used()
	if used == 0 {
		l.cpu = -1
		return
	}
	if passed := now.Sub(l.at); !l.at.IsZero() && passed > 0 {
		l.cpu = float64(used-l.used) / float64(passed) / float64(runtime.GOMAXPROCS(0))
	}
	l.at, l.used = now, used
}
