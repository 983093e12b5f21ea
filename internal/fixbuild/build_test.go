// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package fixbuild

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// A change of the source in testdata/game: old becomes new in file, or new is put at its end.
type change struct {
	name, file, old, new string
	// want is how the verdict about it begins: "fix game.Price", "no game.Item". Empty: there is
	// none.
	want string
}

const gameFile, closuresFile = "game/game.go", "game/closures.go"

// live are changes that come to a running program, all at once in TestAsFresh.
var live = []change{
	{"body of an exported function", gameFile, "return n * 2 }", "return n*3 + 1 }", "fix game.Price changed"},
	{"body of one that is compiled into others", gameFile, "return n + 1 }", "return n + 5 }", "fix game.small changed"},
	{"a leaf without a look at its stack", gameFile, "		return a - b\n	}\n	return a - b", "		return a - b\n	}\n	return b - a", "fix game.Leaf changed"},
	{"what an old closure calls", gameFile, "return n * 0 }", "return n * 100 }", "fix game.reward changed"},
	{"a promoted method, behind an interface", gameFile, "a.HP -= n; return a.HP }", "a.HP -= 2 * n; return a.HP }", "fix game.(*Animal).Hurt changed"},
	{"a method that is held as a value", gameFile, `return w.Name + "!" }`, `return w.Name + " howls" }`, "fix game.(*Wolf).Howl changed"},
	{"one that only package main takes as a value", gameFile, `return w.Name + "?" }`, `return w.Name + " barks" }`, "fix game.(*Wolf).Bark changed"},
	{"a method with a value receiver", gameFile, "return w.HP + 1 }", "return w.HP + 2 }", "fix game.Wolf.Size changed"},
	{"a closure in a function", gameFile, "return m + n }", "return m * n }", "fix game.Closure changed"},
	{"named results, defer and recover", gameFile, "	r = 100 / n", "	if n == 0 {\n		return -1, nil\n	}\n	r = 100 / n", "fix game.Named changed"},
	{"a sentinel of the program", gameFile, "hp < -10", "hp < 0", "fix game.Fallen changed"},
	{"a variadic function", gameFile, "		sum += n\n	}\n	return sum\n}\n\nfunc Fib", "		sum += n * n\n	}\n	return sum\n}\n\nfunc Fib", "fix game.Sum changed"},
	{"a recursive function", gameFile, "Fib(n-2)\n", "Fib(n-2) + 1\n", "fix game.Fib changed"},
	{"a new type, in a type switch", gameFile, "	case int:\n		return \"int\"", "	case int:\n		return swords{7, \"x\"}.text()\n	case string:\n		return Kind(&swords{1, \"y\"})\n	case *swords:\n		return \"swords\"", "fix game.Kind changed"},
	{"that type and its method", gameFile, "", "type swords struct {\n	n int\n	s string\n}\n\nfunc (s swords) text() string { return fmt.Sprintf(\"%d%s %+v\", s.n, s.s, s) }\n", "fix game.swords.text new"},
	{"the same functions for other values", gameFile, "	sort.Strings(words)\n", "	sort.Sort(sort.Reverse(sort.StringSlice(words)))\n", "fix game.Words changed"},
	{"numbered data", gameFile, "[]int64{1, 1, 1, 1, 1, 1, 1, 1}", "append(fresh, fresh...)", "fix game.Literals changed"},
	{"a new variable with a plain value", gameFile, "", "var fresh = []int64{7, 7, 7}\n", ""},
	{"new variables of other forms", gameFile, "", "var (\n	pause  = 5 * time.Minute\n	orc    = &Item{Name: \"orc\", Price: Top}\n	counts [4]int64\n)\n", ""},
	{"goroutines", gameFile, "sum += int64(i); mu", "sum += int64(2 * i); mu", "fix game.Workers changed"},
	{"a new constant", gameFile, "", "const factor = 3\n", ""},
	{"which uses the new variables", gameFile, "return time.Second }", "return pause * factor }", "fix game.Wait changed"},
	{"another package of the same name", gameFile, `"math/rand"`, `"math/rand/v2"`, ""},
	{"what that means for a function", gameFile, "rand.New(rand.NewSource(1)).Intn(1000000)", "rand.New(rand.NewPCG(1, 2)).IntN(1000000)", "fix game.Dice changed"},
	{"range over a function", gameFile, "	for n := range Pairs {\n		sum += n", "	for n := range Pairs {\n		sum += n + 10", "fix game.Loop changed"},
	{"state of the package", gameFile, "{ Total++; return Total }", "{ Total += 2; return Total }", "fix game.Counts changed"},
	{"another name for a parameter, a new generic copy", gameFile, "func Many(items []Item) int64 { return int64(len(items)) }", "func Many(all []Item) int64 {\n	return slices.MaxFunc(all, func(a, b Item) int { return int(a.Price - b.Price) }).Price\n}", "fix game.Many changed"},
	{"an import", gameFile, "	\"sort\"\n", "	\"slices\"\n	\"sort\"\n", ""},
	{"a new package, and one that the program does not have", gameFile, `func Bonus() string { return "" }`, `func Bonus() string { return bonus.Text() }`, "fix game.Bonus changed"},
	{"the import of that", gameFile, "	\"embed\"\n", "	\"embed\"\n	\"example.com/game/bonus\"\n", ""},
	{"its file", "bonus/bonus.go", "", "package bonus\n\nimport \"text/tabwriter\"\nimport \"strings\"\n\nvar names = map[string]int{\"a\": 1}\n\nfunc init() { names[\"b\"] = 2 }\n\nfunc Text() string {\n	var b strings.Builder\n	w := tabwriter.NewWriter(&b, 8, 0, 1, '.', 0)\n	_, _ = w.Write([]byte(\"a\\tb\\n\"))\n	_ = w.Flush()\n	return strings.TrimSpace(b.String()) + string(rune('0'+len(names)))\n}\n", "fix bonus.Text new"},
	{"a function that is not used any more", gameFile, "func unused() int { return 1 }\n", "", ""},
	{"a comment, and layout", gameFile, "func Others() []int64 { return", "// Others has others.\nfunc Others() []int64 {\n	return", ""},
	{"a function in a new file", "game/more.go", "", "package game\n\nfunc more() string { return \"new \" + orc.Name }\n", "fix game.more new"},
	{"which is called", gameFile, `return "old" }`, `return more() }`, ""},
	{"a new method that no interface wants", gameFile, "", "func (w *Wolf) growl() int64 { return w.HP + counts[0] + 9 }\n", "fix game.(*Wolf).growl new"},
	{"a question of a chart, compiled into its card", gameFile, "return n > 5 }", "return n > 50 }", "fix game.(*Wolf).hungry changed"},
	{"an action of a chart", gameFile, "int64 { return 3 }", "int64 { return 4 }", "fix game.(*Wolf).snap changed"},
	{"which is called, too", gameFile, "return [4]int64{} }", "return [4]int64{new(Wolf).growl()} }", "fix game.Array changed"},
	{"what is compiled into old closures of all forms", closuresFile, "return n * 3 }", "return n * 7 }", "fix game.cost changed"},
	{"a function that is removed while its closure exists", closuresFile, "func Obsolete() func() int64 { return func() int64 { return cost(0) } }\n", "", ""},
	{"its caller", closuresFile, "return Obsolete() }", "return func() int64 { return 0 } }", "fix game.Free changed"},
	{"a closure without variables", closuresFile, "return n + 40 }", "return n + 50 }", "fix game.Rule changed"},
	{"one of a function that is compiled into others", closuresFile, "return n > 40 }", "return n > 50 }", "fix game.Filter changed"},
	{"the constant argument of a deferred call", closuresFile, "defer note(1)", "defer note(2)", "fix game.deferred changed"},
}

