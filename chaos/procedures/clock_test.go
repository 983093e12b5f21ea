// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/chaos/internal/overlay"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/proctest"
)

const (
	// clockError exceeds the grace period of accounts and the retention of dead letters.
	clockError = 40 * 24 * time.Hour
	// sweepTime lets every node look for due erasures and reminders.
	sweepTime = 7 * time.Second
)

// clockFleet runs the game with accounts, and with a wall clock per process.
type clockFleet struct {
	*fleet
	players *crowd
	leaving []string // the names of accounts in their grace period
}

// startClockFleet starts a game that has a dead letter and an account in its grace period.
func startClockFleet(t *testing.T, names ...string) *clockFleet {
	skipIfShort(t)
	built := filepath.Join(t.TempDir(), "mygame")
	require.NoError(t, overlay.Build(t.Context(), t.TempDir(), built, ".", nil))
	t.Parallel() // after the build, which would take the CPU from the nodes of other tests
	f := &clockFleet{fleet: newFleet(t, names...)}
	require.NoError(t, os.Rename(built, filepath.Join(f.Dir, "bin", "mygame")))
	f.restartWithClock(0, names...)
	f.awaitQueue()
	f.players = f.connect(6)
	_, err := f.players.players[0].Ping(t.Context(), -1)
	require.NoError(t, err)
	f.requestDeletion("n1", "before")
	f.requireNothingLost()
	return f
}

func (f *clockFleet) restartWithClock(shift time.Duration, names ...string) {
	f.signal(syscall.SIGTERM, names...)
	f.env = append(f.env, fmt.Sprint("CLOCK_SHIFT=", shift)) // the last value counts
	for _, name := range names {
		require.NoError(f.t, f.Launch(name, "-certs=")) // a clock that is behind would refuse new certificates
	}
	require.NoError(f.t, f.Ready(names...))
}

func (f *clockFleet) setClock(shift time.Duration, name string) {
	_, err := proctest.Request(f.t.Context(), http.MethodPost, fmt.Sprint(f.Addr(name, proctest.PlayerPort), "/clock/", shift))
	require.NoError(f.t, err)
}

// onNewDevice runs actions of an account on a node, until one fails.
func (f *clockFleet) onNewDevice(node, account string, actions ...string) error {
	device := &client.Account{URL: "http://" + f.Addr(node, proctest.PlayerPort)}
	for _, action := range actions {
		if err := device.Do(f.t.Context(), action, client.AccountRequest{Name: account, Password: "a long password"}, nil); err != nil {
			return err
		}
	}
	return nil
}

func (f *clockFleet) requestDeletion(node, account string) {
	require.NoError(f.t, f.onNewDevice(node, account, "register", "delete"))
	f.leaving = append(f.leaving, account)
}

func (f *clockFleet) awaitAdmin(name, path, want string) {
	f.t.Helper()
	require.Eventually(f.t, func() bool { return strings.Contains(f.adminJSON(name, path), want) },
		patience, 200*time.Millisecond, "%s of %s lacks %s", path, name, want)
}

func (f *clockFleet) requireNothingLost() {
	f.t.Helper()
	time.Sleep(sweepTime)
	f.t.Log("calls that have failed:", f.players.settle())
	f.awaitQueue()
	f.awaitAdmin("n1", "/queue/overview", `"dead":1`)
	for _, account := range f.leaving {
		require.NoError(f.t, f.onNewDevice("n1", account, "signin"), "the account %q", account)
	}
}

// renewReminders gives each player a new reminder for tomorrow, and counts the old ones that had not fired.
func (f *clockFleet) renewReminders() (waiting int) {
	for _, p := range f.players.players {
		was, err := p.Remind(f.t.Context(), time.Now().Add(24*time.Hour))
		require.NoError(f.t, err)
		if was {
			waiting++
		}
	}
	return waiting
}

func TestWrongClockOfAVoter(t *testing.T) {
	f := startClockFleet(t, "n1", "n2", "n3")
	f.renewReminders()
	for _, name := range f.Names { // one of them runs the queue
		f.setClock(clockError, name)
		f.requireNothingLost()
		require.Equal(t, len(f.players.players), f.renewReminders())
		f.awaitAdmin(name, "/api/cluster", "Theclockof"+name+"isoff")
		f.refused("mygame clock confirm -why test # on "+name, "other node")
		f.setClock(0, name)
	}
	for i, shift := range []time.Duration{clockError, -clockError, 0} {
		f.restartWithClock(shift, "n3")
		f.requireOneCluster()
		f.requestDeletion("n3", fmt.Sprint("during", i))
		f.requireNothingLost()
		require.Equal(t, len(f.players.players), f.renewReminders())
	}
}

func TestWrongClockOfAStandaloneNode(t *testing.T) {
	f := startClockFleet(t, "n1")
	f.restartWithClock(-clockError, "n1")
	f.requestDeletion("n1", "behind")
	for _, shift := range []time.Duration{0, clockError} {
		f.restartWithClock(shift, "n1")
		f.requireNothingLost()
	}
	f.awaitAdmin("n1", "/api/cluster", `"rule":"clock-jump"`)

	f.run("mygame clock confirm -why holidays")
	require.Eventually(t, func() bool { return strings.Count(f.Log("n1"), "account: erased") == len(f.leaving) }, patience, 200*time.Millisecond)
	require.Error(t, f.onNewDevice("n1", "before", "signin"))
	require.NoError(t, f.players.settle())
}
