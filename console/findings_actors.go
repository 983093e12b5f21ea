// SPDX-License-Identifier: MIT

// Findings about actors and kinds.

package console

import (
	"fmt"
	"maps"
	"slices"
)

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

// ongoing removes the kinds whose count no longer grows. It is for a finding about a condition, which ends with a recovery.
func ongoing(s sum) sum {
	maps.DeleteFunc(s.of, func(kind string, _ int64) bool { return !s.lately[kind] })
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
	found := byKind(ongoing(sums(c, "drop_full", "drop_oldest")), func(kind string, n int64) Finding {
		return Finding{
			Rule: "full", Weight: 68,
			What: Text{fmt.Sprintf("Mailboxes of %s are full.", kind), fmt.Sprintf("%s 的邮箱已满。", kind)},
			Why: Text{
				fmt.Sprintf("Messages rejected or dropped in 5 minutes: %d. They arrive faster than the actors handle them. Find the slow handler under Busiest actors, or split the work among more actors.", n),
				fmt.Sprintf("5 分钟内拒绝或丢弃了 %d 条消息：到达速度超过处理速度。请在“最忙的 actor”中查找慢处理函数，或拆分到更多 actor。", n),
			},
		}
	})
	found = append(found, byKind(ongoing(ofGame(c, sums(c, "drop_expired"))), func(kind string, n int64) Finding {
		return Finding{
			Rule: "expired", Weight: 62,
			What: Text{fmt.Sprintf("Calls to %s time out.", kind), fmt.Sprintf("对 %s 的调用超时。", kind)},
			Why: Text{
				fmt.Sprintf("Messages that expired in the mailbox in 5 minutes: %d. The Calls screen names the actors and handlers. Find the slow handler under Busiest actors, and check the database and the nodes' CPU usage.", n),
				fmt.Sprintf("5 分钟内有 %d 条消息轮到处理时已过期。“调用”中列出了相关的 actor 和处理函数。请在“最忙的 actor”中查找慢处理函数，并检查数据库和节点的处理器负载。", n),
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
	return byKind(ongoing(sums(c, "activation_errors")), func(kind string, n int64) Finding {
		if n < failedLeast {
			return Finding{}
		}
		return Finding{
			Rule: "activation", Weight: 72,
			What: Text{fmt.Sprintf("Activations of %s fail.", kind), fmt.Sprintf("%s 激活失败。", kind)},
			Why: Text{
				fmt.Sprintf("OnActivate failed %d times in 5 minutes. The Faults screen shows the actors and the errors.", n),
				fmt.Sprintf("OnActivate 在 5 分钟内失败 %d 次。“故障”中有相关的 actor 和错误信息。", n),
			},
		}
	})
}

// restless finds kinds whose actors are passivated and come back at once. Deactivations for other
// reasons, such as a lost lease, do not count: IdleAfter and MaxActive have no effect on them.
func restless(c *Cluster) []Finding {
	active := make(map[string]int)
	for _, n := range c.Nodes {
		for _, k := range n.Kinds {
			active[k.Name] += k.Active
		}
	}
	came, left := sums(c, "activations"), sums(c, "passivations")
	return byKind(came, func(kind string, n int64) Finding {
		both := min(n, left.of[kind])
		if both < churnLeast || float64(both)/300 < churn*float64(max(1, active[kind])) {
			return Finding{}
		}
		return Finding{
			Rule: "restless", Weight: 50,
			What: Text{fmt.Sprintf("Actors of %s are repeatedly passivated and reactivated.", kind), fmt.Sprintf("%s 的 actor 频繁卸载又重新激活。", kind)},
			Why: Text{
				fmt.Sprintf("This happened %d times in 5 minutes, with %d actors active. Raise IdleAfter or MaxActive, or the memory limit if memory is low.", both, active[kind]),
				fmt.Sprintf("5 分钟内 %d 次，当前活动 %d 个。请提高 IdleAfter 或 MaxActive；若内存不足，请提高内存上限。", both, active[kind]),
			},
		}
	})
}
