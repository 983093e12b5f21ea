// SPDX-License-Identifier: MIT

// The choice of the nodes that run the queue's servers.
//
// Every node periodically sends a report to the main reader, which derives the
// next Layout from the recent reports and saves it before it responds. A queue
// has one server, or three if there are enough voters. Reports can be outdated,
// so a server is replaced only after every running voter has reported. If two
// of three servers are removed for good, the queue starts again with empty
// streams.

package mq

import (
	"slices"
	"strings"
)

// Layout lists the nodes that run the queue's servers. The reader decides it and stores it in its
// document, and the nodes query it. Applications do not need it.
type Layout struct {
	// Cluster numbers the successive groups of servers. The servers of one group
	// share their streams, and each group has its own folder.
	Cluster uint64 `troupe:"1"`
	// Servers are the names of the nodes that run a server: one voter, or three.
	Servers []string `troupe:"2"`
	// From is the node that ran the single server before the cluster grew. The three servers are not
	// used until that node has copied its streams to them.
	From string `troupe:"3"`
	// Used reports that a server may have streams. It is false only at a queue's first start, and is not stored.
	Used bool `troupe:"4" orm:"-"`
}

// maxServers is the number of servers in a cluster with enough voters. Three
// servers keep a majority if one is down.
const maxServers = 3

// report is the state that a node sends to the reader when it asks for the
// layout.
type report struct {
	Node string `troupe:"1"`
	// Voters has the names of the voters that the node knows. It is empty if the
	// node is not a voter, and so has no reliable list.
	Voters []string `troupe:"2"`
	// Alone is true if the node has the files of a single server.
	Alone bool `troupe:"3"`
	// Copied is the Layout.Cluster to which the node has copied those files.
	Copied uint64 `troupe:"4"`
}

// recentReports has the recent reports of the nodes.
type recentReports struct {
	reports map[string]report
	running []string // the voters among the cluster's members
}

// voters returns the union of the reported voters, sorted by name. A node that
// lags may report a removed voter, or lack a new one.
func (c *recentReports) voters() []string {
	var all []string
	for _, r := range c.reports {
		all = append(all, r.Voters...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// complete reports whether every running voter has reported, including the most
// up-to-date one.
func (c *recentReports) complete() bool {
	return len(c.running) > 0 && !slices.ContainsFunc(c.running, func(name string) bool { return len(c.reports[name].Voters) == 0 })
}

// canGrowFrom reports whether a single server can be copied to maxServers.
func (c *recentReports) canGrowFrom(single string) bool {
	enoughVoters := len(c.running) >= maxServers
	runsWithFiles := slices.Contains(c.running, single) && c.reports[single].Alone
	return enoughVoters && runsWithFiles
}

// next returns the layout that follows l, which is usually l itself. hasMessages is
// true if the queue has been in use, so that a node should have its files.
func (l Layout) next(c *recentReports, hasMessages bool) Layout {
	voters := c.voters()
	gone := func(name string) bool { return !slices.Contains(voters, name) }
	switch {
	case len(voters) == 0:
	case len(l.Servers) == 0:
		return l.first(c, voters, hasMessages)
	case l.From != "" && c.reports[l.From].Copied == l.Cluster:
		l.From = ""
	case !c.complete():
	case l.From != "":
		if gone(l.From) { // its files are lost with it
			l.From = ""
		}
	case len(l.Servers) == 1 && gone(l.Servers[0]):
		return Layout{Cluster: l.Cluster + 1, Servers: firstOf(voters)}
	case len(l.Servers) == 1 && c.canGrowFrom(l.Servers[0]):
		return Layout{Cluster: l.Cluster + 1, Servers: fill(l.Servers, c.running), From: l.Servers[0]}
	case len(l.Servers) == maxServers && slices.ContainsFunc(l.Servers, gone):
		return l.without(c, slices.DeleteFunc(slices.Clone(l.Servers), gone))
	}
	return l
}

// without returns the layout after some servers have stopped being voters. stay
// has the remaining servers.
//
// Two running servers can admit a third. One cannot, so the queue starts again
// with empty streams. It starts on a single server and then grows, because the
// survivor must leave the old group before a new one forms. Until three voters
// run, the survivor waits for the old servers, which may return after a
// recovery.
func (l Layout) without(c *recentReports, stay []string) Layout {
	running := slices.DeleteFunc(slices.Clone(stay), func(name string) bool { return !slices.Contains(c.running, name) })
	switch enough := len(c.running) >= maxServers; {
	case len(running) == maxServers-1 && enough:
		l.Servers = fill(stay, c.running)
	case len(stay) == 0, len(stay) == 1 && enough:
		return Layout{Cluster: l.Cluster + 1, Servers: append(running, c.running...)[:1]}
	}
	return l
}

// first returns the first layout of a cluster. If the queue was in use before,
// a former standalone node has its files. That can be any of the future
// servers, so all of them must report first.
func (l Layout) first(c *recentReports, voters []string, hasMessages bool) Layout {
	first := Layout{Cluster: l.Cluster + 1, Servers: firstOf(voters)}
	if !hasMessages {
		return first
	}
	for _, name := range first.Servers {
		switch r, told := c.reports[name]; {
		case !told:
			return l
		case r.Alone && len(first.Servers) > 1:
			first.From = name
		}
	}
	return first
}

// firstOf returns the voters that get a server in a new layout.
func firstOf(voters []string) []string {
	if len(voters) < maxServers {
		return voters[:1]
	}
	return voters[:maxServers]
}

// fill adds names of from to servers until there are maxServers, and returns
// them sorted.
func fill(servers, from []string) []string {
	all := slices.Clone(servers)
	for _, name := range from {
		if len(all) < maxServers && !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	slices.SortFunc(all, strings.Compare)
	return all
}
