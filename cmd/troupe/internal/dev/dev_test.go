// SPDX-License-Identifier: MIT

//go:build unix

package dev

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

func write(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestSources(t *testing.T) {
	s := sources{dir: t.TempDir()}
	write(t, s.dir, map[string]string{
		"main.go": "package main\r\n\r\n//go:embed all:page \"a b.txt\"\r\n", "a b.txt": "", "go.mod": "", "page/lib/a.js": "",
		"game/a.go": "//go:embed *.json\n", "game/items.json": "1", "game/a_test.go": "", "game/.a.go.swp": "", "game/#a.go#": "", "page/a.js~": "",
		"data/game.db": "", "server.log": "", "items.json": "", "node_modules/a.ts": "", ".git/a.go": "",
	})
	first := s.scan()
	want := []string{"a b.txt", "game/a.go", "game/items.json", "go.mod", "main.go", "page/lib/a.js"}
	if got := slices.Sorted(maps.Keys(first)); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	for text, same := range map[string]bool{"1": true, "2": false} {
		if write(t, s.dir, map[string]string{"game/items.json": text}); maps.Equal(first, s.scan()) != same {
			t.Errorf("after writing %s: want unchanged = %v", text, same)
		}
	}
}

type transcript struct {
	mu   sync.Mutex
	text string
}

func (s *transcript) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.text += string(b)
	return len(b), nil
}

// await returns the output up to a text, and drops it.
func (s *transcript) await(t *testing.T, want string) string {
	t.Helper()
	for end := time.Now().Add(3 * time.Minute); ; time.Sleep(20 * time.Millisecond) {
		s.mu.Lock()
		before, after, found := strings.Cut(s.text, want)
		if found {
			s.text = after
		}
		s.mu.Unlock()
		if found {
			return before
		} else if time.Now().After(end) {
			t.Fatalf("no %q in:\n%s", want, before)
		}
	}
}

const program = `package main

import (
	_ "embed"
	"os"
	"os/signal"
)

//go:generate cp word.proto word.txt
//go:embed word.txt
var word string

func main() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, os.Interrupt)
	os.WriteFile("state.json", []byte(word), 0o644)
	println("running", word, os.Args[1])
	if word == "crash" {
		os.Exit(3)
	}
	<-stop
	println("saved", word)
}
`

func TestRun(t *testing.T) {
	if testing.Short() {
		t.Skip("builds programs")
	}
	t.Setenv("GOWORK", "off")
	dir, out, code := t.TempDir(), new(transcript), make(chan int, 1)
	if got := Run(t.Context(), dir, nil, out, out); got != 2 {
		t.Errorf("in an empty folder: exit code %d", got)
	}
	out.await(t, "not a main package")
	write(t, dir, map[string]string{"go.mod": "module game\n\ngo 1.26\n", "main.go": program, "word.proto": "one"})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() { code <- Run(ctx, dir, []string{"-flag"}, out, out) }()
	out.await(t, "running one -flag")

	write(t, dir, map[string]string{"main.go": program + "var _ = missing\n"})
	if text := out.await(t, "undefined: missing"); !strings.Contains(text, "keeps running") || strings.Contains(text, "saved") {
		t.Errorf("after a compile error: %s", text)
	}
	write(t, dir, map[string]string{"word.proto": "crash", "main.go": program})
	out.await(t, "saved one")
	out.await(t, "exit status 3")
	write(t, dir, map[string]string{"word.proto": "two"})
	out.await(t, "running two")
	cancel()
	out.await(t, "saved two")
	if got := <-code; got != 0 {
		t.Errorf("exit code %d", got)
	}
}
