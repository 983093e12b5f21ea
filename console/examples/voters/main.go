// SPDX-License-Identifier: MIT

// Command voters shows the console of a cluster that has lost one of its three voters.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/server"
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	dir, err := os.MkdirTemp("", "voters")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	peers, err := freePeers("n1", "n2", "n3")
	if err != nil {
		return err
	}
	nodes, errs := make([]*server.Server, len(peers)), make([]error, len(peers))
	var starting sync.WaitGroup
	for i, p := range peers {
		nodes[i], err = server.New(ctx, server.Config{
			Dev: true, HTTP: server.Off, AdminHTTP: "127.0.0.1:0", DataDir: filepath.Join(dir, p.Name), Peers: peers,
			Node: troupe.Config{Name: p.Name}, Parts: []server.Part{console.Part(console.Config{})},
		})
		if err != nil {
			return err
		}
		defer nodes[i].Abort()
		starting.Go(func() { errs[i] = nodes[i].Start(ctx) })
	}
	if starting.Wait(); errors.Join(errs...) != nil {
		return errors.Join(errs...)
	}
	if err := nodes[2].Stop(ctx); err != nil {
		return err
	}
	fmt.Println(nodes[0].AdminURL() + "/admin/")
	<-ctx.Done()
	return nil
}

func freePeers(names ...string) (peers []troupe.Server, err error) {
	first, err := proctest.FreePorts(len(names))
	if err != nil {
		return nil, err
	}
	for i, name := range names {
		peers = append(peers, troupe.Server{Name: name, Addr: proctest.Addr(first + i)})
	}
	return peers, nil
}
