// SPDX-License-Identifier: MIT

package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

func TestUnusedNames(t *testing.T) {
	const (
		db       = "type DB struct{}\n"
		function = db + "func Open() {}"
		method   = db + "func (*DB) Lag() {}"
		guide    = "docs/guides/data/guide.md"
	)
	for _, c := range []struct{ name, source, file, text, want string }{
		{"no new name", db + "func open() {}; type row struct{ Key int }", guide, "", ""},
		{"each kind of name", function + "; const C = 1; var V int; type I interface{ M() }", guide, "", "orm.C orm.I orm.I.M orm.Open orm.V"},
		{"code span", function, guide, "Call `orm.Open`.", ""},
		{"code block", function, "README.md", "```go\ntype T struct{ A int `tag` }\norm.Open()\n```", ""},
		{"prose", function, guide, "`a` orm.Open `b`", "orm.Open"},
		{"other package", function, guide, "`orm` `os.Open`", "orm.Open"},
		{"longer name", function, guide, "`orm.OpenAll`", "orm.Open"},
		{"changelog", function, "CHANGELOG.md", "`orm.Open`", "orm.Open"},
		{"architecture", function, "docs/contributing/architecture.md", "`orm.Open`", "orm.Open"},
		{"example program", function, "examples/bank/main.go", "orm.Open()", ""},
		{"example function", function, "orm/example_test.go", "orm.Open()", ""},
		{"comment and string", function, "examples/bank/main.go", `f("orm.Open") // orm.Open`, "orm.Open"},
		{"test of an example", function, "examples/bank/main_test.go", "orm.Open()", "orm.Open"},
		{"library", function, "jobs/part.go", "orm.Open()", "orm.Open"},
		{"method with its type", method, guide, "`DB` has `Lag`.", ""},
		{"method of a variable", method, guide, "`db.Lag()`", ""},
		{"method of another type", method, guide, "`Queue.Lag`", "orm.DB.Lag"},
		{"method of a generic type", db + "type Doc[T any] struct{}; func (*Doc[T]) Save() {}", guide, "`orm.Doc`", "orm.Doc.Save"},
		{"method of an interface", db + "type I interface{ M() }; type T struct{}; func (*T) M() {}; func (T) N() {}", guide, "`orm.I` `I.M` `orm.T`", "orm.T.N"},
		{"standard method", db + "func (DB) String() string", guide, "", ""},
		{"promoted members", "type DB struct{ *base }; type base struct{ *base; Key int }; func (base) Lag() {}", guide, "`DB`", "orm.DB.Key orm.DB.Lag"},
		{"JSON fields", "type DB struct{ A int `json:\"a\"`; B int `json:\"-\"`; C int }", guide, "", "orm.DB.B orm.DB.C"},
		{"fields of a new type", db + "type Report struct{ P Problem `json:\"p\"` }; type Problem int", guide, "", "orm.Problem orm.Report"},
		{
			"types of a signature", db + "func Check() *Report; type Report struct{ P []Problem; h Hidden }; type Problem int; type Hidden int",
			guide, "`orm.Check`", "orm.Hidden",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			root := t.TempDir()
			git(t, root, "init", "-q")
			write(t, root, map[string]string{c.file: c.text})
			m, err := readManual(root)
			if err != nil {
				t.Fatal(err)
			}
			added := namesOf(t, c.source)
			delete(added, name{path: "orm", ident: "DB"})
			if got := strings.Join(unusedNames(added, m), " "); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestGeneratedNamesNeedNoUse(t *testing.T) {
	fset := token.NewFileSet()
	all := make(names)
	for _, file := range []string{"orm.go", "orm_troupe.go"} {
		pos := fset.AddFile(file, -1, 1).Pos(0)
		all[name{path: file}] = declaration{object: types.NewVar(pos, nil, "V", nil)}
	}
	all.deleteGenerated(fset)
	if _, isKept := all[name{path: "orm.go"}]; !isKept || len(all) != 1 {
		t.Errorf("got %v, want only the name of orm.go", all)
	}
}

func namesOf(t *testing.T, source string) names {
	t.Helper()
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "orm.go", "package orm\n"+source, 0)
	if err != nil {
		t.Fatal(err)
	}
	p, err := (&types.Config{IgnoreFuncBodies: true}).Check("orm", fset, []*ast.File{file}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return exported(api{"orm": {p}})
}
