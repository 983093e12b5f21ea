// SPDX-License-Identifier: MIT

package live

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/shadow/space"
	"pgregory.net/rapid"
)

// beast is shown in a space: all see it but for Aim, which is for its herd.
type beast struct {
	Pos   [2]float32 `live:"all,step=1/32,pack=16"`
	HP    int32      `live:"all"`
	Name  string     `live:"all"`
	Marks []int16    `live:"all"`
	Aim   int32      `live:"team"`
	Herd  int64
	Mood  int
}

func (*beast) LiveView() int32   { return 4 }
func (b *beast) LiveTeam() int64 { return b.Herd }

// The measures of the model's grid.
const (
	worldSize  = 80
	worldCell  = 10
	worldCells = worldSize / worldCell
)

// spectator is a watcher with the mirror that the frames give it.
type spectator struct {
	id     int
	handle int32
	mirror SpaceMirror[beast]
	heard  map[int32]int // events by handle
	inView map[int32]bool
	errs   []string

	scout          *scout  // nil for a watcher of cells
	updated        []int32 // the values that have entered or changed in this tick
	eventsInFrames int     // of this tick, also those that the mirror has discarded
}

// wild is an area with the reference beside it: the plain list of its beasts.
type wild struct {
	area   *space.Area[beast, int]
	beasts map[int32]*beast
	only   map[int32][]int
	eyes   map[int]*spectator
	groups map[int]map[int]bool
	head   head
	number uint64 // of the last viewer
	ids    int    // of watchers
	lose   bool
	emits  map[int32]int // events of this tick, by handle

	carcasses map[int32]carcass
}

func newWild(t interface{ Fatal(...any) }) *wild {
	typ := compile(reflect.TypeFor[beast]())
	if typ.err != nil {
		t.Fatal(typ.err)
	}
	area, err := space.New[beast, int](typ.sight, worldSize, worldCell, 1, func(b *beast) (x, y float32) { return b.Pos[0], b.Pos[1] }, (*beast).LiveTeam)
	if err != nil {
		t.Fatal(err)
	}
	return &wild{
		area: area, beasts: map[int32]*beast{}, only: map[int32][]int{}, eyes: map[int]*spectator{}, groups: map[int]map[int]bool{},
		head: head{view: typ.number, source: 9}, emits: map[int32]int{}, carcasses: map[int32]carcass{},
	}
}

// Group implements space.Out.
func (w *wild) Group(who, from, to int) {
	delete(w.groups[from], who)
	if w.groups[to] == nil {
		w.groups[to] = map[int]bool{}
	}
	w.groups[to][who] = true
}

// Everything implements space.Out.
func (w *wild) Everything(who int, frame []byte) {
	h := w.head
	w.number++
	h.what, h.fence, h.number = sayEverything, gate.Fence{Generation: 1}, w.number
	w.Changes(who, h.with(frame))
}

// Changes implements space.Out.
func (w *wild) Changes(who int, frame []byte) {
	if eye := w.eyes[who]; !w.lose {
		eye.eventsInFrames += bytes.Count(frame, []byte("ouch"))
		if _, err := eye.mirror.Take(Event, frame); err != nil {
			eye.errs = append(eye.errs, fmt.Sprintf("%x: %v", frame, err))
		}
	}
}

// Shared implements space.Out.
func (w *wild) Shared(group int, frame []byte) {
	for who := range w.groups[group] {
		w.Changes(who, frame)
	}
}

func (w *wild) tick() {
	for _, eye := range w.eyes {
		clear(eye.heard)
		eye.updated, eye.eventsInFrames, eye.mirror.spare = nil, 0, beast{}
	}
	w.head.seq++
	w.area.Tick(w.head.append(nil), w)
}

