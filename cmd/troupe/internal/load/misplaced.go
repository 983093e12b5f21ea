// SPDX-License-Identifier: MIT

// Directives that would have no effect, because they are in the wrong place or misspelled.

package load

import (
	"cmp"
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

var (
	typeDirectives = []string{"kind", "message", "live", "event", "ignore"}
	chartOptions   = []string{"param", "was", "tidy"}
	allDirectives  = slices.Concat(methodDirectives, typeDirectives, chartOptions, []string{"chart", "references"})
)

// A target is the declaration that a comment belongs to.
type target struct {
	name    string // such as "the function price"
	allowed []string
	params  []string
}

// checkPlacement reports the directives of a package that nothing reads. It needs only syntax.
func checkPlacement(pkg *packages.Package, fset *token.FileSet, errs *Errors) {
	for _, file := range pkg.Syntax {
		targets := targetsOf(file)
		for _, group := range file.Comments {
			if errs.hasLine(fset.Position(group.End()).Filename, fset.Position(group.End()).Line+1) {
				continue // the declaration has its own error
			}
			for i, c := range group.List {
				problem := cmp.Or(targets[group].misplaced(c.Text), targets[group].misspelled(group.List, i))
				if problem != "" {
					errs.add(fset.Position(c.Pos()), "%s", problem)
				}
			}
		}
	}
}

func targetsOf(file *ast.File) map[*ast.CommentGroup]target {
	targets := make(map[*ast.CommentGroup]target)
	targets[file.Doc] = target{allowed: []string{"references"}}
	onlyIgnore := []string{"ignore"}
	for _, decl := range file.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			targets[decl.Doc] = functionTarget(decl)
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					t := target{name: "the type " + spec.Name.Name, allowed: typeDirectives}
					if spec.Assign.IsValid() {
						t = target{name: "the alias " + spec.Name.Name, allowed: []string{"event", "ignore"}}
					}
					targets[cmp.Or(spec.Doc, decl.Doc)] = t
				case *ast.ValueSpec:
					t := target{name: "a " + decl.Tok.String() + " declaration", allowed: onlyIgnore}
					targets[decl.Doc], targets[spec.Doc], targets[spec.Comment] = t, t, t
				}
			}
		}
	}
	return targets
}

func functionTarget(fn *ast.FuncDecl) (t target) {
	switch name := fn.Name.Name; {
	case fn.Recv == nil:
		return target{name: "the function " + name, allowed: []string{"ignore"}}
	case lifecycle[name] != "":
		return target{name: "the lifecycle hook " + name, allowed: []string{"ignore", "override"}}
	case fn.Name.IsExported():
		t = target{name: "the method " + name, allowed: append([]string{"chart"}, methodDirectives...)}
	default:
		t = target{name: "the unexported method " + name, allowed: []string{"chart", "ignore"}}
	}
	if hasDirective("chart", fn.Doc) {
		t.allowed = append(t.allowed, chartOptions...)
	}
	for _, field := range fn.Type.Params.List {
		for _, name := range field.Names {
			t.params = append(t.params, name.Name)
		}
	}
	return t
}

// misplaced returns why a directive has no effect on t, or "". The zero target is no declaration.
func (t target) misplaced(comment string) string {
	word, _ := cutDirective(comment)
	looksLikeOne := strings.HasPrefix(comment, directivePrefix+word) && token.IsIdentifier(word)
	switch {
	case slices.Contains(t.allowed, word):
		return ""
	case !slices.Contains(allDirectives, word) && !looksLikeOne: // such as a log message or a URL
		return ""
	case !slices.Contains(allDirectives, word):
		return "unknown directive " + directivePrefix + word
	case word == "references":
		return directivePrefix + word + " applies to a package: put it directly above the package clause, without a blank line"
	case t.name == "":
		return directivePrefix + word + " belongs to no method or type: put it directly above the declaration, without a blank line"
	case slices.Contains(chartOptions, word):
		return directivePrefix + word + " without //troupe:chart"
	}
	return directivePrefix + word + " has no effect on " + t.name + ": move it to its declaration, or delete it"
}

var (
	// nearMiss matches the name and the arguments of a directive with another spacing, case or comment marker,
	// or with a typing error in its prefix. After a space, only a colon distinguishes it from prose.
	nearMiss = regexp.MustCompile(`(?i)^(?:/[/*]+[\s\pZ]*(?:go:|[@+])?(?:troupe|troup|trope|trupe|troupes|toupe|torupe|truope|troope|troupee)\s*[:：;]+|//troupe[\s._-])` +
		`\s*([a-z]+)(?:\s+(.*?))??\s*(?:\*/|\s//.*)?$`)
	// sentenceEnd matches the end of a comment line after which no sentence continues.
	sentenceEnd = regexp.MustCompile(`(^//|[.!?。])\s*$`)
)

// misspelled returns the correction of a line that was meant as a directive of t, or "". A line is prose
// unless it has the arguments of the directive that it begins with.
func (t target) misspelled(lines []*ast.Comment, i int) string {
	text := lines[i].Text
	match := nearMiss.FindStringSubmatch(text)
	if word, _ := cutDirective(text); match == nil || slices.Contains(allDirectives, word) {
		return ""
	}
	word, args := strings.ToLower(match[1]), strings.Fields(match[2])
	hasFreeText := len(args) > 0 && slices.Contains([]string{"chart", "event", "was"}, word)
	if !slices.Contains(t.allowed, word) || !t.takes(word, args) || isInSentence(lines, i, hasFreeText) {
		return ""
	}
	return "this comment is not a directive: write " + strings.TrimSpace(directivePrefix+word+" "+match[2]) + ", or reword the comment"
}

func (t target) takes(word string, args []string) bool {
	switch word {
	case "chart", "event":
		return true
	case "param", "secret":
		return len(args) > 0 && slices.Contains(t.params, args[0])
	case "references":
		return len(args) == 1 && isImportableName(args[0])
	case "was":
		return len(args) > 0
	case "client", "system", "ignore", "tidy":
		return len(args) == 0
	case "max", "level":
		if len(args) != 1 {
			return false
		}
	}
	d := directives{form: model.Virtual}
	return d.apply(word, args) == nil
}

// isInSentence reports whether a line is a part of the text around it.
func isInSentence(lines []*ast.Comment, i int, hasFreeText bool) bool {
	isText := func(i int) bool {
		return i >= 0 && i < len(lines) && strings.HasPrefix(lines[i].Text, "// ") && !nearMiss.MatchString(lines[i].Text)
	}
	continuesText := isText(i-1) && !sentenceEnd.MatchString(lines[i-1].Text)
	if hasFreeText {
		return isText(i+1) || sentenceEnd.MatchString(lines[i].Text)
	}
	return continuesText && isText(i+1)
}
