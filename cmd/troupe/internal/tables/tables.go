// SPDX-License-Identifier: MIT

// Package tables has the commands troupe tables check, export, diff, apply and undo.
package tables

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	cmdline "github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/remote"
	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
	"github.com/troupe-go/troupe/table/xlsx"
)

const usage = `usage: troupe tables check PATH...            report all problems of workbooks and CSV files
       troupe tables export PATH... -out DIR  convert workbooks to CSV; write client data and types
       troupe tables diff PATH...             show the rows that differ from a server's or -old tables
       troupe tables apply [PATH...]          apply a version; without PATH, extend the canary
       troupe tables undo                     roll back the canary, or else the last version

A PATH is a file or a folder. A folder has all tables. Files replace only their own tables.
The schema comes from the game's source code (-type) or from a running server (-to).
Add -h to a command for its flags.
`

type options struct {
	paths             []string
	typ, old          string
	to, name          string
	json              bool
	out, data, ts, cs string
	namespace         string
	why, only, share  string
	removeKeys        bool
	builtIn           bool
}

type command struct {
	flags []string
	run   func(ctx context.Context, o *options, out io.Writer) error
}

var commands = map[string]command{
	"check":  {[]string{"type", "to", "name", "json"}, check},
	"diff":   {[]string{"type", "old", "to", "name", "json"}, diff},
	"export": {[]string{"type", "out", "data", "ts", "cs", "namespace"}, export},
	"apply":  {[]string{"to", "name", "json", "why", "only", "share", "remove-keys", "built-in"}, apply},
	"undo":   {[]string{"to", "name", "json", "why", "remove-keys"}, undo},
}

// usageError results in the exit code 2.
type usageError string

func (e usageError) Error() string { return string(e) }

// Run runs the command that args starts with. It returns the exit code: 0, 1 for a failure or
// invalid tables, 2 for incorrect usage.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	if len(args) == 0 || commands[args[0]].run == nil {
		fmt.Fprint(stderr, usage)
		if len(args) == 1 && strings.Trim(args[0], "-") == "h" {
			return 0
		}
		return 2
	}
	o, err := parse(args[0], args[1:], stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		fmt.Fprintln(stderr, remote.Clean(err.Error()))
		return 2
	}
	if err = commands[args[0]].run(ctx, o, stdout); err == nil {
		return 0
	}
	if problems := report.Errors(nil); o.json && errors.As(err, &problems) {
		err = errors.Join(err, printJSON(stdout, &report.Report{Problems: problems}))
	}
	fmt.Fprintln(stderr, remote.Clean(err.Error()))
	if errors.As(err, new(usageError)) {
		return 2
	}
	return 1
}

// parse accepts flags before, between and after the paths.
func parse(name string, args []string, stderr io.Writer) (*options, error) {
	o, all := new(options), new(flag.FlagSet)
	all.StringVar(&o.typ, "type", "", "the struct of all tables as `PACKAGE.TYPE`, such as ./content.Tables; needs Go")
	all.StringVar(&o.old, "old", "", "with -type: the `folder` of the tables to compare with")
	all.StringVar(&o.to, "to", "", "the socket path or `URL` of the admin server; defaults to TROUPE_TO, with a token in TROUPE_TOKEN")
	all.StringVar(&o.name, "name", "tables", "the `name` of the tables on the server")
	all.BoolVar(&o.json, "json", false, "print the report as JSON")
	all.StringVar(&o.out, "out", "", "write the CSV files into this `folder`")
	all.StringVar(&o.data, "data", "", "with -type: write the client columns to this JSON `file`")
	all.StringVar(&o.ts, "ts", "", "with -type: write their TypeScript types to this `file`")
	all.StringVar(&o.cs, "cs", "", "with -type: write their C# types to this `file`")
	all.StringVar(&o.namespace, "namespace", "Game.Tables", "the `namespace` of the C# types")
	all.StringVar(&o.why, "why", "", "the `reason`, for the audit log")
	all.StringVar(&o.only, "only", "", "apply to these `actors` only, such as player/42,player/43")
	all.StringVar(&o.share, "share", "", "apply to this `share` of the actors, such as 10%")
	all.BoolVar(&o.builtIn, "built-in", false, "apply the tables that are built into the server, instead of files")
	all.BoolVar(&o.removeKeys, "remove-keys", false, "confirm that the change removes keys")

	flags := flag.NewFlagSet("troupe tables "+name, flag.ContinueOnError)
	flags.SetOutput(stderr)
	all.VisitAll(func(f *flag.Flag) {
		if slices.Contains(commands[name].flags, f.Name) {
			flags.Var(f.Value, f.Name, f.Usage)
		}
	})
	var err error
	o.paths, err = cmdline.Parse(flags, args, cmdline.Paths)
	if errors.Is(err, flag.ErrHelp) {
		flags.Usage()
	}
	if err != nil {
		return nil, err
	}
	flags.Visit(func(f *flag.Flag) { // an unset shell variable must not turn a canary into a release
		if f.Value.String() == "" && f.Name != "why" && f.Name != "to" {
			err = usageError("the value of -" + f.Name + " is empty")
		}
	})
	return o, err
}

