// SPDX-License-Identifier: MIT

package mq

import (
	"slices"
	"strings"
)

// Layout lists the nodes that run the queue's servers. The reader decides it and stores it in its
// document, and the nodes query it. Applications do not need it.
type Layout struct {
	// Cluster counts the sets of servers that have the same streams. Each has a folder of its own.
	Cluster uint64 `troupe:"1"`
	// Servers are the names of the nodes that run a server: one voter, or three.
	Servers []string `troupe:"2"`
	// From is the node that ran the single server before the cluster grew. The three servers are not
	// used until that node has copied its streams to them.
	From string `troupe:"3"`
	// Used reports that a server may have streams. It is false only at a queue's first start, and is not stored.
	Used bool `troupe:"4" orm:"-"`
}

// maxServers is how many voters have a server if there are so many: an odd number, so that one
// may be away.
const maxServers = 3

// report is what a node says of itself when it asks where the servers are.
type report struct {
	Node string `troupe:"1"`
	// Voters are those that it knows, by name. None: it is no voter, and knows nothing for sure.
	Voters []string `troupe:"2"`
	// Alone: it has the files of an only server.
	Alone bool `troupe:"3"`
	// Copied is the cluster to which it has copied those.
	Copied uint64 `troupe:"4"`
	// KnowsParked: its version reads the parked stream.
	KnowsParked bool `troupe:"5"`
	// KnowsPartitions: its version sends to partitions, and receives from them.
	KnowsPartitions bool `troupe:"6"`
}

// census is what the reader has heard lately.
type census struct {
	reports map[string]report
	running []string // the voters among the cluster's members
}

// voters returns all that some voter knows, ordered by name. One that lags may know old ones,
// or lack a new one.
func (c *census) voters() []string {
	var all []string
	for _, r := range c.reports {
		all = append(all, r.Voters...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// complete reports whether all voters that run have told, and so the one that knows best.
func (c *census) complete() bool {
	return len(c.running) > 0 && !slices.ContainsFunc(c.running, func(name string) bool { return len(c.reports[name].Voters) == 0 })
}

// next returns the layout that is to follow, which is l itself most of the time. letters says
// whether there were any, in files that somebody should have.
func (l Layout) next(c *census, letters bool) Layout {
	voters := c.voters()
	gone := func(name string) bool { return !slices.Contains(voters, name) }
	switch {
	case len(voters) == 0:
	case len(l.Servers) == 0:
		return l.first(c, voters, letters)
	case l.From != "" && c.reports[l.From].Copied == l.Cluster:
		l.From = ""
	case !c.complete():
	case l.From != "":
		if gone(l.From) { // and what it had with it
			l.From = ""
		}
	case len(l.Servers) == 1 && gone(l.Servers[0]):
		return Layout{Cluster: l.Cluster + 1, Servers: firstOf(voters)}
	case len(l.Servers) == 1 && len(c.running) >= maxServers && slices.Contains(c.running, l.Servers[0]) && c.reports[l.Servers[0]].Alone:
		return Layout{Cluster: l.Cluster + 1, Servers: fill(l.Servers, c.running), From: l.Servers[0]}
	case len(l.Servers) == maxServers && slices.ContainsFunc(l.Servers, gone):
		return l.without(c, slices.DeleteFunc(slices.Clone(l.Servers), gone))
	}
	return l
}

// without is the layout after servers have ceased to be voters; the others stay. Two running servers
// can admit a third. One cannot, so the queue begins again with empty streams. It begins on a single
// server and then grows, because the survivor must leave the old servers' group before a new one forms.
// Until three voters run, the survivor waits for the old servers: they may return after a recovery.
func (l Layout) without(c *census, stay []string) Layout {
	running := slices.DeleteFunc(slices.Clone(stay), func(name string) bool { return !slices.Contains(c.running, name) })
	switch enough := len(c.running) >= maxServers; {
	case len(running) == maxServers-1 && enough:
		l.Servers = fill(stay, c.running)
	case len(stay) == 0, len(stay) == 1 && enough:
		return Layout{Cluster: l.Cluster + 1, Servers: append(running, c.running...)[:1]}
	}
	return l
}

// first is the layout of a new cluster. If the nodes had letters before, one by itself has them,
// and it may be any of those that are to have a server: all of them have to tell.
func (l Layout) first(c *census, voters []string, letters bool) Layout {
	first := Layout{Cluster: l.Cluster + 1, Servers: firstOf(voters)}
	if !letters {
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

// firstOf returns the voters that have a server at first.
func firstOf(voters []string) []string {
	if len(voters) < maxServers {
		return voters[:1]
	}
	return voters[:maxServers]
}

// fill adds names from a list until there are enough, and returns them in order.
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
