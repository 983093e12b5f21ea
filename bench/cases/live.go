// SPDX-License-Identifier: MIT

package cases

import (
	"encoding/json"
	"reflect"
	"unsafe"

	"github.com/troupe-go/troupe/bench/cases/sheet"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/internal/shadow"
)

// colyseusProgram has the contenders that run on Node.js. It needs `npm ci` in its folder.
const colyseusProgram = "colyseus"

// liveCases compare ways to tell clients what has changed, by the processor time that they take.
// "push_bytes" is what one push has.
func liveCases() []compare.Case {
	all := shownCases()
	for _, c := range all {
		for i := range c.Contenders {
			onProcessor(&c.Contenders[i])
		}
	}
	return all
}

// onProcessor has a contender measured by processor time. Programs of others do so themselves.
func onProcessor(who *compare.Contender) {
	prepare := who.New
	if prepare == nil {
		return
	}
	who.New = func(b *compare.B) func(n int) {
		work := prepare(b)
		return func(n int) {
			from := cpuTime()
			work(n)
			b.Elapsed(cpuTime() - from)
		}
	}
}

func shownCases() []compare.Case {
	sheets := func(name, about string, n int, edit func(s *sheet.Sheet, i int), others ...compare.Contender) compare.Case {
		own := compare.Contender{Name: compare.Ours, New: func(b *compare.B) func(n int) { return look(b, edit) }}
		return compare.Case{Name: name, About: about, N: n, Contenders: append([]compare.Contender{own}, others...)}
	}
	node := compare.Contender{Name: "colyseus", Program: colyseusProgram}
	whole := []compare.Contender{
		node,
		{Name: "protobuf", New: func(b *compare.B) func(n int) { return wholeSheet(b, sheet.Append) }},
		{Name: "json", Scale: 10, New: func(b *compare.B) func(n int) { return wholeSheet(b, appendJSON) }},
	}
	all := []compare.Case{
		sheets("live/unchanged", "looking at 200 fields in 8 structs that are as before; memory compares the bytes and nothing else",
			1_000_000, nil, compare.Contender{Name: "memory", New: compareMemory}),
		sheets("live/one", "one of 200 fields changes: what the player's client gets; protobuf and json send the whole, by generated code and encoding/json",
			200_000, func(s *sheet.Sheet, i int) { s.G.I5 = int32(i & 1023) }, whole...),
		sheets("live/another", "one of 200 fields changes, in another of the 8 structs each time", 200_000, func(s *sheet.Sheet, i int) {
			[...]*sheet.Part{&s.A, &s.B, &s.C, &s.D, &s.E, &s.F, &s.G, &s.H}[i&7].I5 = int32(i & 1023)
		}, node),
		sheets("live/twenty", "20 of 200 fields change, in all 8 structs", 50_000, func(s *sheet.Sheet, i int) {
			for j, p := range [...]*sheet.Part{&s.A, &s.B, &s.C, &s.D, &s.E, &s.F, &s.G, &s.H} {
				p.I3, p.F2 = int32((i+j)&1023), float32(i&1023)
				if j < 4 {
					p.I9 = int32(i & 1023)
				}
			}
		}, node),
		{Name: "live/everything", About: "all 200 fields for a client that comes", N: 20_000, Contenders: append([]compare.Contender{
			{Name: compare.Ours, New: everything},
		}, whole...)},
		{Name: "live/bag", About: "looking at a map of 100 and a slice of 50 structs, in which one entry changes", N: 50_000, Contenders: []compare.Contender{
			{Name: compare.Ours, New: lookAtBag},
		}},
	}
	return append(all, zoneCases(node)...)
}

func sightOf[T any]() *shadow.Sight {
	s, err := shadow.CompileSight(reflect.TypeFor[T]())
	compare.Must(err)
	return s
}

// looker looks at a value as live.View does after each turn.
type looker[T any] struct {
	sight        *shadow.Sight
	look         shadow.Look
	live, before *T
}

func newLooker[T any](live *T) *looker[T] {
	l := &looker[T]{sight: sightOf[T](), live: live, before: new(T)}
	l.changes()
	return l
}

// changes returns how many bytes the owner's client gets.
func (l *looker[T]) changes() int {
	l.look.Begin(shadow.Owner|shadow.All, "")
	l.sight.Diff(&l.look, unsafe.Pointer(l.live), unsafe.Pointer(l.before))
	return len(l.look.For(shadow.Owner))
}

func look(b *compare.B, edit func(s *sheet.Sheet, i int)) func(n int) {
	l := newLooker(sheet.New())
	return func(n int) {
		bytes := 0
		for i := range n {
			if edit != nil {
				edit(l.live, i)
			}
			bytes += l.changes()
		}
		compare.Check("the shadow", *l.before, *l.live)
		b.Report("push_bytes", float64(bytes)/float64(n))
	}
}

func everything(b *compare.B) func(n int) {
	l := newLooker(sheet.New())
	var zero sheet.Sheet
	return func(n int) {
		for range n {
			*l.before = zero
			l.changes()
		}
		compare.Check("the shadow", *l.before, *l.live)
		b.Report("push_bytes", float64(len(l.look.For(shadow.Owner))))
	}
}

func compareMemory(*compare.B) func(n int) {
	one, two := sheet.New(), new(sheet.Sheet)
	*two = *one
	size := int(unsafe.Sizeof(*one))
	same := func(a, b *sheet.Sheet) bool {
		return unsafe.String((*byte)(unsafe.Pointer(a)), size) == unsafe.String((*byte)(unsafe.Pointer(b)), size)
	}
	return func(n int) {
		equal := 0
		for range n {
			if same(one, two) {
				equal++
			}
		}
		compare.Check("equal", equal, n)
	}
}

func wholeSheet(b *compare.B, encode func(b []byte, s *sheet.Sheet) []byte) func(n int) {
	s := sheet.New()
	var out []byte
	return func(n int) {
		for i := range n {
			s.G.I5 = int32(i & 1023)
			out = encode(out[:0], s)
		}
		b.Report("push_bytes", float64(len(out)))
	}
}

func appendJSON(b []byte, s *sheet.Sheet) []byte {
	data, err := json.Marshal(s)
	compare.Must(err)
	return append(b, data...)
}

// keeper has collections.
type keeper struct {
	Bag    map[int32]int32 `live:"owner"`
	Quests []quest         `live:"owner"`
}

type quest struct {
	ID, Count int32
	Note      string
}

func lookAtBag(b *compare.B) func(n int) {
	k := &keeper{Bag: make(map[int32]int32)}
	for i := range int32(100) {
		k.Bag[i*7] = i
	}
	for i := range int32(50) {
		k.Quests = append(k.Quests, quest{ID: i, Note: "a quest"})
	}
	l := newLooker(k)
	return func(n int) {
		bytes := 0
		for i := range n {
			k.Bag[21] = int32(i & 127)
			bytes += l.changes()
		}
		b.Report("push_bytes", float64(bytes)/float64(n))
	}
}
