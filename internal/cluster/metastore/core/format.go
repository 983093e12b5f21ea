// SPDX-License-Identifier: MIT

package core

import (
	"errors"
	"fmt"
)

// Rolling upgrades: the log, its commands and its snapshots have one format number. Each release
// reads all earlier formats. Entries and snapshots are written in the active
// format, which is part of the state. SetActiveFormat raises it when every session and every voter
// supports the new format (Info.Format). It is never lowered.
//
// A node that encounters an unsupported format halts (R7). A new or changed command needs a new Op,
// and may be proposed only when State.Format is at least the format that introduced it.
//
// FormatCurrent is also the newest of transport.BuildVersions. Formats 1 to 3 have the same commands.
const (
	FormatOldest  = 1
	FormatCurrent = 3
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

// Format returns the active format, in which new entries and snapshots are written.
func (s *State) Format() uint32 { return s.format.Load() }

// setFormat raises the active format. Before proposing it, the leader checks that every voter has a
// session. The sessions are checked again here, because one may have been opened since.
func (s *State) setFormat(c SetActiveFormat) (Result, error) {
	if err := s.formats.check("the active format", c.Format); err != nil {
		return Result{}, err
	}
	now := s.format.Load()
	if c.Format < now {
		return Result{Code: CodeConflict, Value: uint64(now)}, nil
	}
	for v := range s.allSessions {
		if v.Alive() && v.Info.understood() < c.Format {
			return Result{Code: CodeOldFormat, Value: uint64(now)}, nil
		}
	}
	s.format.Store(c.Format)
	return Result{Value: uint64(c.Format)}, nil
}

// understood is the newest format that the session's node reads.
func (i Info) understood() uint32 { return max(i.Format, 1) }
