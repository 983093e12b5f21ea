// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package launched

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A source is a Go package into which a reader pastes code, by the rules of "Follow the guides" in docs/start/tutorial.md.
type source struct {
	names        []string          // in the order of their first appearance
	declarations map[string]string // with their comments
}

// parseDeclarations fails for code that has statements. It omits the imports.
func parseDeclarations(code string) (source, error) {
	if !packageClause.MatchString(code) {
		code = "package p\n" + code
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", code, parser.ParseComments)
	if err != nil {
		return source{}, err
	}
	s := source{declarations: map[string]string{}}
	for _, d := range file.Decls {
		name, comment := describe(d)
		if name == "" {
			continue
		}
		start := d.Pos()
		if comment != nil {
			start = comment.Pos()
		}
		s.names = append(s.names, name)
		s.declarations[name] = code[start-1 : d.End()-1]
	}
	return s, nil
}

var packageClause = regexp.MustCompile(`(?m)^package \w+$`)

// describe returns the first name that d declares, such as Player.Dig.
func describe(d ast.Decl) (name string, comment *ast.CommentGroup) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv != nil {
			receiver := d.Recv.List[0].Type
			if pointer, ok := receiver.(*ast.StarExpr); ok {
				receiver = pointer.X
			}
			name = fmt.Sprint(receiver, ".")
		}
		return name + d.Name.Name, d.Doc
	case *ast.GenDecl:
		switch spec := d.Specs[0].(type) {
		case *ast.TypeSpec:
			return spec.Name.Name, d.Doc
		case *ast.ValueSpec:
			return spec.Names[0].Name, d.Doc
		}
	}
	return "", nil
}

// paste adds new declarations, and extends those with an ellipsis. It skips excerpts of what s has.
// Any other second declaration of a name is an error, unless the block replaces the first.
func (s *source) paste(block source, replaces bool) error {
	for _, name := range block.names {
		pasted := block.declarations[name]
		old, exists := s.declarations[name]
		switch {
		case ellipsis.MatchString(pasted):
			extended, err := extend(old, pasted)
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			s.declarations[name] = extended
		case !exists:
			s.names = append(s.names, name)
			s.declarations[name] = pasted
		case replaces:
			s.declarations[name] = pasted
		case !strings.HasSuffix(old, pasted):
			return fmt.Errorf("%s is declared twice", name)
		}
	}
	return nil
}

var (
	ellipsis  = regexp.MustCompile(`(?m)^(\t+)// \.\.\.\n`)
	signature = regexp.MustCompile(`(?m)^func .*\{$`)
	field     = regexp.MustCompile("(?m)^\t(\\w+) +(\\S+)(?: +`([^`]*)`)?.*\n")
)

// extend inserts the lines below the ellipsis before the end of old, or before its last return.
func extend(old, pasted string) (string, error) {
	at := ellipsis.FindStringSubmatchIndex(pasted)
	indent, rest := pasted[at[2]:at[3]], pasted[at[1]:]
	end := regexp.MustCompile(`(?m)^(` + indent + `return .*\n)?(\t{0,` + fmt.Sprint(len(indent)-1) + `}\}\n?)+\z`)
	oldEnd, pastedEnd := end.FindStringIndex(old), end.FindStringIndex(rest)
	if oldEnd == nil || !strings.HasPrefix(old[oldEnd[0]:], firstLine(rest[pastedEnd[0]:])) {
		return "", errors.New("the game has no such declaration, or it ends differently")
	}
	head, added, tail := old[:oldEnd[0]], rest[:pastedEnd[0]], old[oldEnd[0]:]
	if strings.Contains(pasted[:at[0]], " struct {") {
		head, err := addFields(head, added)
		return head + tail, err
	}
	// The new lines may need a parameter that had no name.
	head = signature.ReplaceAllLiteralString(head, signature.FindString(pasted))
	return head + added + tail, nil
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}

// addFields appends new fields. A field that exists must keep its type and its tags, and can gain tags.
func addFields(fields, added string) (string, error) {
	known := map[string][]string{}
	for _, f := range field.FindAllStringSubmatch(fields, -1) {
		known[f[1]] = f
	}
	for _, f := range field.FindAllStringSubmatch(added, -1) {
		old, exists := known[f[1]]
		switch {
		case !exists:
			fields += f[0]
		case f[2] == old[2] && strings.Contains(f[3], old[3]):
			fields = strings.Replace(fields, old[0], f[0], 1)
		default:
			return "", fmt.Errorf("the field %s has another type, or other tags", f[1])
		}
	}
	return fields, nil
}

func (s *source) code() string {
	var code strings.Builder
	for _, name := range s.names {
		code.WriteString(s.declarations[name] + "\n\n")
	}
	return code.String()
}

// asFunction wraps statements in a function, and uses their variables, so that the compiler accepts them.
func asFunction(header, statements string) (string, error) {
	file, err := parser.ParseFile(token.NewFileSet(), "", "package p\nfunc f() {\n"+statements+"}", 0)
	if err != nil {
		return "", err
	}
	for _, statement := range file.Decls[0].(*ast.FuncDecl).Body.List {
		if assignment, ok := statement.(*ast.AssignStmt); ok && assignment.Tok == token.DEFINE {
			for _, variable := range assignment.Lhs {
				statements += strings.TrimPrefix(fmt.Sprintf("_ = %s\n", variable), "_ = _\n")
			}
		}
	}
	return header + " (err error) {\n{\n" + statements + "}\nreturn err\n}\n", nil
}

// withImports returns a file with the code, and the packages that an editor would import for it.
func withImports(pkg, code string, importable []string) (string, error) {
	header := "package " + pkg + "\n\n"
	file, err := parser.ParseFile(token.NewFileSet(), "", header+code, 0)
	if err != nil {
		return "", err
	}
	imports := map[string]bool{}
	for _, identifier := range file.Unresolved { //nolint:staticcheck,nolintlint // the names of packages need no type information
		for _, candidate := range importable {
			if path.Base(strings.TrimSuffix(candidate, "/v2")) == identifier.Name {
				imports[fmt.Sprintf("import %q\n", candidate)] = true
			}
		}
	}
	return header + strings.Join(slices.Sorted(maps.Keys(imports)), "") + "\n" + code, nil
}

func TestPasteRefusesConflicts(t *testing.T) {
	const game = "type Data struct {\n\tGold int64 `live:\"owner\"`\n}\n\nfunc Buy() error {\n\treturn nil\n}\n"
	for block, want := range map[string]string{
		"func Buy() error { return err }":                "declared twice",
		"func Buy() error {\n\t// ...\n\treturn err\n}":  "ends differently",
		"func Sell() error {\n\t// ...\n\treturn nil\n}": "no such declaration",
		"type Data struct {\n\t// ...\n\tGold int32\n}":  "another type",
		"type Data struct {\n\t// ...\n\tGold int64\n}":  "other tags",
	} {
		s, err := parseDeclarations(game)
		require.NoError(t, err)
		pasted, err := parseDeclarations(block)
		require.NoError(t, err)
		require.ErrorContains(t, s.paste(pasted, false), want, block)
	}
}
