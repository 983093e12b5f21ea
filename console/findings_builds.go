// SPDX-License-Identifier: MIT

// Findings about rolling upgrades.

package console

import (
	"fmt"
	"slices"
	"strings"
)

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
