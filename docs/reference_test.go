// SPDX-License-Identifier: MIT

// These tests compare the manual's reference tables with the code. They read the code as text,
// so that they cover all modules without importing them.

package docs

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// settingTables locates the table of each configuration struct.
var settingTables = []struct {
	page, heading string
	dir, typ      string
	row           string // the first cell, if the table has one row per struct
	defaultsDir   string // the package that sets the defaults, if it is not dir
}{
	{page: "reference/configuration.md", heading: "troupe.Config", dir: ".", typ: "Config"},
	{page: "reference/configuration.md", heading: "troupe.ClusterConfig", dir: ".", typ: "ClusterConfig"},
	{page: "reference/configuration.md", heading: "orm.Config", dir: "orm", typ: "Config"},
	{page: "reference/configuration.md", heading: "Options of the stores", dir: "orm/bolt", typ: "Options", row: "`orm/bolt`"},
	{page: "reference/configuration.md", heading: "Options of the stores", dir: "orm/sqlite", typ: "Options", row: "`orm/sqlite`"},
	{page: "reference/configuration.md", heading: "Options of the stores", dir: "orm/postgres", typ: "Options", row: "`orm/postgres`"},
	{page: "reference/configuration.md", heading: "Options of the stores", dir: "orm/mysql", typ: "Options", row: "`orm/mysql`"},
	{page: "reference/configuration.md", heading: "Options of the stores", dir: "orm/mongo", typ: "Options", row: "`orm/mongo`"},
	{page: "reference/accounts.md", heading: "Setup", dir: "account", typ: "Config"},
	{page: "reference/console.md", heading: "Setting up the console", dir: "console", typ: "Config"},
	{page: "reference/queue.md", heading: "Settings", dir: "mq", typ: "Config", defaultsDir: "internal/queue"},
	{page: "reference/tracing.md", heading: "Sampling", dir: "observe/otel", typ: "Options"},
}

func TestSettings(t *testing.T) {
	for _, s := range settingTables {
		t.Run(path.Join(s.dir, s.typ), func(t *testing.T) {
			table := tableBelow(t, s.page, s.heading)
			if s.row != "" {
				table.rows = slices.DeleteFunc(table.rows, func(row []string) bool { return row[0] != s.row })
			}
			listed := checkDefaults(t, table, parsePackage(t, cmp.Or(s.defaultsDir, s.dir)))
			assert.ElementsMatch(t, parsePackage(t, s.dir).fields(s.typ), listed, "A is the code, B is %s", s.page)
		})
	}
}

// fieldsWithDefaults matches a cell such as "`InboxRequests`, `InboxBytes`: 64, 256 KiB".
var fieldsWithDefaults = regexp.MustCompile("^((?:`\\w+`(?:, )?)+): ([^`]+)$")

func TestLimitsOfTheGateway(t *testing.T) {
	settings := table{header: []string{"field", "default"}}
	for _, heading := range []string{"Logins", "Requests", "Pushes"} {
		for _, row := range tableBelow(t, "reference/limits.md", heading).rows {
			if m := fieldsWithDefaults.FindStringSubmatch(row[1]); m != nil {
				settings.rows = append(settings.rows, m[1:])
			}
		}
	}
	require.Len(t, settings.rows, 10)
	pkg := parsePackage(t, "gate")
	assert.Subset(t, pkg.fields("Limits"), checkDefaults(t, settings, pkg))
}

func TestOptionsOfKinds(t *testing.T) {
	root := parsePackage(t, ".")
	var options []string
	root.inspect(func(n ast.Node) {
		f, ok := n.(*ast.FuncDecl)
		if ok && f.Name.IsExported() && f.Type.Results.NumFields() == 1 && types.ExprString(f.Type.Results.List[0].Type) == "Option" {
			options = append(options, f.Name.Name)
		}
	})
	listed := checkDefaults(t, tableBelow(t, "reference/configuration.md", "Options of a kind"), root)
	assert.ElementsMatch(t, options, listed, "A is the code, B is reference/configuration.md")
}

