// SPDX-License-Identifier: MIT

// The part of the model of spaces for watchers of circles.

package live

import (
	"maps"
	"math"
	"slices"

	"github.com/troupe-go/troupe/internal/shadow/space"
	"pgregory.net/rapid"
)

// A scout is what the model knows of a watcher of circles.
type scout struct {
	circles []space.Circle
	// These are as of the previous tick.
	lastCircles []space.Circle
	lastHandle  int32
	lastView    map[int32]string
}

// A carcass is a beast that was removed since the previous tick.
type carcass struct {
	beast
	only      []int
	isPrivate bool
	emits     int
}

var circle = rapid.Custom(func(t *rapid.T) space.Circle {
	c := space.Circle{X: coordinate.Draw(t, "x"), Y: coordinate.Draw(t, "y"), Radius: float32(rapid.IntRange(0, 25).Draw(t, "radius"))}
	if field := rapid.IntRange(0, 20).Draw(t, "odd field"); field >= 18 {
		odd := rapid.SampledFrom([]float64{math.NaN(), math.Inf(1), math.Inf(-1), -1, -1e6, 1e6}).Draw(t, "odd")
		*[]*float32{&c.X, &c.Y, &c.Radius}[field-18] = float32(odd)
	}
	return c
})

func isInCircles(circles []space.Circle, b *beast) bool {
	return slices.ContainsFunc(circles, func(c space.Circle) bool {
		dx, dy, radius := float64(b.Pos[0])-float64(c.X), float64(b.Pos[1])-float64(c.Y), float64(c.Radius)
		return radius >= 0 && !math.IsInf(dx, 0) && !math.IsInf(dy, 0) && dx*dx+dy*dy <= radius*radius
	})
}

func (w *wild) watchCircles(id int, handle int32, circles []space.Circle) {
	eye := w.eye(id)
	if eye.scout == nil {
		w.unwatch(id)
		eye.scout = new(scout)
	}
	eye.handle, eye.scout.circles = handle, circles
	w.area.WatchCircles(handle, circles, id)
}

func (w *wild) pickScout(t *rapid.T) *spectator {
	ids := slices.DeleteFunc(slices.Sorted(maps.Keys(w.eyes)), func(id int) bool { return w.eyes[id].scout == nil })
	if len(ids) == 0 {
		t.Skip("no watcher of circles")
	}
	return w.eyes[rapid.SampledFrom(ids).Draw(t, "scout")]
}

func (w *wild) circleActions() map[string]func(*rapid.T) {
	return map[string]func(*rapid.T){
		"watch circles": func(t *rapid.T) { // a new watcher, or any earlier one
			id := rapid.IntRange(1, w.ids+1).Draw(t, "eye")
			w.ids = max(w.ids, id)
			own := rapid.SampledFrom(append(slices.Sorted(maps.Keys(w.beasts)), 0)).Draw(t, "own")
			w.watchCircles(id, own, rapid.SliceOfN(circle, 0, 6).Draw(t, "circles"))
		},
		"change circles": func(t *rapid.T) {
			eye := w.pickScout(t)
			kept := eye.scout.circles[:rapid.IntRange(0, len(eye.scout.circles)).Draw(t, "kept")]
			copies := rapid.SampledFrom([]int{1, 2, 300}).Draw(t, "copies")
			w.watchCircles(eye.id, eye.handle, slices.Concat(kept, slices.Repeat([]space.Circle{circle.Draw(t, "circle")}, copies)))
		},
		"touch a beast": func(t *rapid.T) { // with the edge of a circle
			eye, b := w.pickScout(t), w.beasts[w.pick(t)]
			edge := space.Circle{X: b.Pos[0] - 3, Y: b.Pos[1] + 4, Radius: 5}
			w.watchCircles(eye.id, eye.handle, append(slices.Clone(eye.scout.circles), edge))
		},
		"flee and die": func(t *rapid.T) {
			handle := w.pick(t)
			w.beasts[handle].Pos = [2]float32{worldSize, worldSize}
			w.emits[handle]++
			w.area.Emit(handle, 7, []byte("ouch"))
			w.remove(handle)
		},
		"creep": func(t *rapid.T) { // less than a step of the encoding
			w.beasts[w.pick(t)].Pos[0] += 1.0 / 1024
		},
	}
}

// checkScout checks that a watcher of circles has received the events that it may see, and nothing else.
func (w *wild) checkScout(t *rapid.T, eye *spectator, view map[int32]string) {
	s, wantEvents, allowed := eye.scout, map[int32]int{}, map[int32]bool{}
	for handle := range view {
		allowed[handle], wantEvents[handle] = true, w.emits[handle]
	}
	for handle, c := range w.carcasses {
		_, wasSeen := s.lastView[handle]
		isCovered := isInCircles(s.circles, &c.beast) || wasSeen && isInCircles(s.lastCircles, &c.beast)
		if handle == s.lastHandle || isCovered && (!c.isPrivate || slices.Contains(c.only, eye.id)) {
			allowed[handle], wantEvents[handle] = true, c.emits
		}
	}
	maps.DeleteFunc(wantEvents, func(_ int32, n int) bool { return n == 0 })
	total := 0
	for _, n := range wantEvents {
		total += n
	}
	if !maps.Equal(eye.heard, wantEvents) || eye.eventsInFrames != total {
		t.Fatalf("watcher %d has the events %v of %d in its frames, want %v", eye.id, eye.heard, eye.eventsInFrames, wantEvents)
	}
	for _, handle := range eye.updated {
		if !allowed[handle] {
			t.Fatalf("watcher %d has received the state of %d", eye.id, handle)
		}
	}
	if discarded := state(&eye.mirror.spare); discarded != state(new(beast)) {
		t.Fatalf("watcher %d has received fields of a value that it does not have: %s", eye.id, discarded)
	}
	s.lastCircles, s.lastHandle, s.lastView = s.circles, eye.handle, view
}