// readPaths returns the files of paths as CSV, and whether a path is a folder.
func readPaths(paths []string) (files map[string][]byte, folder bool, err error) {
	if files, folder, err = readSources(paths); err == nil {
		files, err = convert(files, paths)
	}
	return files, folder, err
}

func convert(files map[string][]byte, paths []string) (map[string][]byte, error) {
	files, err := xlsx.Convert(files)
	if err == nil && len(files) == 0 {
		err = fmt.Errorf("no workbook or CSV file with tables in %s", strings.Join(paths, ", "))
	}
	return files, err
}

// readSources is readPaths without the conversion.
func readSources(paths []string) (files map[string][]byte, folder bool, err error) {
	if len(paths) == 0 {
		return nil, false, usageError("name the files, or their folder")
	}
	files = map[string][]byte{}
	room := int64(tablefile.MaxBytes)
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			return nil, false, err
		}
		found, name := map[string][]byte{}, filepath.Base(path)
		if info.IsDir() {
			found, err = tablefile.ReadFS(os.DirFS(path))
			folder = true
		} else {
			found[name], err = tablefile.ReadFile(os.DirFS(filepath.Dir(path)), name, room)
		}
		if err != nil {
			return nil, false, err
		}
		for name, data := range found {
			if _, twice := files[name]; twice {
				return nil, false, fmt.Errorf("two paths have a file %s; rename one", name)
			}
			if files[name], room = data, room-int64(len(data)); room < 0 {
				return nil, false, tablefile.InFile(name, tablefile.TooLarge())
			}
		}
	}
	return files, folder, nil
}

func check(ctx context.Context, o *options, out io.Writer) error {
	r, err := review(ctx, o)
	if err != nil {
		return err
	}
	if o.json {
		return printJSON(out, r)
	}
	printSummary(out, r)
	return nil
}

func diff(ctx context.Context, o *options, out io.Writer) error {
	if (o.typ == "") != (o.old == "") {
		return usageError("pass both -type and -old to compare with a folder, or neither to compare with a server")
	}
	r, err := review(ctx, o)
	if err != nil {
		return err
	}
	return printChanges(out, r, o.json)
}

// review checks the paths with the schema of -type, or else with that of the server.
func review(ctx context.Context, o *options) (*report.Report, error) {
	switch {
	case o.typ != "" && o.to != "":
		return nil, usageError("-type and -to exclude each other")
	case o.typ == "" && o.to == "" && os.Getenv("TROUPE_TO") == "":
		return nil, usageError("the schema is needed: pass -type ./content.Tables, or a server with -to or TROUPE_TO")
	}
	files, folder, err := readPaths(o.paths)
	if err != nil {
		return nil, err
	}
	if o.typ == "" {
		r, err := send(ctx, o, "check", &request{Files: files, Complete: folder})
		return &r.Report, err
	}
	var old map[string][]byte
	if o.old != "" {
		if old, _, err = readPaths([]string{o.old}); err != nil {
			return nil, fmt.Errorf("-old: %w", err)
		}
	}
	if !folder {
		files = tablefile.Merge(old, files, tablefile.ByName)
	}
	result, err := runSchema(ctx, o.typ, files, old, false)
	return result.Report, err
}
