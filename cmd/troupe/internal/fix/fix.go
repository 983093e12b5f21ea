// SPDX-License-Identifier: MIT

// Package fix has the commands that make hot fixes and bring them to a running game.
package fix

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/user"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	cmdline "github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/fixbuild"
	"github.com/troupe-go/troupe/internal/fixfile"
	"github.com/troupe-go/troupe/internal/remote"
	"github.com/troupe-go/troupe/internal/userfile"
)

// options are the flags of all commands, and the words between them.
type options struct {
	program, base, out, key string
	to, why, first          string
	once, json, untestedGo  bool
	words                   []string
}

type command struct {
	usage string
	words int
	run   func(ctx context.Context, o *options, out io.Writer) error
}

var commands = map[string]command{
	"build":  {"troupe fix build -for ./server [-base COMMIT] [-o wolves.fix] [-untested-go]", 0, makeFix},
	"key":    {"troupe fix key release.key", 1, key},
	"sign":   {`troupe fix sign wolves.fix -key release.key -why "wolves heal players"`, 1, sign},
	"apply":  {"troupe fix apply wolves.fix [-first NODE | -at-once] [-why ...]", 1, apply},
	"status": {"troupe fix status [-json]", 0, status},
	"undo":   {`troupe fix undo -why "..."`, 0, undo},
	"check":  {"troupe fix check ./server", 1, check},
}

var order = []string{"build", "key", "sign", "apply", "status", "undo", "check"}

const help = `
  build   compare the source with that of the running program and build the changed functions,
          or report why the change needs a restart
  key     create a signing key; put the public key into hotfix.Config
  sign    sign a fix and record its reason
  apply   apply a fix, to one node first (canary) unless -at-once is given
  status  show the active fix on each node
  undo    roll back the last fix
  check   fail if the source of a new version lacks the active fix

apply, status, undo and check connect to the admin server. Pass its socket path or URL with -to
or in TROUPE_TO. A token for a URL is read from TROUPE_TOKEN.
`

func parse(args []string) (o options, err error) {
	flags := flag.NewFlagSet("troupe fix", flag.ContinueOnError)
	flags.StringVar(&o.program, "for", "", "the executable of the running program")
	flags.StringVar(&o.base, "base", "", "the program's commit, if the executable does not record it")
	flags.StringVar(&o.out, "o", "game.fix", "the file to write")
	flags.BoolVar(&o.untestedGo, "untested-go", false, "build for a program of a Go release with which hot fixes are not tested")
	flags.StringVar(&o.key, "key", "", "the private key")
	flags.StringVar(&o.to, "to", "", "the socket path or URL of the admin server")
	flags.StringVar(&o.why, "why", "", "the reason")
	flags.StringVar(&o.first, "first", "", "the canary node")
	flags.BoolVar(&o.once, "at-once", false, "apply to all nodes at the same time")
	flags.BoolVar(&o.json, "json", false, "print JSON")
	o.words, err = cmdline.Parse(flags, args, cmdline.Names)
	return o, err
}

// Run runs a command and returns the exit code: 0, 1 for a failure, 2 for wrong usage.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	o, err := parse(args)
	var c command
	if err == nil && len(o.words) > 0 {
		c = commands[o.words[0]]
		o.words = o.words[1:]
	}
	if err != nil || c.run == nil || len(o.words) != c.words {
		if err != nil && !errors.Is(err, flag.ErrHelp) {
			fmt.Fprintln(stderr, err)
		}
		fmt.Fprintln(stderr, "usage:")
		for _, name := range order {
			fmt.Fprintln(stderr, "  "+commands[name].usage)
		}
		fmt.Fprint(stderr, help)
		if errors.Is(err, flag.ErrHelp) {
			return 0
		}
		return 2
	}
	if err := c.run(ctx, &o, stdout); err != nil {
		fmt.Fprintln(stderr, remote.Clean(err.Error()))
		return 1
	}
	return 0
}

func makeFix(ctx context.Context, o *options, out io.Writer) error {
	if o.program == "" {
		return errors.New("missing -for: pass the executable of the running program")
	}
	begun := time.Now()
	r, err := fixbuild.Make(ctx, fixbuild.Options{Program: o.program, Base: o.base, UntestedGo: o.untestedGo})
	if r != nil {
		w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		for _, v := range r.Verdicts {
			fmt.Fprintf(w, "  %s\t%s\t%s\n", v.Do, v.Name, v.Why)
		}
		if err := w.Flush(); err != nil {
			return err
		}
	}
	if err != nil {
		return err
	}
	b := r.File.Bytes()
	if err := os.WriteFile(o.out, b, 0o644); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s: %d functions, %.1f MB, in %.1f s; next: troupe fix sign %s -key ... -why ...\n",
		o.out, len(r.File.Functions), float64(len(b))/(1<<20), time.Since(begun).Seconds(), o.out)
	return nil
}

func key(_ context.Context, o *options, out io.Writer) error {
	public, err := fixfile.NewKey(o.words[0])
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%s is the private key: keep it off the servers. Configure them with this public key:\n%s\n", o.words[0], public)
	return nil
}

func read(name string) (*fixfile.File, []byte, error) {
	b, err := userfile.Read(name, fixfile.MaxBytes)
	if err != nil {
		return nil, nil, err
	}
	f, err := fixfile.Parse(b)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	return f, b, nil
}

