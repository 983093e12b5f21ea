// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

// TestLate: a node whose processors are busy knows it, has a line, and is normal again soon
// after.
func TestLate(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	under := n.calls.begin(0, n.now()+int64(time.Hour))
	defer n.calls.discard(under)
	var spin atomic.Bool
	spin.Store(true)
	for range 16 * runtime.GOMAXPROCS(0) {
		go func() {
			for spin.Load() { // that is what it is for
			}
		}()
	}
	until := func(what string, condition func() bool) {
		t.Helper()
		for limit := time.Now().Add(time.Minute); !condition(); time.Sleep(time.Millisecond) {
			if time.Now().After(limit) {
				spin.Store(false)
				t.Fatal(what)
			}
		}
	}
	until("the node does not know that it is late", func() bool { return n.pulse.line.on.Load() && n.Health().Late > DefaultLate })
	if err := n.Call(t.Context(), ID("probe", 1), "Log", nil); err != nil {
		t.Errorf("a call while the node is late: %v", err)
	}
	spin.Store(false)
	until("the line is still there", func() bool { return !n.pulse.line.on.Load() })
}

// TestTroubleIsToldOnce: a node that is late again and again says so once, and what it has cost when
// it has kept up for a minute.
func TestTroubleIsToldOnce(t *testing.T) {
	var text strings.Builder
	log := slog.New(slog.NewTextHandler(&text, nil))
	p := pulse{limit: int64(DefaultLate), fullAt: int64(DefaultLate)}
	now := int64(time.Hour)
	beat := func(late time.Duration, times int) (again bool) {
		for range times {
			now += int64(sweepPeriod)
			again = p.beat(int64(late), now, log)
		}
		return again
	}
	for range 10 {
		beat(time.Second, 50)
		if _, ok := p.far.slipIn(); !ok {
			t.Fatal("there is a place")
		}
		p.far.limit = 0
		p.far.slipIn()
		if !beat(0, 3000) {
			t.Fatal("the minute is not over")
		}
	}
	if beat(0, 6000) {
		t.Error("the node is awake without a reason")
	}
	if got := text.String(); strings.Count(got, "\n") != 2 || !strings.Contains(got, "sentBack=10") {
		t.Errorf("got %s", got)
	}
}

// TestFull: a node that is late for a moment is not full, and one that was full stays so for a while.
func TestFull(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	p := &pulse{limit: int64(DefaultLate), fullAt: int64(DefaultLate)}
	for _, s := range []struct {
		late  time.Duration
		beats int
		full  bool
	}{{time.Second, 6, false}, {0, 600, false}, {time.Second, 40, true}, {0, 300, true}, {0, 200, false}} {
		again := false
		for range s.beats {
			again = p.beat(int64(s.late), n.now(), n.log)
		}
		if s.full && !again {
			t.Error("a full node has to find out that it is not any more")
		}
		n.pulse.full.Store(p.full.Load())
		if n.Health().Full != s.full {
			t.Errorf("after %d beats of %v: full is not %v", s.beats, s.late, s.full)
		}
	}
}

// TestFullByShare: what counts is how often a node is late, not by how much.
func TestFullByShare(t *testing.T) {
	for every, full := range map[int]bool{50: false, 8: true} {
		var p pulse
		for i := range 1000 {
			p.fill(i%every == 0)
		}
		if p.full.Load() > 0 != full {
			t.Errorf("one of %d beats is late: full is not %v", every, full)
		}
	}
}

// TestFullAt: a node can be full before any call has to wait.
func TestFullAt(t *testing.T) {
	const ms = time.Millisecond
	for _, s := range []struct {
		cfg        Config
		late       time.Duration
		full, line bool
	}{
		{Config{}, 6 * ms, false, false},
		{Config{FullAt: 4 * ms}, 3 * ms, false, false},
		{Config{FullAt: 4 * ms}, 6 * ms, true, false},
		{Config{FullAt: time.Hour}, 20 * ms, true, true},
		{Config{FullAt: 4 * ms, Late: -1}, time.Second, false, false},
	} {
		n := startNode(t, s.cfg, Virtual[probe]("probe"))
		p := &pulse{limit: n.pulse.limit, fullAt: n.pulse.fullAt}
		for range 20 {
			p.beat(int64(s.late), n.now(), n.log)
		}
		if full, line := p.full.Load() > 0, p.line.on.Load(); full != s.full || line != s.line {
			t.Errorf("FullAt %v, Late %v, late by %v: full %v, line %v", s.cfg.FullAt, s.cfg.Late, s.late, full, line)
		}
	}
	if _, err := New(Config{FullAt: -1}); !errors.Is(err, ErrBadConfig) {
		t.Errorf("a negative FullAt: %v", err)
	}
}

// lineModel is a line with those who use it.
type lineModel struct {
	*rapid.T
	l       callLine
	now     int64
	inside  int
	waiting []*inLine // in the order in which they came
}

func (m *lineModel) beat(late bool) {
	m.now += int64(sweepPeriod)
	m.l.beat(late, m.now)
	m.look()
}

// look notes who was let in: the newest of those who waited.
func (m *lineModel) look() {
	m.Helper()
	for i, w := range slices.Backward(m.waiting) {
		if w.place >= 0 {
			if i > 0 && m.waiting[i-1].place == -1 {
				m.Fatalf("OL5: an older one went first")
			}
			continue
		}
		if i != len(m.waiting)-1 {
			m.Fatalf("OL5: the newest still waits")
		}
		m.waiting = m.waiting[:i]
		m.inside++
	}
	if m.l.inside != m.inside || m.l.count != len(m.waiting) {
		m.Fatalf("%d inside and %d waiting, want %d and %d", m.l.inside, m.l.count, m.inside, len(m.waiting))
	}
}

