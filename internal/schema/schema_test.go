// SPDX-License-Identifier: MIT

package schema

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// shapeOf reads paths such as "Gold Bag.[].Count -Title", where "-" declares a removal.
func shapeOf(paths string) *Shape {
	root := &Shape{Fields: map[string]*Shape{}}
	for path := range strings.FieldsSeq(paths) {
		s := root
		for name := range strings.SplitSeq(path, ".") {
			if name == elements {
				if s.Elem == nil {
					s.Elem = new(Shape)
				}
				s = s.Elem
				continue
			}
			if s.Fields == nil {
				s.Fields = map[string]*Shape{}
			}
			if removed, ok := strings.CutPrefix(name, "-"); ok {
				s.Removed = append(s.Removed, removed)
				break
			}
			if s.Fields[name] == nil {
				s.Fields[name] = new(Shape)
			}
			s = s.Fields[name]
		}
	}
	return root
}

// buildOf reads declarations that are separated by ";": "TYPE[@VERSION] KIND,... : PATHS", "KIND=SHARDS" or "retired NAME".
// A type without a colon is the library's.
func buildOf(text string) Build {
	b := Build{Types: map[string]Type{}, Kinds: map[string]Kind{}}
	for declaration := range strings.SplitSeq(text, ";") {
		declaration = strings.TrimSpace(declaration)
		if name, ok := strings.CutPrefix(declaration, "retired "); ok {
			b.Retired = append(b.Retired, name)
			continue
		}
		if kind, count, ok := strings.Cut(declaration, "="); ok {
			shards, _ := strconv.Atoi(count)
			b.Kinds[kind] = Kind{Name: kind, Shards: shards}
			continue
		}
		head, paths, hasFields := strings.Cut(declaration, ":")
		words := strings.Fields(strings.ReplaceAll(head, ",", " "))
		name, version, _ := strings.Cut(words[0], "@")
		t := Type{Kinds: words[1:]}
		t.Version, _ = strconv.Atoi(version)
		if hasFields {
			t.Shape = shapeOf(paths)
		}
		b.Types[name] = t
		for _, kind := range t.Kinds {
			b.Kinds[kind] = Kind{Name: kind}
		}
	}
	return b
}

func lostNames(losses []Loss) string {
	var names []string
	for _, l := range losses {
		if l.Cause == LostField {
			names = append(names, l.Types[0]+"."+l.Field.Path)
		} else {
			names = append(names, l.retiredName())
		}
	}
	return strings.Join(names, ", ")
}

func reloaded(t *testing.T, r Record) Record {
	r, err := Decode(r.Encode())
	require.NoError(t, err)
	return r
}

