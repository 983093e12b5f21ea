// SPDX-License-Identifier: MIT

// Findings about the voters and the quorum.

package console

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// quorumOf returns nil for a standalone node.
func quorumOf(q troupe.Quorum, silent []Silence) *Quorum {
	if len(q.Voters) == 0 {
		return nil
	}
	spare := q.Spare()
	for _, v := range q.Voters {
		isSilent := slices.ContainsFunc(silent, func(s Silence) bool { return s.Node == v.Name })
		if isSilent && v.State == troupe.VoterVoting && spare > 0 {
			spare--
		}
	}
	return &Quorum{Voters: q.Voters, Voting: q.Voting(), Needed: q.Needed(), Spare: spare}
}

// election is how long the voters may take to choose a leader when theirs is gone.
const election = 5 * time.Second

// majorityResponds reports whether enough voters vote and have answered the console's query.
func majorityResponds(c *Cluster) bool {
	responding, silent := 0, 0
	for _, n := range c.Nodes {
		if n.Voter {
			responding++
		}
	}
	for _, s := range c.Silent {
		if s.Voter {
			silent++
		}
	}
	if c.Quorum != nil {
		return responding >= c.Quorum.Needed
	}
	return responding > silent
}

func quorum(c *Cluster) []Finding {
	var without []string
	var longest time.Duration
	for _, n := range c.Nodes {
		if !n.Health.Quorum {
			without = append(without, n.Name)
			longest = max(longest, n.Without)
		}
	}
	names := strings.Join(without, ", ")
	switch {
	case longest >= election && len(without) < len(c.Nodes):
		return []Finding{{
			Rule: "quorum", Weight: 96, Node: without[0],
			What: Text{"The voters are unreachable from " + names + ".", names + " 无法联系到投票节点。"},
			Why: Text{
				"Other nodes have a quorum, and take over the actors. Check the network between these nodes and the voters.",
				"其他节点仍有法定人数，将接管这些 actor。请检查这些节点与投票节点之间的网络。",
			},
		}}
	case c.Quorum != nil && c.Quorum.Spare < 0:
		return quorumLost(without)
	case len(without) == 0:
		return nil
	case majorityResponds(c) && longest < election:
		return []Finding{{
			Rule: "leader", Weight: 48, Node: without[0],
			What: Text{"The voters are electing a leader.", "投票节点正在选举领导者。"},
			Why: Text{
				"The previous leader is unreachable. A majority of voters is available, so the election takes 1-2 s. Active actors keep running.",
				"原领导者已失联。多数节点仍在，只需一两秒；已有归属的 actor 继续运行。",
			},
		}}
	}
	return quorumLost(without)
}

func quorumLost(without []string) []Finding {
	f := Finding{
		Rule: "quorum", Weight: 100,
		What: Text{"Quorum lost: no majority of the voters is reachable.", "已失去法定人数：无法联系到多数投票节点。"},
		Why: Text{
			"Actors stop when the leases of their nodes expire, within seconds. Start the voters with their data directories, and check the network. " +
				`If their disks are lost, follow "Recovering from a lost quorum" in docs/incidents/recovery.md.`,
			"节点的租约将在数秒内到期，届时 actor 停止运行。请使用原数据目录启动投票节点，并检查网络。" +
				"如果磁盘已丢失，请按照 docs/incidents/recovery.md 的“Recovering from a lost quorum”操作。",
		},
	}
	if len(without) > 0 {
		f.Node = without[0]
	}
	return []Finding{f}
}

// quorumIsLost reports whether the finding "Quorum lost" applies.
func quorumIsLost(c *Cluster) bool {
	return slices.ContainsFunc(quorum(c), func(f Finding) bool { return f.Weight == 100 })
}

// missingVoters finds the voters in the cluster's record that do not vote, for whatever reason.
func missingVoters(c *Cluster) (found []Finding) {
	if c.Quorum == nil {
		return nil
	}
	lost := quorumIsLost(c)
	for _, v := range c.Quorum.Voters {
		if v.State != troupe.VoterVoting {
			f := missingVoter(v, c.At, lost)
			if !lost && v.Counts && c.Quorum.Spare == 0 {
				f.Why.En += " Do not stop another voter until then: the game would stop."
				f.Why.Zh += "在此之前请勿停止其他投票节点，否则整个游戏将停止。"
			}
			f.Node = v.Name
			found = append(found, f)
		}
	}
	return found
}

func missingVoter(v troupe.VoterStatus, now time.Time, quorumLost bool) Finding {
	switch {
	case v.State == troupe.VoterJoining:
		return Finding{
			Rule: "voter", Weight: 20,
			What: Text{"Voter " + v.Name + " is joining.", "投票节点 " + v.Name + " 正在加入。"},
			Why:  Text{"It gets its vote when it has caught up with the log.", "追上日志后即可投票。"},
		}
	case v.State == troupe.VoterNotVoting:
		return Finding{
			Rule: "voter", Weight: 86,
			What: Text{"Voter " + v.Name + " runs, but does not vote.", "投票节点 " + v.Name + " 正在运行，但不参与投票。"},
			Why:  Text{"It was started as a non-voter. Restart it with its usual flags and its data directory.", "它以非投票节点的身份启动。请使用常规参数和原数据目录重启它。"},
		}
	case !v.Counts:
		return Finding{
			Rule: "voter", Weight: 61,
			What: Text{"Voter " + v.Name + " has not started, and has no vote yet.", "投票节点 " + v.Name + " 尚未启动，还没有投票权。"},
			Why: Text{
				`Start it with its usual flags. If its machine is gone, run "troupe voters replace ` + v.Name + ` NEW".`,
				"请使用常规参数启动它。如果机器已不存在，请运行“troupe voters replace " + v.Name + " NEW”。",
			},
		}
	}
	f := Finding{
		Rule: "gone", Weight: 85,
		What: Text{"Voter " + v.Name + " is down.", "投票节点 " + v.Name + " 已离线。"},
		Why:  Text{"It is stopped or unreachable. Start it with its data directory.", "它已停止或无法连接。请使用原数据目录启动它。"},
	}
	if d := now.Sub(v.Since); !v.Since.IsZero() {
		f.What = Text{fmt.Sprintf("Voter %s has been down for %s.", v.Name, span(d)), fmt.Sprintf("投票节点 %s 已离线 %s。", v.Name, spanZh(d))}
	}
	if !quorumLost { // a replacement needs a quorum
		f.Why.En += ` If its disk is lost, run "troupe voters replace ` + v.Name + ` NEW".`
		f.Why.Zh += "如果磁盘已丢失，请运行“troupe voters replace " + v.Name + " NEW”。"
	}
	return f
}

// twoVoters finds a replacement that has ended after the removal. A single voter is a choice.
func twoVoters(c *Cluster) []Finding {
	if c.Quorum == nil || len(c.Quorum.Voters) != 2 || c.Quorum.Voting != 2 {
		return nil
	}
	return []Finding{{
		Rule: "spare", Weight: 63,
		What: Text{"The cluster has only two voters.", "集群只有两个投票节点。"},
		Why:  Text{`The game stops if either voter stops. Add a third with "troupe voters add NAME".`, "任一投票节点停止，整个游戏都将停止。请用“troupe voters add NAME”添加第三个。"},
	}}
}
