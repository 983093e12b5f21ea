// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/transport/certs"
)

func (f *fleet) healthOf(name string) (h troupe.Health) {
	r, err := http.Get("http://" + f.Addr(name, proctest.AdminPort) + "/ready")
	require.NoError(f.t, err)
	defer r.Body.Close()
	require.NoError(f.t, json.NewDecoder(r.Body).Decode(&h))
	return h
}

// expire lets the certificates of running nodes expire, and waits until the nodes have stopped
// serving players.
func (f *fleet) expire(names ...string) {
	f.t.Helper()
	cert, err := os.ReadFile(filepath.Join(f.Dir, "ca", "ca.pem"))
	require.NoError(f.t, err)
	key, err := os.ReadFile(filepath.Join(f.Dir, "ca", "ca.key"))
	require.NoError(f.t, err)
	ca, err := certs.LoadCA("mygame", cert, key)
	require.NoError(f.t, err)
	for _, name := range names {
		cert, key, err := ca.Issue(name, []string{"voter", "game"}, 30*time.Second) // the node must load it before then
		require.NoError(f.t, err)
		require.NoError(f.t, os.WriteFile(filepath.Join(f.Dir, "certs", name+".key"), key, 0o600))
		require.NoError(f.t, os.WriteFile(filepath.Join(f.Dir, "certs", name+".pem"), cert, 0o600))
	}
	for _, name := range names {
		require.Eventually(f.t, func() bool {
			h := f.healthOf(name)
			return time.Now().After(h.CertificateEnds) && !h.Ready && !h.Quorum && h.Lease == "fenced"
		}, patience, 200*time.Millisecond, "%s still serves", name)
		f.t.Log(name, "has stopped serving within", time.Since(f.healthOf(name).CertificateEnds))
	}
}

// requireOneCluster waits until all nodes are ready, and agree on the leader and the number of members.
func (f *fleet) requireOneCluster() {
	f.t.Helper()
	f.awaitVoters(allVoting)
	require.Eventually(f.t, func() bool {
		leader := f.healthOf("n1").Leader
		return !slices.ContainsFunc(f.Names, func(name string) bool {
			h := f.healthOf(name)
			return !h.Ready || h.Leader != leader || h.Members != len(f.Names)
		})
	}, patience, 200*time.Millisecond)
}

func TestExpiredCertificates(t *testing.T) {
	t.Parallel()
	f, players := startGame(t, "n1", "n2", "n3", "n4")
	f.Up("n4")
	f.refused("mygame voters add n4 -why test", "lacks the role voter")
	addr := f.healthOf("n1").Leader
	leader := f.Names[slices.IndexFunc(f.Names, func(name string) bool { return addr == f.Addr(name, proctest.NodePort) })]
	require.NotContains(t, f.Log(leader), "DO NOT USE IN PRODUCTION")

	f.expire(leader, "n4")
	t.Log("calls that the failover has failed:", players.settle())
	f.awaitQueue()
	require.Contains(t, f.Log(leader), "node certificate expired")
	f.follow("operate/certificates.md", "Renewing certificates")
	f.requireOneCluster()

	// When a CA expires, all its certificates do.
	f.expire(f.Names...)
	f.follow("operate/certificates.md", "Replacing the CA")
	f.requireOneCluster()
	t.Log("calls that failed without a quorum:", players.settle() != nil)
	f.awaitQueue()
}

func TestReplacingTheCA(t *testing.T) {
	t.Parallel()
	f := newFleet(t, "n1", "n2", "n3", "n4")
	// Each node has its own copy of the files, so nodes of two steps run together.
	install := func(name string) {
		f.run("cp -rT certs certs-" + name)
		f.signal(syscall.SIGTERM, name)
		require.NoError(t, f.Launch(name, "-certs", "certs-"+name))
	}
	f.follow("operate/certificates.md", "Creating certificates")
	f.run("cp -r certs leaked")
	for _, name := range f.Names {
		install(name)
	}
	require.NoError(t, f.Ready(f.Names...))
	f.awaitQueue()
	players := f.connect(6)

	steps := blocks(t, "operate/certificates.md", "Replacing the CA")
	require.Len(t, steps, 3)
	for _, step := range steps {
		f.run(step)
		for _, name := range f.Names {
			install(name)
			require.NoError(t, f.Ready(name))
			f.requireOneCluster()
		}
		require.NoError(t, players.settle())
		f.awaitQueue()
	}

	// The holder of an old certificate trusts both CAs, but the cluster refuses it.
	f.signal(syscall.SIGTERM, "n4")
	f.run("cat certs/ca.pem >> leaked/ca.pem")
	require.NoError(t, f.Launch("n4", "-certs", "leaked", "-join-timeout", "5s"))
	require.Error(t, f.Ready("n4"))
	require.Contains(t, f.Log("n1"), "unknown authority")
	require.NoError(t, players.settle())
	f.follow("operate/certificates.md", "Renewing certificates")
}
