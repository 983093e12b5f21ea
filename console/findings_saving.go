// SPDX-License-Identifier: MIT

// Findings about persistence and durable messages.

package console

import (
	"fmt"
)

// unableNodes omits a node that unsaved reports.
func unableNodes(c *Cluster) []Finding {
	return each(c, func(n *Node) *Finding {
		cannotSave := n.Saving != nil && !n.Saving.Since.IsZero()
		if n.Health.Unable == "" || cannotSave {
			return nil
		}
		return &Finding{
			Rule: "unable", Weight: 93,
			What: Text{n.Name + " is unable to serve players.", n.Name + " 无法为玩家提供服务。"},
			Why: Text{
				"The node is not ready, and continues by itself when the cause is fixed. Details: " + n.Health.Unable,
				"该节点未就绪，故障排除后会自动恢复。详情：" + n.Health.Unable,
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

// queueProblems shows each fault of durable messages once, however many nodes report it.
func queueProblems(c *Cluster) (found []Finding) {
	shown := make(map[[2]string]bool)
	for i := range c.Nodes {
		for _, p := range c.Nodes[i].Queue {
			if key := [2]string{p.What, p.Remedy}; !shown[key] {
				shown[key] = true
				found = append(found, Finding{
					Rule: "queue", Weight: 75, Node: c.Nodes[i].Name,
					What: Text{"Durable messages: " + p.What + ".", "可靠消息故障：" + p.What + "。"},
					Why:  Text{"Cause: " + p.Cause + ". Remedy: " + p.Remedy + ".", "原因：" + p.Cause + "。处理方法：" + p.Remedy + "。"},
				})
			}
		}
	}
	return found
}