// checkDefaults compares the numbers in the column "default" with the code, and returns the names
// in the table.
func checkDefaults(t *testing.T, table table, pkg goPackage) (listed []string) {
	names := max(0, slices.IndexFunc(table.header, func(h string) bool { return strings.HasPrefix(h, "field") }))
	defaults := slices.Index(table.header, "default")
	for _, row := range table.rows {
		var want []float64
		for _, name := range quoted(row[names]) {
			listed = append(listed, name)
			if value, ok := pkg.defaultOf(name); ok {
				want = append(want, value)
			}
		}
		assert.Equal(t, want, quantities(row[defaults]), "the default of %s is not %q", row[names], row[defaults])
	}
	return listed
}

// flagDefinition matches the calls that define a flag, including the helpers of package server.
var flagDefinition = regexp.MustCompile(`\b(?:(?:fs|set|flags)\.\w+|text|list)\((?:&[\w.]+, )?(?:"([a-z-]+)"|name), .*"`)

func TestFlags(t *testing.T) {
	for _, s := range []struct{ page, heading, files string }{
		{"reference/server.md", "Flags", `^server/flags\.go$|/part\.go$`},
		{"reference/generator.md", "Flags", `^cmd/troupe/internal/gen/gen\.go$`},
		{"operate/certificates.md", "Creating certificates", `^server/certs\.go$`},
	} {
		var defined, listed []string
		files := regexp.MustCompile(s.files)
		for name, text := range library(t) {
			if !files.MatchString(name) {
				continue
			}
			for _, m := range flagDefinition.FindAllStringSubmatch(text, -1) {
				if name == "table/part.go" { // the flag has the name of the set
					m[1] = "tables"
				}
				defined = append(defined, "-"+m[1])
			}
		}
		for _, row := range tableBelow(t, s.page, s.heading).rows {
			for _, usage := range quoted(row[0]) {
				listed = append(listed, strings.Fields(usage)[0])
			}
		}
		assert.ElementsMatch(t, defined, listed, "A is the code, B is %s", s.page)
	}
}

var findingRule = regexp.MustCompile(`Rule: +"([\w-]+)",\s+Weight: +(\w+)`)

func TestFindings(t *testing.T) {
	defined, listed := map[string]bool{}, map[string]bool{}
	for name, text := range library(t) {
		for _, m := range findingRule.FindAllStringSubmatch(text, -1) {
			weight, err := parser.ParseExpr(m[2])
			require.NoError(t, err)
			var pkg goPackage
			if _, named := weight.(*ast.Ident); named {
				pkg = parsePackage(t, path.Dir(name))
			}
			defined[fmt.Sprint(m[1], " ", pkg.eval(weight))] = true
		}
	}
	for _, table := range tablesOf(readPage(t, "reference/findings.md")) {
		for _, row := range table.rows {
			for _, rule := range quoted(row[0]) {
				if table.header[0] == "rule" {
					listed[rule+" "+row[1]] = true
				}
			}
		}
	}
	require.NotEmpty(t, defined)
	assert.ElementsMatch(t, slices.Collect(maps.Keys(defined)), slices.Collect(maps.Keys(listed)), "A is the code, B is reference/findings.md")
}

// TestMessages checks that the library still has each text that incidents/messages.md explains.
func TestMessages(t *testing.T) {
	_, page, ok := strings.Cut(readPage(t, "incidents/messages.md"), "\n## Actors\n")
	require.True(t, ok)
	var texts []string
	for line := range strings.Lines(page) {
		if heading, ok := strings.CutPrefix(strings.TrimSpace(line), "### "); ok {
			texts = append(texts, heading)
		}
	}
	for _, table := range tablesOf(page) {
		for _, row := range table.rows {
			texts = append(texts, quoted(row[0])...)
		}
	}
	foreign := []string{ // from raft and from the go command
		"heartbeat timeout reached, starting election",
		"no required module provides package github.com/hashicorp/go-metrics/compat",
	}
	code := strings.Join(slices.Collect(maps.Values(library(t))), "\n")
	for _, text := range texts {
		if !slices.Contains(foreign, text) && !strings.Contains(code, text) {
			t.Errorf("the code has no message %q", text)
		}
	}
}

