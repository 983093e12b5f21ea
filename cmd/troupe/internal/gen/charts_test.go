// SPDX-License-Identifier: MIT

package gen_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestCharts compares the palette of a package with the committed one, and runs a
// chart with it.
func TestCharts(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Parallel()
	const generated = "beast/beast_charts_troupe.go"
	archive := parseArchive(t, "charts.txtar")
	var sources []txtar.File
	want := ""
	for _, f := range archive.Files {
		if f.Name == generated {
			want = string(f.Data)
		} else {
			sources = append(sources, f)
		}
	}
	w := newWorkspace(t, sources)
	w.mustGen("./beast")
	if *update {
		archive.Files = append(sources, txtar.File{Name: generated, Data: []byte(w.read(generated))})
		check(t, os.WriteFile(filepath.Join("testdata", "charts.txtar"), txtar.Format(archive), 0o644))
	} else if got := w.read(generated); got != want {
		t.Errorf("%s is not as committed; run with -update and look at the difference:\n%s", generated, got)
	}
	w.mustGen("-check", "./beast")
	w.goTest("./beast")
}

func TestChartMistakes(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("x/x.go", `package x

import (
	"context"

	"github.com/troupe-go/troupe"
)

type Wolf struct{ troupe.Actor }

//troupe:chart
func (w *Wolf) Howl(context.Context) error { return nil }

//troupe:chart
func alone() {}

//troupe:chart
func (w *Wolf) eat(meal []string) {}

//troupe:chart
//troupe:param far 1..2 how far
func (w *Wolf) walk(pace float32) {}

//troupe:chart
func (w *Wolf) look() (int, error) { return 0, nil }

//troupe:chart
func (w *Wolf) sniff[T any]() {}

//troupe:event
type Night int
`)
	_, err := w.gen("./x")
	if _, ok := errors.AsType[load.Errors](err); !ok {
		t.Fatalf("got %v, want load.Errors", err)
	}
	for _, text := range []string{
		"Wolf.Howl: exported methods of actors are handlers", "alone: //troupe:chart applies only to methods",
		"Wolf.eat: charts do not support values of type []string", "Wolf.walk: //troupe:param far: there is no such parameter",
		"Wolf.look: a chart function has at most one result", "Night: //troupe:event applies only to structs",
		"Wolf.sniff: a chart function cannot have type parameters",
	} {
		if !strings.Contains(err.Error(), text) {
			t.Errorf("no error with %q in\n%v", text, err)
		}
	}
}
