// SPDX-License-Identifier: MIT

// Package rollout brings versions of files to all nodes of a cluster while it runs: charts,
// tables, fixes. One node first, or a few actors; then everybody, and back at once if
// something panics.
//
//	set, err := rollout.Join(node, "tables",
//		rollout.Prepare(func(_ context.Context, files map[string][]byte) (any, error) {
//			return parseTables(files) // an error refuses the version, with its text
//		}))
//	err = node.Start(ctx)
//
//	err = set.Apply(ctx, map[string][]byte{"items.csv": text}, "cheaper swords")
//	err = set.Undo(ctx, "swords were free")
//
// Join it on every node under the same name, before Start. What an actor goes by is one
// atomic load away:
//
//	if v := set.For(p.Ref()); v != nil { // nil: nothing was applied yet, go by your own files
//		tables := v.Value.(*Tables) // what Prepare has returned
//	}
//
// # How a version spreads
//
//	Apply(ctx, files, why)                 any node, 10 s later a quarter of all, and so on
//	Apply(ctx, files, why, First("n2"))    the same, beginning with n2
//	Apply(ctx, files, why, Share(0.1))     a tenth of the actors, until somebody applies it further
//	Apply(ctx, files, why, Only(testers))  these actors, until then
//	Apply(ctx, files, why, AtOnce())       everybody
//
// An actor belongs to a share by its name and the version: on any node, and a greater share
// has everybody who was in the smaller one. To go on from a share, apply the same files again.
//
// Before anything is active, every node that can be reached has prepared the version. If one
// refuses, Apply fails with ErrRefused and the nodes' reasons. One that comes later and
// cannot read it goes by the newest one that it can.
//
// # When it goes wrong
//
// With Blame, a version to which a node attributes 3 panics within a minute is taken back,
// on that node at once and then everywhere: the version before is active again, and Status
// says which node it was, and why. The same happens when Switch fails on a node while the
// version spreads. A node that dies within a minute of a Switch starts without that version; with
// the second such node it is taken back everywhere. An orderly Stop is not a crash, even when the
// whole cluster stops. Once a version has run on all nodes for a minute, crashes no longer count
// against it.
//
// # Where it is kept
//
// One actor in the cluster keeps the last 100 versions and the last 1,000 acts. With an *orm.DB,
// which all nodes Provide before Join and which was opened with the types of Documents, they
// outlive everything, and Join reads what is active before the first actor comes to life.
// Without one they live as long as a node does, and a new node asks right after its Start.
// Nodes hear of changes at once and ask every 10 s besides. While nobody can be asked, they go
// on with what they have.
package rollout
