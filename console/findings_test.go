// SPDX-License-Identifier: MIT

package console

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

var evening = time.Date(2026, 12, 18, 22, 48, 20, 0, time.UTC)

// healthy is a cluster in which nothing is wrong, however busy it is.
func healthy() *Cluster {
	c := &Cluster{At: evening}
	for _, name := range []string{"n1", "n2", "n3"} {
		c.Nodes = append(c.Nodes, Node{
			Name: name, At: evening.Add(400 * time.Millisecond), Build: "7c1e09a", CPU: 0.7, Processors: 8,
			Health: troupe.Health{Node: name, Ready: true, State: "running", Lease: "live", Quorum: true, Disk: "ok", CertificateEnds: evening.AddDate(0, 7, 0)},
			Kinds: []Kind{
				{Name: "player", Active: 1500, Rate: 5000, Counts: map[string]int64{"activations": 700, "deactivations": 650, "timers": 10_000}},
				{Name: "zone", Active: 8, Rate: 7000},
			},
			Busy: []Busy{
				{Share: 0.97, Queued: 3, Actor: "zone/3", Wait: 3 * time.Millisecond},
				{Share: 0.3, For: 5 * time.Second, Actor: "zone/4"},
			},
			Saving: &Saving{Pending: 300, Oldest: time.Second, Slow: 50 * time.Millisecond},
		})
	}
	return c
}

// TestQueueProblem: a fault that several nodes report is one finding, with its remedy.
func TestQueueProblem(t *testing.T) {
	c := healthy()
	for i := range c.Nodes {
		c.Nodes[i].Queue = []QueueProblem{{What: "queue full", Cause: "maximum bytes exceeded", Remedy: "raise MaxBytes"}}
	}
	found := Findings(c)
	require.Len(t, found, 1)
	require.Contains(t, fmt.Sprint(found[0].What, found[0].Why), "Remedy: raise MaxBytes.")
}

func TestHealthyHasNoFindings(t *testing.T) {
	require.Empty(t, Findings(healthy()))
	require.Empty(t, Findings(&Cluster{At: evening}))
	alone := healthy()
	alone.Nodes = alone.Nodes[:1]
	alone.Nodes[0].Health = troupe.Health{Node: "n1", Ready: true, State: "running", Quorum: true, Members: 1}
	alone.Nodes[0].Saving = nil
	require.Empty(t, Findings(alone), "a node by itself")
}

