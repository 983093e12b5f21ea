// SPDX-License-Identifier: MIT

// The command check-documents.

package server

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/readonly"
	"github.com/troupe-go/troupe/internal/terminal"
	"github.com/troupe-go/troupe/internal/undelivered"
	"github.com/troupe-go/troupe/orm"
)

func (c *Config) checkCommand(fs *flag.FlagSet) commands.Func {
	rollback := fs.Bool("rollback", false, "this build is an earlier release: accept stored fields that it lacks and preserves")
	return func(ctx context.Context, env commands.Env, _ []string) error {
		return c.withStopped(ctx, func(s *Server) error { return s.checkDocuments(ctx, env.Out, *rollback) })
	}
}

func (s *Server) checkDocuments(ctx context.Context, out io.Writer, rollback bool) error {
	cfg, err := s.dbConfig()
	if err != nil {
		return err
	}
	if len(cfg.Types) == 0 {
		return errNoDatabase
	}
	store, name, err := s.openStore(readonly.With(ctx))
	if err != nil {
		return err
	}
	s.push("database", func(context.Context) error { return store.Close() })

	progress := checkProgress{to: io.Discard}
	if terminal.Is(os.Stderr) {
		progress.to = os.Stderr
	}
	messages, err := s.newMessageCheck(cfg.FormerKinds)
	if err != nil {
		return err
	}
	queueErr := messages.readQueue(ctx, store)
	reports, err := orm.Check(undelivered.With(ctx, messages.tally), store, cfg, progress.update)
	err = cmp.Or(err, queueErr)
	progress.clear()
	if errors.Is(err, orm.ErrType) {
		return err
	}
	if err == nil && !slices.ContainsFunc(reports, func(r orm.CheckReport) bool { return !r.NoTable && s.isGameType(r.Type) }) {
		return fmt.Errorf("the database %s has none of this game's tables; check -db, and the names in orm.Document", name)
	}
	var documents, problems, preserved int64
	var warnings []string
	for _, r := range reports {
		printCheckReport(out, r, rollback)
		documents += r.Documents
		for _, p := range r.Problems {
			if p.Preserved {
				preserved++
			} else {
				problems++
			}
		}
		warnings = append(warnings, s.checkWarnings(r)...)
	}
	problems += messages.print(out)
	if problems > 0 && !rollback {
		problems += preserved
	}
	fmt.Fprintln(out)
	for _, warning := range warnings {
		fmt.Fprintln(out, "Warning:", warning)
	}
	switch {
	case errors.Is(err, orm.ErrRefused):
		return fmt.Errorf("the role needs SELECT on all tables of the database %s: %w", name, err)
	case err != nil:
		return databaseError(name, err)
	case problems > 0:
		return fmt.Errorf("do not deploy this build: found %s in the database %s, which was not changed", counted(problems, "problem"), name)
	case preserved > 0 && !rollback:
		return fmt.Errorf("this build lacks %s of the database %s, which was not changed. If the build is an earlier release, "+
			"it preserves their values and the rollback is safe: confirm that with -rollback. Otherwise declare each change before you deploy", counted(preserved, "field"), name)
	case preserved > 0:
		fmt.Fprintf(out, "Checked %s in the database %s. None fails to load or loses a value.\n", counted(documents, "document"), name)
	default:
		fmt.Fprintf(out, "Checked %s in the database %s. None fails to load or leaves a value behind.\n", counted(documents, "document"), name)
	}
	return nil
}

func printCheckReport(out io.Writer, r orm.CheckReport, rollback bool) {
	if r.NoTable {
		fmt.Fprintf(out, "%s: no table yet\n", r.Type)
		return
	}
	fmt.Fprintf(out, "%s: %s", r.Type, counted(r.Documents, "document"))
	for _, version := range slices.Sorted(maps.Keys(r.Versions)) {
		fmt.Fprintf(out, ", %d of version %d", r.Versions[version], version)
	}
	fmt.Fprintln(out)
	for _, p := range r.Problems {
		field := strings.TrimSuffix(r.Type+"."+p.Field, ".")
		if p.Preserved && rollback {
			fmt.Fprintf(out, "  %s: unknown to this build, and preserved in %s\n", printable(field), counted(p.Documents, "document"))
			continue
		}
		outcome := "would leave a value behind"
		if p.Fails {
			outcome = "would fail"
		}
		fmt.Fprintf(out, "  %s: %s %s\n    cause: %s\n    for example: %s\n",
			printable(field), counted(p.Documents, "document"), outcome, printable(p.Cause), printable(strings.Join(p.Keys, ", ")))
	}
}

// checkWarnings returns the signs that one of the game's document types or kinds was renamed. They are
// not failures: a type may be new, and a key may come from LoadKey or from another program.
func (s *Server) checkWarnings(r orm.CheckReport) (warnings []string) {
	if !s.isGameType(r.Type) {
		return nil
	}
	if r.NoTable {
		return []string{fmt.Sprintf("%s has no table yet. If the type is not new, restore its name in orm.Document.", r.Type)}
	}
	kinds := s.declaredKinds()
	for _, kind := range slices.Sorted(maps.Keys(r.Kinds)) {
		if !slices.ContainsFunc(kinds, func(k troupe.Kind) bool { return k.Name() == kind }) {
			warnings = append(warnings, fmt.Sprintf("%s has %s of the kind %q, which this build does not have. If you renamed the kind, set orm.Config.FormerKinds.",
				r.Type, counted(r.Kinds[kind], "document"), kind))
		}
	}
	return warnings
}

// declaredKinds returns the kinds of the game and of its parts, without those that a Setup registers.
func (s *Server) declaredKinds() []troupe.Kind {
	kinds := slices.Clone(s.cfg.Kinds)
	for _, p := range s.parts {
		kinds = append(kinds, p.Kinds...)
	}
	return kinds
}

// isGameType reports whether a document type is the game's own, and not that of a part. If the game
// declares its types only in parts, all types count.
func (s *Server) isGameType(name string) bool {
	own := slices.Concat(s.cfg.Documents, s.cfg.DB.Types)
	return len(own) == 0 || slices.ContainsFunc(own, func(t *orm.Type) bool { return t.Name() == name })
}

func counted(n int64, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprint(n, " ", noun)
}

// printable quotes text that has control characters, because players can choose keys.
func printable(text string) string {
	if strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsGraphic(r) }) {
		return strconv.Quote(text)
	}
	return text
}

// checkProgress rewrites one line of a terminal, at most ten times a second.
type checkProgress struct {
	to    io.Writer
	width int
	shown time.Time
}

func (p *checkProgress) update(typ string, documents int64) {
	if time.Since(p.shown) < 100*time.Millisecond {
		return
	}
	p.shown = time.Now()
	line := fmt.Sprintf("checking %s: %s", typ, counted(documents, "document"))
	p.width = max(p.width, len(line))
	fmt.Fprintf(p.to, "\r%-*s", p.width, line)
}

func (p *checkProgress) clear() { fmt.Fprintf(p.to, "\r%*s\r", p.width, "") }
