// SPDX-License-Identifier: MIT

package server

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log" //nolint:depguard // Main owns the output of the default logger
	"log/slog"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

// Run starts a server, prints its addresses to cfg.Output, and runs it until ctx ends or Quit is
// called. It then shuts the server down within cfg.StopTimeout; see Server.Stop. It returns nil
// after a clean shutdown.
func Run(ctx context.Context, cfg Config) error {
	_, err := run(ctx, cfg, false)
	return err
}

// run is Run, and also reports whether the server has started.
func run(ctx context.Context, cfg Config, ownsProcess bool) (started bool, err error) {
	s, err := New(ctx, cfg)
	if err != nil {
		return false, err
	}
	s.ownsProcess = ownsProcess
	err = s.Start(ctx)
	if errors.Is(err, identity.ErrWaiting) && errors.Is(err, context.Canceled) {
		return false, nil // a successor was stopped
	}
	if err != nil {
		return false, err
	}
	out := tabwriter.NewWriter(cmp.Or[io.Writer](cfg.Output, os.Stdout), 0, 0, 2, ' ', 0)
	for _, a := range s.Addresses() {
		fmt.Fprintf(out, "%s:\t%s\n", a.Label, a.Value)
	}
	if err := out.Flush(); err != nil {
		s.node.Logger().Warn("server: failed to print the addresses", "err", err)
	}
	select {
	case <-ctx.Done():
	case <-s.Done():
	}
	if errors.Is(s.Err(), errFatal) {
		s.Abort()
		return true, s.Err()
	}
	s.node.Logger().Info("server: shutting down", "timeout", s.cfg.StopTimeout)
	stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.cfg.StopTimeout)
	defer cancel()
	err = s.Stop(stopping)
	return true, errors.Join(s.Err(), err)
}

// Exit statuses of Main.
const (
	exitFailure     = 1
	exitUsage       = 2
	exitInterrupted = 130
)

// exitGrace is how long Main keeps handling signals after it has returned. A repeated signal thus cannot
// change the exit status after a clean shutdown, and a program that continues can still be interrupted.
const exitGrace = time.Second

// Main is the body of a main function. It registers the flags on flag.CommandLine, parses the
// command line, and calls Run until a signal ends it; see SignalContext. It returns after a clean
// shutdown. Otherwise it prints one line to stderr and exits: with status 2 for a bad flag or Config,
// 130 for a signal during the startup, and 1 for any other failure. For 1 s after Main has returned,
// signals still do not end the process.
//
// If the command line names a command, such as "voters" or "recover", Main runs that instead of the
// server. docs/reference/server.md lists the commands.
//
// If a standalone server has handed its database to a successor that then ends, Main starts the program
// again in the same process. Run returns an error in that case.
//
// In a cgroup with a memory limit, Main sets the memory limit of the Go runtime, unless GOMEMLIMIT or the
// program sets it.
//
// The default logger drops lines while stderr is not read, so that the game and its shutdown continue.
//
// A game's own flags on flag.CommandLine are parsed too, and parts can read their values. To read
// them earlier, call cfg.RegisterFlags and flag.Parse yourself; Main then does neither, and leaves the names
// of the console's commands, such as "top", to the game.
func Main(cfg Config) {
	exit := func(status int, problem string) {
		line := strings.Join(strings.Fields(strings.ReplaceAll(strings.ReplaceAll(problem, ":\n", ": "), "\n", "; ")), " ")
		fmt.Fprintf(&boundedWriter{to: os.Stderr}, "%s: %s\n", cmp.Or(cfg.Name, "game"), line)
		os.Exit(status) //nolint:forbidigo // Main is the one function that owns its process
	}
	if !flag.Parsed() {
		cfg.RegisterFlags(flag.CommandLine)
		switch err := parseQuietly(flag.CommandLine, os.Args[1:]); {
		case errors.Is(err, flag.ErrHelp):
			flag.Usage()
			cfg.printCommands(flag.CommandLine.Output())
			printConsoleCommands(flag.CommandLine.Output())
			return
		case err != nil:
			exit(exitUsage, err.Error()+"; -h lists the flags")
		case isConsoleCommand(flag.Arg(0)): // a game that parses the flags itself may have its own "account" or "restart"
			os.Exit(cfg.runConsoleCommand(flag.Args())) //nolint:forbidigo // Main is the one function that owns its process
		case flag.NArg() > 0 && !cfg.hasCommand(flag.CommandLine):
			exit(exitUsage, fmt.Sprintf("unexpected argument %q; -h lists the flags and commands", flag.Arg(0)))
		}
	}
	if cfg.hasCommand(flag.CommandLine) {
		if err := cfg.runCommand(context.Background(), flag.CommandLine); err != nil {
			exit(exitStatus(err), err.Error())
		}
		return
	}
	log.SetOutput(&boundedWriter{to: log.Writer()})
	cfg.Output = cmp.Or[io.Writer](cfg.Output, &boundedWriter{to: os.Stdout})
	ctx, stop := SignalContext(context.Background(), cfg.Node.Logger)
	defer func() { time.AfterFunc(exitGrace, stop) }()
	started, err := run(ctx, cfg, true)
	switch {
	case err == nil:
	case errors.Is(err, errVacant) && ctx.Err() != nil:
	case errors.Is(err, errVacant):
		cmp.Or(cfg.Node.Logger, slog.Default()).Warn("server: the successor has ended, restarting to serve again")
		stop()
		exit(exitFailure, errors.Join(err, reexec()).Error())
	case !started && ctx.Err() != nil && errors.Is(err, context.Canceled):
		exit(exitInterrupted, "interrupted: "+err.Error())
	default:
		exit(exitStatus(err), err.Error())
	}
}

func exitStatus(err error) int {
	if errors.Is(err, ErrConfig) || errors.Is(err, troupe.ErrBadConfig) || errors.Is(err, orm.ErrConfig) || errors.Is(err, commands.ErrUsage) {
		return exitUsage
	}
	return exitFailure
}

// parseQuietly parses args without printing the usage, which would hide the one line that matters.
func parseQuietly(fs *flag.FlagSet, args []string) error {
	output, usage := fs.Output(), fs.Usage
	defer func() { fs.SetOutput(output); fs.Usage = usage }()
	fs.Init(fs.Name(), flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	fs.Usage = func() {}
	return fs.Parse(args)
}