// metricName captures the part of a metric's name that its collector spells out.
var metricName = regexp.MustCompile(`^troupe_(?:(?:orm|queue|leaderboard|gate|rooms)_)?(\w+?)(?:_total)?$`)

// TestLimits checks that the library still has each warning and counter that reference/limits.md quotes.
func TestLimits(t *testing.T) {
	code := strings.Join(slices.Collect(maps.Values(library(t))), "\n")
	tables := tablesOf(readPage(t, "reference/limits.md"))
	require.NotEmpty(t, tables)
	for _, table := range tables {
		column := slices.Index(table.header, "warning and counter")
		require.Positive(t, column, table.header)
		for _, row := range table.rows {
			for _, text := range quoted(row[column]) {
				found := strings.Contains(code, text)
				if m := metricName.FindStringSubmatch(text); m != nil {
					found = regexp.MustCompile(`["_]` + m[1] + `(_total)?"`).MatchString(code)
				}
				assert.True(t, found, "the code has no warning or counter %q", text)
			}
		}
	}
}

type table struct {
	header []string
	rows   [][]string
}

var tableBlock = regexp.MustCompile(`(?m)(?:^\|.*\|\n)+`)

func tablesOf(text string) (tables []table) {
	for _, block := range tableBlock.FindAllString(text, -1) {
		var rows [][]string
		for line := range strings.Lines(block) {
			rows = append(rows, strings.Split(strings.Trim(line, "| \n"), " | "))
		}
		tables = append(tables, table{rows[0], rows[2:]})
	}
	return tables
}

// tableBelow returns the first table after a heading.
func tableBelow(t *testing.T, page, heading string) table {
	_, after, _ := strings.Cut(readPage(t, page), "# "+heading+"\n")
	tables := tablesOf(after)
	require.NotEmpty(t, tables, "%s has no table below %q", page, heading)
	return tables[0]
}

func readPage(t *testing.T, name string) string {
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(text)
}

// section returns the part of a document below a heading.
func section(t *testing.T, text, heading string) string {
	t.Helper()
	_, after, ok := strings.Cut(text, "\n## "+heading+"\n")
	require.True(t, ok, "no section %q", heading)
	part, _, _ := strings.Cut(after, "\n## ")
	return part
}

// quoted returns the inline code of a cell.
func quoted(cell string) (names []string) {
	for _, code := range inlineCode.FindAllString(cell, -1) {
		names = append(names, strings.Trim(code, "`"))
	}
	return names
}

var (
	// quantity matches a number and its unit at the start of a cell, or of an item of a list.
	quantity = regexp.MustCompile(`(?:^|[,;] )(?:burst )?(\d+(?:,\d{3})*(?:\.\d+)?)(?: (\w+))?`)
	units    = map[string]float64{
		"ms": 1e6, "s": 1e9, "min": 60e9, "day": 24 * 3600e9, "days": 24 * 3600e9,
		"KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30,
	}
)

// quantities returns the numbers that a cell lists, in nanoseconds and bytes. It omits zeros, and
// remarks in parentheses.
func quantities(cell string) (values []float64) {
	cell, _, _ = strings.Cut(cell, " (")
	for _, m := range quantity.FindAllStringSubmatch(cell, -1) {
		value, _ := strconv.ParseFloat(strings.ReplaceAll(m[1], ",", ""), 64) // the pattern admits only numbers
		if value != 0 {
			values = append(values, value*max(1, units[m[2]]))
		}
	}
	return values
}

