// SPDX-License-Identifier: MIT

// Package gen is the command "troupe gen": it loads packages, compares them
// with their schema locks, and writes or checks the generated files.
package gen

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/export"
	"github.com/troupe-go/troupe/cmd/troupe/internal/golang"
	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
	"github.com/troupe-go/troupe/cmd/troupe/internal/lockhistory"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/internal/atomicfile"
)

// Options are the flags of the command.
type Options struct {
	// Dir is where patterns are resolved. Defaults to the working directory.
	Dir string
	// Patterns are Go package patterns. Defaults to ".".
	Patterns []string
	// Check writes nothing; files that are not up to date are errors.
	Check bool
	// Accept writes the lock in spite of incompatible edits of the wire format.
	Accept bool
	// AcceptLoss names the document types, handlers, events, payloads and types with constants whose changes are
	// accepted although they may lose stored data.
	AcceptLoss []string
	// Renamed names the constants, and the parameters and fields of stored arguments, whose new names have the same meaning.
	Renamed []string
	// Renumber names the methods and constants that give up a number which another one has too.
	Renumber []string
	// List prints the handlers instead of writing Go files.
	List bool
	// Proto, TS, CS and Go name the files for clients, "" for none. They hold the
	// client-callable handlers of all packages.
	Proto, TS, CS, Go string
	// CSNamespace is the namespace of the C# client. By default, an existing file keeps its namespace.
	CSNamespace string
	// DevSession identifies the "troupe dev" that runs the generator, if any. Its drafts may change.
	DevSession string

	goFile           string // which has the go:generate line, or ""
	checksGoGenerate bool   // see checkVariable
	withoutHistory   bool   // for tests: do not read the lock files from git
}

// checkVariable adds -check to a go:generate line if it is not empty. A game's test runs such a check at any
// time, so it does not end the drafts of "troupe dev".
const checkVariable = "TROUPE_GEN_CHECK"

// ParseFlags reads the command line behind "gen". Usage goes to w.
func ParseFlags(args []string, w io.Writer) (Options, error) {
	o := Options{DevSession: os.Getenv(lockhistory.SessionVariable), goFile: os.Getenv("GOFILE"), checksGoGenerate: os.Getenv(checkVariable) != ""}
	set := flag.NewFlagSet("troupe gen", flag.ContinueOnError)
	set.SetOutput(w)
	set.BoolVar(&o.Check, "check", o.checksGoGenerate, "write nothing; fail if a file is not up to date or the schema changed incompatibly")
	set.BoolVar(&o.Accept, "accept", false, "accept incompatible changes of the wire format and of client access, but not of stored data; use it only when no node or client runs the old code")
	set.Func("accept-loss", "accept changes that may lose or misread the stored data with these comma-separated `names`, as a refusal prints them", appendNames(&o.AcceptLoss))
	set.Func("renamed", "confirm that these comma-separated `fields` of stored arguments or constants, such as Prize.Coins, have only changed their names", appendNames(&o.Renamed))
	set.Func("renumber", "after a merge, give new numbers to these comma-separated unreleased `methods` or constants, such as player.Burn", appendNames(&o.Renumber))
	set.BoolVar(&o.List, "list", false, "print kind, method, number, access and size limit of every handler; write nothing")
	set.StringVar(&o.Proto, "proto", "", "write the .proto `file` of the client-callable handlers")
	set.StringVar(&o.TS, "ts", "", "write a TypeScript client to this `file`")
	set.StringVar(&o.CS, "cs", "", "write a C# client to this `file`")
	set.Func("cs-namespace", "the `namespace` of the C# client; by default that of the existing file, or GameClient for a package game", func(name string) error {
		o.CSNamespace = name
		return export.CheckNamespace(name)
	})
	set.StringVar(&o.Go, "go", "", "write a Go client, for bots and load tests, to this `file` in a separate package")
	set.StringVar(&o.Dir, "dir", "", "resolve package patterns in this `directory`")
	set.Usage = func() {
		fmt.Fprintf(w, "usage: troupe gen [flags] [packages]\n\nWrites <package>_troupe.go and %s into each package that has actors. The default package is \".\".\n\n", lock.FileName)
		set.PrintDefaults()
	}
	for { // flags can also follow the packages
		err := set.Parse(args)
		if err != nil || set.NArg() == 0 {
			return o, err
		}
		o.Patterns, args = append(o.Patterns, set.Arg(0)), set.Args()[1:]
	}
}