// restart are changes that need a new start.
var restart = []change{
	{"a parameter", gameFile, "func Signature(n int64) int64", "func Signature(n, m int64) int64", "no game.Signature signature"},
	{"a result", gameFile, "func Signature(n int64) int64 { return n }", "func Signature(n int64) int32 { return int32(n) }", "no game.Signature signature"},
	{"a new field", gameFile, "	Name  string\n", "	Name  string\n	Count int\n", "no game.Item type changed"},
	{"a field's tag", gameFile, `json:"price"`, `json:"cost"`, "no game.Item type changed"},
	{"an interface", gameFile, "type Namer interface{ Named() string }", "type Namer interface{ Named() int }", "no game.Namer type changed"},
	{"a constant", gameFile, "const Top = 10", "const Top = 20", "no game.Top constant"},
	{"a constant before others", gameFile, "	Silver\n", "	Bronze\n	Silver\n", "no game.Silver constant"},
	{"the value of a variable", gameFile, "Start     int64 = 100", "Start     int64 = 200", "no game.Start variable"},
	{"the type of a variable", gameFile, "Total     int64\n", "Total     int32\n", "no game.Total variable"},
	{"a variable that a call makes", gameFile, "", "var errNew = errors.New(\"new\")\n", "no game.errNew a new variable"},
	{"a map", gameFile, "", "var prices = map[string]int{}\n", "no game.prices a new variable"},
	{"a slice of maps", gameFile, "", "var prices = []map[string]int{{\"a\": 1}}\n", "no game.prices a new variable"},
	{"a new exported method", gameFile, "", "func (w *Wolf) Bite() {}\n", "no game.(*Wolf).Bite new exported method"},
	{"a new method that an interface wants", gameFile, "", "type biter interface{ bite() }\n\nfunc (w *Wolf) bite() {}\n", "no game.(*Wolf).bite new method"},
	{"an exported method that goes", gameFile, "func (w *Wolf) Old() string { return \"old\" }\n", "", "no game.(*Wolf).Old exported method removed"},
	{"another receiver", gameFile, "func (w Wolf) Size()", "func (w *Wolf) Size()", "no game.Wolf.Size exported method removed"},
	{"a generic function", gameFile, "return len(m) }", "return len(m) + 1 }", "no game.Map generic"},
	{"a method of a generic type", gameFile, "return b.v }", "return *new(T) }", "no game.(*Box).Get generic"},
	{"a generic method", gameFile, "{ return len(list) }", "{ return len(list) + 1 }", "no game.(*Wolf).Count generic"},
	{"an init", gameFile, "{ Start++ }", "{ Start += 2 }", "no game.init (game.go, 1) init functions"},
	{"a new init", gameFile, "", "func init() { Start++ }\n", "no game.init (game.go, 2) init functions"},
	{"package main", "server/main.go", "held := probe.Hold()", "held := probe.Hold() // \n	_ = held", "no main.main package main"},
	{"a type inside a function", gameFile, "return pair{1, 2}.a", "return pair{1, 2}.b", "no game.Local declares a local type"},
	{"a package with C", "csum/csum.go", "return int(C.one())", "return int(C.one()) + 1", "no csum.One its package has C"},
	{"assembly", "game/asm_amd64.s", "$7", "$8", "no asm_amd64.s assembly"},
	{"Go instead of assembly", gameFile, "func Assembled() int64", "func Assembled() int64 { return 7 }", "no game.Assembled it has no Go body"},
	{"an embedded file", "game/rules.txt", "rules", "no rules", "no rules.txt an embedded file"},
	{"another version of a module", "go.mod", "go 1.27.0", "go 1.27.1", "no go.mod module dependencies"},
	{"what made a variable", gameFile, "return []int64{1, 2, 3} }", "return []int64{3} }", "old game.Table was initialized at startup"},
}