var readLibrary = sync.OnceValues(func() (map[string]string, error) {
	files, root := map[string]string{}, os.DirFS("..")
	other := []string{".git", "bench", "chaos", "examples", "node_modules", "testdata", "tmp"}
	return files, fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains(other, d.Name()):
			return fs.SkipDir
		case path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		text, err := fs.ReadFile(root, name)
		files[name] = string(text)
		return err
	})
})

// library returns the Go sources of all modules, without tests and examples, by path.
func library(t *testing.T) map[string]string {
	files, err := readLibrary()
	require.NoError(t, err)
	return files
}

type goPackage struct {
	files  []*ast.File
	values map[string]ast.Expr // of constants and variables
}

func parsePackage(t *testing.T, dir string) goPackage {
	pkg := goPackage{values: map[string]ast.Expr{}}
	for _, name := range slices.Sorted(maps.Keys(library(t))) {
		if path.Dir(name) == dir {
			file, err := parser.ParseFile(token.NewFileSet(), name, library(t)[name], parser.SkipObjectResolution)
			require.NoError(t, err)
			pkg.files = append(pkg.files, file)
		}
	}
	pkg.inspect(func(n ast.Node) {
		if spec, ok := n.(*ast.ValueSpec); ok && len(spec.Values) == len(spec.Names) {
			for i, name := range spec.Names {
				pkg.values[name.Name] = spec.Values[i]
			}
		}
	})
	return pkg
}

func (p goPackage) inspect(visit func(ast.Node)) {
	for _, file := range p.files {
		for n := range ast.Preorder(file) {
			visit(n)
		}
	}
}

// fields returns the exported fields of a struct.
func (p goPackage) fields(typ string) (names []string) {
	p.inspect(func(n ast.Node) {
		if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.Name == typ {
			for _, field := range spec.Type.(*ast.StructType).Fields.List {
				for _, name := range field.Names {
					if name.IsExported() {
						names = append(names, name.Name)
					}
				}
			}
		}
	})
	return names
}

// defaultOf finds the constant default of a setting X. It understands the forms DefaultX, defaultX,
// "c.X = 5", "cmp.Or(c.X, 5)", "orDefault(&c.X, 5)" and "{&c.X, 5}".
func (p goPackage) defaultOf(name string) (value float64, ok bool) {
	value = max(p.eval(p.values["Default"+name]), p.eval(p.values["default"+name]))
	p.inspect(func(n ast.Node) {
		var operands []ast.Expr
		switch n := n.(type) {
		case *ast.AssignStmt:
			operands = []ast.Expr{n.Lhs[0], n.Rhs[0]}
		case *ast.CompositeLit:
			operands = n.Elts
		case *ast.CallExpr:
			if f := types.ExprString(n.Fun); f == "cmp.Or" || f == "orDefault" {
				operands = n.Args
			}
		}
		if last := len(operands) - 1; value == 0 && last > 0 && strings.HasSuffix(types.ExprString(operands[last-1]), "."+name) {
			value = p.eval(operands[last])
		}
	})
	return value, value > 0
}

var durations = map[string]time.Duration{
	"time.Millisecond": time.Millisecond, "time.Second": time.Second, "time.Minute": time.Minute, "time.Hour": time.Hour,
}

// eval returns the value of a constant product of numbers and durations, and 0 for other expressions.
func (p goPackage) eval(e ast.Expr) float64 {
	switch e := e.(type) {
	case *ast.BasicLit:
		if value, err := strconv.ParseFloat(strings.ReplaceAll(e.Value, "_", ""), 64); err == nil {
			return value
		}
	case *ast.Ident:
		return p.eval(p.values[e.Name])
	case *ast.SelectorExpr:
		return float64(durations[types.ExprString(e)])
	case *ast.BinaryExpr:
		if e.Op == token.MUL {
			return p.eval(e.X) * p.eval(e.Y)
		}
		if e.Op == token.SHL {
			return p.eval(e.X) * float64(int64(1)<<int(p.eval(e.Y)))
		}
	}
	return 0
}