// TestRules breaks one thing at a time: it is the headline, and nothing else is said.
func TestRules(t *testing.T) {
	count := func(name string, n int64) func(*Cluster) {
		return func(c *Cluster) {
			c.Nodes[1].Kinds[1].Counts, c.Nodes[1].Kinds[1].Lately = map[string]int64{name: n}, []string{name}
		}
	}
	voters := func(more ...troupe.VoterStatus) func(*Cluster) {
		q := troupe.Quorum{Voters: []troupe.VoterStatus{{Name: "n1", State: troupe.VoterVoting, Counts: true}, {Name: "n2", State: troupe.VoterVoting, Counts: true}}}
		for _, v := range more {
			v.Name = "n4"
			q.Voters = append(q.Voters, v)
		}
		return func(c *Cluster) { c.Quorum = quorumOf(q, nil) }
	}
	for _, test := range []struct {
		rule, says string
		breaks     func(c *Cluster)
	}{
		{"silent", "n4 is not responding", func(c *Cluster) { c.Silent = []Silence{{Node: "n4", Why: "timeout"}} }},
		{"gone", "n4 has been down for 4 min", func(c *Cluster) {
			gone := func(node string, minutes int) Event {
				return Event{At: evening.Add(-time.Duration(minutes) * time.Minute), Node: node, Gone: true}
			}
			left := gone("n5", 2) // in good order, after it had come back
			left.Gone = false
			c.Events = []Event{gone("n1", 1), left, gone("n4", 4), gone("n4", 5), gone("n5", 6)}
		}},
		{"quorum", "Quorum lost", func(c *Cluster) {
			for i := range c.Nodes {
				c.Nodes[i].Health.Quorum, c.Nodes[i].Health.Lease = false, "hold"
			}
		}},
		{"leader", "electing a leader", func(c *Cluster) {
			for i := range c.Nodes {
				c.Nodes[i].Voter, c.Nodes[i].Health.Quorum = true, i == 2
			}
		}},
		{"quorum", "Quorum lost", func(c *Cluster) {
			for i := range c.Nodes {
				c.Nodes[i].Voter, c.Nodes[i].Health.Quorum, c.Nodes[i].Without = true, false, 6*time.Second
			}
		}},
		{"quorum", "unreachable from n2", func(c *Cluster) {
			c.Nodes[0].Voter, c.Nodes[1].Health.Quorum, c.Nodes[1].Without = true, false, 6*time.Second
		}},
		{"gone", "Voter n4 is down", voters(troupe.VoterStatus{State: troupe.VoterDown, Counts: true})},
		{"gone", "Voter n4 has been down for 3 days", func(c *Cluster) {
			voters(troupe.VoterStatus{State: troupe.VoterDown, Counts: true, Since: evening.AddDate(0, 0, -3)})(c)
			c.Silent = []Silence{{Node: "n4", Why: "timeout", Voter: true}}
		}},
		{"voter", "n4 runs, but does not vote", voters(troupe.VoterStatus{State: troupe.VoterNotVoting, Counts: true})},
		{"voter", "n4 is joining", voters(troupe.VoterStatus{State: troupe.VoterJoining})},
		{"voter", "n4 has not started", voters(troupe.VoterStatus{State: troupe.VoterDown})},
		{"spare", "only two voters", voters()},
		{"lease", "n2 has lost its lease", func(c *Cluster) { c.Nodes[1].Health.Lease = "fenced" }},
		{"lease", "n2 is waiting for its lease", func(c *Cluster) { c.Nodes[1].Health.Lease = "hold" }},
		{"store", "failed permanently", func(c *Cluster) { c.Nodes[1].Health.Error = "input/output error" }},
		{"unable", "is unable to serve players", func(c *Cluster) { c.Nodes[1].Health.Unable = "no queue" }},
		{"superseded", "another cluster or server owns its database", func(c *Cluster) { c.Nodes[1].Health.Superseded = "generation 2" }},
		{"disk", "is full", func(c *Cluster) { c.Nodes[0].Health.Disk, c.Nodes[0].Health.DiskFree = "full", 9<<20 }},
		{"disk", "disk write on n1 took 2.5 s", func(c *Cluster) { c.Nodes[0].Health.DiskWrite = 2500 * time.Millisecond }},
		{"disk", "nearly full", func(c *Cluster) { c.Nodes[0].Health.Disk = "low" }},
		{"certificate", "expires in 3 days", func(c *Cluster) { c.Nodes[0].Health.CertificateEnds = evening.Add(74 * time.Hour) }},
		{"certificate", "of n1 has expired", func(c *Cluster) { c.Nodes[0].Health.CertificateEnds = evening.Add(-time.Hour) }},
		{"route", "n2 has no connection to n3", func(c *Cluster) { c.Nodes[1].Health.NoRouteTo = "n3" }},
		{"stuck", "zone/4 is stuck", func(c *Cluster) {
			c.Nodes[2].Busy[1] = Busy{Share: 1, For: 38 * time.Second, Queued: 9, Actor: "zone/4", Stuck: true}
		}},
		{"wait", "Messages to zone/3 wait 400 ms", func(c *Cluster) { c.Nodes[2].Busy[0].Wait = 400 * time.Millisecond }},
		{"late", "n1 is overloaded", func(c *Cluster) { c.Nodes[0].Health.Line = 2 * time.Second }},
		{"way", "n2 takes 90 ms to respond", func(c *Cluster) { c.Nodes[1].Way = 90 * time.Millisecond }},
		{"slower", "zone is 14 times slower in version 9ab2e11", func(c *Cluster) {
			kind := func(turn time.Duration) []BuildKind {
				return []BuildKind{{Name: "zone", Turns: 5000, Turn: turn, Seen: 300}}
			}
			c.Builds = []Build{{Build: "7c1e09a", Kinds: kind(3 * time.Millisecond)}, {Build: "9ab2e11", Kinds: kind(41 * time.Millisecond)}}
		}},
		{"cpu", "CPU usage on n3", func(c *Cluster) { c.Nodes[2].CPU = 0.97 }},
		{"database", "n1 has been unable to save for 4 min", func(c *Cluster) { c.Nodes[0].Saving.Since = evening.Add(-4 * time.Minute) }},
		{"doubt", "player/7 has been in doubt about a transaction for 12 s", func(c *Cluster) {
			c.Nodes[0].InDoubt = summarizeDoubts([]troupe.InDoubt{
				{Actor: troupe.ID("player", 7), Since: evening.Add(-12 * time.Second)},
				{Actor: troupe.ID("player", 8), Since: evening.Add(-3 * time.Second)},
			}, evening)
			c.Nodes[1].InDoubt = summarizeDoubts([]troupe.InDoubt{{Actor: troupe.ID("player", 9), Since: evening.Add(-time.Second)}}, evening)
			c.Nodes[2].InDoubt = summarizeDoubts(nil, evening)
		}},
		{"refused", "cannot be saved", func(c *Cluster) { c.Nodes[0].Saving.Refused = 1 }},
		{"unsaved", "unsaved for 4 min", func(c *Cluster) { c.Nodes[0].Saving.Oldest = 4 * time.Minute }},
		{"database", "is slow", func(c *Cluster) { c.Nodes[0].Saving.Slow = 3 * time.Second }},
		{"panics", "zone panicked 2 times", count("panics", 2)},
		{"full", "Mailboxes of zone are full", count("drop_full", 12)},
		{"full", "Mailboxes of zone are full", count("drop_oldest", 12)},
		{"expired", "Calls to zone time out", count("drop_expired", 12)},
		{"poison", "zone cannot handle", count("drop_poison", 1)},
		{"activation", "Activations of zone fail", count("activation_errors", 5)},
		{"restless", "Actors of zone are repeatedly", func(c *Cluster) {
			c.Nodes[0].Kinds[1].Counts = map[string]int64{"activations": 9000, "deactivations": 9000, "passivations": 9000}
		}},
		{"clock", "clock of n1 is off by 60 min", func(c *Cluster) { c.Nodes[0].At = evening.Add(-time.Hour) }},
		{"clock", "clock of n2 is off by 60 min", func(c *Cluster) { // n2 serves the page
			c.At, c.Nodes[1].At = evening.Add(time.Hour), evening.Add(time.Hour)
		}},
		{"builds", "2 versions", func(c *Cluster) { c.Nodes[0].Build = "9ab2e11" }},
	} {
		t.Run(test.rule+" "+test.says, func(t *testing.T) {
			c := healthy()
			test.breaks(c)
			found := Findings(c)
			require.Len(t, found, 1, "%+v", found)
			f := found[0]
			require.Equal(t, test.rule, f.Rule)
			require.Contains(t, f.What.En, test.says)
			for _, text := range []string{f.What.En, f.What.Zh, f.Why.En, f.Why.Zh} {
				require.NotEmpty(t, text)
				require.NotContains(t, text, "%!", "a mistake in a format")
			}
			require.True(t, strings.HasSuffix(f.What.En, "."))
		})
	}
}

