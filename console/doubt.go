// SPDX-License-Identifier: MIT

package console

import (
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

// doubtLimit is the wait from which an actor in doubt is a finding. A shorter wait is the normal
// recovery from a lost reply.
const doubtLimit = 2 * time.Second

// summarizeDoubts takes the actors oldest first, and returns nil if there are none.
func summarizeDoubts(actors []troupe.InDoubt, now time.Time) *InDoubt {
	if len(actors) == 0 {
		return nil
	}
	return &InDoubt{Actors: len(actors), Oldest: admin.FormatRef(actors[0].Actor), For: now.Sub(actors[0].Since)}
}

// doubts finds the nodes whose actors wait for the outcome of a transaction.
func doubts(c *Cluster) []Finding {
	return each(c, func(n *Node) *Finding {
		d := n.InDoubt
		if d == nil || d.For < doubtLimit {
			return nil
		}
		return &Finding{
			Rule: "doubt", Weight: 82, Ref: d.Oldest,
			What: Text{
				fmt.Sprintf("%s has been in doubt about a transaction for %s.", d.Oldest, span(d.For)),
				fmt.Sprintf("%s 已有 %s无法确定事务结果。", d.Oldest, spanZh(d.For)),
			},
			Why: Text{
				fmt.Sprintf("Actors in doubt on %s: %d. They handle no messages until the database reports the outcome. "+
					"Check the database, its row locks, and the connection to it. Do not repeat the transaction.", n.Name, d.Actors),
				fmt.Sprintf("%s 上有 %d 个 actor 的事务结果未决。数据库返回结果之前，它们不处理消息。请检查数据库、行锁和连接，不要重复执行该事务。", n.Name, d.Actors),
			},
		}
	})
}
