// SPDX-License-Identifier: MIT

// Command server is the process that chaos tests: a node of a cluster, or
// the database that the nodes share.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
)

func main() {
	mode := flag.String("mode", "node", "node; recover: make this node the only voter; db: the embedded store; prepare or audit: a PostgreSQL server")
	o := options{}
	flag.StringVar(&o.name, "name", "", "name of the node")
	flag.StringVar(&o.dir, "dir", "", "directory for certificates, and for the database's file")
	flag.StringVar(&o.data, "data", "", "the node's own directory")
	flag.StringVar(&o.record, "record", "", "file that lists all handlers")
	flag.StringVar(&o.listen, "listen", "", "address for other nodes")
	flag.StringVar(&o.http, "http", "", "address for clients")
	flag.StringVar(&o.gate, "gate", "", "address for the clients of the gate")
	flag.StringVar(&o.db, "db", "", "address of the database, or the URL of a PostgreSQL server")
	flag.StringVar(&o.voters, "voters", "", "name=address, comma separated")
	flag.BoolVar(&o.voter, "voter", false, "keep the log")
	flag.BoolVar(&o.late, "late", false, "join a cluster that exists, as a voter too")
	flag.BoolVar(&o.dev, "dev", false, "plaintext on loopback")
	flag.BoolVar(&o.second, "second", false, "be a second process with the same identity, on other addresses")
	flag.BoolVar(&o.letters, "letters", false, "run the queue and the actors of package letters")
	flag.DurationVar(&o.ttl, "ttl", 2*time.Second, "session lease")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	run := map[string]func(context.Context, options) error{"node": runNode, "recover": recoverNode, "db": runDB, "prepare": prepare, "audit": audit}[*mode]
	if run == nil {
		flag.Usage()
		os.Exit(2)
	}
	if err := run(ctx, o); err != nil {
		fmt.Fprintln(os.Stderr, "server:", *mode, o.name, err)
		os.Exit(1)
	}
}

// options are the command line.
type options struct {
	name, dir, data, record, listen, http, gate, db, voters string
	voter, late, dev, second, letters                       bool
	ttl                                                     time.Duration
}