func TestOutageIsNoReasonToRaiseIdleAfter(t *testing.T) {
	c := healthy()
	c.Nodes[0].Kinds[1].Counts = map[string]int64{"activations": 9000, "deactivations": 9000}
	require.Empty(t, Findings(c))
}

func TestReplacedNodes(t *testing.T) {
	// Each story has one event per 2 s: +joined, -crashed, ~left. Names with v are of removed voters.
	for story, want := range map[string]string{
		"-a":                "a",
		"-a +a":             "",
		"-a -b +x +y":       "",
		"-a -b +x":          "b",
		"+x -a":             "",
		"+x ~y ~z -a":       "a",
		"-a ~b +b":          "a",
		"-a +x -x":          "x",
		"-a +x ~y ~z -b +a": "b",
		"-v1":               "",
		"-a -v1 +v2":        "a",
		"-a -b -c +x +y +z": "",
	} {
		c := healthy()
		for i, step := range strings.Fields(story) {
			e := Event{At: evening.Add(time.Duration(i-60) * 2 * time.Second), Node: step[1:], Joined: step[0] == '+', Gone: step[0] == '-', Voter: step[1] == 'v'}
			c.Events = append([]Event{e}, c.Events...)
		}
		var down []string
		for _, f := range Findings(c) {
			down = append(down, f.Node)
		}
		require.Equal(t, want, strings.Join(down, " "), story)
	}
}