func TestCompare(t *testing.T) {
	for _, c := range []struct {
		name   string
		builds string // all but the last must start
		lost   string
	}{
		{"additions", "p k: A | p k,n: A B; q k: C", ""},
		{"renamed field", "p k: A B | p k: A C", "p.B"},
		{"renamed field of an element", "p k: L.[].M.[].A | p k: L.[].M.[].B", "p.L[].M[].A"},
		{"renamed struct", "p k: S.A S.B | p k: T.A T.B", "p.S"},
		{"field moved into a struct", "p k: A S.B | p k: S.A S.B", "p.A"},
		{"field moved to another document", "p k: A B | p k: A; q k: B", "p.B"},
		{"swapped struct types", "p k: S.A T.B | p k: S.B T.A", "p.S.A, p.T.B"},
		{"map to struct", "p k: M.[] | p k: M.A", "p.M[]"},
		{"struct to map", "p k: M.A | p k: M.[] B", ""},
		{"declared removal", "p k: A S.B | p k: A S.-B C", ""},
		{"dropped declaration", "p k: A B | p k: A -B | p k: A C", "p.B"},
		{"undeclared removal", "p k: A B | p k: A", ""},
		{"rename in two deploys", "p k: A B | p k: A | p k: A C", "p.B"},
		{"removal, and unrelated additions", "p k: A B; q k: C | p k: A; q k: C D; r n: B", ""},
		{"upgrade", "p@1 k: A | p@2 k: B", ""},
		{"rename after an upgrade", "p@1 k: A | p@2 k: B | p@2 k: A", "p.B"},
		{"rollback and forward", "p k: A B | p k: A -B C | p k: A B | p k: A -B C", ""},
		{"rename to a removed name", "p k: A B | p k: A -B | p k: B", "p.A"},
		{"rename to a name that was rolled back", "p k: A | p k: A B | p k: A | p k: B", "p.A"},
		{"a field returns", "p k: A B | p k: A -B C | p k: A B C", ""},
		{"addition after a rollback", "p k: A | p k: A B | p k: A | p k: A C", "p.B"},

		{"renamed kind", "p k: A; q k: B | p n: A; q n: B", "kind k"},
		{"renamed kind in two deploys", "p k: A | p: A | p n: A", "kind k"},
		{"renamed kind with only the library's type", "room k | room n", "kind k"},
		{"renamed kind with a hidden type", "p: A; k=0 | p: A; n=0", "kind k"},
		{"rename to a kind that was rolled back", "p k: A | p k,n: A | p k: A | p n: A", "kind k"},
		{"rollback to a retired kind", "p k: A | p n: A; retired kind k | p k: A B", ""},
		{"swapped kinds", "p k: A; q n: B | p n: A; q k: B", "type p of k, type q of n"},
		{"retired kind", "p k: A | p n: A; retired kind k", ""},
		{"removed kind", "p k,n: A | p n: A", ""},
		{"another program with all types", "p k: A | p: A; q n: B", ""},
		{"renamed type", "p k: A | q k: B", "type p"},
		{"renamed type and kind", "p k: A B C | q n: A B D", "type p, kind k"},
		{"renamed hidden type", "p: A | q: A", "type p"},
		{"retired type", "p k: A | q n: A; retired type p", ""},
		{"another program, or a part that is off", "p k: A B | q n: A C | p k: A B D", ""},
		{"the library's part is off", "p k: A; listing k | p k: A; q k: B", ""},
		{"document moved to another kind", "p k: A; q k: B; n=0 | p k: A; q n: B", "type q of k"},
		{"document replaced", "p k: A | p: A; q k: B", "type p of k"},
		{"document moved on purpose", "p k: A; q k: B | p k: A; q n: B; retired type q of k", ""},

		{"shard count", "p s: A; s=4 | p s: A; s=8", "4 shards of s"},
		{"shard count without state", "p k: A; s=4 | p k: A; s=8", ""},
		{"shard count with a hidden type", "p: A; s=4 | p: A; s=8", "4 shards of s"},
		{"shard count changed on purpose, and back", "p s: A; s=4 | p s: A; s=8; retired 4 shards of s | p s: A; s=4", "8 shards of s"},
		{"virtual kind to stub", "p s: A | p s: A; s=4", "0 shards of s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			record := reloaded(t, Record{})
			var losses []Loss
			for text := range strings.SplitSeq(c.builds, "|") {
				require.Empty(t, losses, "before %s", text)
				losses = Compare(record, buildOf(text))
				record.Add(buildOf(text))
				record = reloaded(t, record)
			}
			require.Equal(t, c.lost, lostNames(losses))
			for _, l := range losses {
				require.NotContains(t, l.String(), "%!")
			}
		})
	}
}

func TestUnusedFieldIsForgottenUntilItReturns(t *testing.T) {
	record := Record{}.Clone()
	record.Add(buildOf("p k: A B"))
	record.Add(buildOf("p k: A C"), Compare(record, buildOf("p k: A C"))...)
	record = reloaded(t, record)
	require.Empty(t, Compare(record, buildOf("p k: A C D")))
	record.Add(buildOf("p k: A B"))
	require.Equal(t, "p.B", lostNames(Compare(record, buildOf("p k: A C D"))))
}

func TestRenameOfAnUnusedNameIsCheckedAgainAfterARollback(t *testing.T) {
	for renamed, lost := range map[string]string{"p k: B": "p.A", "p n: A": "kind k"} {
		record := Record{}.Clone()
		record.Add(buildOf("p k: A"))
		record.Add(buildOf(renamed), Compare(record, buildOf(renamed))...)
		record = reloaded(t, record)
		require.Empty(t, Compare(record, buildOf(renamed)), "a restart")
		require.Empty(t, Compare(record, buildOf("p k: A")), "a rollback")
		record.Add(buildOf("p k: A"))
		require.Equal(t, lost, lostNames(Compare(record, buildOf(renamed))))
	}
}

func TestMistakenFormerKindIsNamed(t *testing.T) {
	record := Record{}.Clone()
	record.Add(buildOf("p player: A"))
	mistaken := buildOf("p user: A")
	mistaken.Kinds["user"] = Kind{Name: "player"}
	require.Contains(t, Compare(record, mistaken)[0].String(), "Remove that entry")
}

