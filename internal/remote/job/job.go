// SPDX-License-Identifier: MIT

// Package job has the commands troupe job try, start, show, list, pause, resume, retry and cancel.
package job

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"math"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	cmdline "github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/remote"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/terminal"
	"github.com/troupe-go/troupe/internal/userfile"
)

const usage = `usage: troupe job try KIND STEP [ARG...] ACTORS          count the actors and show sample changes; changes nothing
       troupe job start NAME KIND STEP [ARG...] ACTORS   run the step once on each actor
       troupe job show NAME                              show progress and failed actors
       troupe job list                                   list the open and the recent jobs
       troupe job pause | resume | retry | cancel NAME

ACTORS is -where FILTER, -only FILE or -all. Example:

  troupe job start outage-1224 player Compensate 500 -where Realm=7 -why "ticket 5512"

Add -h to a command for its flags.
`

type options struct {
	words, where      []string
	only, to, why     string
	all, json, follow bool
	terminal          bool
}

type command struct {
	least, most int // words
	flags       []string
	run         func(ctx context.Context, name string, o *options, out io.Writer) error
}

var commands = map[string]command{
	"try":    {2, math.MaxInt, []string{"where", "only", "all", "why"}, try},
	"start":  {3, math.MaxInt, []string{"where", "only", "all", "why", "f"}, start},
	"show":   {1, 1, []string{"f"}, show},
	"list":   {0, 0, nil, list},
	"pause":  {1, 1, []string{"why"}, control},
	"resume": {1, 1, []string{"why", "f"}, control},
	"retry":  {1, 1, []string{"why", "f"}, control},
	"cancel": {1, 1, []string{"why"}, control},
}

