// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/sleep"
)

// raiseFormatEvery is the interval at which a leader checks whether all members support a newer log
// format.
const raiseFormatEvery = time.Second

// raiseFormat proposes the newest format that all members understand, unless it is
// the active one or a member holds the active one.
func (s *granting) raiseFormat() {
	now := s.n.cfg.Clock()
	if s.n.Format() >= s.n.cfg.Formats.Max || now-s.formatChecked < int64(raiseFormatEvery) || !s.committedRecently() {
		return
	}
	s.formatChecked = now
	common, _ := s.n.commonFormat()
	if common <= s.n.Format() || s.n.FormatHeld() {
		return
	}
	// The proposal directly follows the check; see HoldFormat.
	s.n.packer.submit(core.AppendCommand(nil, core.SetActiveFormat{Format: common}), 1)
	s.n.log.Info("metastore: all members support a newer log format", "format", common)
}

// holdPrefix begins the key of each voter that has held or released the format. The value is the
// format to stay at, or 0. The key that was written last counts.
const holdPrefix = "hold/"

// FormatHeld reports whether a member or HoldFormat keeps the active format.
func (n *Node) FormatHeld() bool {
	return n.heldByKey() || slices.ContainsFunc(n.Members(), func(v *core.Session) bool { return n.cfg.HoldsFormat(v.Info) })
}

func (n *Node) heldByKey() bool {
	var last core.KV
	for _, kv := range n.List(holdPrefix) {
		if kv.Version > last.Version {
			last = kv
		}
	}
	return string(last.Value) == fmt.Sprint(n.Format())
}

// HoldFormat keeps the active format until ConfirmFormat, or releases it. The leader
// accepts it only from voters. It returns when this node has applied the change.
func (s *Session) HoldFormat(ctx context.Context, hold bool) error {
	if !hold {
		if !s.n.heldByKey() {
			return nil
		}
		return s.putHold(ctx, 0)
	}
	for {
		// Until the leader applies the first write, it can propose a newer format, which ends that hold.
		// The second write follows such a proposal in the log.
		format := s.n.Format()
		for range 2 {
			if err := s.putHold(ctx, format); err != nil {
				return err
			}
		}
		if s.n.Format() == format {
			return nil
		}
	}
}

// putHold writes this node's key, and waits until this node has applied it.
func (s *Session) putHold(ctx context.Context, format uint32) error {
	index, err := s.Put(ctx, holdPrefix+s.n.cfg.ID, fmt.Append(nil, format), false)
	if err != nil {
		return err
	}
	return s.n.WaitApplied(ctx, index)
}

// commonFormat returns the newest format that every session and every voter
// understands, and the node that limits it. It is 0 while a voter has no session,
// because that voter may be of any version.
func (n *Node) commonFormat() (common uint32, limit string) {
	common, limit = n.cfg.Formats.Max, n.cfg.ID
	running := make(map[string]bool)
	for _, v := range n.replica.state.Load().Sessions() {
		running[v.Node] = true
		if format := max(v.Info.Format, 1); format < common {
			common, limit = format, v.Node
		}
	}
	for _, v := range n.Voters() {
		if !running[v.ID] {
			return 0, v.ID
		}
	}
	return common, limit
}

// ConfirmFormat activates the newest format of this node, even if members hold the
// active one, and waits until this node has applied that. It is for voters. It fails
// with core.ErrFormat while a member is older or a voter has no session.
func (n *Node) ConfirmFormat(ctx context.Context) error {
	want := n.cfg.Formats.Max
	for n.Format() < want {
		switch common, limit := n.commonFormat(); {
		case common == 0:
			return fmt.Errorf("%w: voter %q is not running, and may not support version %d", core.ErrFormat, limit, want)
		case common < want:
			return fmt.Errorf("%w: node %q supports versions up to %d, not %d", core.ErrFormat, limit, common, want)
		}
		if err := n.member(ctx, memberFormat, strconv.FormatUint(uint64(want), 10), ""); err != nil {
			return err
		}
		sleep.For(ctx, tickEvery) // a follower applies the entry later
		if err := ctx.Err(); err != nil && n.Format() < want {
			return fmt.Errorf("%w: %w", ErrInDoubt, err)
		}
	}
	return nil
}

// activateFormat is the leader's part of ConfirmFormat. If the members have changed
// meanwhile it does nothing, and the caller finds the reason in its next round.
func (n *Node) activateFormat(ctx context.Context, format string) error {
	common, _ := n.commonFormat()
	if format != strconv.FormatUint(uint64(common), 10) || common <= n.Format() {
		return nil
	}
	b := n.packer.submit(core.AppendCommand(nil, core.SetActiveFormat{Format: common}), 1)
	select {
	case <-b.done:
		return b.err
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrInDoubt, ctx.Err())
	}
}

// formatRefusal returns the error for a session that was refused because this node's version is too
// old.
func (n *Node) formatRefusal(o core.Outcome) error {
	f := n.cfg.Formats // the log refuses only below the active format
	return fmt.Errorf("%w: the cluster's active version is %d or later, this node supports %d to %d",
		refusal("open session", o), max(n.Format(), f.Max+1), f.Min, f.Max)
}
