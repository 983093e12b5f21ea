// SPDX-License-Identifier: MIT

package core

import (
	"errors"
	"fmt"
)

// Rolling upgrades: the log, its commands and its snapshots have one format
// number. A build reads a range of them, its own and the one before. Entries and
// snapshots are written in the active format, which is part of the state. It is
// raised, by SetActiveFormat, when every session and every voter understands
// more (Info.Format), and never lowered.
//
// A build that meets a format that it does not read halts (R7). A new command,
// and a changed one, gets a new Op: it is proposed only while State.Format is
// the format that it came with, or a later one.
const (
	FormatOldest  = 1
	FormatCurrent = 2
)

// ErrFormat is wrapped by the errors about a log entry or a snapshot whose
// format this build does not read, and of a session that does not understand
// the active format.
var ErrFormat = errors.New("core: format of another version")

// Formats is a range of formats. The zero value means those of this build;
// others are for tests of upgrades.
type Formats struct{ Min, Max uint32 }

// OrBuild replaces the zero value by the formats of this build.
func (f Formats) OrBuild() Formats {
	if f == (Formats{}) {
		return Formats{FormatOldest, FormatCurrent}
	}
	return f
}

// check refuses a format that is not in the range.
func (f Formats) check(what string, format uint32) error {
	if format < f.Min || format > f.Max {
		return fmt.Errorf("%w: %s has %d, this version reads %d to %d", ErrFormat, what, format, f.Min, f.Max)
	}
	return nil
}

// Format returns the active format: that of what is to be written now.
func (s *State) Format() uint32 { return s.format.Load() }

// setFormat raises the active format. The leader looks at voters without a
// session before it proposes it; the sessions are looked at here, because one
// may have been opened meanwhile.
func (s *State) setFormat(c SetActiveFormat) (Result, error) {
	if err := s.formats.check("the active format", c.Format); err != nil {
		return Result{}, err
	}
	now := s.format.Load()
	if c.Format < now {
		return Result{Outcome: Outcome{Code: CodeConflict}, Value: uint64(now)}, nil
	}
	for v := range s.allSessions {
		if v.Alive() && v.Info.understood() < c.Format {
			return Result{Outcome: Outcome{Code: CodeOldFormat}, Value: uint64(now)}, nil
		}
	}
	s.format.Store(c.Format)
	return Result{Value: uint64(c.Format)}, nil
}

// understood is the newest format that the session's node reads.
func (i Info) understood() uint32 { return max(i.Format, 1) }
