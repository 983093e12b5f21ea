// SPDX-License-Identifier: MIT

package stored

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"testing"
)

func TestTypesWithTheirOwnJSON(t *testing.T) {
	const source = `package game
type Plain struct{ N int }
type Streamed struct{ n int }
func (Streamed) MarshalJSONTo(any) error { return nil }
type Appended struct{ n int }
func (*Appended) AppendText(b []byte) ([]byte, error) { return b, nil }
type Wrapper struct { Streamed; Buyer string }`
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "game.go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	game, err := new(types.Config).Check("game", fset, []*ast.File{file}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"Plain": "", "Streamed": "(custom)", "Appended": "(custom)", "Wrapper": ""} {
		if got := opaqueJSON(game.Scope().Lookup(name).Type()); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