// eye returns a watcher, which it adds if necessary.
func (w *wild) eye(id int) *spectator {
	eye := w.eyes[id]
	if eye == nil {
		eye = &spectator{id: id, heard: map[int32]int{}, inView: map[int32]bool{}}
		eye.mirror.OnEnter = func(e *Seen[beast]) {
			eye.entered(e, true)
			eye.updated = append(eye.updated, e.Handle)
		}
		eye.mirror.OnChange = func(e *Seen[beast]) { eye.updated = append(eye.updated, e.Handle) }
		eye.mirror.OnLeave = func(e *Seen[beast]) { eye.entered(e, false) }
		eye.mirror.OnEvent = func(e *Seen[beast], event int32, data []byte) {
			if event != 7 || string(data) != "ouch" {
				eye.errs = append(eye.errs, fmt.Sprintf("event %d %q", event, data))
			}
			eye.heard[e.Handle]++
		}
		w.eyes[id] = eye
	}
	return eye
}

func (w *wild) watch(id int, handle int32) {
	eye := w.eye(id)
	if eye.scout != nil {
		w.unwatch(id)
	}
	eye.handle, eye.scout = handle, nil
	w.area.Watch(handle, id)
}

func (w *wild) unwatch(id int) {
	if g := w.area.Unwatch(id); g >= 0 {
		delete(w.groups[g], id)
	}
}

func (s *spectator) entered(e *Seen[beast], here bool) {
	if s.inView[e.Handle] == here {
		s.errs = append(s.errs, fmt.Sprintf("%d: in view twice, or gone twice: %t", e.Handle, here))
	}
	s.inView[e.Handle] = here
}

// cellOf is the plain way to find a cell.
func cellOf(b *beast) (x, y int) {
	at := func(v float32) int { return min(max(int(v/worldCell), 0), worldCells-1) }
	return at(b.Pos[0]), at(b.Pos[1])
}

// view returns what brute force says that somebody sees.
func (w *wild) view(s *spectator) map[int32]string {
	me, out := w.beasts[s.handle], map[int32]string{}
	if me == nil { // a watcher of circles needs no beast
		me = new(beast)
	}
	mx, my := cellOf(me)
	for handle, b := range w.beasts {
		x, y := cellOf(b)
		isNear := x >= mx-1 && x <= mx+1 && y >= my-1 && y <= my+1
		if s.scout != nil {
			isNear = b == me || isInCircles(s.scout.circles, b)
		}
		only, private := w.only[handle]
		if !isNear || private && b != me && !slices.Contains(only, s.id) {
			continue
		}
		seen := *b
		if me.Herd == 0 || b.Herd != me.Herd {
			seen.Aim = 0
		}
		out[handle] = state(&seen)
	}
	return out
}

func state(b *beast) string {
	steps := func(v float32) int { return min(max(int(v*32+0.5), 0), 1<<16-1) }
	return fmt.Sprint(steps(b.Pos[0]), steps(b.Pos[1]), b.HP, b.Name, b.Marks, b.Aim)
}

func (w *wild) check(t *rapid.T) {
	for _, eye := range w.eyes {
		got, heard := map[int32]string{}, map[int32]int{}
		for e := range eye.mirror.All() {
			got[e.Handle] = state(&e.State)
		}
		want := w.view(eye)
		if !maps.Equal(got, want) {
			t.Fatalf("watcher %d from %d, tick %d:\ngot  %v\nwant %v", eye.id, eye.handle, w.head.seq, got, want)
		}
		for handle, n := range w.emits {
			if _, sees := want[handle]; sees {
				heard[handle] = n
			}
		}
		if len(eye.errs) > 0 || eye.mirror.own != eye.handle {
			t.Fatalf("watcher %d from %d: own %v, %v", eye.id, eye.handle, eye.mirror.Own(), eye.errs)
		}
		for handle, n := range heard {
			if eye.heard[handle] < n {
				t.Fatalf("watcher %d has heard %d of %d events of %d", eye.id, eye.heard[handle], n, handle)
			}
		}
		if eye.scout != nil {
			w.checkScout(t, eye, want)
		}
	}
}

// coordinate favours the borders of few cells, where mistakes live.
var coordinate = rapid.Custom(func(t *rapid.T) float32 {
	near := float32(rapid.IntRange(-1, 4).Draw(t, "cell") * worldCell)
	return near + float32(rapid.IntRange(-40, 40).Draw(t, "offset"))/16
})

