// SPDX-License-Identifier: MIT

// Command troupe is the tool of the actor library of the same name.
//
//	troupe gen [flags] [packages]
//
// writes typed references, dispatchers and codecs beside the actor types of
// the packages. In a package:
//
//	//go:generate go tool troupe gen
//
// Run "troupe gen -h" for the flags. Directives in comments of the source:
//
//	//troupe:kind name [form]  on a type: its registered name, and virtual (default),
//	                           stub, singleton, pool or local. Needed only if the
//	                           type is not registered in its own package, with a
//	                           constant name, or in several ways. Without both, the
//	                           name is the type's in lower case
//	//troupe:client            on a method: clients may call it through the gate
//	//troupe:level 3           on such a method: only clients of this rank or above
//	//troupe:system            on a method: gm and system nodes only
//	//troupe:durable           on a method: it takes durable messages, too
//	//troupe:max 4096          on a method: cap of the encoded arguments in bytes
//	//troupe:message [client]  on a struct type: methods AppendWire and ParseWire, for
//	                           pushes and topics; with client, clients know it too
//	//troupe:live 1            on a struct type that gate/live shows: the number by which
//	                           clients know it, unique in the game
//	//troupe:secret token      on a method: parameters that no page, log or audit shows; for a
//	                           field the tag is `troupe:",secret"`
//	//troupe:ignore            on a method or type: not a handler, not a kind
//
// Other commands ask a cluster that runs, through the desk of package admin, and need its
// console:
//
//	troupe top                                        what is wrong, the nodes, the busiest actors
//	troupe actor player/42                            where it lives, and its state
//	troupe call player/42 Grant 100 -why "ticket 5"   calls a handler; without one, lists them
//	troupe edit player/42 Gold=500 -why "ticket 5"    changes a field of its document
//	troupe tap player/42                              prints the messages that it handles
//	troupe faults, troupe calls, troupe unsaved       the last errors, the messages that no handler
//	                                                  took, and what the database does not take
//	troupe profile n3 > n3.pb.gz                      for go tool pprof: cpu, heap or goroutine
//	troupe restart player/42, troupe drain n3         saves and reloads an actor, stops a node
//	troupe move player/42 n2, troupe block player/42  to another node; out of the game
//
// with -to, the socket or the URL of the desk, or TROUPE_TO.
//
//	troupe fix build -for ./server
//
// and the other commands of troupe fix correct functions of a game that runs: "troupe fix -h"
// lists them.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/fix"
	"github.com/troupe-go/troupe/cmd/troupe/internal/gen"
	"github.com/troupe-go/troupe/cmd/troupe/internal/remote"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// run returns the exit code: 0, 1 for a failure, 2 for wrong usage.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	if len(args) > 0 && slices.Contains(remote.Names(), args[0]) {
		return remote.Run(ctx, args, stdout, stderr)
	}
	if len(args) > 0 && args[0] == "fix" {
		return fix.Run(ctx, args[1:], stdout, stderr)
	}
	if len(args) == 0 || args[0] != "gen" {
		fmt.Fprintln(stderr, "usage: troupe gen [flags] [packages], or troupe fix|"+strings.Join(remote.Names(), "|")+"; -h explains the flags")
		return 2
	}
	options, err := gen.ParseFlags(args[1:], stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		return 2
	}
	if err := gen.Run(ctx, options, stdout); err != nil {
		fmt.Fprintln(stderr, err)
		return 1
	}
	return 0
}
