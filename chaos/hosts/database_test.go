// SPDX-License-Identifier: MIT

//go:build linux

package hosts

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

const (
	reload   = "SELECT pg_reload_conf()"
	goneBack = "database has gone back in time"
)

func (s *site) startStandby() {
	_, err := s.bed.StartStandby(context.WithoutCancel(s.t.Context()), testbed.StandbyName)
	require.NoError(s.t, err)
}

// losePrimary is a power cut, after which the name db leads to the standby.
func (s *site) losePrimary() {
	s.drop(-1, "ip daddr "+testbed.DatabaseIP())
	s.primary.Kill()
	s.publish(testbed.DriverIP())
}

// playFor keeps the players busy, so that the database has a history of heartbeats and saves.
func (s *site) playFor(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		s.awaitRewards(patience)
	}
}

func TestFailoverThroughALaggingStandby(t *testing.T) {
	for form, url := range map[string]string{
		"name":      testbed.PostgresURLOf("db"),
		"two hosts": testbed.PostgresURLOf(testbed.DriverIP(), testbed.DatabaseIP()), // the standby is first
	} {
		t.Run(form, func(t *testing.T) {
			const lag = 15 * time.Second
			s := newSite(t)
			s.Database = url
			s.startStandby()
			s.sql(t, testbed.DatabaseIP(), "ALTER SYSTEM SET synchronous_standby_names = "+testbed.StandbyName, reload)
			s.start()
			s.sql(t, testbed.DriverIP(), "ALTER SYSTEM SET recovery_min_apply_delay = '15s'", reload)
			s.playFor(lag)

			s.losePrimary()
			lost := time.Now()
			s.within(patience, func(t *assert.CollectT) {
				for i := range nodes {
					assert.Contains(t, s.health(t, i).Unable, "read-only")
				}
				assert.Greater(t, time.Since(lost), lag, "the standby replays its log")
			})
			s.sql(t, testbed.DriverIP(), "SELECT pg_promote()")
			s.awaitReady(15 * time.Second)
			s.awaitRewards(patience)
			for _, text := range []string{"superseded", "unsaved changes are lost", goneBack} {
				require.Empty(t, s.Grep(text, s.Names...))
			}
		})
	}
}

func TestLostCommitsAreReported(t *testing.T) {
	s := newSite(t)
	s.startStandby()
	s.start()
	s.sql(t, testbed.DriverIP(), "ALTER SYSTEM SET primary_conninfo = ''", reload)
	s.playFor(8 * time.Second)
	s.losePrimary()
	s.sql(t, testbed.DriverIP(), "SELECT pg_promote()")
	s.within(patience, func(t *assert.CollectT) { assert.NotEmpty(t, s.Grep(goneBack, s.Names...)) })
	s.awaitReady(patience)
}

func TestPathThatDropsLargePackets(t *testing.T) {
	const sick = nodes - 1
	for direction, drop := range map[string]func(*site){
		"to the database":   func(s *site) { s.drop(-1, "ip saddr "+testbed.NodeIP(sick)+" tcp dport 18300 meta length gt 1400") },
		"from the database": func(s *site) { s.drop(sick, "tcp sport 18300 meta length gt 1400") },
	} {
		t.Run(direction, func(t *testing.T) {
			s := newSite(t)
			s.start()
			drop(s)
			if direction == "from the database" { // the saves of loaded players have small responses
				_, err := proctest.Request(t.Context(), "POST", s.Addr(name(sick), proctest.PlayerPort)+"/query")
				require.Error(t, err)
			}
			s.within(troupe.DefaultUnsavedLimit+20*time.Second, func(t *assert.CollectT) {
				s.play(t)
				for _, now := range s.played {
					assert.NotEqual(t, name(sick), now.Node)
				}
			})
			require.Contains(t, s.health(t, sick).Unable, "database")
			require.True(t, s.health(t, 0).Ready)
			s.firewall(-1, "flush ruleset")
			s.firewall(sick, "flush ruleset")
			s.awaitReady(15 * time.Second)
			s.awaitRewards(patience)
		})
	}
}