// Run runs the command that args starts with. It returns the exit code: 0, 1 for a failure, 2 for
// incorrect usage.
func Run(ctx context.Context, program remote.Program, args []string, stdout, stderr io.Writer) int {
	if len(args) == 0 || commands[args[0]].run == nil {
		fmt.Fprint(stderr, program.Usage(usage))
		if len(args) == 1 && slices.Contains([]string{"h", "help"}, strings.Trim(args[0], "-")) {
			return 0
		}
		return 2
	}
	o, err := parse(program, args[0], args[1:], terminal.Is(stdout), stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	code := 2
	if err == nil {
		o.to = cmp.Or(o.to, os.Getenv("TROUPE_TO"), program.Admin)
		code, err = 1, commands[args[0]].run(ctx, args[0], o, stdout)
	}
	if err != nil {
		fmt.Fprintln(stderr, remote.Clean(err.Error()))
		return code
	}
	return 0
}

func (o *options) flagSet(name string) *flag.FlagSet {
	all := new(flag.FlagSet)
	all.Func("where", "select actors by an indexed field, such as Realm=7 or 'Level>=10'; with several, each `filter` must match", func(text string) error {
		o.where = append(o.where, text)
		return nil
	})
	all.Func("only", "select the actors in this text or CSV `file`", func(path string) error {
		if path == "" || o.only != "" {
			return errors.New("give one file")
		}
		o.only = path
		return nil
	})
	all.BoolVar(&o.all, "all", false, "select every stored actor of the kind")
	all.StringVar(&o.why, "why", "", "the `reason`, for the audit log")
	all.BoolVar(&o.follow, "f", o.terminal && name != "show", "follow the progress until the job stops, and fail unless it is done; the default of actions on a terminal")
	flags := flag.NewFlagSet("job "+name, flag.ContinueOnError)
	flags.StringVar(&o.to, "to", "", "the socket path or `URL` of the admin server; defaults to TROUPE_TO, with a token in TROUPE_TOKEN")
	flags.BoolVar(&o.json, "json", false, "print the response as JSON")
	for _, name := range commands[name].flags {
		f := all.Lookup(name)
		flags.Var(f.Value, name, f.Usage)
	}
	o.follow = o.follow && flags.Lookup("f") != nil
	return flags
}

func parse(program remote.Program, name string, args []string, terminal bool, stderr io.Writer) (*options, error) {
	o := &options{terminal: terminal}
	flags, cmd := o.flagSet(name), commands[name]
	words, err := cmdline.Parse(flags, append([]string{name}, args...), cmdline.Values)
	if errors.Is(err, flag.ErrHelp) {
		fmt.Fprint(stderr, program.Usage(usage[:strings.Index(usage, "Add -h")]))
		flags.SetOutput(stderr)
		flags.PrintDefaults()
	}
	if err != nil {
		return nil, err
	}
	o.words = words[1:]
	switch {
	case len(o.words) < cmd.least || len(o.words) > cmd.most:
		return nil, errors.New(strings.TrimSpace(program.Usage(usage)))
	case flags.Lookup("all") != nil && len(o.where) == 0 && o.only == "" && !o.all:
		return nil, errors.New("select the actors with -where FILTER or -only FILE, or every stored actor with -all")
	}
	return o, nil
}

// ask sends a request to the page "jobs". With -json it also prints the response.
func (o *options) ask(ctx context.Context, path string, body, v any, out io.Writer) error {
	var raw json.RawMessage
	if err := remote.Ask(ctx, o.to, "/jobs/"+path, body, &raw); err != nil {
		var desk struct{ Pages []string }
		if remote.Ask(ctx, o.to, "/desk.json", nil, &desk) == nil && !slices.Contains(desk.Pages, "jobs") {
			return errors.New("the server has no jobs: add jobs.Part to its parts")
		}
		return err
	}
	if o.json {
		fmt.Fprint(out, string(raw))
	}
	return json.Unmarshal(raw, v)
}

// maxListFile is the server's limit for the file of -only.
const maxListFile = 8 << 20

// form returns the body of try and start. words are the kind, the step and its arguments.
func (o *options) form(name string, words []string) (form map[string]any, err error) {
	form = map[string]any{"name": name, "kind": words[0], "step": words[1], "args": words[2:], "where": o.where, "all": o.all, "why": o.why}
	if o.only != "" {
		form["list"], err = userfile.Read(o.only, maxListFile)
	}
	return form, err
}

func try(ctx context.Context, _ string, o *options, out io.Writer) error {
	form, err := o.form("", o.words)
	if err != nil {
		return err
	}
	var t trial
	if err := o.ask(ctx, "try", form, &t, out); err != nil {
		return err
	}
	if !o.json {
		t.print(out)
	}
	return t.err()
}

func start(ctx context.Context, _ string, o *options, out io.Writer) error {
	form, err := o.form(o.words[0], o.words[1:])
	if err != nil {
		return err
	}
	return o.report(ctx, "start", form, out)
}

func control(ctx context.Context, do string, o *options, out io.Writer) error {
	var before status
	if err := o.ask(ctx, o.showPath(), nil, &before, io.Discard); err != nil {
		return err
	}
	if !o.json && changesNothing(do, &before) {
		line(out, "Nothing to %s: the job is already %s.", do, before.State)
	}
	return o.report(ctx, "control", map[string]string{"do": do, "name": o.words[0], "why": o.why}, out)
}

// changesNothing reports whether the server accepts an action on a job without an effect.
func changesNothing(do string, s *status) bool {
	switch s.State {
	case "paused":
		return do == "pause"
	case "canceled":
		return do == "cancel"
	case "queued", "running", "waiting":
		return do == "resume" || do == "retry" && s.Failed == 0
	}
	return false
}

func show(ctx context.Context, _ string, o *options, out io.Writer) error {
	return o.report(ctx, o.showPath(), nil, out)
}

func (o *options) showPath() string { return "show?name=" + url.QueryEscape(o.words[0]) }

func list(ctx context.Context, _ string, o *options, out io.Writer) error {
	var all []status
	if err := o.ask(ctx, "list", nil, &all, out); err != nil || o.json {
		return err
	}
	return printList(out, all)
}

// report sends a request whose response is a status, and prints or follows the job.
func (o *options) report(ctx context.Context, path string, body any, out io.Writer) error {
	var s status
	if err := o.ask(ctx, path, body, &s, out); err != nil {
		return err
	}
	text := out
	if o.json {
		text = io.Discard
	}
	s.printHead(text)
	var err error
	if o.follow {
		if err = o.await(ctx, &s, out, text); err == nil && s.State != "done" {
			err = fmt.Errorf("job %s is %s", s.Name, s.State)
		}
	}
	var failed []*string
	for i := range min(len(s.Failures), maxFailures) {
		failed = append(failed, &s.Failures[i].Actor)
	}
	remote.AddNames(ctx, o.to, failed...)
	s.printState(text, o.terminal)
	return err
}

const (
	pollEvery = 500 * time.Millisecond
	// patience is how long -f waits for a server that does not respond, such as one that restarts.
	patience = time.Minute
)

// await updates s until the job stops. On a terminal, it draws the progress on one line of text.
func (o *options) await(ctx context.Context, s *status, out, text io.Writer) error {
	draw := func(line string) {
		if o.terminal {
			fmt.Fprint(text, "\r\x1b[K\x1b[?7l"+line+"\x1b[?7h") // without wrapping, which would leave a line per redraw
		}
	}
	defer draw("")
	for heard, note := time.Now(), ""; s.isActive(); {
		draw(s.progress(true) + note)
		if !sleep.Unless(ctx.Done(), pollEvery) {
			return fmt.Errorf("job %s continues; to stop it, use \"job pause\"", s.Name)
		}
		var next status
		switch err := o.ask(ctx, o.showPath(), nil, &next, out); {
		case err == nil:
			*s, heard, note = next, time.Now(), ""
		case time.Since(heard) > patience:
			return fmt.Errorf("cannot follow job %s, which continues: %w", s.Name, err)
		default:
			note = " (no response)"
		}
	}
	return nil
}
