// SPDX-License-Identifier: MIT

package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/admin"
)

// Finding is a problem that the console has detected, with its cause and remedy.
type Finding struct {
	// Rule names the rule that produced the finding. docs/reference/findings.md lists all rules.
	Rule string `json:"rule"`
	// Weight is the severity: 100 means that the cluster does not work, and 10 is a notice.
	Weight int `json:"weight"`
	// What is the headline. Why gives the details and the remedy.
	What Text `json:"what"`
	Why  Text `json:"why"`
	// Ref and Node name the affected actor and node, if any.
	Ref  string `json:"ref,omitempty"`
	Node string `json:"node,omitempty"`
	// ErrorID is set for a logged error, which an operator ends with "errors acknowledge".
	ErrorID string `json:"errorId,omitempty"`
}

// The limits from which on something is a finding.
const (
	waitLimit    = 100 * time.Millisecond
	stuckLimit   = 2 * time.Second
	unsavedLimit = 30 * time.Second
	slowSaving   = time.Second
	clockLimit   = 2 * time.Second
	slowDisk     = 300 * time.Millisecond // for a write
	certificate  = 7 * 24 * time.Hour
	goneFor      = time.Hour
	busyNode     = 0.9                   // of its processors
	slowWay      = 50 * time.Millisecond // and standsOut times that to the other nodes
	standsOut    = 4
	slower       = 2    // times, of two builds
	enoughSeen   = 100  // samples, to say so
	failedLeast  = 5    // activations of a kind in 5 minutes; fewer can be mistyped IDs
	churn        = 0.25 // actors that leave and come back, per second and active one
	churnLeast   = 600  // of them in 5 minutes
)

// rules look at a whole picture. None depends on another, or on the time of day but by At.
var rules = []func(c *Cluster) []Finding{
	supersededNodes,
	unableNodes,
	silentNodes, goneNodes, quorum, missingVoters, twoVoters, leases, failedStores, disks, certificates, stuckActors, slowActors, lateNodes, busyNodes,
	slowWays, unsaved, panics, drops, activations, restless, clocks, slowBuilds, builds, queueProblems, doubts, reported,
}

// Findings applies all rules to a snapshot and returns the problems, most severe first.
func Findings(c *Cluster) []Finding {
	found := []Finding{}
	for _, rule := range rules {
		found = append(found, rule(c)...)
	}
	slices.SortStableFunc(found, func(a, b Finding) int { return cmp.Compare(b.Weight, a.Weight) })
	return found
}

// each makes findings of nodes.
func each(c *Cluster, f func(n *Node) *Finding) (found []Finding) {
	for i := range c.Nodes {
		if one := f(&c.Nodes[i]); one != nil {
			one.Node = c.Nodes[i].Name
			found = append(found, *one)
		}
	}
	return found
}

// reported shows each finding of admin.Desk.Report once, however many nodes report it.
func reported(c *Cluster) (found []Finding) {
	shown := make(map[admin.Finding]bool)
	for i := range c.Nodes {
		for _, f := range c.Nodes[i].Reported {
			key := admin.Finding{Rule: f.Rule, What: f.What, Ref: f.Ref}
			if shown[key] {
				continue
			}
			shown[key] = true
			one := Finding{
				Rule: f.Rule, Weight: f.Weight, Node: c.Nodes[i].Name, ErrorID: f.ErrorID,
				What: Text{f.What, cmp.Or(f.WhatZh, f.What)}, Why: Text{f.Why, cmp.Or(f.WhyZh, f.Why)},
			}
			if !f.Ref.IsZero() {
				one.Ref = admin.FormatRef(f.Ref)
			}
			found = append(found, one)
		}
	}
	return found
}

// short writes a time that may be far below a millisecond.
func short(d time.Duration) string {
	if d < time.Millisecond {
		return fmt.Sprintf("%d µs", d.Microseconds())
	}
	return span(d)
}

func waiting(messages int) string {
	if messages == 1 {
		return "1 message is queued"
	}
	return fmt.Sprintf("%d messages are queued", messages)
}

func times(n int64) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

// span writes a duration as a person says it.
func span(d time.Duration) string {
	switch {
	case d < 0:
		return "0 s"
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < 10*time.Second:
		return fmt.Sprintf("%.1f s", d.Seconds())
	case d < 90*time.Second:
		return fmt.Sprintf("%.0f s", d.Seconds())
	case d < 90*time.Minute:
		return fmt.Sprintf("%.0f min", d.Minutes())
	case d < 48*time.Hour:
		return fmt.Sprintf("%.0f h", d.Hours())
	}
	return fmt.Sprintf("%.0f days", d.Hours()/24)
}

var inChinese = strings.NewReplacer(" ms", " 毫秒", " min", " 分钟", " days", " 天", " h", " 小时", " s", " 秒")

func spanZh(d time.Duration) string { return inChinese.Replace(span(d)) }
