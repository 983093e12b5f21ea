// SPDX-License-Identifier: MIT

// Troupe is the command-line tool of the troupe actor library. It creates a game, generates code,
// administers a running cluster, and builds and applies hot fixes. "troupe COMMAND -h" prints the flags
// of a command. The exit code is 0 for success, 1 for a failure and 2 for incorrect usage.
//
// # A new game
//
//	troupe new [-arena] mygame
//
// writes a small working game into a new or empty folder. With -arena, it is a real-time multiplayer game. See docs/guides/actors/new-game.md.
//
//	troupe dev [PACKAGE] [flags of the server]
//
// generates, builds and restarts the game whenever a source file changes.
//
// # Code generation
//
//	troupe gen [flags] [packages]
//
// writes typed references, dispatchers and serialization code for the actor types of the
// packages. To run it with "go generate", add this line to a package:
//
//	//go:generate go tool troupe gen
//
// Directives in doc comments control the generator. On a type:
//
//	//troupe:kind name [form]  the registered name and the form: virtual (default), stub,
//	                           singleton, pool or local. Required unless the type's own
//	                           package registers it in one way, with a constant name. With
//	                           neither, the name is the type's name in lower case
//	//troupe:message [client]  generate AppendWire and ParseWire for a struct, for pushes
//	                           and topics; with client, also generate it for clients
//	//troupe:live 1 [space]    a struct that gate/live synchronizes to clients, with a number
//	                           that is unique in the game; with space, for area of interest
//	//troupe:live 2 event      a struct that a room sends to clients as a one-time event
//	//troupe:event             a struct that is an event for behavior trees (package flow)
//	//troupe:ignore            the type is not a kind
//
// On a method:
//
//	//troupe:client            clients may call it through the gateway
//	//troupe:level 3           with client: only clients of this level or higher
//	//troupe:system            only gm and system nodes may call it
//	//troupe:atomic            its changes are saved before the reply, or rolled back if it fails
//	//troupe:override          it replaces an inherited handler on purpose
//	//troupe:ask               actors can also call it without blocking
//	//troupe:durable           it also accepts durable messages
//	//troupe:existing [else F] it never creates its receiver; the handler F runs for one that is not stored
//	//troupe:step              it can be a step of a transaction or a job
//	//troupe:job               with step: operators can start jobs only with such steps
//	//troupe:support           the support role may call it in the console
//	//troupe:nohistory         it changes no field that is tagged `orm:"history"`
//	//troupe:max 4096          the maximum size of the encoded arguments in bytes
//	//troupe:secret token      parameters to omit from pages, logs and the audit log; for
//	                           a struct field, use the tag `troupe:",secret"`
//	//troupe:chart [title]     behavior trees may call it; docs/reference/behavior-trees.md also describes
//	                           //troupe:param, //troupe:was and //troupe:tidy
//	//troupe:ignore            the method is not a handler
//
// # Administering a cluster
//
// These commands connect to the admin server of a node (package admin), on which the console
// must be mounted. Pass its socket path or URL with -to or in TROUPE_TO. For a URL, put the
// token in TROUPE_TOKEN. Actions need a reason for the audit log, given with -why.
//
//	troupe top                       show problems, nodes and the busiest actors
//	troupe actor player/42           show an actor's node and state
//	troupe tap player/42             print the messages that an actor handles
//	troupe history player/42         show, export or erase recorded changes
//	troupe account find NAME         find, ban, repair, export or delete an account
//	troupe audit                     show the actions of operators
//	troupe faults                    show recent warnings and errors
//	troupe calls                     show failed calls and dead letters
//	troupe unsaved                   show documents that are not saved yet
//	troupe call player/42            list an actor's handlers
//	troupe call player/42 Grant 100  call a handler
//	troupe edit player/42 Gold=500   change a field of a document
//	troupe restart player/42         save and passivate an actor
//	troupe move player/42 n2         move an actor to another node
//	troupe block player/42           ban a player
//	troupe drain n3                  shut a node down gracefully
//	troupe profile n3 > n3.pb.gz     write a cpu, heap or goroutine profile for go tool pprof
//
// See docs/operate/console.md. The commands "troupe voters", "upgrade", "check-restart", "errors", "backup",
// "clock", "reindex", "stub", "charts", "leaderboard" and "queue" need package server instead of the
// console. The game's own program has all commands of this section, and those for stopped nodes and
// certificates. See docs/reference/server.md.
//
// # Hot fixes
//
//	troupe fix build -for ./server
//
// builds a hot fix, which replaces functions in a running program. "troupe fix -h" lists the
// commands that sign, apply and roll back a fix. See docs/operate/hotfix.md.
//
// # Game tables
//
//	troupe tables export design -out content/tables -type ./content.Tables
//
// checks workbooks and converts them to CSV. "troupe tables -h" lists the commands that compare,
// apply and roll back tables. See docs/guides/content/hot-reload.md.
//
// # Jobs
//
//	troupe job start outage-1224 player Compensate 500 -where Realm=7 -why "ticket 5512"
//
// runs a step once on every stored actor that matches. "troupe job -h" lists the commands that try,
// follow, pause, retry and cancel a job. See docs/guides/data/jobs.md.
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

	"github.com/troupe-go/troupe/cmd/troupe/internal/dev"
	"github.com/troupe-go/troupe/cmd/troupe/internal/fix"
	"github.com/troupe-go/troupe/cmd/troupe/internal/gen"
	"github.com/troupe-go/troupe/cmd/troupe/internal/scaffold"
	"github.com/troupe-go/troupe/cmd/troupe/internal/tables"
	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/remote"
	"github.com/troupe-go/troupe/internal/remote/job"
)

