// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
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

var neverLogged = regexp.MustCompile(`.*(metastore: halted|written by another cluster|panic).*`)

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

// fleet is a set of machines, each with a loopback address and a directory.
type fleet struct {
	t     *testing.T
	procs *proctest.Group
	dir   string
	net   string   // the first three bytes of the addresses
	names []string // the first three are the initial voters
	db    string   // empty: standalone nodes with the embedded store
	env   []string
	pods  []string // of the StatefulSet
}

func skipIfShort(t *testing.T) {
	testlevel.Long(t, "runs real processes for minutes")
}

func newFleet(t *testing.T, names ...string) *fleet {
	skipIfShort(t)
	f := &fleet{t: t, names: names, net: fmt.Sprintf("127.%d.%d.", 1+rand.N(250), rand.N(250))}
	if len(names) > 1 {
		f.db = proctest.Postgres(t, "") // before the group, so that it outlasts the nodes
	}
	f.procs = proctest.ForTest(t)
	f.dir = f.procs.Dir
	self, err := os.Executable()
	require.NoError(t, err)
	bin := filepath.Join(f.dir, "bin")
	require.NoError(t, os.Mkdir(bin, 0o700))
	for _, name := range []string{"mygame", "systemctl", "kubectl"} {
		require.NoError(t, os.Symlink(self, filepath.Join(bin, name)))
	}
	f.env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), managerEnv+"="+f.serveManager())
	t.Cleanup(func() {
		f.signal(syscall.SIGKILL, names...)
		for _, name := range names {
			assert.Empty(t, neverLogged.FindString(f.procs.Log(name)), name)
		}
	})
	return f
}

func (f *fleet) host(name string) string { return fmt.Sprint(f.net, 1+slices.Index(f.names, name)) }
func (f *fleet) data(name string) string { return filepath.Join(f.dir, name) }
func (f *fleet) socket(name string) string {
	return filepath.Join(f.dir, name+".sock")
}

// flags are the usual flags of a node. They never change.
func (f *fleet) flags(name string) []string {
	flags := []string{
		"-name", name, "-data", f.data(name), "-admin-socket", f.socket(name),
		"-http", f.host(name) + ":8080", "-admin", f.host(name) + ":8180",
	}
	if f.db == "" {
		return flags
	}
	var peers []string
	for _, peer := range f.names[:3] {
		peers = append(peers, peer+"="+f.host(peer)+":7000")
	}
	return append(flags, "-peers", strings.Join(peers, ","), "-advertise", f.host(name)+":7000",
		"-roles", "game", "-certs", filepath.Join(f.dir, "certs"), "-db", f.db)
}

func (f *fleet) command(args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(f.dir, "bin", "mygame"), args...)
	cmd.Dir, cmd.Env = f.dir, f.env
	return cmd
}

// launch starts a node that does not run.
func (f *fleet) launch(name string, flags ...string) error {
	if f.procs.Running(name) {
		return nil
	}
	_, err := f.procs.Start(f.command(append(f.flags(name), flags...)...), name)
	return err
}

// ready waits until the nodes are ready, and fails when one of them ends.
func (f *fleet) ready(names ...string) error {
	for _, name := range names {
		if err := f.procs.AwaitReady(f.t.Context(), name, patience, f.host(name)+":8180"); err != nil {
			return err
		}
	}
	return nil
}

func (f *fleet) start(names ...string) (err error) {
	for _, name := range names {
		err = errors.Join(err, f.launch(name))
	}
	return errors.Join(err, f.ready(names...))
}

// signal ends those of the nodes that run.
func (f *fleet) signal(sig syscall.Signal, names ...string) {
	assert.NoError(f.t, f.procs.Stop(sig, names...))
}

// loseDisk crashes the nodes and empties their directories.
func (f *fleet) loseDisk(names ...string) {
	f.signal(syscall.SIGKILL, names...)
	for _, name := range names {
		require.NoError(f.t, os.RemoveAll(f.data(name)))
	}
}

func (f *fleet) anyRunning() string {
	for _, name := range f.names {
		if f.procs.Running(name) {
			return name
		}
	}
	return f.names[0]
}

// awaitVoters waits until every running node reports these voters: "n1 voting, n2 down".
func (f *fleet) awaitVoters(want string) {
	f.t.Helper()
	require.EventuallyWithT(f.t, func(t *assert.CollectT) {
		for _, name := range f.names {
			if !f.procs.Running(name) {
				continue
			}
			out, err := f.command("voters", "-json", "-to", f.socket(name)).Output()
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
