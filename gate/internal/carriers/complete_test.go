// SPDX-License-Identifier: MIT

package carriers

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// publicPackages are the folders of the packages that take a game's values, below the module's root.
var publicPackages = []string{".", "gate", "gate/client", "gate/live", "gate/room", "jobs", "leaderboard", "matchmaking", "mq", "orm"}

// carrierOf names the row of carriers that has the encoding of each function's value.
var carrierOf = map[string]string{
	"troupe.Node.Call":          "call by reflection",
	"troupe.CallFrom":           "call by reflection",
	"troupe.Results":            "reply by reflection",
	"troupe.Node.Send":          "send by reflection",
	"troupe.SendFrom":           "first send by name",
	"troupe.Reply.Send":         "deferred reply",
	"troupe.AskFrom":            "async call",
	"troupe.InvokeAsync":        "async call",
	"troupe.Post":               "first send",
	"troupe.Broadcast":          "first send",
	"troupe.Invoke":             "call",
	"troupe.StepOf":             "step",
	"troupe.PostDurable":        "durable message",
	"troupe.PublishDurable":     "event",
	"troupe.Publish":            "global topic",
	"troupe.PublishCounted":     "global topic",
	"troupe.ActorTopic.Publish": "actor topic",
	"gate.Codec.Push":           "push in gate.JSON",
	"gate.Codec.Encode":         "push in gate.JSON",
	"gate.Router.Dispatch":      "request of an attached client",
	"gate.MessageIDs.Push":      "push to an attached client",
	"gate.MessageIDs.Encode":    "push to an attached client",
	"client.Invoke":             "request of a Go client",
	"live.Space.Add":            "view",
	"room.Dispatch":             "call of a seat",
	"room.Player.OpenRoom":      "room ticket",
	"room.Opening.Settings":     "room ticket",
	"room.Room.Settle":          "room settlement",
	"matchmaking.Seeker.Search": "matchmaking ticket",
	"orm.DB.Read":               "document",
}

// notCarriers have a parameter of an open type, but encode no value of a game for a receiver.
var notCarriers = []string{
	"troupe.Provide", "troupe.WithdrawDurable", "gate.HandleRoute", "gate.HandleRouteAtomic", "client.Account.Do",
	"live.On", "live.Tracker.Track", "room.Area.Emit", "room.RunCommand", "room.SpaceOf", "orm.Where",
}

func TestEveryFunctionThatTakesAValueHasACarrier(t *testing.T) {
	var found []string
	for _, folder := range publicPackages {
		for _, file := range parsePackage(t, folder) {
			for _, declaration := range file.Decls {
				if f, ok := declaration.(*ast.FuncDecl); ok && takesAnyValue(f) && isPublic(f) {
					found = append(found, file.Name.Name+"."+nameOf(f))
				}
			}
		}
	}
	listed := slices.AppendSeq(slices.Clone(notCarriers), maps.Keys(carrierOf))
	assert.Empty(t, without(found, listed), "add each new function to carrierOf, with a row in carriers, or to notCarriers")
	assert.Empty(t, without(listed, found), "these functions no longer exist")
	for function, name := range carrierOf {
		assert.True(t, slices.ContainsFunc(carriers, func(c carrier) bool { return c.name == name }), "%s: carriers has no row %q", function, name)
	}
}

func TestEveryCodecHasCarriers(t *testing.T) {
	var found, listed []string
	for _, folder := range publicPackages {
		for _, file := range parsePackage(t, folder) {
			found = append(found, codecsIn(file)...)
		}
	}
	for _, c := range codecs {
		if !strings.HasPrefix(c.name, "a game's ") {
			listed = append(listed, c.name)
		}
	}
	assert.ElementsMatch(t, listed, found, "add each new codec to codecs")
}

func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

func parsePackage(t *testing.T, folder string) (files []*ast.File) {
	paths, err := filepath.Glob(filepath.Join("../../..", folder, "*.go"))
	require.NoError(t, err)
	require.NotEmpty(t, paths, folder)
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		files = append(files, file)
	}
	return files
}

// receiverOf returns the type of a method's receiver and its type parameters.
func receiverOf(f *ast.FuncDecl) (name string, parameters []string) {
	if f.Recv == nil {
		return "", nil
	}
	words := strings.FieldsFunc(types.ExprString(f.Recv.List[0].Type), func(r rune) bool { return strings.ContainsRune("*[], ", r) })
	return words[0], words[1:]
}

func nameOf(f *ast.FuncDecl) string {
	receiver, _ := receiverOf(f)
	return strings.TrimPrefix(receiver+"."+f.Name.Name, ".")
}

func isPublic(f *ast.FuncDecl) bool { return f.Name.IsExported() && ast.IsExported(nameOf(f)) }

// takesAnyValue reports whether the type of a parameter is any, proto.Message or a type parameter, or a pointer to or a list of these.
func takesAnyValue(f *ast.FuncDecl) bool {
	_, open := receiverOf(f)
	open = append(open, "any", "proto.Message")
	if f.Type.TypeParams != nil {
		for _, group := range f.Type.TypeParams.List {
			for _, name := range group.Names {
				open = append(open, name.Name)
			}
		}
	}
	return slices.ContainsFunc(f.Type.Params.List, func(p *ast.Field) bool {
		return slices.Contains(open, strings.TrimLeft(types.ExprString(p.Type), ".*[]"))
	})
}

// codecsIn returns the exported variables that name the type Codec in their declaration, and the functions that return one.
func codecsIn(file *ast.File) (names []string) {
	add := func(name *ast.Ident, declaration ast.Node) {
		isCodec := false
		ast.Inspect(declaration, func(n ast.Node) bool {
			word, ok := n.(*ast.Ident)
			isCodec = isCodec || ok && strings.HasSuffix(word.Name, "Codec")
			return true
		})
		if isCodec && name.IsExported() {
			names = append(names, file.Name.Name+"."+name.Name)
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ValueSpec:
			for _, name := range n.Names {
				add(name, n)
			}
		case *ast.FuncDecl:
			if n.Type.Results != nil {
				add(n.Name, n.Type.Results)
			}
			return false
		}
		return true
	})
	return names
}
