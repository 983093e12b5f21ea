// SPDX-License-Identifier: MIT

package server

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
)

func TestChooseRole(t *testing.T) {
	first := metastore.ClusterID("game")
	// config parses "n1 n2 n3?", where n3 has no vote yet.
	config := func(text string) (list []metastore.Voter) {
		for name := range strings.FieldsSeq(text) {
			id, invited := strings.CutSuffix(name, "?")
			list = append(list, metastore.Voter{ID: id, Voting: !invited})
		}
		return list
	}
	voter := func(voters string, change ...func(*metastore.Report)) []metastore.Report {
		r := metastore.Report{Node: "n1", Addr: "a1", Cluster: first, Voters: config(voters), Unlisted: !strings.Contains(voters, "me")}
		for _, f := range change {
			f(&r)
		}
		return []metastore.Report{r}
	}
	leads := func(r *metastore.Report) { r.Leader, r.Applied = r.Addr, 9 }
	marked := func(r *metastore.Report) { r.Marked = true }
	recovered := func(r *metastore.Report) { r.Cluster = first.Successor() }
	oldVersion := func(r *metastore.Report) { r.Voters = nil }
	const initial, plain, named, excluded = "in -peers", "not in -peers", "in -voters", "in -peers, not in -voters"

	for name, c := range map[string]struct {
		flags, log string // log is the configuration in the node's own log
		reports    []metastore.Report
		want       string
	}{
		"first start":                        {initial, "", nil, "voter bootstrap alone"},
		"first start, after another voter":   {initial, "", voter("n1 n2 me"), "voter bootstrap alone"},
		"first start, after the election":    {initial, "", voter("n1 n2 me", leads), "voter bootstrap"},
		"a node without a vote":              {plain, "", voter("n1 n2 n3", leads), ""},
		"a new voter by -voters":             {named, "", voter("n1 n2", leads), "voter"},
		"a new voter by command":             {plain, "", voter("n1 n2 me?", leads), "voter"},
		"a new voter, during an election":    {plain, "", voter("n1 n2 me?"), "voter alone"},
		"an added voter restarts":            {plain, "n1 n2 me", voter("n1 n2 me", leads, marked), "voter"},
		"an added voter restarts first":      {plain, "n1 n2 me", nil, "voter"},
		"another voter lags behind":          {plain, "n1 n2 me", voter("n1 n2"), "voter"},
		"an added voter, with an old leader": {plain, "n1 n2 me", voter("n1 n2 me", leads, oldVersion), "voter"},
		"a typo in -voters":                  {excluded, "n1 n2 me", voter("n1 n2 me", leads, marked), "voter"},
		"a typo in -voters, first to start":  {excluded, "n1 n2 me", nil, "voter"},
		"removed":                            {initial, "n1 n2 me", voter("n1 n2 n4", leads, marked), "discard"},
		"removed, but still in -voters":      {named, "", voter("n1 n2 n4", leads, marked), ""},
		"removed, before the election":       {initial, "", voter("n1 n2 n4"), ""},
		"removed, and not in -voters":        {excluded, "n1 n2 me", voter("n1 n2 n4"), ""},
		"unknown to a cluster of this name":  {initial, "n1 n2 me", voter("n7 n8", leads), ""},
		"replaced by itself":                 {initial, "n1 n2 me", voter("n1 n2 me?", leads, marked), "voter discard"},
		"a survivor of the old generation":   {initial, "n1 n2 me", append(voter("n1 n2 me"), voter("n1 me?", leads, recovered)...), "voter discard"},
		"not part of the new generation":     {plain, "n1 n2 me", voter("n1", leads, recovered), "discard"},
		"the recovered voter is starting":    {initial, "", voter("n1 me?", recovered), "voter"},
	} {
		e := evidence{cluster: "game", node: "me", reports: c.reports, hasLog: c.log != ""}
		e.byFlags = role{voter: c.flags == initial || c.flags == named, bootstrap: c.flags == initial}
		e.inPeers, e.excluded = c.flags == initial || c.flags == excluded, c.flags == excluded
		if e.hasLog {
			e.dir = metastore.Directory{Node: "me", Cluster: first, Voters: config(c.log)}
		}
		r := chooseRole(&e)
		var got []string
		for i, on := range []bool{r.voter, r.bootstrap, r.discard, r.alone} {
			if on {
				got = append(got, []string{"voter", "bootstrap", "discard", "alone"}[i])
			}
		}
		require.Equal(t, c.want, strings.Join(got, " "), name)
	}
}

// The leader has responded to the check of the database, but not to the survey for the role.
func TestRoleWhenLeaderRespondsOnce(t *testing.T) {
	first := metastore.ClusterID("game")
	for _, recovered := range []bool{true, false} {
		leader := metastore.Report{Node: "n1", Addr: "a1", Leader: "a1", Cluster: first, Voters: []metastore.Voter{{ID: "me"}}}
		if recovered {
			leader.Cluster = first.Successor()
		}
		s := &Server{ownerReports: []metastore.Report{leader}}
		s.cfg.Node = troupe.Config{Name: "me", Cluster: &troupe.ClusterConfig{Name: "game", Dev: true}}
		e := evidence{cluster: "game", node: "me", hasLog: true, dir: metastore.Directory{LogEnd: metastore.LogEnd{Node: "me"}, Cluster: first}}
		chosen, err := s.awaitRole(t.Context(), &e)
		require.NoError(t, err)
		require.Equal(t, recovered, chosen.discard, "an earlier response counts only against a superseded log")
	}
}
