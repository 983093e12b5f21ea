// SPDX-License-Identifier: MIT

package gate

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
)

func TestRepeatedLossesSpreadTheRenewals(t *testing.T) {
	var streak lossStreak
	now := time.Now()
	for _, seconds := range []time.Duration{4, 8, 16, 30, 30} {
		spread := streak.add(1000, now)
		require.Equal(t, seconds*time.Second, spread)
		now = now.Add(spread)
	}
	require.Equal(t, 4*time.Second, streak.add(1000, now.Add(time.Minute)))
}

// renewalsInAnHour counts the renewals that no source answers.
func renewalsInAnHour(all *sources, now time.Time) (count int) {
	for end := now.Add(time.Hour); now.Before(end); now = now.Add(time.Second) {
		if all.renew(now) {
			all.expectViewers(now)
			count++
		}
	}
	return count
}

func TestUnansweredRenewalsEnd(t *testing.T) {
	var all sources
	now := time.Now()
	all.note(&sourceArgs{Change: SourceAdded, Actor: troupe.ID("guild", 1)}, now)
	all.expectViewers(now)
	require.Equal(t, maxRepeats, renewalsInAnHour(&all, now))
}

func TestRepeatedReportOfASource(t *testing.T) {
	var all sources
	now := time.Now()
	lost := sourceArgs{Change: SourceAdded, Actor: troupe.ID("zone", 1), Number: 1}
	all.note(lost.repeated(), now)
	require.True(t, all.renew(now.Add(time.Second)), "the source needs a new viewer")

	all.note(&sourceArgs{Change: SourceAdded, Actor: lost.Actor, Number: 2}, now)
	all.note(lost.repeated(), now)
	require.Zero(t, renewalsInAnHour(&all, now), "the source has a newer viewer")
}