// writeGame puts the program of the tests into a folder and returns its files.
func writeGame(t testing.TB) (dir string, files map[string]string) {
	t.Helper()
	dir, files = t.TempDir(), make(map[string]string)
	put := func(name string, text []byte) {
		files[name] = string(text)
		if err := errors.Join(os.MkdirAll(filepath.Join(dir, filepath.Dir(name)), 0o755), os.WriteFile(filepath.Join(dir, name), text, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	for _, from := range []struct{ pattern, to string }{{"testdata/game/*/*", ""}, {"../../hotfix/live/*.[gch]*", "live"}, {"testdata/game/go.mod.txt", "go.mod"}} {
		names, err := filepath.Glob(from.pattern)
		if err != nil || len(names) == 0 {
			t.Fatal(from, err)
		}
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			to := strings.TrimPrefix(filepath.ToSlash(name), "testdata/game/")
			if from.to == "live" {
				to = "live/" + filepath.Base(name)
			} else if from.to != "" {
				to = from.to
			}
			if !strings.HasSuffix(to, "_test.go") {
				put(to, text)
			}
		}
	}
	return dir, files
}

// apply returns the files with some changes.
func apply(t testing.TB, files map[string]string, changes ...change) map[string]string {
	t.Helper()
	files = maps.Clone(files)
	for _, c := range changes {
		text := files[c.file]
		if c.old == "" {
			files[c.file] = strings.TrimPrefix(text+"\n"+c.new, "\n")
			continue
		}
		if !strings.Contains(text, c.old) {
			t.Fatalf("%s: %s has no %q", c.name, c.file, c.old)
		}
		files[c.file] = strings.Replace(text, c.old, c.new, 1)
	}
	return files
}

// differ returns the texts of those files that another set has otherwise.
func differ(files, others map[string]string) map[string][]byte {
	all := make(map[string][]byte)
	for name, text := range others {
		if now, ok := files[name]; !ok {
			all[name] = nil
		} else if now != text {
			all[name] = []byte(now)
		}
	}
	return all
}

func verdictsOf(p *plan) string {
	var b strings.Builder
	for _, v := range p.verdicts {
		b.WriteString(v.Do + " " + strings.TrimPrefix(strings.TrimPrefix(v.Name, "example.com/game/"), "game/") + " " + v.Why + "\n")
	}
	for _, name := range slices.Sorted(maps.Keys(p.replace)) {
		b.WriteString("fix " + strings.TrimPrefix(name, "example.com/game/") + " " + p.replace[name] + "\n")
	}
	return b.String()
}

// TestVerdicts decides about each change by itself.
func TestVerdicts(t *testing.T) {
	dir, files := writeGame(t)
	if err := os.Mkdir(filepath.Join(dir, "bonus"), 0o755); err != nil {
		t.Fatal(err)
	}
	was := &tree{root: dir, module: "example.com/game"}
	if err := was.read(); err != nil {
		t.Fatal(err)
	}
	for _, c := range slices.Concat(live, restart) {
		others := apply(t, files, c)
		now := &tree{root: dir, module: "example.com/game", instead: make(map[string][]byte)}
		for name, text := range others {
			if files[name] != text {
				now.instead[name] = []byte(text)
			}
		}
		if err := now.read(); err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		got := verdictsOf(compare(was, now, slices.Sorted(maps.Keys(now.instead))))
		if c.want == "" {
			if strings.Contains("\n"+got, "\nno ") {
				t.Errorf("%s: %s", c.name, got)
			}
			continue
		}
		if !strings.Contains("\n"+got, "\n"+c.want) {
			t.Errorf("%s: want %q, got:\n%s", c.name, c.want, got)
		}
	}
}

// TestSeventeen brings fixes to a program until it takes no more. Each has a type of its own, which
// all later ones share, and reaches the closures of the program and of the previous fix.
func TestSeventeen(t *testing.T) {
	testlevel.Long(t, "builds a program and 17 plugins")
	dir, old := writeGame(t)
	t.Setenv("GOWORK", "off")
	command := func(name string, args ...string) (string, error) {
		cmd := exec.Command(name, args...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	server := filepath.Join(dir, "server.bin")
	if out, err := command("go", "build", "-trimpath", "-buildvcs=false", "-ldflags=-s", "-o", server, "./server"); err != nil {
		t.Fatal(err, out)
	}
	const most = 16 // live.MaxLoaded
	files := []string{}
	now := old
	for n := range most + 1 {
		kind := fmt.Sprintf("type kind%d struct{ n int64 }\n\nfunc (k *kind%d) Named() string { return fmt.Sprint(k.n, *k) }\n", n, n)
		now = apply(t, now, change{file: gameFile, new: kind})
		changed := apply(t, now, change{"", gameFile, "return n * 2 }", fmt.Sprintf("return n * %d }", 100+n), ""},
			change{"", gameFile, `return "" }`, fmt.Sprintf("return Namer(&kind%d{%d}).Named() }", n, n), ""},
			change{"", closuresFile, "return n * 3 }", fmt.Sprintf("return n * %d }", 100+n), ""})
		writeFiles(t, dir, map[string]string{gameFile: changed[gameFile], closuresFile: changed[closuresFile]})
		r, err := Make(t.Context(), Options{Program: server, Dir: dir, Was: differ(old, changed)})
		if err != nil {
			t.Fatal(err, r)
		}
		code, err := r.File.Plugin()
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(dir, fmt.Sprintf("fix%d.so", n))
		names, err := json.Marshal(slices.Sorted(maps.Keys(r.File.Functions)))
		if err := errors.Join(err, os.WriteFile(file, code, 0o600), os.WriteFile(file+".json", names, 0o600)); err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	out, err := command(server, files...)
	if err == nil || !strings.Contains(out, "16 fixes are loaded, and fixes cannot be unloaded: restart this process") {
		t.Errorf("the last one: %v\n%s", err, out)
	}
	parts := strings.Split(out, "---\n")
	if len(parts) != most+1 {
		t.Fatalf("%d fixes were taken, want %d:\n%s", len(parts)-1, most, out)
	}
	for n, text := range parts[1:] {
		for _, want := range []string{
			fmt.Sprintf("price: %d %d\n", 7*(100+n), 7*(100+n)), fmt.Sprintf("%d {%d}", n, n),
			fmt.Sprintf("shop: %d\n", 10*(100+n)+1), fmt.Sprintf("recent: %d\n", 10*(100+n)+1),
		} {
			if !strings.Contains(text, want) {
				t.Errorf("fix %d: want %s in\n%s", n, want, text)
			}
		}
	}
}

// TestAsFresh brings all changes that are possible to a running program at once: it has to say
// what one says that was built from the new source, and afterwards what it said before.
func TestAsFresh(t *testing.T) {
	testlevel.Long(t, "builds three programs")
	dir, old := writeGame(t)
	run := func(name string, args ...string) string {
		t.Helper()
		cmd := exec.Command(name, args...)
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "GOWORK=off", "CGO_ENABLED=1")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s %v: %v\n%s", name, args, err, out)
		}
		return string(out)
	}
	t.Setenv("GOWORK", "off")
	server, fresh, fix := filepath.Join(dir, "server.bin"), filepath.Join(dir, "fresh.bin"), filepath.Join(dir, "fix.so")
	// Flags for some packages must not hide what is compiled into the others.
	run("go", "build", "-trimpath", "-buildvcs=false", "-gcflags=example.com/game/server=-l", "-o", server, "./server")
	now := apply(t, old, live...)
	for name, text := range now {
		if old[name] != text {
			if err := errors.Join(os.MkdirAll(filepath.Join(dir, filepath.Dir(name)), 0o755), os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644)); err != nil {
				t.Fatal(err)
			}
		}
	}
	run("go", "build", "-trimpath", "-buildvcs=false", "-o", fresh, "./server")
	r, err := Make(t.Context(), Options{Program: server, Dir: dir, Was: differ(old, now)})
	if r != nil {
		for _, v := range r.Verdicts {
			t.Log(v.Do, v.Name, v.Why)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	code, err := r.File.Plugin()
	if err != nil {
		t.Fatal(err)
	}
	names, err := json.Marshal(slices.Sorted(maps.Keys(r.File.Functions)))
	if err := errors.Join(err, os.WriteFile(fix, code, 0o600), os.WriteFile(fix+".json", names, 0o600)); err != nil {
		t.Fatal(err)
	}
	parts := strings.Split(run(server, fix), "---\n")
	want := run(fresh)
	before, with, without := strings.Split(parts[0], "\n"), strings.Split(parts[1], "\n"), strings.Split(parts[2], "\n")
	for i, line := range strings.Split(want, "\n") {
		if line != with[i] {
			t.Errorf("the fix says   %s\nfresh it says  %s\nbefore it said %s", with[i], line, before[i])
		}
		if without[i] != before[i] {
			t.Errorf("undone it says %s\nbefore it said %s", without[i], before[i])
		}
	}
}
