// SPDX-License-Identifier: MIT

// Command room is a board game for 2 to 4 players, with matchmaking and rooms.
//
//	go run ./examples/room
//
// Open the address that it prints, in one or more browsers. The source files:
//
//	data.go    the persistent state, and the fields that clients see
//	player.go  the player actor, with the methods that clients call
//	lobby.go   matchmaking, and reactivation of rooms whose node crashed
//	room.go    one game and its turn timer
//	board.go   the rules
//	web/       the web client
package main

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/room/web"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

func main() {
	addr := flag.String("http", "127.0.0.1:8090", "address of the page; :8090 lets phones in your network play, without encryption")
	file := flag.String("db", filepath.Join(os.TempDir(), "troupe-room.db"), "`file` that keeps players and games")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *addr, *file, os.Stdout); err != nil {
		log.Fatal(err)
	}
}

// run serves until ctx ends.
func run(ctx context.Context, addr, file string, out io.Writer) (err error) {
	store, err := bolt.Open(file, bolt.Options{})
	if err != nil {
		return err
	}
	db, err := orm.Open(ctx, store, orm.Config{Types: documents()})
	if err != nil {
		return errors.Join(err, store.Close())
	}
	patient := context.WithoutCancel(ctx)
	defer func() { err = errors.Join(err, db.Close(patient)) }()

	node, err := troupe.New(troupe.Config{Name: "room"})
	if err != nil {
		return err
	}
	troupe.Provide(node, db)
	if err := node.Register(kinds()...); err != nil {
		return err
	}
	cluster, err := gate.Join(node)
	if err != nil {
		return err
	}
	keys, origins := gate.NewKeys(), []string{"127.0.0.1:*", "localhost:*"} // the page may come from another port
	g, err := cluster.NewGate(gate.Config{Keys: keys, Origins: origins})
	if err != nil {
		return err
	}
	master := rand.Text()
	login, err := gate.LoginHandler(gate.LoginConfig{Keys: keys, Origins: origins, Gates: cluster.Gates, Authenticate: authenticate(master)})
	if err != nil {
		return err
	}
	if err := node.Start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, g.Stop(patient), node.Stop(patient)) }()

	mux := http.NewServeMux()
	mux.Handle("/login", login)
	mux.Handle("/gate", g.WebSocketHandler())
	mux.Handle("/", web.Page())
	listener, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 5 * time.Second}
	defer server.Close()
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(listener) }()
	fmt.Fprintf(out, "Play:         http://%v\nGame master:  http://%[1]v/#master=%s\nKept in:      %s\n", listener.Addr(), master, file)
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		return nil
	}
}

// authenticate returns who logs in. A page makes up a long secret when it is opened first;
// whoever has the secret is the player. Game masters have the master's as well.
func authenticate(master string) func(context.Context, *http.Request) (gate.Identity, error) {
	return func(_ context.Context, r *http.Request) (gate.Identity, error) {
		var who struct{ Secret, Master string }
		if err := json.NewDecoder(r.Body).Decode(&who); err != nil || len(who.Secret) < 20 {
			return gate.Identity{}, &gate.StatusError{Code: gate.CodeDenied, Text: `want {"secret": "20 characters or more"}`}
		}
		hash := sha256.Sum256([]byte(who.Secret))
		id := gate.Identity{Player: troupe.Name("player", hex.EncodeToString(hash[:12]))}
		if subtle.ConstantTimeCompare([]byte(who.Master), []byte(master)) == 1 {
			id.Level = 1
		}
		return id, nil
	}
}
