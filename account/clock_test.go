// SPDX-License-Identifier: MIT

package account_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/testlevel"
)

const twoYears = 2 * 365 * 24 * time.Hour

// skew sets the error of the first node's clock, and waits for the next comparison of clocks.
func (w *world) skew(d time.Duration) {
	clustertime.Of(w.Node(0)).Skew(d)
	time.Sleep(70 * time.Second)
}

func (w *world) confirmClock() reply {
	return send(w.Server(0).Admin(), "POST", "/_commands/run", "", fields{"command": "clock confirm", "why": "test"})
}

func (w *world) reportsClockJump() bool {
	return slices.ContainsFunc(w.Server(0).Admin().Findings(), func(f admin.Finding) bool { return f.Rule == "clock-jump" })
}

func TestWrongClockKeepsGracePeriod(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, nodes := range []int{1, 2} {
		for _, wrong := range []time.Duration{twoYears, -twoYears} {
			t.Run(fmt.Sprint(nodes, " nodes ", wrong), func(t *testing.T) {
				run(t, nodes, account.Config{Grace: 4 * time.Minute}, func(t *testing.T, w *world) {
					before, during := w.introduce("before"), w.introduce("during")
					w.must("delete", fields{"token": before.Token, "password": password})
					w.skew(wrong)
					require.Equal(t, nodes == 1, w.reportsClockJump())
					w.must("delete", fields{"token": during.Token, "password": password})
					device := w.register("other")
					if nodes > 1 {
						require.Contains(t, w.confirmClock().Body, "other nodes disagree")
					}
					w.skew(0)
					require.False(t, w.reportsClockJump())
					require.Equal(t, http.StatusOK, w.login(fields{"token": device.Token}).Status)
					require.True(t, w.stores("before@") && w.stores("during@"))
					time.Sleep(6 * time.Minute)
					require.False(t, w.stores("before@") || w.stores("during@"))
				})
			})
		}
	}
}

func TestErasureAfterLongDowntime(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		ann, bob := w.introduce("ann"), w.introduce("bob")
		w.must("delete", fields{"token": ann.Token, "password": password})
		require.Contains(t, w.confirmClock().Body, "Nothing was changed")
		w.skew(twoYears)
		require.NoError(t, w.accounts().Delete(t.Context(), bob.Account.ID, 0))
		time.Sleep(20 * time.Second)
		require.True(t, w.stores("ann@"))
		require.False(t, w.stores("bob@"), "an immediate erasure does not wait")

		require.Equal(t, http.StatusOK, w.confirmClock().Status)
		time.Sleep(20 * time.Second)
		require.False(t, w.stores("ann@") || w.reportsClockJump())
	})
}

func TestWrongClockOfIsolatedNode(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	run(t, 3, account.Config{}, func(t *testing.T, w *world) {
		w.skew(twoYears)
		w.Isolate(0)
		time.Sleep(70 * time.Second)
		clock := clustertime.Of(w.Node(0))
		require.WithinDuration(t, time.Now(), clock.Due(), time.Minute, "reminders would fire early")
		require.Contains(t, w.confirmClock().Body, "no other node confirms")
		require.WithinDuration(t, time.Now(), clock.Confirmed(), time.Minute)
		w.Heal()
		w.WaitMembers(3)
	})
}
