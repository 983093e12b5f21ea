// SPDX-License-Identifier: MIT

package gen_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/cmd/troupe/internal/gen"
)

// TestGoClient lets the client of every type read and write what the server's code wrote.
func TestGoClient(t *testing.T) {
	long(t)
	t.Parallel()
	file := samples(t)
	w := newWorkspace(t, nil)
	workspace{t, everything}.mustGen("-proto", "gentest.proto", "-go", filepath.Join(w.dir, "load-bots", "all.go"))
	w.write("load-bots/all_test.go", `package loadbots

import (
	"bytes"
	"encoding/binary"
	"os"
	"testing"
)

func TestSamples(t *testing.T) {
	data, err := os.ReadFile(`+"`"+file+"`"+`)
	if err != nil || len(data) == 0 {
		t.Fatal(err, len(data))
	}
	for len(data) > 0 {
		size := binary.BigEndian.Uint32(data)
		sample := data[4:4+size]
		data = data[4+size:]
		var reply gameEchoReply // its field has the number and type of the argument
		if err := gameEchoParseReply(sample, &reply); err != nil {
			t.Fatal(err)
		}
		if got := gameEchoAppendArgs(nil, &gameEchoArgs{All: reply.R0}); !bytes.Equal(got, sample) {
			t.Fatalf("got  %x\nwant %x", got, sample)
		}
	}
	sent := Position{X: 1, Z: 3}
	var pushed Position
	if err := pushed.ParseWire(sent.AppendWire(nil)); err != nil || pushed != sent {
		t.Fatal(pushed, err)
	}
}
`)
	w.goTest("./load-bots")
}

// TestGoClientPlace: the client does not land among the actors, and is of the package
// whose folder it is in.
func TestGoClientPlace(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, sourcesOf(parseArchive(t, "shop.txtar")))
	_, err := w.gen("-go", "shop/client.go", "./shop")
	if want := "separate directory, such as " + filepath.Join("shop", "shopclient", "client.go"); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%v, want %q", err, want)
	}
	w.write("cmd/load/main.go", "package main\n\nfunc main() {}\n")
	for dir, want := range map[string]string{"cmd/load": "main", "Load-Bots": "loadbots", "2-bots": "client"} {
		if got := gen.PackageIn(filepath.Join(w.dir, dir), ""); got != want {
			t.Errorf("%s: package %s, want %s", dir, got, want)
		}
	}
}

func TestGoClientImportsNothingForDurableHandlers(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("game/game.go", `package game

import (
	"context"

	"github.com/troupe-go/troupe"
)

type Player struct{ troupe.Actor }

//troupe:client
//troupe:durable
func (p *Player) Ping(context.Context) error { return nil }
`)
	w.mustGen("-go", "bots/game.go", "./game")
	client, err := os.ReadFile(filepath.Join(w.dir, "bots", "game.go"))
	if err != nil || strings.Contains(string(client), `"time"`) {
		t.Errorf("error %v, or an unused import in:\n%s", err, client)
	}
}