func (w *wild) pick(t *rapid.T) int32 {
	if len(w.beasts) == 0 {
		t.Skip("nobody")
	}
	return rapid.SampledFrom(slices.Sorted(maps.Keys(w.beasts))).Draw(t, "beast")
}

func (w *wild) remove(handle int32) {
	for _, who := range w.area.Watchers(handle) {
		w.unwatch(who)
		delete(w.eyes, who)
	}
	for _, eye := range w.eyes {
		if eye.handle == handle { // a watcher of circles stays
			eye.handle = 0
		}
	}
	only, isPrivate := w.only[handle]
	w.carcasses[handle] = carcass{beast: *w.beasts[handle], only: only, isPrivate: isPrivate, emits: w.emits[handle]}
	w.area.Remove(handle)
	delete(w.beasts, handle)
	delete(w.only, handle)
	delete(w.emits, handle)
}

func (w *wild) actions(after func(*rapid.T)) map[string]func(*rapid.T) {
	place := func(t *rapid.T, b *beast) { b.Pos = [2]float32{coordinate.Draw(t, "x"), coordinate.Draw(t, "y")} }
	edit := func(fn func(t *rapid.T, b *beast)) func(*rapid.T) {
		return func(t *rapid.T) { fn(t, w.beasts[w.pick(t)]) }
	}
	actions := map[string]func(*rapid.T){
		"add": func(t *rapid.T) {
			b := &beast{HP: 5, Name: "n", Herd: rapid.Int64Range(0, 2).Draw(t, "herd"), Aim: 3}
			place(t, b)
			handle := w.area.Add(b)
			w.beasts[handle] = b
			if rapid.Bool().Draw(t, "watched") {
				w.ids++
				w.watch(w.ids, handle)
			}
		},
		"move": edit(place),
		"hurt": edit(func(t *rapid.T, b *beast) { b.HP = rapid.Int32Range(0, 4).Draw(t, "hp") }),
		"aim":  edit(func(t *rapid.T, b *beast) { b.Aim = rapid.Int32Range(0, 4).Draw(t, "aim") }),
		"mood": edit(func(_ *rapid.T, b *beast) { b.Mood++ }),
		"herd": edit(func(t *rapid.T, b *beast) { b.Herd = rapid.Int64Range(0, 2).Draw(t, "herd") }),
		"mark": edit(func(t *rapid.T, b *beast) {
			b.Marks = append(b.Marks[:rapid.IntRange(0, len(b.Marks)).Draw(t, "keep")], 4, 0)
		}),
		"remove": func(t *rapid.T) { w.remove(w.pick(t)) },
		"emit": func(t *rapid.T) {
			handle := w.pick(t)
			w.emits[handle]++
			w.area.Emit(handle, 7, []byte("ouch"))
		},
		"only": func(t *rapid.T) {
			handle := w.pick(t)
			w.only[handle] = nil
			for id := range w.eyes {
				if id%2 == 0 {
					w.only[handle] = append(w.only[handle], id)
				}
			}
			w.area.Only(handle, w.only[handle]...)
		},
		"everybody": func(t *rapid.T) {
			handle := w.pick(t)
			delete(w.only, handle)
			w.area.Everybody(handle)
		},
		"look again": func(t *rapid.T) {
			if len(w.eyes) == 0 {
				t.Skip("nobody")
			}
			w.watch(rapid.SampledFrom(slices.Sorted(maps.Keys(w.eyes))).Draw(t, "eye"), w.pick(t))
		},
		"tick": func(t *rapid.T) {
			w.tick()
			after(t)
			clear(w.emits)
			clear(w.carcasses)
		},
	}
	maps.Copy(actions, w.circleActions())
	return actions
}

// TestViewsEqualBruteForce: after each tick, every watcher sees exactly what is near, with
// what its herd knows, and without what is hidden from it.
func TestViewsEqualBruteForce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWild(t)
		t.Repeat(w.actions(w.check))
	})
}

