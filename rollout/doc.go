// SPDX-License-Identifier: MIT

// Package rollout distributes versions of files, such as charts, game tables and hot fixes, to all
// nodes of a running cluster. A version can start as a canary on one node or on some actors. It can
// be rolled back at once, by an operator or automatically after panics.
//
//	set, err := rollout.Join(node, "tables",
//		rollout.Prepare(func(_ context.Context, files map[string][]byte) (any, error) {
//			return parseTables(files) // an error refuses the version; Apply returns its text
//		}))
//	err = node.Start(ctx)
//
//	err = set.Apply(ctx, map[string][]byte{"items.csv": text}, "cheaper swords")
//	err = set.Undo(ctx, "swords were free")
//
// Prefer package table for spreadsheets and package flow for charts, which both build on this package.
// For your own files, docs/guides/content/config-files.md is the guide.
//
// Call [Join] with the same name on every node, in the Setup of a server.Part or before Node.Start.
// [Prepare] parses the files, for example with [DecodeJSON]. [Set.Apply] and [Set.Undo] change the version.
// An actor gets its [Version] from [Set.For], with one atomic load:
//
//	if v := set.For(p.Ref()); v != nil { // nil: no version is applied, use the built-in files
//		tables := v.Value.(*Tables) // the result of Prepare
//	}
//
// # Canary releases
//
// The options of [Set.Apply] select the nodes or actors that get a version:
//
//	no option         one node, then 1/4 of the nodes every 10 s
//	First("n2")       the same, starting with node n2
//	Share(0.1)        10% of the actors, until the next Apply or Undo
//	Only(testers...)  these actors, until the next Apply or Undo
//	AtOnce()          all nodes at once
//
// A hash of the actor's identity and the version decides whether an actor is in a share. The result
// is the same on every node, and a larger share includes all actors of a smaller share. To widen a
// canary, apply the same files again with other options.
//
// Every reachable node prepares a version before it becomes active anywhere. If a node refuses the
// version, Apply fails with [ErrRefused] and the nodes' reasons. A node that joins later and
// refuses the active version uses the newest version that it accepts.
//
// # Automatic rollback
//
// A rollback activates the previous version. [Set.Status] reports the node that caused it, and the
// reason. A version is rolled back automatically in these cases:
//
//   - [Blame] attributes 3 panics or other faults on one node to the version within 1 minute. That
//     node rolls back at once, and the other nodes follow.
//   - [Switch] fails on a node during the rollout.
//   - Two nodes crash, each within 1 minute of its Switch. After one such crash, only that node
//     restarts without the version. A graceful Stop is not a crash, even when the whole cluster
//     stops. Once a version has run on all nodes for 1 minute, crashes no longer count against it.
//
// With a [Check] hook, the nodes check the previous version before an Undo and before an automatic
// rollback after faults or crashes. If one refuses, the version stays.
//
// # Persistence
//
// One actor in the cluster stores the last 100 versions of a set and the last 1,000 entries of its
// history. To persist them, open an *orm.DB with the types of [Documents], and pass it to
// troupe.Provide on all nodes before Join. Versions then survive a restart of the whole cluster,
// and Join loads the active version before the first actor is activated. Without a database,
// versions last as long as at least one node runs, and a new node fetches the active version right
// after its Start.
//
// Nodes are notified of changes at once, and also poll every 10 s. While the storing actor is
// unreachable, nodes keep their current versions.
package rollout
