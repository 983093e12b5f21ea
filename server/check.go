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
	"log/slog"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/private"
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
	kinds, err := s.describeKinds()
	if err != nil {
		return err
	}
	messages, schema := s.newMessageCheck(kinds, cfg.FormerKinds), &private.SchemaCheck{Kinds: kinds}
	queueErr := messages.readQueue(ctx, store)
	reports, err := orm.Check(private.WithSchemaCheck(undelivered.With(ctx, messages.tally), schema), store, cfg, progress.update)
	err = cmp.Or(err, queueErr)
	progress.clear()
	if errors.Is(err, orm.ErrType) {
		return err
	}
	hasTables := slices.ContainsFunc(reports, func(r orm.CheckReport) bool { return !r.NoTable && s.isGameType(r.Type) })
	if err == nil && !hasTables && len(schema.Losses) == 0 {
		return fmt.Errorf("the database %s has none of this game's tables; check -db, and the names in orm.Document", name)
	}
	var documents, problems, preserved int64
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
	}
	problems += messages.print(out) + printLosses(out, schema.Losses)
	if problems > 0 && !rollback {
		problems += preserved
	}
	fmt.Fprintln(out)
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

// printLosses returns the number of losses.
func printLosses(out io.Writer, losses []string) int64 {
	if len(losses) > 0 {
		fmt.Fprintln(out, "this build would not start, because it would serve zeros in place of stored values:")
	}
	for _, loss := range losses {
		fmt.Fprintln(out, "  -", printable(loss))
	}
	return int64(len(losses))
}

// describeKinds returns the kinds of the game and of its parts, without those that a Setup registers. It uses a node that never starts.
func (s *Server) describeKinds() ([]troupe.KindInfo, error) {
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return nil, err
	}
	s.push("node", node.Stop)
	kinds := slices.Clone(s.cfg.Kinds)
	for _, p := range s.parts {
		kinds = append(kinds, p.Kinds...)
	}
	if err := node.Register(kinds...); err != nil {
		return nil, err
	}
	return node.Kinds(), nil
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