// TestViewsHealAfterLostFrames: whoever has lost frames and is shown everything again sees
// what is near. Frames that build on lost ones do no harm.
func TestViewsHealAfterLostFrames(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWild(t)
		actions := w.actions(func(*rapid.T) {})
		actions["lose"] = func(*rapid.T) {
			w.lose = true
			w.tick()
			w.lose = false
		}
		t.Repeat(actions)
		actions["lose"](t) // it has the pending events
		for id, eye := range w.eyes {
			if was := eye.scout; was != nil {
				eye.scout = nil // for a new snapshot
				w.watchCircles(id, eye.handle, was.circles)
			} else {
				w.watch(id, eye.handle)
			}
		}
		clear(w.emits)
		clear(w.carcasses)
		w.tick()
		w.check(t)
	})
}

// TestTicksAllocateLittle: a space in which nothing changes costs no garbage, and one in which
// all walk a frame for each watched cell.
func TestTicksAllocateLittle(t *testing.T) {
	w := newWild(t)
	for i := range 100 {
		handle := w.area.Add(&beast{Pos: [2]float32{float32(i%8)*10 + 5, float32(i/8%8)*10 + 5}, HP: 5})
		w.beasts[handle] = w.area.Get(handle)
		w.area.Watch(handle, i)
	}
	out := new(deaf)
	head := w.head.append(nil)
	w.area.Tick(head, out)
	if n := testing.AllocsPerRun(50, func() { w.area.Tick(head, out) }); n != 0 {
		t.Errorf("nothing changes: %v allocations", n)
	}
	out.frames = 0
	step := float32(1)
	n := testing.AllocsPerRun(50, func() {
		step = -step
		for _, b := range w.beasts {
			b.Pos[0] += step
		}
		w.area.Tick(head, out)
	})
	if frames := float64(out.frames) / 51; n > 0 || frames == 0 {
		t.Errorf("all walk: %v allocations for %v frames", n, frames)
	}
}

// deaf is an Out that counts frames.
type deaf struct{ frames int }

func (*deaf) Group(int, int, int)    {}
func (*deaf) Everything(int, []byte) {}
func (d *deaf) Changes(int, []byte)  { d.frames++ }
func (d *deaf) Shared(int, []byte)   { d.frames++ }

// FuzzSpaceMirror: no bytes make a mirror panic.
func FuzzSpaceMirror(f *testing.F) {
	w := newWild(f)
	w.watch(1, w.area.Add(&beast{Name: "ann", HP: 3, Marks: []int16{1}}))
	w.area.Emit(1, 7, []byte("ouch"))
	w.area.Tick(nil, &listener{add: func(b []byte) { f.Add(b) }})
	f.Fuzz(func(_ *testing.T, frame []byte) {
		var m SpaceMirror[beast]
		h := head{view: 4, what: sayEverything, source: 1}
		_, _ = m.Take(Event, h.with(frame))
		h.what = sayChanges
		_, _ = m.Take(Event, h.with(frame))
	})
}

// listener is an Out that hands on all frames.
type listener struct{ add func([]byte) }

func (*listener) Group(int, int, int)          {}
func (l *listener) Everything(_ int, b []byte) { l.add(b) }
func (l *listener) Changes(_ int, b []byte)    { l.add(b) }
func (l *listener) Shared(_ int, b []byte)     { l.add(b) }

// BenchmarkOnly is a tick without changes, with one value that all players are allowed to see.
func BenchmarkOnly(b *testing.B) {
	for _, players := range []int{200, 2000} {
		b.Run(fmt.Sprint(players), func(b *testing.B) {
			w, out := newWild(b), new(deaf)
			var all []int
			for i := range players {
				w.area.Watch(w.area.Add(new(beast)), i)
				all = append(all, i)
			}
			w.area.Only(w.area.Add(new(beast)), all...)
			w.area.Tick(nil, out)
			for b.Loop() {
				w.area.Tick(nil, out)
			}
		})
	}
}
