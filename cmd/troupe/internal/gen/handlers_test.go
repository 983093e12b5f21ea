// SPDX-License-Identifier: MIT

//go:build unix

package gen_test

import (
	"flag"
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
)

var handlers = flag.Int("handlers", 0, "measure how a package with so many handlers compiles")

// TestManyHandlers prints what compiling a package takes in which each handler has a struct of
// its own with seven fields.
func TestManyHandlers(t *testing.T) {
	if *handlers == 0 {
		t.Skip("a measurement: run it with -args -handlers 100")
	}
	var source strings.Builder
	source.WriteString("package big\n\nimport (\n\t\"context\"\n\n\t\"github.com/troupe-go/troupe\"\n)\n\n" +
		"//troupe:kind shop\ntype Shop struct{ troupe.Actor }\n")
	for i := range *handlers {
		fmt.Fprintf(&source, `
type Order%[1]d struct {
	ID    int64
	Name  string
	Count int32
	Price float64
	Items []int64
	Zone  int32
	Tags  []string
}

func (s *Shop) Buy%[1]d(ctx context.Context, order Order%[1]d, note string) (int64, error) { return order.ID, nil }
`, i)
	}
	w := newWorkspace(t, nil)
	w.write("big/big.go", source.String())
	w.mustGen("./big")
	w.run("build", []string{"github.com/troupe-go/troupe"}) // so that it does not count
	cmd := exec.Command("go", "build", "./big")
	cmd.Dir = w.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	lines := strings.Count(w.read("big/big_troupe.go"), "\n")
	t.Logf("%d handlers, %d generated lines for each: %.0f s of processor time, at most %d MB", *handlers, lines / *handlers,
		cmd.ProcessState.UserTime().Seconds(), cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss>>10)
}