func appendNames(list *[]string) func(string) error {
	return func(names string) error {
		*list = append(*list, strings.Fields(strings.ReplaceAll(names, ",", " "))...)
		return nil
	}
}

// ErrNothing is returned when no package has an actor.
var ErrNothing = errors.New("no type of these packages embeds troupe.Actor")

// Run executes the command. Listings go to stdout, and warnings to stderr.
func Run(ctx context.Context, o Options, stdout, stderr io.Writer) error {
	if len(o.Patterns) == 0 {
		o.Patterns = []string{"."}
	}
	pkgs, err := load.Packages(ctx, stderr, o.Dir, o.Patterns...)
	if err != nil {
		return err
	}
	if len(pkgs) == 0 {
		return ErrNothing
	}
	units, err := openUnits(ctx, pkgs, o, stderr)
	if err != nil {
		return err
	}
	err = checkDecisions(units)
	if err != nil {
		return err
	}
	drafts := openDrafts(ctx, units, o, stderr)
	files, err := serverFiles(units, o, stderr)
	if err != nil {
		return withDraftAdvice(ctx, err, units, o)
	}
	pkgs = slices.DeleteFunc(pkgs, (*model.Package).Empty)
	if o.List {
		return list(stdout, pkgs)
	}
	var clients []output
	if len(pkgs) > 0 {
		clients, err = clientFiles(pkgs, o)
	}
	if err != nil {
		return err
	}
	err = finish(append(files, clients...), o)
	if err == nil && !o.checksGoGenerate {
		drafts.save(units, stderr)
	}
	mayHaveBundle := o.checksGoGenerate && o.TS != "" && o.goFile != ""
	if err == nil && o.Check && mayHaveBundle {
		return checkBundles(ctx, o.goFile, o)
	}
	return err
}

// output is a file that should have this content. Without content, it should not exist.
type output struct {
	name    string
	content []byte
}

func (f output) write() error {
	if f.content == nil {
		return os.Remove(f.name)
	}
	return atomicfile.WriteMode(f.name, f.content, 0o644)
}

// serverFiles returns the Go files and the locks of the units, or the refusal.
func serverFiles(units []*unit, o Options, warnings io.Writer) (files []output, err error) {
	reviews, err := reviewAll(units, o)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(reviews, (*review).isRefused) {
		return nil, refusal(units, o)
	}
	for i, u := range units {
		for _, problem := range reviews[i].committedReuses {
			accept := o
			accept.Accept = true
			fmt.Fprintf(warnings, "%s: warning: %s. To keep the new meaning, run:\n\t%s\n", u.lockName(), problem, accept.command())
		}
		sources, err := goFiles(u.pkg)
		if err != nil {
			return nil, err
		}
		locked, err := lockFile(u, reviews[i].now, warnings)
		if err != nil {
			return nil, err
		}
		if len(u.origins) > 0 { // first, so that a failed write cannot lose the moved entries
			files = slices.Concat([]output{locked}, files, sources)
		} else {
			files = slices.Concat(files, sources, []output{locked})
		}
	}
	for _, u := range units {
		err = errors.Join(err, checkCycles(u.pkg, files))
	}
	return files, err
}

func goFiles(p *model.Package) (files []output, err error) {
	code, charts := output{name: goFileName(p)}, output{name: filepath.Join(p.Dir, p.Name+"_charts_troupe.go")}
	if len(p.Kinds)+len(p.Messages)+len(p.Views) > 0 {
		code.content, err = golang.File(p)
	}
	if err == nil {
		charts.content, err = golang.Charts(p)
	}
	if err != nil {
		return nil, err
	}
	candidates := []output{code, charts}
	if p.References != nil {
		references, err := referenceFile(p)
		if err != nil {
			return nil, err
		}
		candidates = append(candidates, references)
	}
	names, err := existingFiles(p)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		isCurrent := slices.ContainsFunc(candidates, func(f output) bool { return f.name == name })
		if !isCurrent { // from a former name of the package, or of its reference package
			candidates = append(candidates, output{name: name})
		}
	}
	for _, f := range candidates {
		existing, err := readOutput(f.name)
		if err != nil {
			return nil, err
		}
		if f.content != nil || load.IsGenerated(f.name, existing) {
			files = append(files, f)
		}
	}
	return files, nil
}

