// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// patience bounds every wait. Only a failing test waits that long.
const patience = 2 * time.Minute

const neverLogged = `metastore: halted|written by another cluster|panic`

// TestMain is also the programs that the guides call, through links with their names.
func TestMain(m *testing.M) {
	switch name := filepath.Base(os.Args[0]); name {
	case "mygame":
		main()
	case "systemctl", "kubectl":
		os.Exit(forward(name))
	default:
		// The tests mostly wait. PostgreSQL's default of 100 connections, which other packages
		// share, limits how many can run at once. The flag -parallel overrides this value.
		if err := flag.Set("test.parallel", "2"); err != nil {
			panic(err)
		}
		m.Run()
	}
}

// fleet is a set of machines. A single machine is a standalone server with the embedded store.
type fleet struct {
	*proctest.Cluster
	t    *testing.T
	env  []string
	pods []string // of the StatefulSet
}

func skipIfShort(t *testing.T) {
	testlevel.Long(t, "runs real processes for minutes")
}

func newFleet(t *testing.T, names ...string) *fleet {
	skipIfShort(t)
	database := ""
	if len(names) > 1 {
		database = proctest.Postgres(t, "")
	}
	f := &fleet{Cluster: proctest.NewCluster(t, proctest.ForTest(t), names...), t: t}
	f.Database, f.Certs, f.Program = database, filepath.Join(f.Dir, "certs"), f.command
	if len(names) > 1 {
		f.GameFlags = func(string) []string { return []string{"-roles", "game"} }
	}
	self, err := os.Executable()
	require.NoError(t, err)
	bin := filepath.Join(f.Dir, "bin")
	require.NoError(t, os.Mkdir(bin, 0o700))
	for _, name := range []string{"mygame", "systemctl", "kubectl"} {
		require.NoError(t, os.Symlink(self, filepath.Join(bin, name)))
	}
	f.env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), managerEnv+"="+f.serveManager())
	t.Cleanup(func() {
		f.signal(syscall.SIGKILL, names...)
		assert.Empty(t, f.Grep(neverLogged, names...))
	})
	return f
}

func (f *fleet) command(args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(f.Dir, "bin", "mygame"), args...)
	cmd.Env = f.env
	return cmd
}

// signal ends those of the nodes that run.
func (f *fleet) signal(sig syscall.Signal, names ...string) {
	assert.NoError(f.t, f.Stop(sig, names...))
}

// loseDisk crashes the nodes and empties their directories.
func (f *fleet) loseDisk(names ...string) {
	f.signal(syscall.SIGKILL, names...)
	for _, name := range names {
		require.NoError(f.t, os.RemoveAll(f.DataDir(name)))
	}
}

func (f *fleet) anyRunning() string {
	for _, name := range f.Names {
		if f.Running(name) {
			return name
		}
	}
	return f.Names[0]
}

// awaitVoters waits until every running node reports these voters: "n1 voting, n2 down".
func (f *fleet) awaitVoters(want string) {
	f.t.Helper()
	require.EventuallyWithT(f.t, func(t *assert.CollectT) {
		for _, name := range f.Names {
			if !f.Running(name) {
				continue
			}
			out, err := f.On(name, f.command("voters", "-json")).Output()
			require.NoError(t, err)
			var quorum troupe.Quorum
			require.NoError(t, json.Unmarshal(out, &quorum))
			var got []string
			for _, v := range quorum.Voters {
				got = append(got, v.Name+" "+string(v.State))
			}
			require.Equal(t, want, strings.Join(got, ", "), "on %s", name)
		}
	}, patience, 200*time.Millisecond)
}