func sign(_ context.Context, o *options, out io.Writer) error {
	if o.key == "" || strings.TrimSpace(o.why) == "" {
		return errors.New("sign requires -key and -why")
	}
	f, _, err := read(o.words[0])
	if err != nil {
		return err
	}
	private, err := fixfile.ReadKey(o.key)
	if err != nil {
		return err
	}
	by := "?"
	if u, err := user.Current(); err == nil {
		by = u.Username
	}
	if err := f.Sign(private, by, o.why, time.Now()); err != nil {
		return err
	}
	if err := os.WriteFile(o.words[0], f.Bytes(), 0o644); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s is signed by %s\n", o.words[0], by)
	return nil
}

func apply(ctx context.Context, o *options, out io.Writer) error {
	_, b, err := read(o.words[0])
	if err != nil {
		return err
	}
	var before, after state
	if err := remote.Ask(ctx, o.to, "/fixes/status.json", nil, &before); err != nil {
		return err
	}
	begun := time.Now()
	body := map[string]any{"File": b, "Why": o.why, "First": o.first, "Once": o.once}
	if err := remote.Ask(ctx, o.to, "/fixes/apply", body, new(struct{})); err != nil {
		return err
	}
	outcome := fmt.Sprintf("applied in %.1f s", time.Since(begun).Seconds())
	err = remote.Ask(ctx, o.to, "/fixes/status.json", nil, &after) // status reports an error
	if err == nil && after.Active == before.Active && after.Trying == before.Trying && after.To == before.To {
		outcome = "nothing was changed: the same fix is active as before"
	}
	fmt.Fprintln(out, outcome)
	return status(ctx, o, out)
}

func undo(ctx context.Context, o *options, out io.Writer) error {
	if err := remote.Ask(ctx, o.to, "/fixes/undo", map[string]any{"Why": o.why}, new(struct{})); err != nil {
		return err
	}
	return status(ctx, o, out)
}

// state is what the desk says of the fixes.
type state struct {
	Active, Trying, To string
	Nodes              []struct{ Node, Active, Missing string }
	Fixes              map[string]fixfile.Head
	Processes          map[string]struct {
		Since      time.Time
		Held       time.Duration
		Busy, Slow int
	}
	Acts []struct {
		At                       time.Time
		By, Do, Version, To, Why string
	}
}

func status(ctx context.Context, o *options, out io.Writer) error {
	if o.json {
		var raw json.RawMessage
		err := remote.Ask(ctx, o.to, "/fixes/status.json", nil, &raw)
		fmt.Fprint(out, string(raw))
		return err
	}
	var s state
	if err := remote.Ask(ctx, o.to, "/fixes/status.json", nil, &s); err != nil {
		return err
	}
	var b strings.Builder
	switch {
	case s.Trying != "":
		fmt.Fprintf(&b, "fix %s is in canary on %s: %s\n", s.Trying, s.To, s.Fixes[s.Trying].Why)
	case s.Active != "":
		fmt.Fprintf(&b, "fix %s is active: %s\n", s.Active, s.Fixes[s.Active].Why)
	default:
		b.WriteString("no fix is active\n")
	}
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, n := range s.Nodes {
		notes := []string{n.Missing}
		p, ok := s.Processes[n.Node]
		switch {
		case !ok:
			notes = append(notes, "not responding")
		case !p.Since.IsZero():
			notes = append(notes, fmt.Sprintf("since %s, messages were paused for %v", p.Since.Local().Format(time.TimeOnly), p.Held.Round(10*time.Microsecond)))
		}
		if p.Busy > 0 {
			notes = append(notes, fmt.Sprintf("%d running handlers continued in the old code", p.Busy))
		}
		if p.Slow > 0 {
			notes = append(notes, fmt.Sprintf("%d functions are called through a slow trap because a goroutine is still executing them", p.Slow))
		}
		notes = slices.DeleteFunc(notes, func(s string) bool { return s == "" })
		active := n.Active
		if active == "" {
			active = "-"
		}
		fmt.Fprintf(w, "  %s\t%s\t%s\n", n.Node, active, strings.Join(notes, "; "))
	}
	if err := w.Flush(); err != nil {
		return err
	}
	const shown = 5
	for _, a := range s.Acts[:min(len(s.Acts), shown)] {
		fmt.Fprintf(&b, "  %s  %s %s %s %s (%s)\n", a.At.Local().Format(time.DateTime), a.Do, a.Version, a.To, a.Why, a.By)
	}
	fmt.Fprint(out, remote.Clean(b.String()))
	return nil
}

func check(ctx context.Context, o *options, out io.Writer) error {
	var s state
	if err := remote.Ask(ctx, o.to, "/fixes/status.json", nil, &s); err != nil {
		return err
	}
	for id, fix := range s.Fixes {
		missing, err := fixbuild.Check(ctx, o.words[0], ".", fix)
		if err != nil {
			return err
		}
		if len(missing) > 0 {
			return fmt.Errorf("%s lacks fix %s (%s): deploying it would reintroduce the bug. Functions that differ from the fix: %s", o.words[0], id, fix.Why, strings.Join(missing, ", "))
		}
	}
	fmt.Fprintf(out, "%s contains all active fixes\n", o.words[0])
	return nil
}