const usage = `usage: troupe gen [flags] [packages]  generate code for actors and clients
       troupe new [-arena] FOLDER     write a small working game; -arena: a real-time multiplayer game
       troupe dev [PACKAGE] [flags]   run the game, and restart it when a file changes
       troupe fix COMMAND             build, sign, apply or roll back a hot fix
       troupe tables COMMAND          check, export, compare or apply game tables
       troupe job COMMAND             run a step once on every stored actor that matches
       troupe COMMAND [arguments]     administer a running cluster

Commands for a running server with the console:
%s
Commands for any running server:
%s
The game's own program has both lists too, and job, check-documents, recover, adopt, dev-copy and certs.
Add -h to a command for its flags.
`

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// run returns the exit code: 0, 1 for a failure, 2 for wrong usage.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	if len(args) > 0 && slices.Contains(remote.Names(), args[0]) {
		return remote.Run(ctx, remote.Troupe(), args, stdout, stderr)
	}
	if len(args) > 0 && commands.Has(commands.Online(), args[0]) {
		return runOnline(ctx, args, stdout, stderr)
	}
	if len(args) > 0 && args[0] == "new" {
		return scaffold.Run(ctx, args[1:], stdout, stderr)
	}
	if len(args) > 0 && args[0] == "dev" {
		return dev.Run(ctx, ".", args[1:], stdout, stderr)
	}
	if len(args) > 0 && args[0] == "fix" {
		return fix.Run(ctx, args[1:], stdout, stderr)
	}
	if len(args) > 0 && args[0] == "tables" {
		return tables.Run(ctx, args[1:], stdout, stderr)
	}
	if len(args) > 0 && args[0] == "job" {
		return job.Run(ctx, remote.Troupe(), args[1:], stdout, stderr)
	}
	if len(args) == 0 || args[0] != "gen" {
		fmt.Fprintf(stderr, usage, remote.Summaries(), commands.Summaries(commands.Online()))
		return 2
	}
	options, err := gen.ParseFlags(args[1:], stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		return 2
	}
	if err := gen.Run(ctx, options, stdout, stderr); err != nil {
		fmt.Fprintln(stderr, err)
		return 1
	}
	return 0
}

// runOnline runs one of the commands that every program of package server has.
func runOnline(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	err := commands.Run(ctx, commands.Online(), args, commands.Env{Program: "troupe", Out: stdout})
	if err == nil {
		return 0
	}
	fmt.Fprintln(stderr, remote.Clean(err.Error()))
	if errors.Is(err, commands.ErrUsage) {
		return 2
	}
	return 1
}
