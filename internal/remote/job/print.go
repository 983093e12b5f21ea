// SPDX-License-Identifier: MIT

package job

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/troupe-go/troupe/internal/adminclient"
)

// status is jobs.Status. The command does not import that package, which would link a server.
type status struct {
	Name, Kind, Step, Arguments  string
	Where                        []string
	Listed                       int
	By, Why                      string
	State, Cause, Detail, Error  string
	Total, Done, Skipped, Failed int64
	Remaining                    time.Duration
	Started                      time.Time
	Failures                     []struct{ Actor, Error string }
	Existed                      bool
}

// trial is jobs.Trial.
type trial struct {
	Count            int64
	Missing, Skipped int
	MissingActors    []string
	Samples          []struct {
		Actor, Error string
		Changes      []struct{ Path, Before, After string }
	}
}

// line prints one line without control characters: players choose their names.
func line(out io.Writer, format string, args ...any) {
	fmt.Fprintln(out, adminclient.Clean(fmt.Sprintf(format, args...)))
}

func (t *trial) print(out io.Writer) {
	for _, s := range t.Samples {
		line(out, "%s", s.Actor)
		if s.Error != "" {
			line(out, "  fails: %s", s.Error)
		} else if len(s.Changes) == 0 {
			line(out, "  no visible change")
		}
		for _, c := range s.Changes {
			line(out, "  %s: %s -> %s", c.Path, cmp.Or(c.Before, "(none)"), cmp.Or(c.After, "(none)"))
		}
	}
	if t.Missing > 0 {
		line(out, "Listed, but not stored: %d, such as %s", t.Missing, strings.Join(t.MissingActors, ", "))
	}
	line(out, "Actors: %d. Tried: %d, of which skipped: %d. Nothing was changed.", t.Count, len(t.Samples)+t.Skipped, t.Skipped)
}

// err fails if the job would have failures, so that "try && start" stops.
func (t *trial) err() error {
	failed := t.Missing
	for _, s := range t.Samples {
		if s.Error != "" {
			failed++
		}
	}
	if failed > 0 {
		return fmt.Errorf("the job would fail for at least %d of its actors", failed)
	}
	return nil
}

func (s *status) isActive() bool {
	return s.State == "queued" || s.State == "running" || s.State == "waiting"
}

func (s *status) call() string {
	actors := "on all"
	if s.Listed > 0 {
		actors = fmt.Sprintf("on a list of %d", s.Listed)
	} else if len(s.Where) > 0 {
		actors = "where " + strings.Join(s.Where, ", ")
	}
	return fmt.Sprintf("%s.%s(%s) %s", s.Kind, s.Step, s.Arguments, actors)
}

func (s *status) printHead(out io.Writer) {
	line(out, "%s: %s", s.Name, s.call())
	started := "Started " + s.Started.Local().Format(time.DateTime)
	if s.By != "" {
		started += " by " + s.By
	}
	if s.Why != "" {
		started += ": " + s.Why
	}
	line(out, "%s", started)
	if s.Existed {
		line(out, "The job already existed, and was not started again.")
	}
}

const barWidth = 20

// progress returns the state and the counts on one line.
func (s *status) progress(bar bool) string {
	visited := s.Done + s.Skipped + s.Failed
	text := fmt.Sprintf("%s  %d", adminclient.Clean(s.State), visited)
	if s.Total > 0 {
		text += fmt.Sprintf(" of %d", s.Total)
	}
	if s.Cause != "" {
		text += " (" + adminclient.Clean(s.Cause) + ")"
	}
	if s.Remaining > 0 {
		text += ", " + max(s.Remaining.Round(time.Second), time.Second).String() + " left"
	}
	if !bar || s.Total <= 0 {
		return text
	}
	percent := int(min(max(100*visited/s.Total, 0), 100))
	filled := percent * barWidth / 100
	return fmt.Sprintf("[%s%s] %3d%%  %s", strings.Repeat("#", filled), strings.Repeat("-", barWidth-filled), percent, text)
}

// maxFailures limits the printed failures. -json prints all.
const maxFailures = 20

func (s *status) printState(out io.Writer, bar bool) {
	line(out, "%s", s.progress(bar))
	line(out, "Done: %d. Skipped: %d. Failed: %d.", s.Done, s.Skipped, s.Failed)
	if s.Detail != "" {
		line(out, "%s", strings.TrimSpace(s.Detail+" "+s.Error))
	}
	for _, f := range s.Failures[:min(len(s.Failures), maxFailures)] {
		line(out, "  %s: %s", f.Actor, f.Error)
	}
	if len(s.Failures) > maxFailures {
		line(out, "  and %d more; -json prints all", len(s.Failures)-maxFailures)
	}
	if s.State == "incomplete" {
		line(out, "The job stays open until you retry or cancel it.")
	}
}

func printList(out io.Writer, all []status) error {
	if len(all) == 0 {
		line(out, "No jobs.")
		return nil
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "name\tstate\tdone\tskipped\tfailed\ttotal\tstarted\tstep")
	for _, s := range all {
		fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%d\t%d\t%s\t%s\n", adminclient.Clean(s.Name), adminclient.Clean(s.State),
			s.Done, s.Skipped, s.Failed, s.Total, s.Started.Local().Format("2006-01-02 15:04"), adminclient.Clean(s.call()))
	}
	return w.Flush()
}
