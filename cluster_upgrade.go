// SPDX-License-Identifier: MIT

// The protocol version of a cluster during a rolling upgrade.

package troupe

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// ActiveVersion returns the protocol version in which the cluster's log is written. It rises
// within seconds when all members and all voters support a newer one, unless
// UpgradeHeld. It never falls, so nodes that support only older versions
// can no longer join. It returns 0 on a standalone node and before Start.
func (n *Node) ActiveVersion() uint32 {
	if n.cluster == nil || n.cluster.session.Load() == nil {
		return 0
	}
	return n.cluster.meta.Format()
}

// HoldUpgrade keeps the cluster at its ActiveVersion until ConfirmUpgrade, so that upgraded nodes
// can be rolled back. Call it on a voter, before the upgrade.
// The hold is in the cluster's log, and survives restarts.
// HoldUpgrade blocks until the hold is committed or ctx ends.
func (n *Node) HoldUpgrade(ctx context.Context) error {
	cl, err := n.runningVoter()
	if err != nil {
		return fmt.Errorf("hold upgrade: %w", err)
	}
	if err := cl.session.Load().HoldFormat(ctx, true); err != nil {
		return fmt.Errorf("hold upgrade: %w", memberError(ctx, err))
	}
	return nil
}

// UpgradeHeld reports whether HoldUpgrade or ClusterConfig.HoldVersion keeps the ActiveVersion.
func (n *Node) UpgradeHeld() bool { return n.ActiveVersion() != 0 && n.cluster.meta.FormatHeld() }

// runningVoter returns the cluster of a node that may change the cluster's record.
func (n *Node) runningVoter() (*cluster, error) {
	if n.cluster == nil || !n.cluster.cfg.Voter {
		return nil, fmt.Errorf("%w: this node is not a voter", ErrBadConfig)
	}
	cl := n.cluster
	if err := n.admit(false); err != nil {
		return nil, err
	}
	if cl.session.Load() == nil {
		return nil, errNotStarted
	}
	return cl, nil
}

// ConfirmUpgrade activates this node's newest protocol version despite ClusterConfig.HoldVersion,
// and ends the hold of HoldUpgrade. This cannot be undone: nodes of older versions are refused
// afterwards. Call it on a voter. It blocks until ActiveVersion has risen or ctx ends. If that
// version is already active, it only ends the hold.
//
// While a member runs an older version or a voter is down, it fails with ErrVersion and names
// that node. After ErrNoQuorum the outcome is unknown; call it again.
func (n *Node) ConfirmUpgrade(ctx context.Context) error {
	cl, err := n.runningVoter()
	if err != nil {
		return fmt.Errorf("confirm upgrade: %w", err)
	}
	if err = cl.meta.ConfirmFormat(ctx); err == nil {
		err = cl.session.Load().HoldFormat(ctx, false)
	}
	if err != nil {
		return fmt.Errorf("confirm upgrade: %w", memberError(ctx, err))
	}
	cl.log.Info("troupe: upgrade confirmed", "version", cl.meta.Format())
	return nil
}

// holdsVersion reports whether a member has HoldVersion set.
func holdsVersion(info core.Info) bool { return parseAnnouncement(info.Meta).features.holdVersion }
