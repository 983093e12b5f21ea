// SPDX-License-Identifier: MIT

// A gate in a child process under a real CPU quota.

package gate

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// A throttledGate is a gate and a node in a cgroup of their own.
type throttledGate struct {
	*childGate
	t              *testing.T
	dir, quotaFile string
}

func startThrottled(t *testing.T) *throttledGate {
	testlevel.Long(t, "throttles a process for seconds")
	mount, file := "/sys/fs/cgroup/cpu", "cpu.cfs_quota_us"
	if _, err := os.Stat("/sys/fs/cgroup/cgroup.controllers"); err == nil { // v2
		mount, file = "/sys/fs/cgroup", "cpu.max"
	}
	dir, err := os.MkdirTemp(mount, "troupe-test") //nolint:usetesting // the folder is a cgroup
	if err != nil {
		t.Skipf("needs permission to create a cgroup: %v", err)
	}
	t.Cleanup(func() { assert.NoError(t, os.Remove(dir)) })
	g := &throttledGate{t: t, dir: dir, quotaFile: filepath.Join(dir, file)}
	if _, err := os.Stat(g.quotaFile); err != nil {
		t.Skipf("needs the cpu controller in new cgroups: %v", err)
	}
	g.childGate = startChild(t, 0, childNodeEnv+"=1")
	if err := os.WriteFile(filepath.Join(dir, "cgroup.procs"), fmt.Append(nil, g.pid), 0); err != nil {
		t.Skipf("needs permission to move a process to a cgroup: %v", err)
	}
	return g
}

// limit sets the CPU time per 100 ms.
func (g *throttledGate) limit(quota time.Duration) {
	require.NoError(g.t, os.WriteFile(g.quotaFile, fmt.Append(nil, quota.Microseconds()), 0))
}

// throttles returns how often the quota has stopped the process.
func (g *throttledGate) throttles() int {
	stat, err := os.ReadFile(filepath.Join(g.dir, "cpu.stat"))
	assert.NoError(g.t, err)
	_, rest, _ := strings.Cut(string(stat), "nr_throttled ")
	number, _, _ := strings.Cut(rest, "\n")
	count, err := strconv.Atoi(number)
	assert.NoError(g.t, err)
	return count
}

// tryLogin logs in and disconnects. It reports whether the gate has welcomed the player.
func tryLogin(t *testing.T, addr string, player int64) bool {
	conn, err := net.Dial("tcp", addr)
	if !assert.NoError(t, err) {
		return false
	}
	defer conn.Close()
	assert.NoError(t, conn.SetDeadline(time.Now().Add(patience)))
	hello := frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(troupe.ID("player", player))}
	_, err = conn.Write(hello.Append(nil))
	assert.NoError(t, err)
	reader := frame.Reader{Src: conn, MaxBytes: maxHelloBytes}
	payload, err := reader.Next()
	assert.NoError(t, err)
	kind, _, err := frame.Split(payload)
	return assert.NoError(t, err) && kind == frame.KindWelcome
}

// The logins exhaust the quota, and the node is full again and again.
func TestQuotaRefusesNoBoundedLogins(t *testing.T) {
	for _, quota := range []time.Duration{10 * time.Millisecond, 25 * time.Millisecond} {
		t.Run(quota.String(), func(t *testing.T) {
			g := startThrottled(t)
			g.limit(quota)
			var logins, refused atomic.Int64
			var clients sync.WaitGroup
			for player := range int64(32) {
				clients.Go(func() {
					for logins.Load() < 10_000 && g.throttles() < 50 && !t.Failed() {
						logins.Add(1)
						if !tryLogin(t, g.tcp, 1+player) {
							refused.Add(1)
						}
					}
				})
			}
			clients.Wait()
			t.Logf("%d logins, throttled %d times", logins.Load(), g.throttles())
			require.Zero(t, refused.Load())
		})
	}
}

// Connected players exhaust the quota. They keep playing, and a new player gets in only afterwards.
func TestQuotaShedsLoginsForPlayers(t *testing.T) {
	const poor, newcomer = 2, 1 // the method Poor of nodePlayer, and a player's id
	g := startThrottled(t)
	playing, stop := context.WithCancel(t.Context())
	var players sync.WaitGroup
	defer players.Wait()
	defer stop()
	for id := range int64(200) {
		login := func(context.Context) (client.Ticket, error) {
			return client.Ticket{Addr: g.tcp, Token: loginToken(troupe.ID("player", 100+id))}, nil
		}
		c, err := client.Dial(t.Context(), client.Config{Login: login, CallTimeout: patience, SilenceTimeout: -1})
		require.NoError(t, err)
		t.Cleanup(func() { _ = c.Close() })
		players.Go(func() {
			tick := time.NewTicker(40 * time.Millisecond) // below Limits.MessagesPerSecond
			defer tick.Stop()
			for ; playing.Err() == nil; <-tick.C {
				_, err := c.Call(t.Context(), poor, nil)
				if !assert.ErrorContains(t, err, "not enough gold") {
					return
				}
			}
		})
	}
	g.limit(3 * time.Millisecond)
	require.Eventually(t, func() bool { return !tryLogin(t, g.tcp, newcomer) }, 2*time.Minute, 100*time.Millisecond, "no login is refused")
	stop()
	players.Wait()
	g.limit(time.Second)
	require.Eventually(t, func() bool { return tryLogin(t, g.tcp, newcomer) }, 2*time.Minute, 100*time.Millisecond, "logins are still refused")
}
