// SPDX-License-Identifier: MIT

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestGoBlocks(t *testing.T) {
	text := strings.Join([]string{
		"intro", "```go", "package main", "func main() {}", "```",
		"```sh", "go test", "```",
		"<!-- not compiled: another library -->", "```go", "x.Y()", "```",
		"```go", "a := troupe.ID(\"k\", 1)", "```",
	}, "\n")
	blocks := goBlocks("a.md", text)
	if len(blocks) != 2 {
		t.Fatalf("got %d blocks, want 2", len(blocks))
	}
	if b := blocks[0]; !b.program || b.line != 3 {
		t.Errorf("first block: got program %v at line %d, want a program at 3", b.program, b.line)
	}
	if b := blocks[1]; b.program || b.line != 14 {
		t.Errorf("second block: got program %v at line %d, want a snippet at 14", b.program, b.line)
	}
}

func TestCheckSnippet(t *testing.T) {
	names := map[string]map[string]bool{"troupe": {"ID": true, "Actor": true}}
	for _, tt := range []struct {
		name, code, want string
	}{
		{"statements", "ref := troupe.ID(\"player\", 1)\n_ = ref", ""},
		{"declarations", "type P struct {\n\ttroupe.Actor\n}\n\nfunc (p *P) F() {\n\t...\n}", ""},
		{"declarations, then statements", "type P struct {\n\ttroupe.Actor\n}\n\nref := troupe.ID(\"p\", 1)", ""},
		{"ellipsis", "node, err := f(troupe.Actor{...})", ""},
		{"unknown name", "x := 1\ntroupe.Missing(x)", "a.md:11: troupe.Missing does not exist"},
		{"a variable hides the package", "troupe := other()\ntroupe.Missing()", ""},
		{"does not parse", "func ( {", "does not parse"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			errs := checkSnippet(block{file: "a.md", line: 10, code: tt.code}, names)
			switch {
			case tt.want == "" && len(errs) > 0:
				t.Errorf("got %v, want no error", errs)
			case tt.want != "" && (len(errs) != 1 || !strings.Contains(errs[0].Error(), tt.want)):
				t.Errorf("got %v, want %q", errs, tt.want)
			}
		})
	}
}

func TestCheckTranslation(t *testing.T) {
	original := "# T\n## A\n### a\n```sh\n## a comment\nls # list\n```\n## B\n"
	for _, tt := range []struct{ name, text, want string }{
		{"in step", "# T\n## 甲\n```sh\n## 注释\nls   # 列出\n```\n## 乙\n### 丙\n", ""},
		{"a section less", "# T\n## 甲\n```sh\nls\n```\n", "1 sections (##), a.md has 2"},
		{"a command less", "# T\n## 甲\n## 乙\n", "b.md has the commands"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			root := t.TempDir()
			for name, text := range map[string]string{"a.md": original, "b.md": tt.text} {
				if err := os.WriteFile(filepath.Join(root, name), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			err := checkTranslation(root, "a.md", "b.md")
			if tt.want == "" && err != nil || tt.want != "" && (err == nil || !strings.Contains(err.Error(), tt.want)) {
				t.Errorf("got %v, want %q", err, tt.want)
			}
		})
	}
}

func TestCheckWords(t *testing.T) {
	for _, tt := range []struct {
		line string
		bad  bool
	}{
		{"go run ./examples/hello", false},
		{"serves http://127.0.0.1:8080 and https://go.dev/doc", false},
		{"see /home/" + "somebody/troupe", true},
		{"cd " + "/root/" + "troupe", true},
		{"RUN --mount=type=cache,target=/root/.cache/go-build", false},
		{"curl https://registry." + "npmjs.org/x", true},
		{`"resolved": "` + `https://example.com/x.tgz"`, true},
	} {
		if got := len(checkWords("a.md", tt.line)) > 0; got != tt.bad {
			t.Errorf("%q: got %v, want %v", tt.line, got, tt.bad)
		}
	}
}