// existingFiles returns the Go files that earlier runs may have written for p.
func existingFiles(p *model.Package) ([]string, error) {
	names, err := existingReferences(p)
	if err != nil {
		return nil, err
	}
	own, err := fs.Glob(os.DirFS(p.Dir), "[^._]*_troupe.go")
	for _, name := range own {
		if name != model.ReferencesFile { // which belongs to the parent of p
			names = append(names, filepath.Join(p.Dir, name))
		}
	}
	return names, err
}

func lockFile(u *unit, now *lock.File, warnings io.Writer) (output, error) {
	f := output{name: u.lockName()}
	if len(now.Kinds)+len(now.Messages)+len(now.Views)+len(now.Documents)+len(now.Constants) == 0 {
		return f, nil
	}
	existing, err := readOutput(f.name)
	if err != nil {
		return f, err
	}
	f.content, err = now.Bytes()
	switch {
	case err != nil, bytes.Equal(existing, f.content):
	case u.hasHistory:
		if u.isShallow {
			fmt.Fprintf(warnings, "%s: warning: a shallow clone cannot show whether a new number belonged to a reverted feature. Run:\n\tgit fetch --unshallow\n", f.name)
		}
		now.HistoryChecked = true // only with another change, so that the file of a release stays up to date
		f.content, err = now.Bytes()
	}
	return f, err
}

func goFileName(p *model.Package) string { return filepath.Join(p.Dir, p.Name+"_troupe.go") }

// clientFiles returns the files for clients that o asks for.
func clientFiles(pkgs []*model.Package, o Options) ([]output, error) {
	if o.Proto == "" && o.TS == "" && o.CS == "" && o.Go == "" {
		return nil, nil
	}
	surface, err := export.Clients(pkgs)
	if err != nil {
		return nil, err
	}
	var files []output
	for _, f := range []struct {
		name  string
		print func(*export.Surface) []byte
	}{{o.Proto, export.Proto}, {o.TS, export.TypeScript}, {o.CS, export.CSharp}} {
		if f.name == "" {
			continue
		}
		if !filepath.IsAbs(f.name) {
			f.name = filepath.Join(o.Dir, f.name)
		}
		previous, err := os.ReadFile(f.name)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		surface.KeepNamespace(previous)
		if o.CSNamespace != "" {
			surface.Namespace = o.CSNamespace
		}
		files = append(files, output{f.name, f.print(surface)})
	}
	if o.Go == "" {
		return files, nil
	}
	client, err := goClient(surface, pkgs, o)
	return append(files, client), err
}

// readOutput returns the current content of an output, or nil if the file is missing.
func readOutput(name string) ([]byte, error) {
	data, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n")), err // git on Windows
}

// finish writes or removes the files that changed, or with o.Check reports them.
func finish(files []output, o Options) error {
	var stale strings.Builder
	for _, f := range files {
		before, err := readOutput(f.name)
		switch {
		case err != nil, bytes.Equal(before, f.content):
		case o.Check:
			fmt.Fprintf(&stale, "%s is not up to date\n", f.name)
		case filepath.Base(f.name) == model.ReferencesFile:
			err = writeReferences(f)
		default:
			err = f.write()
		}
		if err != nil {
			return err
		}
	}
	switch {
	case stale.Len() == 0:
		return nil
	case o.checksGoGenerate: // further go:generate lines may read the files
		return fmt.Errorf("%sRun:\n\tgo generate ./...", &stale)
	}
	return fmt.Errorf("%sRun:\n\t%s", &stale, o.command())
}
