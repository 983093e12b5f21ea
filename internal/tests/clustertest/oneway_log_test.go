// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/troupetest"
)

// Scorer is exported, because the node takes an unexported type of this module for the library's own.
type Scorer struct{ troupe.Actor }

func (*Scorer) AddPoints(context.Context) error { return errors.New("the season table has no row 7") }

func (*Scorer) Promote(context.Context) error { return errors.New("there is no higher rank") }

func (*Scorer) Rest(context.Context) error {
	time.Sleep(time.Second)
	return nil
}

// warningsAbout returns the node's warnings with a text, by their method.
func warningsAbout(n *troupe.Node, text string) map[string][]troupe.Fault {
	found := make(map[string][]troupe.Fault)
	for _, f := range n.Inspect().Faults() {
		if f.Text == text && f.Level == slog.LevelWarn {
			found[f.About["method"]] = append(found[f.About["method"]], f)
		}
	}
	return found
}

func startScorers(t *testing.T, options ...troupe.Option) *troupetest.Cluster {
	return troupetest.Start(t, troupetest.Config{Nodes: 2, Kinds: func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[Scorer]("scorer", append(options, OnNode("n0"))...)}
	}})
}

func TestFailedOneWayHandlersAreLoggedAtABoundedRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, scorer := startScorers(t), troupe.ID("scorer", 1)
		require.Error(t, c.Node(0).Call(bg, scorer, "Promote", nil))
		require.Empty(t, warningsAbout(c.Node(0), "troupe: one-way message failed"), "the caller has the error")
		for range 100 {
			require.NoError(t, c.Node(0).Send(scorer, "AddPoints"))
		}
		require.NoError(t, c.Node(1).Send(scorer, "Promote"))
		time.Sleep(loglimit.Every + time.Second)
		require.NoError(t, c.Node(0).Send(scorer, "AddPoints"))
		time.Sleep(time.Second)

		failed := warningsAbout(c.Node(0), "troupe: one-way message failed")
		require.Len(t, failed["Promote"], 1, "one handler does not hide another")
		require.Len(t, failed["AddPoints"], loglimit.Burst+1)
		newest := failed["AddPoints"][0].About
		require.Contains(t, newest["err"], "season table")
		require.Equal(t, "95", newest["suppressed"])
	})
}

func TestDroppedOneWayMessagesAreLoggedAtABoundedRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startScorers(t, troupe.MailboxLimit(2), troupe.OnFull(troupe.DropOldest))
		for range 100 {
			require.NoError(t, c.Node(0).Send(troupe.ID("scorer", 1), "Rest"))
		}
		time.Sleep(10 * time.Second)
		require.Len(t, warningsAbout(c.Node(0), "troupe: one-way message dropped")["Rest"], loglimit.Burst)
	})
}
