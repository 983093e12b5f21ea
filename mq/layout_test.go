// SPDX-License-Identifier: MIT

package mq

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestLayout checks the placement of the servers while nodes join and leave. The notation shows each node's
// report: n1+ has the files of a single server, n1/2 has copied them to cluster 2, and (n1) is stopped or has not
// reported yet.
func TestLayout(t *testing.T) {
	for _, c := range []struct {
		name        string
		now         Layout
		nodes       string
		voters      string // as the running nodes know them
		hasMessages bool
		want        Layout
	}{
		{"nobody knows", Layout{}, "n1", "", false, Layout{}},
		{"new, by itself", Layout{}, "n1", "n1", false, Layout{Cluster: 1, Servers: []string{"n1"}}},
		{"new, of two", Layout{}, "n1 n2", "n1 n2", false, Layout{Cluster: 1, Servers: []string{"n1"}}},
		{"new, one is late", Layout{}, "n1 (n2) (n3)", "n1 n2 n3", false, Layout{Cluster: 1, Servers: []string{"n1", "n2", "n3"}}},
		{"a node by itself had letters, and one is late", Layout{Cluster: 3}, "n1 n2+ (n3)", "n1 n2 n3", true, Layout{Cluster: 3}},
		{"a node by itself had letters", Layout{Cluster: 3}, "n1 n2+ n3", "n1 n2 n3", true, Layout{Cluster: 4, Servers: []string{"n1", "n2", "n3"}, From: "n2"}},
		{"it stays by itself", Layout{}, "n1+", "n1", true, Layout{Cluster: 1, Servers: []string{"n1"}}},
		{"two are too few", Layout{Cluster: 1, Servers: []string{"n1"}}, "n1 n2", "n1 n2", true, Layout{Cluster: 1, Servers: []string{"n1"}}},
		{"one becomes three", Layout{Cluster: 1, Servers: []string{"n2"}}, "a1 n2+ n3 n4", "a1 n2 n3 n4", true, Layout{Cluster: 2, Servers: []string{"a1", "n2", "n3"}, From: "n2"}},
		{"not while it is away", Layout{Cluster: 1, Servers: []string{"n2"}}, "a1 (n2) n3 n4", "a1 n2 n3 n4", true, Layout{Cluster: 1, Servers: []string{"n2"}}},
		{"it copies", Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}, From: "n2"}, "n1 n2+ n3", "n1 n2 n3", true, Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}, From: "n2"}},
		{"it has copied", Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}, From: "n2"}, "n1 n2+/2 (n3)", "n1 n2 n3", true, Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}},
		{"it was lost before it had", Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}, From: "n2"}, "n1 (n2) n3", "n1 n3", true, Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}},
		{"one is away", Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}, "n1 (n2) n3 n4", "n1 n2 n3 n4", true, Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}},
		{"one is replaced", Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}, "n1 (n2) n3 n4", "n1 n3 n4", true, Layout{Cluster: 2, Servers: []string{"n1", "n3", "n4"}}},
		{"nobody is there to replace it", Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}, "n1 (n2) n3", "n1 n3", true, Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}},
		{"one is replaced while another is away", Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}, "n1 (n3) n4 n5", "n1 n3 n4 n5", true, Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}},
		{"two may return", Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}, "n1", "n1", true, Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}},
		{"two are replaced", Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}, "a1 n3 n4", "a1 n3 n4", true, Layout{Cluster: 3, Servers: []string{"n3"}}},
		{"all are lost", Layout{Cluster: 2, Servers: []string{"n1", "n2", "n3"}}, "n4", "n4", true, Layout{Cluster: 3, Servers: []string{"n4"}}},
		{"the only one is lost", Layout{Cluster: 1, Servers: []string{"n1"}}, "(n1) n2", "n2", true, Layout{Cluster: 2, Servers: []string{"n2"}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			list := &recentReports{reports: make(map[string]report)}
			for _, name := range strings.Fields(c.nodes) {
				if strings.HasPrefix(name, "(") {
					continue
				}
				name, copied, _ := strings.Cut(name, "/")
				r := report{Node: strings.TrimSuffix(name, "+"), Voters: strings.Fields(c.voters), Alone: strings.HasSuffix(name, "+")}
				if copied != "" {
					r.Copied = uint64(copied[0] - '0')
				}
				list.reports[r.Node], list.running = r, append(list.running, r.Node)
			}
			got := c.now.next(list, c.hasMessages)
			require.Equal(t, c.want, got)
			require.Equal(t, got, got.next(list, c.hasMessages), "it is settled")
		})
	}
	// A lagging voter does not know a new voter yet. That must not cause a replacement.
	now := Layout{Cluster: 2, Servers: []string{"n1", "n3", "n4"}}
	lags := &recentReports{running: []string{"n1", "n3", "n4"}, reports: map[string]report{"n3": {Node: "n3", Voters: []string{"n1", "n2", "n3"}}}}
	require.Equal(t, now, now.next(lags, true))
	for _, name := range lags.running {
		lags.reports[name] = report{Node: name, Voters: slices.Clone(lags.running)}
	}
	require.Equal(t, now, now.next(lags, true))
}
