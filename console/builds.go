// SPDX-License-Identifier: MIT

package console

import (
	"slices"
	"strings"
	"time"
)

// Build has the statistics of the last 5 minutes for the nodes that run one version of the
// program. All versions cover the same period, so they can be compared during a rolling upgrade.
type Build struct {
	Build string   `json:"build"`
	Nodes []string `json:"nodes"`
	// Started is the latest start time among the nodes.
	Started time.Time   `json:"started"`
	Kinds   []BuildKind `json:"kinds"`
}

// BuildKind has the statistics of one kind on the nodes of a Build. See Kind for Turn and Seen.
type BuildKind struct {
	Name  string        `json:"name"`
	Turns int64         `json:"turns"` // messages handled
	Turn  time.Duration `json:"turn"`  // mean time per message, in nanoseconds
	Seen  int64         `json:"seen"`
	// Failed counts panics, failed activations and messages that were dropped.
	Failed int64 `json:"failed"`
}

// compare puts the builds of the nodes side by side, the newest last; nil if all have the same.
func compare(nodes []Node) []Build {
	var builds []Build
	for _, n := range nodes {
		if n.Build == "" {
			continue
		}
		i := slices.IndexFunc(builds, func(b Build) bool { return b.Build == n.Build })
		if i < 0 {
			i = len(builds)
			builds = append(builds, Build{Build: n.Build})
		}
		builds[i].add(n)
	}
	if len(builds) < 2 {
		return nil
	}
	slices.SortStableFunc(builds, func(a, b Build) int { return a.Started.Compare(b.Started) })
	return builds
}

func (b *Build) add(n Node) {
	b.Nodes = append(b.Nodes, n.Name)
	if n.Started.After(b.Started) {
		b.Started = n.Started
	}
	for _, k := range n.Kinds {
		i := slices.IndexFunc(b.Kinds, func(have BuildKind) bool { return have.Name == k.Name })
		if i < 0 {
			i = len(b.Kinds)
			b.Kinds = append(b.Kinds, BuildKind{Name: k.Name})
		}
		sum := &b.Kinds[i]
		if turns := sum.Turns + k.Turns; turns > 0 {
			sum.Turn = time.Duration((float64(sum.Turn)*float64(sum.Turns) + float64(k.Turn)*float64(k.Turns)) / float64(turns))
		}
		sum.Turns += k.Turns
		sum.Seen += k.Seen
		for name, count := range k.Counts {
			if name == "panics" || name == "activation_errors" || strings.HasPrefix(name, "drop_") {
				sum.Failed += count
			}
		}
	}
}

// kind returns what a build did with a kind, nil if nothing.
func (b *Build) kind(name string) *BuildKind {
	for i := range b.Kinds {
		if b.Kinds[i].Name == name {
			return &b.Kinds[i]
		}
	}
	return nil
}
