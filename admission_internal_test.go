// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/internal/metastore"
	"github.com/troupe-go/troupe/internal/metastore/core"
)

// TestAuthorizeMember: only voters change the voters, and add only themselves.
func TestAuthorizeMember(t *testing.T) {
	voter := metastore.Peer{Node: "n1", Roles: []string{"game", "voter"}}
	worker := metastore.Peer{Node: "n2", Roles: []string{"game"}}
	for _, test := range []struct {
		name string
		from metastore.Peer
		add  bool
		id   string
		ok   bool
	}{
		{"a voter joins", voter, true, "n1", true},
		{"a voter brings another", voter, true, "n2", false},
		{"a voter removes a dead one", voter, false, "n3", true},
		{"a worker joins", worker, true, "n2", false},
		{"a worker brings itself in as another", worker, true, "n1", false},
		{"a worker removes a voter", worker, false, "n1", false},
		{"nobody joins", metastore.Peer{}, true, "", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			err := authorizeMember(test.from, test.add, test.id)
			if test.ok {
				require.NoError(t, err)
			} else {
				require.ErrorIs(t, err, errForbidden)
			}
		})
	}
}

// TestAuthorizeInfo: a session says of its node what the certificate grants.
func TestAuthorizeInfo(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	require.NoError(t, n.Register(Virtual[probe]("probe"), Virtual[probe]("gm", Role("gm"))))
	cl := &cluster{node: n}
	worker := metastore.Peer{Node: "n2", Roles: []string{"game"}}
	for _, test := range []struct {
		name string
		info core.Info
		ok   bool
	}{
		{"nothing", core.Info{}, true},
		{"own role and kinds", core.Info{Roles: []string{"game"}, Kinds: []string{"probe", "unknown here"}}, true},
		{"another role", core.Info{Roles: []string{"game", "gm"}}, false},
		{"a voter", core.Info{Voter: true}, false},
		{"a kind for another role", core.Info{Roles: []string{"game"}, Kinds: []string{"probe", "gm"}}, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			err := cl.authorizeInfo(worker, test.info)
			if test.ok {
				require.NoError(t, err)
			} else {
				require.ErrorIs(t, err, errForbidden)
			}
		})
	}
}

// TestAuthorizeClaim: nobody owns what it may not host.
func TestAuthorizeClaim(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	require.NoError(t, n.Register(Virtual[probe]("probe"), Virtual[probe]("gm", Role("gm")), Virtual[probe]("lobby", Role("gate"))))
	cl := &cluster{node: n}
	for role, may := range map[string]map[string]bool{
		"game": {"probe": true, "gm": false, "lobby": false, "unknown here": true},
		"gate": {"probe": false, "gm": false, "lobby": true, "unknown here": true},
	} {
		for kind, ok := range may {
			err := cl.authorizeClaim(metastore.Peer{Node: "n2", Roles: []string{role}}, kind)
			require.Equal(t, ok, err == nil, "%s claims %s: %v", role, kind, err)
		}
	}
}

// TestAuthorizeKey: each key has one writer.
func TestAuthorizeKey(t *testing.T) {
	for _, test := range []struct {
		role, key string
		ok        bool
	}{
		{"gate", "topic/n2/gate.x/n1", true},
		{"gate", "topic/n1/gate.x", false},
		{"game", "unsaved/n2", true},
		{"game", "unsaved/n1", false},
		{"game", "shards/n2/shop", true},
		{"game", "saves/n2/n1", true},
		{"game", "saves/n1/n2", false},
		{"game", "log/n2", false},
		{"voter", "log/n2", true},
		{"voter", "log/n1", false},
		{"game", "voter/n2", false},
		{"voter", "voter/n2", true},
		{"voter", "voter/n1", false},
		{"voter", "n2", false},
		{"voter", "", false},
	} {
		err := authorizeKey(metastore.Peer{Node: "n2", Roles: []string{test.role}}, test.key)
		require.Equal(t, test.ok, err == nil, "%s writes %q: %v", test.role, test.key, err)
	}
}

// TestFenceKnowsWhoSpokeHere: what an activation sends to actors on its own node
// passes no check. Nothing of an earlier one, whose node still lives, may be
// heard after it.
func TestFenceKnowsWhoSpokeHere(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	require.NoError(t, n.Register(Virtual[probe]("probe")))
	require.NoError(t, n.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, n.Stop(context.Background())) })
	k, ref, cl := n.kindOf("probe"), ID("probe", 1), &cluster{node: n}
	c, err := k.resolve(ref)
	require.NoError(t, err)
	before := c.kind.node.cluster
	n.cluster = cl
	defer func() { n.cluster = before }()

	c.epoch.Store(5)
	require.NoError(t, cl.fences.pass(cl, k, ref, 4, true), "it has not sent anything yet")
	c.stamp()
	require.ErrorIs(t, cl.fences.pass(cl, k, ref, 4, true), ErrFenced)
	require.NoError(t, cl.fences.pass(cl, k, ref, 5, true))
	require.NoError(t, cl.fences.pass(cl, k, ref, 6, true), "a later one")
	require.ErrorIs(t, cl.fences.pass(cl, k, ref, 5, true), ErrFenced)
	c.stamp()
	require.NoError(t, cl.fences.pass(cl, k, ref, 6, true), "the first message counts, not each")
}
