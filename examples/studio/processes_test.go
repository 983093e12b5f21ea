// SPDX-License-Identifier: MIT

//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/examples/studio/bots"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
)

func TestMain(m *testing.M) {
	if proctest.IsChild() {
		main()
		return
	}
	os.Exit(m.Run())
}

// TestProcesses runs the cluster of the guide. Bots play while each process is killed, and then through a rolling restart.
func TestProcesses(t *testing.T) {
	testlevel.Long(t, "runs five processes for minutes")
	t.Setenv("TICKET_KEY", string(testKey))
	const adminPorts, clientPorts, allPorts = 10, 20, 25
	db, first := proctest.MySQL(t), proctest.ReservePorts(t, allPorts)
	group, names := proctest.ForTest(t), []string{"game1", "game2", "game3", "gate1", "gate2"}
	addr := func(offset int) string { return proctest.Addr(first + offset) }
	start := func(i int) {
		args := []string{
			"-name", names[i], "-db", db, "-data", filepath.Join(group.Dir, names[i]), "-admin", addr(adminPorts + i),
			"-peers", fmt.Sprintf("game1=%s,game2=%s,game3=%s", addr(0), addr(1), addr(2)),
		}
		if strings.HasPrefix(names[i], "gate") {
			args = append(args, "-roles", "gate", "-advertise", addr(i), "-clients", addr(clientPorts+i))
		} else {
			args = append(args, "-clients", "off")
		}
		_, err := group.Start(proctest.Child(args...), names[i])
		require.NoError(t, err)
	}
	awaitHealthy := func() {
		for i, name := range names {
			require.NoError(t, group.AwaitReady(t.Context(), name, 2*time.Minute, addr(adminPorts+i)))
		}
		output, err := proctest.Child("check-restart", "-to", "http://"+addr(adminPorts)+"/admin").CombinedOutput()
		require.NoError(t, err, "%s", output)
	}

	for i := range names {
		start(i)
	}
	awaitHealthy()
	audit := startBots(t, 20, bots.TCP(addr(clientPorts+3), addr(clientPorts+4)))
	shutdown := func(names ...string) error { return group.Shutdown(syscall.SIGTERM, names...) }
	for _, stop := range []func(...string) error{group.Crash, shutdown} {
		for i, name := range names {
			time.Sleep(3 * time.Second)
			require.NoError(t, stop(name))
			start(i)
			awaitHealthy()
		}
	}
	audit()
}