// TestLineModel: whoever stands in a line is let in, the newest first, or leaves by himself, and
// a line whose inside stands still opens.
func TestLineModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &lineModel{T: t}
		m.l.begin(0)
		t.Repeat(map[string]func(*rapid.T){
			"come": func(t *rapid.T) {
				for range rapid.IntRange(1, 200).Draw(t, "callers") {
					if w := m.l.stand(m.now); w != nil {
						m.waiting = append(m.waiting, w)
					} else {
						m.inside++
					}
				}
				m.look()
			},
			"end": func(t *rapid.T) {
				for range rapid.IntRange(0, m.inside).Draw(t, "calls") {
					m.inside--
					m.l.leave()
					m.look()
				}
			},
			"give up": func(t *rapid.T) {
				if len(m.waiting) == 0 {
					t.Skip("nobody waits")
				}
				i := rapid.IntRange(0, len(m.waiting)-1).Draw(t, "who")
				if !m.l.giveUp(m.waiting[i]) {
					t.Fatal("he was let in")
				}
				m.waiting = slices.Delete(m.waiting, i, i+1)
				m.look()
			},
			"beat": func(t *rapid.T) { m.beat(rapid.Bool().Draw(t, "late")) },
		})
		late := rapid.Bool().Draw(t, "late")
		for range 150 { // OL2: nobody inside ends
			if len(m.waiting) > 0 {
				m.beat(late)
			}
		}
		if len(m.waiting) > 0 {
			t.Fatalf("OL2: %d still wait behind %d", len(m.waiting), m.inside)
		}
		for range lineOver/int64(sweepPeriod) + 1 {
			m.beat(false)
		}
		if m.l.on.Load() {
			t.Fatal("the line is there though nobody needs it")
		}
	})
}

// TestLineEnds: callers are kept until their deadline, and hear when to come back.
func TestLineEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l callLine
		l.begin(0)
		for range lineFirst {
			if err := l.enter(t.Context(), 0, time.Minute); err != nil {
				t.Fatal(err)
			}
		}
		begun := time.Now()
		err := l.enter(t.Context(), 0, time.Second)
		if !errors.Is(err, ErrBusy) || !errors.Is(err, ErrTimeout) || !errors.Is(err, context.DeadlineExceeded) || time.Since(begun) != time.Second {
			t.Errorf("got %v after %v, want ErrBusy after 1s", err, time.Since(begun))
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := l.enter(ctx, 0, time.Second); !errors.Is(err, ErrCanceled) {
			t.Errorf("got %v, want ErrCanceled", err)
		}
		got := make(chan error)
		go func() { got <- l.enter(t.Context(), 0, time.Minute) }()
		synctest.Wait()
		l.leave()
		if err := <-got; err != nil {
			t.Errorf("got %v, want a place", err)
		}
	})
}

// TestLineIsBounded: the oldest goes when too many wait.
func TestLineIsBounded(t *testing.T) {
	var l callLine
	l.begin(0)
	var all []*inLine
	for range lineFirst + lineMost + 2 {
		if w := l.stand(0); w != nil {
			all = append(all, w)
		}
	}
	if l.count != lineMost || all[0].place != lineRefused || all[1].place != lineRefused || all[2].place < 0 {
		t.Errorf("%d wait; places %d, %d, %d", l.count, all[0].place, all[1].place, all[2].place)
	}
	if !l.giveUp(all[0]) || !l.giveUp(all[2]) || l.count != lineMost-1 {
		t.Errorf("%d wait", l.count)
	}
}

// TestLineSendsBack: calls that do not wait here come back the later the more they are, and the
// line stays while there are any.
func TestLineSendsBack(t *testing.T) {
	var l callLine
	now := int64(0)
	l.begin(now)
	for range lineFirst {
		if _, ok := l.slipIn(); !ok {
			t.Fatal("there is a place")
		}
	}
	beats := func(n, calls int) (after time.Duration) {
		for range n {
			for range calls {
				after, _ = l.slipIn()
			}
			l.limit = 0 // those inside do not end
			now += int64(sweepPeriod)
			l.beat(false, now)
		}
		return after
	}
	if after := beats(2, 1); after != sweepPeriod {
		t.Errorf("one is to come back after %v", after)
	}
	if after := beats(200, 10*lineBack); after != time.Second {
		t.Errorf("a crowd is to come back after %v", after)
	}
	if !l.on.Load() || l.period.waited != 2+200*10*lineBack {
		t.Errorf("on: %v, %d were sent back", l.on.Load(), l.period.waited)
	}
	if after := beats(100, 1); after != sweepPeriod {
		t.Errorf("one is to come back after %v again", after)
	}
	if beats(101, 0); l.on.Load() {
		t.Error("nobody needs it any more")
	}
}

// TestLineForgets: in a long flood the line does not grow with those who have given up.
func TestLineForgets(t *testing.T) {
	var l callLine
	l.begin(0)
	for range lineFirst {
		l.stand(0)
	}
	const most = 4 * lineSpare
	var line []*inLine
	for i := range 20 * most {
		line = append(line, l.stand(int64(i)))
		if len(line) > most/2 {
			if !l.giveUp(line[0]) {
				t.Fatal("the oldest was let in")
			}
			line = line[1:]
		}
		if i%16 == 0 && l.wait(int64(i)) != time.Duration(int64(i)-line[0].since) {
			t.Fatalf("%v is not the age of the oldest", l.wait(int64(i)))
		}
		if len(l.waiting) > 2*most {
			t.Fatalf("%d places for %d who wait", len(l.waiting), l.count)
		}
	}
}