// TestDatabaseByTheClockOfTheNode: it says how long, whatever its clock is.
func TestDatabaseByTheClockOfTheNode(t *testing.T) {
	c := healthy()
	c.Nodes[0].At = evening.Add(time.Hour)
	c.Nodes[0].Saving.Since = c.Nodes[0].At.Add(-4 * time.Minute)
	require.Equal(t, "n1 has been unable to save for 4 min.", Findings(c)[0].What.En)
}

// TestCompare: the nodes of a build count together, by how much each has done.
func TestCompare(t *testing.T) {
	require.Nil(t, compare(healthy().Nodes), "one build")
	nodes := healthy().Nodes
	for i, k := range []Kind{{Turns: 100, Turn: 4, Seen: 7}, {Turns: 300, Turn: 8, Seen: 9}, {Turns: 50, Turn: 40, Seen: 3, Counts: map[string]int64{"panics": 1, "drop_full": 2, "timers": 9}}} {
		k.Name = "zone"
		nodes[i].Kinds = []Kind{k}
		nodes[i].Started = evening.Add(time.Duration(-i) * time.Hour)
	}
	nodes[2].Build = "old"
	builds := compare(nodes)
	require.Len(t, builds, 2)
	require.Equal(t, Build{Build: "old", Nodes: []string{"n3"}, Started: evening.Add(-2 * time.Hour), Kinds: []BuildKind{{"zone", 50, 40, 3, 3}}}, builds[0])
	require.Equal(t, []BuildKind{{"zone", 400, 7, 16, 0}}, builds[1].Kinds)
}

// TestLetters: a storm of dead letters takes little room, and what is an hour old is forgotten.
func TestLetters(t *testing.T) {
	l := &letters{node: "n1", groups: make(map[letterKey]*Failure)}
	letter := troupe.DeadLetter{To: troupe.ID("player", 1), Method: "Move", Reason: troupe.ErrTimeout}
	l.add(letter, false, time.Now().Add(-2*time.Hour))
	for i := range 1000 {
		letter.Method = fmt.Sprint("M", i)
		l.add(letter, false, time.Now().Add(time.Duration(i-2000)*time.Millisecond))
		letter.To.ID++
		l.add(letter, true, time.Now())
	}
	require.Len(t, l.groups, lettersKept)
	told, err := l.answer(t.Context(), admin.Question{})
	require.NoError(t, err)
	all := told.([]Failure)
	require.Len(t, all, rowsShown)
	require.Equal(t, 1, all[0].Calls)
	require.Equal(t, 1, all[0].Letters)
	require.Equal(t, "M999", all[0].Method)
}

