// SPDX-License-Identifier: MIT

// The commands copy-database and cancel-copy.

package server

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/dbcopy"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/readonly"
)

func (c *Config) copyCommand(*flag.FlagSet) commands.Func {
	return func(ctx context.Context, env commands.Env, args []string) error {
		return c.withStopped(ctx, func(s *Server) error { return s.copyDatabase(ctx, env.Out, args[0], args[1]) })
	}
}

func (s *Server) copyDatabase(ctx context.Context, out io.Writer, from, to string) error {
	if from == to || isSameFile(strings.TrimPrefix(from, "sqlite://"), to) {
		return badConfig("the source and the target are the same database")
	}
	source, err := s.openSource(ctx, from)
	if err != nil {
		return fmt.Errorf("source: %w", err)
	}
	if isMissingFile(to) { // a refusal must not leave a new file behind
		if err := source.CheckSource(ctx); err != nil {
			return err
		}
	}
	target, err := s.openForCopy(ctx, to)
	if err != nil {
		return fmt.Errorf("target: %w", err)
	}
	fmt.Fprintf(out, "Copying %s to %s. After an interruption, run this command again.\n", source.Name(), target.Name())
	progress := copyProgress{to: out, shown: time.Now()}
	job := dbcopy.Job{Source: source, Target: target, Progress: progress.update}
	job.Abandoned = func(earlier string) {
		fmt.Fprintf(out, "This ends the interrupted copy to %s. No server starts on that database; drop its tables, or delete its file.\n", earlier)
	}
	owner, err := job.Run(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "\nThe copy is complete and verified. The source keeps its data, but no server starts on it.\n%s\n", nextStep(owner, target))
	return nil
}

// isMissingFile reports whether opening a value of -db would create a file.
func isMissingFile(database string) bool {
	path := strings.TrimPrefix(database, "sqlite://")
	_, err := os.Stat(path)
	return err != nil && !strings.Contains(path, "://")
}

// nextStep does not print the target's name, which lacks the user and the parameters of its URL.
func nextStep(owner identity.Record, target *dbcopy.Database) string {
	switch {
	case owner.ID == "":
		return "Set -db to this command's second argument, and start the server."
	case target.Store().Capabilities().Exclusive:
		return "The documents belong to a cluster. Run dev-copy on the target before you start a standalone server on it."
	}
	return "Set -db to this command's second argument on all nodes, and start them with their directories."
}

// openSource is openForCopy for a database that must exist.
func (s *Server) openSource(ctx context.Context, database string) (*dbcopy.Database, error) {
	s.cfg.Node.Cluster = nil                                      // the program may already have the settings of the cluster, which refuse a file
	store, _, err := s.openDatabase(readonly.With(ctx), database) // this creates no file
	if errors.Is(err, errFileInUse) {
		return nil, fmt.Errorf("a running server has the database %s open; stop it first", database)
	}
	if err != nil {
		return nil, err
	}
	if err := store.Close(); err != nil {
		return nil, err
	}
	return s.openForCopy(ctx, database)
}

// openForCopy opens a value of -db until the server stops.
func (s *Server) openForCopy(ctx context.Context, database string) (*dbcopy.Database, error) {
	store, name, err := s.openDatabase(ctx, database)
	if err != nil {
		return nil, err
	}
	db, err := dbcopy.Open(ctx, store, name)
	if err != nil {
		return nil, databaseError(name, err)
	}
	s.push("database", db.Close)
	return db, nil
}

// progressEvery is the time between two lines about a large table.
const progressEvery = 5 * time.Second

// copyProgress prints whole lines, so that they also suit a log.
type copyProgress struct {
	to    io.Writer
	shown time.Time
}

func (c *copyProgress) update(p dbcopy.Progress) {
	verb := "copied"
	if p.Comparing {
		verb = "verified"
	}
	switch {
	case p.Done:
		fmt.Fprintf(c.to, "%s: %s %s\n", p.Table, verb, counted(p.Rows, "row"))
	case time.Since(c.shown) >= progressEvery:
		fmt.Fprintf(c.to, "%s: %s %s so far\n", p.Table, verb, counted(p.Rows, "row"))
	default:
		return
	}
	c.shown = time.Now()
}

func planCancelCopy(ctx context.Context, s *Server, _ bool) (plan, error) {
	source, opened := Shared[*dbcopy.Database](s) // the plan is made again after the confirmation
	if !opened {
		var err error
		source, err = s.openSource(ctx, s.cfg.Database)
		if err != nil {
			return plan{}, err
		}
		s.Share(source)
	}
	state, err := source.Copy()
	if err != nil {
		return plan{}, err
	}
	text := fmt.Sprintf("The copy to %s is incomplete. This ends it, so that a server can use %s again.", state.Target, source.Name())
	outcome := fmt.Sprintf("Done. Drop the tables of %s, and start the server with this -db.", state.Target)
	if state.Verified {
		outcome = fmt.Sprintf("Done. Start the server with this -db. Keep %s for as long as you may need its progress.", state.Target)
		text = fmt.Sprintf(`The game has moved to %[1]s. This lets a server use %[2]s again.
All progress since the copy is only in %[1]s, and would be lost. Make sure that no server uses that database.`, state.Target, source.Name())
	}
	return plan{text, func(ctx context.Context) (string, error) {
		return outcome, source.Unlock(ctx)
	}}, nil
}
