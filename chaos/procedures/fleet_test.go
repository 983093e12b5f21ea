// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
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
		m.Run()
	}
}

// fleet is a set of machines, each with a loopback address and a directory.
type fleet struct {
	t     *testing.T
	dir   string
	net   string   // the first three bytes of the addresses
	names []string // the first three are the initial voters
	db    string   // empty: standalone nodes with the embedded store
	env   []string
	// replicas is that of the StatefulSet.
	replicas int

	mu      sync.Mutex
	running map[string]*process
}

type process struct {
	*exec.Cmd
	ended chan struct{}
}

func newFleet(t *testing.T, names ...string) *fleet {
	if testing.Short() {
		t.Skip("runs real processes for minutes")
	}
	f := &fleet{
		t: t, dir: t.TempDir(), names: names, running: make(map[string]*process),
		net: fmt.Sprintf("127.%d.%d.", 1+rand.N(250), rand.N(250)),
	}
	self, err := os.Executable()
	require.NoError(t, err)
	bin := filepath.Join(f.dir, "bin")
	require.NoError(t, os.Mkdir(bin, 0o700))
	for _, name := range []string{"mygame", "systemctl", "kubectl"} {
		require.NoError(t, os.Symlink(self, filepath.Join(bin, name)))
	}
	f.env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), managerEnv+"="+f.serveManager())
	if len(names) > 1 {
		f.db = newDatabase(t, "")
	}
	t.Cleanup(func() {
		f.signal(syscall.SIGKILL, names...)
		for _, name := range names {
			assert.Empty(t, neverLogged.FindString(f.log(name)), name)
		}
		for _, name := range names {
			if lines := strings.Split(f.log(name), "\n"); t.Failed() {
				t.Logf("log of %s:\n%s", name, strings.Join(lines[max(len(lines)-60, 0):], "\n"))
			}
		}
	})
	return f
}

// newDatabase returns the URL of a new database, which is a copy of the one at template, if set.
func newDatabase(t *testing.T, template string) string {
	server := os.Getenv("TROUPE_TEST_POSTGRES")
	if server == "" {
		require.NotEqual(t, "true", os.Getenv("CI"), "TROUPE_TEST_POSTGRES is not set")
		t.Skip("TROUPE_TEST_POSTGRES is not set")
	}
	run := func(sql string) {
		conn, err := pgx.Connect(context.Background(), server)
		require.NoError(t, err)
		defer conn.Close(context.Background())
		_, err = conn.Exec(context.Background(), sql)
		require.NoError(t, err)
	}
	name, from := fmt.Sprint("procedures_", rand.Uint32()), "template0"
	if u, err := url.Parse(template); err == nil && u.Path != "" {
		from = u.Path[1:]
	}
	run("CREATE DATABASE " + name + " TEMPLATE " + from)
	t.Cleanup(func() { run("DROP DATABASE " + name + " WITH (FORCE)") })
	u, err := url.Parse(server)
	require.NoError(t, err)
	u.Path = "/" + name
	return u.String()
}

func (f *fleet) host(name string) string { return fmt.Sprint(f.net, 1+slices.Index(f.names, name)) }
func (f *fleet) data(name string) string { return filepath.Join(f.dir, name) }
func (f *fleet) socket(name string) string {
	return filepath.Join(f.dir, name+".sock")
}

func (f *fleet) log(name string) string {
	text, _ := os.ReadFile(f.data(name) + ".log") // a node that has never run has none
	return string(text)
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

func (f *fleet) process(name string) *process {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.running[name]
}

// launch starts a node that does not run.
func (f *fleet) launch(name string, flags ...string) error {
	if f.process(name) != nil {
		return nil
	}
	log, err := os.OpenFile(f.data(name)+".log", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	p := &process{f.command(append(f.flags(name), flags...)...), make(chan struct{})}
	p.Stdout, p.Stderr = log, log
	if err := p.Start(); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.running[name] = p
	go func() {
		_ = p.Wait() // ProcessState has the result
		f.mu.Lock()
		defer f.mu.Unlock()
		delete(f.running, name)
		close(p.ended)
	}()
	return nil
}

// ready waits until the nodes are ready, and fails when one of them ends.
func (f *fleet) ready(names ...string) error {
	deadline := time.Now().Add(patience)
	for _, name := range names {
		for {
			if r, err := http.Get("http://" + f.host(name) + ":8180/ready"); err == nil && r.Body.Close() == nil && r.StatusCode == http.StatusOK {
				break
			}
			if f.process(name) == nil || time.Now().After(deadline) {
				return fmt.Errorf("%s is not ready: %s", name, f.lastLine(name))
			}
			time.Sleep(100 * time.Millisecond)
		}
	}
	return nil
}

func (f *fleet) lastLine(name string) string {
	log := strings.TrimSpace(f.log(name))
	return log[strings.LastIndex(log, "\n")+1:]
}

func (f *fleet) start(names ...string) (err error) {
	for _, name := range names {
		err = errors.Join(err, f.launch(name))
	}
	return errors.Join(err, f.ready(names...))
}

// signal ends those of the nodes that run.
func (f *fleet) signal(sig syscall.Signal, names ...string) {
	var ending []*process
	for _, name := range names {
		if p := f.process(name); p != nil && p.Process.Signal(sig) == nil {
			ending = append(ending, p)
		}
	}
	for _, p := range ending {
		<-p.ended
	}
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
		if f.process(name) != nil {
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
			if f.process(name) == nil {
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
