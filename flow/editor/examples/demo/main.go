// SPDX-License-Identifier: MIT

// Demo runs a small game with the editor of its charts, for those who work on the page and for its
// browser test.
//
//	go run ./examples/demo -http 127.0.0.1:8091 -dir DIR
//
// Charts are saved to DIR; without it, the page hands out files.
package main

import (
	"context"
	"embed"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/flow/editor"
)

//go:embed charts
var files embed.FS

func main() {
	address := flag.String("http", "127.0.0.1:8091", "where the page is served")
	dir := flag.String("dir", "", "where charts are saved")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, *address, *dir, os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, address, dir string, out io.Writer) error {
	log := slog.New(slog.DiscardHandler)
	built, err := fs.Sub(files, "charts")
	if err != nil {
		return err
	}
	charts, err := flow.Open(flow.Config{Palettes: []flow.Palette{ChartPalette()}, Files: built, Dir: dir, Logger: log, Lists: []flow.List{flow.ListOf[Item](items)}})
	if err != nil {
		return err
	}
	node, err := troupe.New(troupe.Config{Logger: log})
	if err != nil {
		return err
	}
	troupe.Provide(node, charts)
	if err := node.Register(troupe.Virtual[Wood]("wood"), troupe.Virtual[Player]("player", troupe.IdleAfter(-1))); err != nil {
		return err
	}
	desk, err := admin.Join(node, admin.Config{Label: "demo", Dev: true})
	if err != nil {
		return err
	}
	desk.Mount("charts", editor.Handler(node, charts))
	if _, err := charts.Join(node); err != nil {
		return err
	}
	if err := node.Start(ctx); err != nil {
		return err
	}
	for _, ref := range []troupe.Ref{troupe.ID("wood", 1), troupe.ID("player", 42), troupe.ID("player", 43)} {
		if err := node.Call(ctx, ref, "Wake", nil); err != nil {
			return err
		}
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.Handle("/admin/", http.StripPrefix("/admin", desk))
	server := &http.Server{Handler: mux, ReadHeaderTimeout: time.Second}
	served := make(chan error, 1)
	go func() { served <- server.Serve(l) }()
	fmt.Fprintf(out, "http://%s/admin/charts/\n", l.Addr())
	<-ctx.Done()
	_ = server.Close() // streams of the page do not end by themselves
	<-served
	ending, cancel := context.WithTimeout(context.WithoutCancel(ctx), 3*time.Second)
	defer cancel()
	return node.Stop(ending)
}
