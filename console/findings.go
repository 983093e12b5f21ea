// SPDX-License-Identifier: MIT

package console

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/admin"
)

// Finding is a problem that the console has detected, with its cause and remedy.
type Finding struct {
	// Rule names the rule that produced the finding. docs/console.md lists all rules.
	Rule string `json:"rule"`
	// Weight is the severity: 100 means that the cluster does not work, and 10 is a notice.
	Weight int `json:"weight"`
	// What is the headline. Why gives the details and the remedy.
	What Text `json:"what"`
	Why  Text `json:"why"`
	// Ref and Node name the affected actor and node, if any.
	Ref  string `json:"ref,omitempty"`
	Node string `json:"node,omitempty"`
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
	churn        = 0.25 // actors that leave and come back, per second and active one
	churnLeast   = 600  // of them in 5 minutes
)

// rules look at a whole picture. None depends on another, or on the time of day but by At.
var rules = []func(c *Cluster) []Finding{
	silentNodes, goneNodes, quorum, leases, failedStores, disks, certificates, stuckActors, slowActors, lateNodes, busyNodes,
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

func silentNodes(c *Cluster) (found []Finding) {
	for _, s := range c.Silent {
		found = append(found, Finding{
			Rule: "silent", Weight: 90, Node: s.Node,
			What: Text{s.Node + " is not responding.", s.Node + " 没有响应。"},
			Why: Text{
				"The node is still a cluster member, but a query failed: " + s.Why + ". If its lease expires, other nodes take over its actors.",
				"它仍是集群成员：" + s.Why + "。租约到期后，其 actor 会被接管。",
			},
		})
	}
	return found
}

// goneNodes finds those that crashed and did not come back.
func goneNodes(c *Cluster) (found []Finding) {
	told := make(map[string]bool) // there, silent, or in findings
	for _, n := range c.Nodes {
		told[n.Name] = true
	}
	for _, s := range c.Silent {
		told[s.Node] = true
	}
	for _, e := range c.Events { // the newest first: that one counts
		ago := c.At.Sub(e.At)
		if e.Node == "" || told[e.Node] {
			continue
		}
		told[e.Node] = true
		if !e.Gone || ago > goneFor {
			continue
		}
		found = append(found, Finding{
			Rule: "gone", Weight: 85, Node: e.Node,
			What: Text{fmt.Sprintf("%s has been down for %s.", e.Node, span(ago)), fmt.Sprintf("%s 已失联 %s。", e.Node, spanZh(ago))},
			Why: Text{
				"The node crashed or is unreachable. Other nodes have taken over its actors. Restart the node.",
				"该节点已崩溃或无法连接。其 actor 已由其他节点接管；请重新启动它。",
			},
		})
	}
	return found
}

// queueProblems shows each fault of durable messages once, however many nodes report it.
func queueProblems(c *Cluster) (found []Finding) {
	shown := make(map[[2]string]bool)
	for i := range c.Nodes {
		for _, p := range c.Nodes[i].Queue {
			if key := [2]string{p.What, p.Remedy}; !shown[key] {
				shown[key] = true
				found = append(found, Finding{
					Rule: "queue", Weight: 75, Node: c.Nodes[i].Name,
					What: Text{"Durable messages: " + p.What + ".", "持久消息故障：" + p.What + "。"},
					Why:  Text{"Cause: " + p.Cause + ". Remedy: " + p.Remedy + ".", "原因：" + p.Cause + "。处理方法：" + p.Remedy + "。"},
				})
			}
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
				Rule: f.Rule, Weight: f.Weight, Node: c.Nodes[i].Name,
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

// election is how long the voters may take to choose a leader when theirs is gone.
const election = 5 * time.Second

func quorum(c *Cluster) []Finding {
	var without []string
	longest, reached, voters := time.Duration(0), 0, 0
	for _, n := range c.Nodes {
		if n.Voter {
			reached++
			voters++
		}
		if !n.Health.Quorum {
			without = append(without, n.Name)
			longest = max(longest, n.Without)
		}
	}
	for _, s := range c.Silent {
		if s.Voter {
			voters++
		}
	}
	if len(without) == 0 {
		return nil
	}
	names := strings.Join(without, ", ")
	if 2*reached > voters && longest < election {
		return []Finding{{
			Rule: "leader", Weight: 48, Node: without[0],
			What: Text{"The voters are electing a leader.", "投票节点正在选举领导者。"},
			Why: Text{
				"The previous leader is unreachable. A majority of voters is available, so the election takes 1-2 s. Active actors keep running.",
				"原领导者已失联。多数节点仍在，只需一两秒；已有归属的 actor 继续运行。",
			},
		}}
	}
	return []Finding{{
		Rule: "quorum", Weight: 100, Node: without[0],
		What: Text{"Quorum lost: no majority of the voters is reachable.", "无法联系到多数投票节点。"},
		Why: Text{
			"Reported by " + names + ". Active actors keep running, but there is no failover. Restart the voters with their data directories.",
			"报告节点：" + names + "。已有归属的 actor 继续运行，但不会被接管。请恢复投票节点及其数据目录。",
		},
	}}
}

func leases(c *Cluster) []Finding {
	return each(c, func(n *Node) *Finding {
		switch {
		case !n.Health.Quorum:
			return nil // which is why
		case n.Health.Lease == "fenced":
			return &Finding{
				Rule: "lease", Weight: 95, What: Text{n.Name + " has lost its lease.", n.Name + " 失去了租约。"},
				Why: Text{"Other nodes have taken over its actors. Check the node's network, and whether its process was paused.", "其 actor 已在其他节点运行。请检查网络以及进程是否曾停顿。"},
			}
		case n.Health.Lease == "hold":
			return &Finding{
				Rule: "lease", Weight: 60, What: Text{n.Name + " is waiting for its lease.", n.Name + " 正在等待租约确认。"},
				Why: Text{"The node was paused or disconnected. Its actors handle no messages until its membership is confirmed.", "它曾停顿或断开。确认成员身份之前，其 actor 不处理消息。"},
			}
		}
		return nil
	})
}

func failedStores(c *Cluster) []Finding {
	return each(c, func(n *Node) *Finding {
		if n.Health.Error == "" {
			return nil
		}
		return &Finding{
			Rule: "store", Weight: 98, What: Text{"The Raft store of " + n.Name + " has failed permanently.", n.Name + " 的存储已永久失效。"},
			Why: Text{n.Health.Error + ". Stop the process and replace the disk.", n.Health.Error + "。请结束进程并更换磁盘。"},
		}
	})
}

func disks(c *Cluster) []Finding {
	return each(c, func(n *Node) *Finding {
		free := fmt.Sprintf("%d MiB", n.Health.DiskFree>>20)
		switch n.Health.Disk {
		case "full":
			return &Finding{
				Rule: "disk", Weight: 92, What: Text{"The disk of " + n.Name + " is full.", n.Name + " 的磁盘已满。"},
				Why: Text{"Only " + free + " are free, released from the ballast file. Free disk space now.", "仅剩 " + free + "，来自预留空间。请立即清理。"},
			}
		case "low":
			return &Finding{
				Rule: "disk", Weight: 55, What: Text{"The disk of " + n.Name + " is nearly full.", n.Name + " 的磁盘即将用尽。"},
				Why: Text{"Only " + free + " are free for the data directory.", "数据目录仅剩 " + free + "。"},
			}
		}
		if n.Health.DiskWrite < slowDisk {
			return nil
		}
		return &Finding{
			Rule: "disk", Weight: 57,
			What: Text{
				fmt.Sprintf("A disk write on %s took %s.", n.Name, span(n.Health.DiskWrite)),
				fmt.Sprintf("%s 的磁盘写入耗时 %s。", n.Name, spanZh(n.Health.DiskWrite)),
			},
			Why: Text{
				"The node is a voter, so activations and leases wait for its Raft log. Put DataDir on a dedicated disk, or check what else writes to the disk.",
				"它是投票节点：新的 actor 和租约要等待其日志。请为 DataDir 提供独立磁盘，或检查还有什么在写入。",
			},
		}
	})
}

func certificates(c *Cluster) []Finding {
	return each(c, func(n *Node) *Finding {
		left := n.Health.CertificateEnds.Sub(c.At)
		if n.Health.CertificateEnds.IsZero() || left > certificate {
			return nil
		}
		return &Finding{
			Rule: "certificate", Weight: 58,
			What: Text{fmt.Sprintf("The certificate of %s expires in %s.", n.Name, span(left)), fmt.Sprintf("%s 的证书将在 %s后到期。", n.Name, spanZh(left))},
			Why:  Text{"Other nodes reject an expired certificate. Install a new certificate and call Credentials.Reload.", "到期后其他节点将拒绝通信。请更新文件并调用 Credentials.Reload。"},
		}
	})
}

// about makes findings of actors.
func about(c *Cluster, f func(n *Node, b *Busy) *Finding) (found []Finding) {
	for i := range c.Nodes {
		n := &c.Nodes[i]
		for j := range n.Busy {
			if one := f(n, &n.Busy[j]); one != nil {
				one.Node, one.Ref = n.Name, n.Busy[j].Actor
				found = append(found, *one)
			}
		}
	}
	return found
}

func stuckActors(c *Cluster) []Finding {
	return about(c, func(n *Node, b *Busy) *Finding {
		if !b.Stuck || b.For < stuckLimit {
			return nil
		}
		waits, waitsZh := "", ""
		if b.Queued > 0 {
			waits, waitsZh = " "+waiting(b.Queued)+".", fmt.Sprintf(" %d 条消息正在等待。", b.Queued)
		}
		return &Finding{
			Rule: "stuck", Weight: 80,
			What: Text{b.Actor + " is stuck.", b.Actor + " 卡住了。"},
			Why: Text{
				fmt.Sprintf("The actor has been handling one message for %s on %s.%s Its stack trace shows where it is blocked.", span(b.For), n.Name, waits),
				fmt.Sprintf("它在 %s 上处理同一条消息已 %s。%s 查看调用栈可知位置。", n.Name, spanZh(b.For), waitsZh),
			},
		}
	})
}

func slowActors(c *Cluster) []Finding {
	return about(c, func(n *Node, b *Busy) *Finding {
		if b.Stuck || b.Wait < waitLimit || b.Share < 0.5 {
			return nil
		}
		return &Finding{
			Rule: "wait", Weight: 70,
			What: Text{fmt.Sprintf("Messages to %s wait %s.", b.Actor, span(b.Wait)), fmt.Sprintf("发往 %s 的消息要等 %s。", b.Actor, spanZh(b.Wait))},
			Why: Text{
				fmt.Sprintf("The actor is busy %.0f%% of the time on %s, and %s. Find the slow handler, move blocking work to troupe.Go, or split the work among several actors.", 100*b.Share, n.Name, waiting(b.Queued)),
				fmt.Sprintf("它在 %s 上 %.0f%% 的时间处于忙碌，%d 条消息等待。请查找慢处理函数，用 troupe.Go 处理阻塞操作，或拆分到多个 actor。", n.Name, 100*b.Share, b.Queued),
			},
		}
	})
}

// lateNodes finds those where calls from outside wait for their turn.
func lateNodes(c *Cluster) []Finding {
	return each(c, func(n *Node) *Finding {
		if n.Health.Line < waitLimit {
			return nil
		}
		return &Finding{
			Rule: "late", Weight: 74,
			What: Text{fmt.Sprintf("%s is overloaded.", n.Name), fmt.Sprintf("%s 超出处理能力。", n.Name)},
			Why: Text{
				fmt.Sprintf("External calls wait %s in the admission queue, and the node's gateway rejects new logins. Add nodes if this lasts for minutes.", span(n.Health.Line)),
				fmt.Sprintf("外部调用要等 %s，网关暂不接受新玩家。若持续数分钟，请增加节点。", spanZh(n.Health.Line)),
			},
		}
	})
}

// slowWays finds nodes that answer, and take their time. One that computes is late for that.
func slowWays(c *Cluster) []Finding {
	ways := make([]time.Duration, 0, len(c.Nodes))
	for _, n := range c.Nodes {
		ways = append(ways, n.Way)
	}
	slices.Sort(ways)
	return each(c, func(n *Node) *Finding {
		if n.Way < max(slowWay, standsOut*ways[(len(ways)-1)/2]) || n.CPU >= busyNode || n.Health.Lease == "hold" || n.Health.Lease == "fenced" {
			return nil
		}
		return &Finding{
			Rule: "way", Weight: 56,
			What: Text{fmt.Sprintf("%s takes %s to respond.", n.Name, span(n.Way)), fmt.Sprintf("%s 的响应需要 %s。", n.Name, spanZh(n.Way))},
			Why: Text{
				"The connection to the node is slow or loses packets, or its process gets too little CPU. Check the network and the other processes on its machine.",
				"到该节点的网络缓慢或丢包，或其进程得不到处理器。请检查网络以及同一机器上的其他进程。",
			},
		}
	})
}

func busyNodes(c *Cluster) []Finding {
	return each(c, func(n *Node) *Finding {
		if n.CPU < busyNode {
			return nil
		}
		return &Finding{
			Rule: "cpu", Weight: 50,
			What: Text{fmt.Sprintf("CPU usage on %s is high.", n.Name), fmt.Sprintf("%s 的处理器繁忙。", n.Name)},
			Why: Text{
				fmt.Sprintf("The process uses %.0f%% of its CPUs (GOMAXPROCS=%d). Add nodes, or take a CPU profile.", 100*n.CPU, n.Processors),
				fmt.Sprintf("已使用 %d 个处理器的 %.0f%%。请增加节点或查看性能剖析。", n.Processors, 100*n.CPU),
			},
		}
	})
}

func unsaved(c *Cluster) []Finding {
	return each(c, func(n *Node) *Finding {
		s := n.Saving
		switch {
		case s == nil:
			return nil
		case !s.Since.IsZero():
			d := n.At.Sub(s.Since) // by the clock of the node, as Since
			return &Finding{
				Rule: "database", Weight: 94,
				What: Text{fmt.Sprintf("%s has been unable to save for %s.", n.Name, span(d)), fmt.Sprintf("%s 已 %s无法保存任何数据。", n.Name, spanZh(d))},
				Why: Text{
					"The database does not accept the node's writes, and its actors are waiting. Check the database and the connection to it.",
					"数据库不接受写入，其 actor 正在等待。请检查到数据库的连接。",
				},
			}
		case s.Refused > 0:
			return &Finding{
				Rule: "refused", Weight: 78,
				What: Text{fmt.Sprintf("%s has documents that cannot be saved.", n.Name), fmt.Sprintf("%s 有无法保存的文档。", n.Name)},
				Why: Text{
					"The database rejects their content, or a document is too large. The log names the documents.",
					"数据库拒绝当前内容，或文档过大。日志中有具体名称。",
				},
			}
		case s.Oldest > unsavedLimit:
			return &Finding{
				Rule: "unsaved", Weight: 75,
				What: Text{fmt.Sprintf("A change on %s has been unsaved for %s.", n.Name, span(s.Oldest)), fmt.Sprintf("%s 上有更改 %s未保存。", n.Name, spanZh(s.Oldest))},
				Why: Text{
					fmt.Sprintf("Documents waiting to be saved: %d. The database may be overloaded.", s.Pending),
					fmt.Sprintf("%d 个文档等待写入，数据库可能过载。", s.Pending),
				},
			}
		case s.Slow > slowSaving:
			return &Finding{
				Rule: "database", Weight: 45,
				What: Text{"The database is slow.", "数据库缓慢。"},
				Why: Text{
					fmt.Sprintf("The p99 transaction latency on %s is %s.", n.Name, span(s.Slow)),
					fmt.Sprintf("%s 的事务 p99 延迟为 %s。", n.Name, spanZh(s.Slow)),
				},
			}
		}
		return nil
	})
}

// A sum is a count of all nodes, by kind.
type sum struct {
	of     map[string]int64
	lately map[string]bool // it still grows
}

func sums(c *Cluster, names ...string) sum {
	s := sum{make(map[string]int64), make(map[string]bool)}
	for _, n := range c.Nodes {
		for _, k := range n.Kinds {
			for _, name := range names {
				if k.Counts[name] > 0 {
					s.of[k.Name] += k.Counts[name]
				}
				if slices.Contains(k.Lately, name) {
					s.lately[k.Name] = true
				}
			}
		}
	}
	return s
}

// ofGame removes the library's own kinds from a sum: their callers retry by themselves.
func ofGame(c *Cluster, s sum) sum {
	for _, n := range c.Nodes {
		for _, k := range n.Kinds {
			if k.Internal {
				delete(s.of, k.Name)
			}
		}
	}
	return s
}

// past is how much less a count weighs that does not grow any more: what is wrong now goes
// first.
const past = 45

// byKind makes findings of the kinds in a sum, in the order of names. One without a Rule is
// none.
func byKind(s sum, f func(kind string, n int64) Finding) (found []Finding) {
	for _, k := range slices.Sorted(maps.Keys(s.of)) {
		one := f(k, s.of[k])
		if !s.lately[k] {
			one.Weight -= past
		}
		if one.Rule != "" {
			found = append(found, one)
		}
	}
	return found
}

func panics(c *Cluster) []Finding {
	return byKind(sums(c, "panics"), func(kind string, n int64) Finding {
		return Finding{
			Rule: "panics", Weight: 65,
			What: Text{fmt.Sprintf("%s panicked %s in 5 minutes.", kind, times(n)), fmt.Sprintf("%s 在 5 分钟内 panic %d 次。", kind, n)},
			Why:  Text{"A panic is a bug. The Faults screen shows the stack traces. The actors keep running.", "这是程序缺陷。“故障”中有调用栈；actor 仍在运行。"},
		}
	})
}

func drops(c *Cluster) []Finding {
	found := byKind(sums(c, "drop_full", "drop_oldest"), func(kind string, n int64) Finding {
		return Finding{
			Rule: "full", Weight: 68,
			What: Text{fmt.Sprintf("Mailboxes of %s are full.", kind), fmt.Sprintf("%s 的邮箱已满。", kind)},
			Why: Text{
				fmt.Sprintf("Messages rejected or dropped in 5 minutes: %d. They arrive faster than the actors handle them.", n),
				fmt.Sprintf("5 分钟内拒绝或丢弃了 %d 条消息：到达速度超过处理速度。", n),
			},
		}
	})
	found = append(found, byKind(ofGame(c, sums(c, "drop_expired")), func(kind string, n int64) Finding {
		return Finding{
			Rule: "expired", Weight: 62,
			What: Text{fmt.Sprintf("Calls to %s time out.", kind), fmt.Sprintf("对 %s 的调用超时。", kind)},
			Why: Text{
				fmt.Sprintf("Messages that expired in the mailbox in 5 minutes: %d.", n),
				fmt.Sprintf("5 分钟内有 %d 条消息轮到处理时已过期。", n),
			},
		}
	})...)
	return append(found, byKind(sums(c, "drop_poison"), func(kind string, n int64) Finding {
		return Finding{
			Rule: "poison", Weight: 64,
			What: Text{fmt.Sprintf("%s cannot handle a message.", kind), fmt.Sprintf("%s 无法处理某条消息。", kind)},
			Why: Text{
				fmt.Sprintf("The handler panics on every attempt. Messages dead-lettered in 5 minutes: %d. The Calls screen lists them.", n),
				fmt.Sprintf("每次重试都会 panic；5 分钟内放弃了 %d 条，见死信。", n),
			},
		}
	})...)
}

func activations(c *Cluster) []Finding {
	return byKind(sums(c, "activation_errors"), func(kind string, n int64) Finding {
		return Finding{
			Rule: "activation", Weight: 72,
			What: Text{fmt.Sprintf("%s cannot be activated.", kind), fmt.Sprintf("%s 无法激活。", kind)},
			Why: Text{
				fmt.Sprintf("OnActivate failed %s in 5 minutes: the usual cause is the database. The Faults screen shows the errors.", times(n)),
				fmt.Sprintf("OnActivate 在 5 分钟内失败 %d 次，通常是数据库问题。“故障”中有错误信息。", n),
			},
		}
	})
}

// restless finds kinds whose actors leave and come back at once.
func restless(c *Cluster) []Finding {
	active := make(map[string]int)
	for _, n := range c.Nodes {
		for _, k := range n.Kinds {
			active[k.Name] += k.Active
		}
	}
	came, left := sums(c, "activations"), sums(c, "deactivations")
	return byKind(came, func(kind string, n int64) Finding {
		both := min(n, left.of[kind])
		if both < churnLeast || float64(both)/300 < churn*float64(max(1, active[kind])) {
			return Finding{}
		}
		return Finding{
			Rule: "restless", Weight: 50,
			What: Text{fmt.Sprintf("Actors of %s are repeatedly passivated and reactivated.", kind), fmt.Sprintf("%s 的 actor 频繁钝化又重新激活。", kind)},
			Why: Text{
				fmt.Sprintf("This happened %d times in 5 minutes, with %d actors active. Raise IdleAfter or MaxActive.", both, active[kind]),
				fmt.Sprintf("5 分钟内 %d 次，当前活动 %d 个。请提高 IdleAfter 或 MaxActive。", both, active[kind]),
			},
		}
	})
}

func clocks(c *Cluster) []Finding {
	return each(c, func(n *Node) *Finding {
		off := n.At.Sub(c.At).Abs()
		if off < clockLimit {
			return nil
		}
		return &Finding{
			Rule: "clock", Weight: 40,
			What: Text{fmt.Sprintf("The clock of %s is off by %s.", n.Name, span(off)), fmt.Sprintf("%s 的时钟相差 %s。", n.Name, spanZh(off))},
			Why: Text{
				"Leases and timers are not affected. Cron, ids and game logic that uses the time of day are affected. Synchronize the clocks.",
				"租约和定时器不受影响；Cron、ID 以及游戏中使用时间的逻辑会受影响。请同步时钟。",
			},
		}
	})
}

// slowBuilds finds kinds that take longer with the newest build than with the one before it.
func slowBuilds(c *Cluster) (found []Finding) {
	if len(c.Builds) < 2 {
		return nil
	}
	before, newest := &c.Builds[len(c.Builds)-2], &c.Builds[len(c.Builds)-1]
	for _, now := range newest.Kinds {
		was := before.kind(now.Name)
		if was == nil || now.Seen < enoughSeen || was.Seen < enoughSeen || now.Turn < slower*was.Turn {
			continue
		}
		found = append(found, Finding{
			Rule: "slower", Weight: 66,
			What: Text{
				fmt.Sprintf("%s is %.0f times slower in version %s.", now.Name, float64(now.Turn)/float64(was.Turn), newest.Build),
				fmt.Sprintf("%s 在版本 %s 中慢了 %.0f 倍。", now.Name, newest.Build, float64(now.Turn)/float64(was.Turn)),
			},
			Why: Text{
				fmt.Sprintf("A message takes %s. In version %s it takes %s. The Kinds screen compares the versions.", short(now.Turn), before.Build, short(was.Turn)),
				fmt.Sprintf("每条消息需要 %s；版本 %s 需要 %s。“类型”中有版本对比。", short(now.Turn), before.Build, short(was.Turn)),
			},
		})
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

// builds remarks that an upgrade is under way, or was forgotten.
func builds(c *Cluster) []Finding {
	nodes := make(map[string][]string)
	for _, n := range c.Nodes {
		if n.Build != "" {
			nodes[n.Build] = append(nodes[n.Build], n.Name)
		}
	}
	if len(nodes) < 2 {
		return nil
	}
	var parts []string
	for build, names := range nodes {
		parts = append(parts, build+": "+strings.Join(names, " "))
	}
	slices.Sort(parts)
	all := strings.Join(parts, "; ")
	return []Finding{{
		Rule: "builds", Weight: 10,
		What: Text{fmt.Sprintf("%d versions are running.", len(nodes)), fmt.Sprintf("%d 个版本同时运行。", len(nodes))},
		Why:  Text{all + ". Continue the rolling upgrade when the new nodes are healthy.", all + "。新节点健康后请继续升级。"},
	}}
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