// TestRandomHistories starts random builds. Each one that has started must start again, the latest one without a change
// of the record. A rename in the latest build must be found.
func TestRandomHistories(t *testing.T) {
	for seed := range uint64(50) {
		rng := rand.New(rand.NewPCG(seed, 0))
		some := func(names ...string) string {
			return strings.Join(slices.DeleteFunc(names, func(string) bool { return rng.IntN(3) == 0 }), " ")
		}
		record := Record{}.Clone()
		var started []string
		for range 30 {
			text := fmt.Sprintf("p%d@%d k%d %s: ID %s", rng.IntN(3), rng.IntN(2), rng.IntN(3), some("n"), some("A", "S.B", "L.[].C", "-D"))
			if len(Compare(record, buildOf(text))) > 0 {
				continue
			}
			record.Add(buildOf(text))
			started = append(started, text)
			for _, earlier := range started {
				require.Empty(t, Compare(record, buildOf(earlier)), "seed %d: %q", seed, started)
			}
			again := record.Clone()
			again.Add(buildOf(text))
			require.Equal(t, record.Encode(), again.Encode(), "seed %d", seed)
			for _, name := range []string{"p", "k", "ID", "A", "S", "B", "L", "C"} {
				renamed := strings.Replace(text, name, "x", 1)
				require.Equal(t, renamed != text, len(Compare(record, buildOf(renamed))) > 0, "seed %d: %q after %q", seed, renamed, started)
			}
		}
	}
}

func TestRecursiveAndDeeplySharedShapes(t *testing.T) {
	build := func(name string) Build {
		levels := make([]*Shape, 40)
		for i := range levels {
			levels[i] = shapeOf(name)
		}
		for i, s := range levels {
			s.Fields["Left"], s.Fields["Right"] = levels[(i+1)%len(levels)], &Shape{Elem: levels[(i+1)%len(levels)]}
		}
		return Build{Types: map[string]Type{"p": {Shape: levels[0]}}}
	}
	record := Record{}.Clone()
	record.Add(build("A"))
	require.Less(t, len(record.Encode()), 64<<10)
	require.Empty(t, Compare(record, build("A")))
	require.NotEmpty(t, Compare(record, build("B")))
}

func TestRecordOfALargeGameFitsIntoADocument(t *testing.T) {
	var paths []string
	for i := range 100 {
		paths = append(paths, fmt.Sprintf("Struct%d.[].FieldName%d", i/10, i))
	}
	b, shape := Build{Types: map[string]Type{}}, shapeOf(strings.Join(paths, " "))
	for i := range 500 {
		b.Types[fmt.Sprint("document_", i)] = Type{Shape: shape, Kinds: []string{"player"}}
	}
	record := Record{}.Clone()
	record.Add(b)
	require.Less(t, len(record.Encode()), 1<<20)
}

func TestSample(t *testing.T) {
	shape := shapeOf("New Bag.[].Count Pets.[].Name Stats.Speed -Title")
	sample := NewSample(shape)
	sample.Add([]byte(`{"Gold":0,"Title":"x","Set":{"a":{}},"Bag":[{"Amount":0},{"Amount":2}],"Pets":[],"Stats":{"fast":1}}`))
	sample.Add([]byte(`{"damaged`))
	require.Equal(t, []string{"Bag", "Pets", "Set", "Stats", "Title"}, slices.Sorted(maps.Keys(sample.Fields())))
	require.Equal(t, []Field{{"Bag[].Count", "Count"}, {"New", "New"}, {"Stats.Speed", "Speed"}}, shape.names(false).without(sample.Fields(), ""))
	for field, want := range map[Field]bool{
		{"Gold", "Gold"}: false, {"Set", "Set"}: true, {"Bag[].Amount", "Amount"}: true, {"Stats[]", elements}: true, {"Pets[]", elements}: false,
	} {
		require.Equal(t, want, sample.HasValue(field), field.Path)
	}
}

func TestStoredFormat(t *testing.T) {
	const stored = `{"types":{"p":{"kinds":["s"],"versions":{"1":{"A":{},"L":{"[]":{"B":{}}}}},"unused":{"1":["A"]},` +
		`"fieldStarts":{"known":["spphiu250wsp"],"dropped":["1:A"],"tentative":true},"kindStarts":{"known":["30jrt2w27tslo"]}},` +
		`"room":{"library":true,"kinds":["s"],"kindStarts":{"known":["30jrt2w27tslo"]}}},"kinds":{"s":4}}`
	record, err := Decode([]byte(stored))
	require.NoError(t, err)
	record.Add(buildOf("p@1 s: L.[].B; room s; s=4"))
	require.Equal(t, stored, string(record.Encode()))
}
