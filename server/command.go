// SPDX-License-Identifier: MIT

package server

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/typed"
)

// offlineCommands need no running server. They read c after the flags are parsed.
func (c *Config) offlineCommands() []commands.Command {
	return []commands.Command{
		{Name: "check-documents", Summary: "read all documents and pending messages in -db with this build before its deploy; changes nothing", Setup: c.checkCommand},
		{Name: "recover", Summary: "continue from this voter's Raft log after a majority of the voters is lost", Setup: c.offline(planRecover)},
		{Name: "adopt", Summary: "create a new cluster on the database of a lost cluster", Setup: c.offline(planAdopt)},
		{Name: "dev-copy", Summary: "prepare a copy of production's database for a standalone staging server", Setup: c.offline(planDevCopy)},
		{Name: "copy-database", Args: "FROM TO", Summary: "move a stopped game to a new database; FROM and TO are values of -db; pass its usual -data", Setup: c.copyCommand},
		{Name: "cancel-copy", Summary: "make the source of copy-database in -db usable again", Setup: c.offline(planCancelCopy)},
		{Name: "certs ca", Summary: "create the cluster's certificate authority in -ca", Setup: c.certsCommand(createCA)},
		{Name: "certs issue", Args: "NAME...", Summary: "write new certificates with -roles to -certs", Setup: c.certsCommand(issueCerts)},
		{Name: "certs renew", Args: "NAME...", Summary: "replace certificates in -certs, with the same roles and hosts", Setup: c.certsCommand(renewCerts)},
	}
}

func (c *Config) allCommands() []commands.Command {
	return append(commands.Online(), c.offlineCommands()...)
}

func programName() string { return filepath.Base(os.Args[0]) }

// printCommands follows the flags in the help.
func (c *Config) printCommands(w io.Writer) {
	fmt.Fprintf(w, "\nCommands for a running server (%s COMMAND -h):\n%s\nCommands that need no running server:\n%s",
		programName(), commands.Summaries(commands.Online()), commands.Summaries(c.offlineCommands()))
}

// hasCommand reports whether the arguments after the flags of fs are a command.
func (c *Config) hasCommand(fs *flag.FlagSet) bool { return commands.Has(c.allCommands(), fs.Arg(0)) }

// runCommand runs the command in the arguments of fs, whose flags write to c.
func (c *Config) runCommand(ctx context.Context, fs *flag.FlagSet) error {
	env := commands.Env{Program: programName(), In: os.Stdin, Out: cmp.Or[io.Writer](c.Output, os.Stdout), Flags: fs, Admin: c.adminAddress}
	return commands.Run(ctx, c.allCommands(), fs.Args(), env)
}

// adminAddress returns where a server with this Config has its admin server, on this machine.
func (c *Config) adminAddress() string {
	addr := cmp.Or(c.AdminHTTP, defaultAdmin(cmp.Or(c.HTTP, DefaultHTTP)))
	host, port, err := net.SplitHostPort(addr)
	if c.AdminSocket != "" || err != nil {
		return c.AdminSocket
	}
	if host == "" || net.ParseIP(host).IsUnspecified() {
		addr = "127.0.0.1:" + port
	}
	if c.AdminTLS {
		return "https://" + addr + "/admin"
	}
	return "http://" + addr + "/admin"
}

// A plan is a change that an offline command has checked, and that the operator must confirm.
type plan struct {
	text  string
	apply func(context.Context) (outcome string, err error)
}

// A planner checks the stopped server s. It changes nothing.
type planner func(ctx context.Context, s *Server, force bool) (plan, error)

var errNotConfirmed = errors.New("not confirmed, nothing was changed; type yes, or add -yes in a script")

// offline returns a command that opens the database of c, but no listener and no node.
func (c *Config) offline(makePlan planner) func(*flag.FlagSet) commands.Func {
	return func(fs *flag.FlagSet) commands.Func {
		yes := fs.Bool("yes", false, "do not ask for confirmation")
		dryRun := fs.Bool("dry-run", false, "check and explain, but change nothing")
		force := new(bool)
		fs.BoolVar(force, "force", false, "with recover or adopt: continue after a refusal that names this flag")
		run := func(ctx context.Context, env commands.Env, s *Server) error {
			p, err := makePlan(ctx, s, *force)
			if err != nil {
				return err
			}
			fmt.Fprintln(env.Out, p.text)
			if *dryRun || p.apply == nil {
				fmt.Fprintln(env.Out, "\nNothing was changed.")
				return nil
			}
			if !*yes {
				if fmt.Fprint(env.Out, "\nType yes to continue: "); !confirmed(env.In) {
					fmt.Fprintln(env.Out)
					return errNotConfirmed
				}
				// The question may have been open for a long time.
				p, err = makePlan(ctx, s, *force)
				if err != nil {
					return err
				}
				if p.apply == nil {
					fmt.Fprintln(env.Out, "\nNothing was changed. "+p.text)
					return nil
				}
			}
			outcome, err := p.apply(ctx)
			if err == nil {
				fmt.Fprintln(env.Out, "\n"+outcome)
			}
			return err
		}
		return func(ctx context.Context, env commands.Env, _ []string) error {
			return c.withStopped(ctx, func(s *Server) error { return run(ctx, env, s) })
		}
	}
}

// withStopped calls f with a server that is only configured, and then closes what f has opened.
func (c *Config) withStopped(ctx context.Context, f func(*Server) error) error {
	s := &Server{cfg: *c, done: make(chan struct{}), stopped: make(chan struct{})}
	s.cfg.Offline = true
	if err := s.configure(ctx); err != nil {
		return s.fail(err)
	}
	return s.fail(f(s))
}

// configure is the part of assemble that determines the configuration.
func (s *Server) configure(ctx context.Context) (err error) {
	if s.parts, err = orderParts(s.cfg.Parts); err != nil {
		return err
	}
	if err := s.cfg.complete(); err != nil {
		return err
	}
	return s.runPhase(ctx, func(p Part) phase { return p.Configure })
}

func confirmed(in io.Reader) bool {
	line, _ := bufio.NewReader(io.LimitReader(in, 1<<10)).ReadString('\n') // after an error the answer is incomplete, or final
	return strings.EqualFold(typed.Narrow(typed.Trim(line)), "yes")
}