func TestWorstFirst(t *testing.T) {
	c := healthy()
	c.Nodes[0].Build = "9ab2e11"
	c.Nodes[1].CPU = 1
	c.Silent = []Silence{{Node: "n4", Why: "timeout"}}
	var rules []string
	for _, f := range Findings(c) {
		rules = append(rules, f.Rule)
	}
	require.Equal(t, []string{"silent", "cpu", "builds"}, rules)
}

// TestPast: what does not grow any more comes after what is wrong now.
func TestPast(t *testing.T) {
	c := healthy()
	c.Nodes[0].Kinds[1].Counts = map[string]int64{"panics": 4}
	c.Nodes[1].CPU = 1
	require.Equal(t, "cpu", Findings(c)[0].Rule)
	c.Nodes[0].Kinds[1].Lately = []string{"panics"}
	require.Equal(t, "panics", Findings(c)[0].Rule)
}

func TestConditionEndsWithRecovery(t *testing.T) {
	c := healthy()
	c.Nodes[0].Kinds[1].Counts = map[string]int64{"drop_expired": 4, "drop_full": 4, "activation_errors": 40}
	require.Empty(t, Findings(c))
}

func TestOneFailedActivationIsNoFinding(t *testing.T) {
	c := healthy()
	c.Nodes[0].Kinds[1].Counts, c.Nodes[0].Kinds[1].Lately = map[string]int64{"activation_errors": 1}, []string{"activation_errors"}
	require.Empty(t, Findings(c))
}

func TestSilentVoterIsNotSpare(t *testing.T) {
	var q troupe.Quorum
	for _, name := range []string{"n1", "n2", "n3"} {
		q.Voters = append(q.Voters, troupe.VoterStatus{Name: name, State: troupe.VoterVoting, Counts: true})
	}
	require.Equal(t, 1, quorumOf(q, []Silence{{Node: "n4"}}).Spare)
	require.Zero(t, quorumOf(q, []Silence{{Node: "n1"}}).Spare)
	require.Zero(t, quorumOf(q, []Silence{{Node: "n1"}, {Node: "n2"}}).Spare, "a failed query does not prove that the quorum is lost")
}

func TestMergeObservations(t *testing.T) {
	at := func(seconds int, session uint64, c change) observation {
		return observation{At: evening.Add(time.Duration(seconds) * time.Second), Session: session, Change: c}
	}
	graceful := at(9, 1, ended)
	graceful.Graceful = true
	a := []observation{at(1, 1, elected), at(3, 2, elected), at(5, 1, elected), at(8, 1, ended)}
	b := []observation{at(2, 1, elected), at(4, 2, elected), graceful}
	want := slices.Clone(a)
	want[3].Graceful = true
	require.Equal(t, want, mergeObservations(a, b))
	require.Equal(t, want, mergeObservations(b, want))
}

func TestSpan(t *testing.T) {
	for d, want := range map[time.Duration][2]string{
		-time.Second: {"0 s", "0 秒"}, 3 * time.Millisecond: {"3 ms", "3 毫秒"}, 400 * time.Millisecond: {"400 ms", "400 毫秒"},
		5 * time.Second: {"5.0 s", "5.0 秒"}, 38 * time.Second: {"38 s", "38 秒"}, 4 * time.Minute: {"4 min", "4 分钟"},
		3 * time.Hour: {"3 h", "3 小时"}, 74 * time.Hour: {"3 days", "3 天"},
	} {
		require.Equal(t, want, [2]string{span(d), spanZh(d)})
	}
}

func TestTimeoutsOfInternalKindsAreNoFindings(t *testing.T) {
	c := healthy()
	c.Nodes[0].Kinds = append(c.Nodes[0].Kinds, Kind{Name: "mq", Counts: map[string]int64{"drop_expired": 3}, Lately: []string{"drop_expired"}})
	require.Len(t, Findings(c), 1)
	c.Nodes[0].Kinds[2].Internal = true
	require.Empty(t, Findings(c))
}
