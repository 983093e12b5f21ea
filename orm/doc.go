// SPDX-License-Identifier: MIT

// Package orm provides persistence for actors. The persistent state of an actor is a plain Go
// struct, called a document. The package loads a document on activation, detects changes by
// comparing it with a copy, saves changes in batches, and rejects writes from a stale activation
// (fencing). docs/guides/data/persistence.md is the guide.
//
//	type Player struct {
//		troupe.Actor
//		doc orm.Doc[PlayerData]
//	}
//
//	func (p *Player) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }
//
//	func (p *Player) Buy(ctx context.Context, price int64) error {
//		p.doc.Data.Gold -= price // detected and saved within FlushEvery
//		return p.doc.Save(ctx)   // optional: durable before the reply
//	}
//
// # Terms
//
//   - The owner of a document is the activation that loaded it last.
//   - A fence is the generation and epoch of an activation. A Token is a fence plus a sequence
//     number. Every row stores a token.
//   - The shadow is the copy of a document that is used to detect changes.
//   - A group is the set of documents of one owner that are written together.
//
// # How a change reaches the database
//
//	turn ends ──> owner is listed ──> (FlushEvery/2 later, on the actor's turn)
//	              compare with shadow ──> encode ──> group ──> committer
//	              many groups, one transaction ──> store ──> clean
//
// # Invariants
//
// Code and tests refer to these numbers.
//
//   - O1: A load installs the owner's fence in the row, either in the step that reads the row or in
//     a second step that succeeds only if the row is unchanged. The second step follows shortly, or
//     comes before the first write if no other owner can be writing. After that, no older owner can
//     write the row. Earlier writes are never overwritten unseen, because the owner writes nothing
//     until its fence is installed.
//   - O2: A write carries a token (generation, epoch, seq). It is applied only over a smaller token
//     of the same generation, epoch and load. The token of a row only increases. Every load opens a
//     range of seq that its process has never used for that row, so two loads under one fence never
//     share a token, even if a database crash has lost the first load.
//   - O3: A write whose outcome is unknown is sent again with the same token and the same bytes. A
//     row that already carries the token counts as saved.
//   - O4: A document is clean only if the store has confirmed exactly the state in memory.
//     Otherwise, including after an unknown outcome, it is dirty.
//   - O5: Each owner has at most one write in flight. Its documents are written in one group, which
//     is atomic if the store supports that.
//   - O6: A deleted document keeps its token, so a stale owner cannot restore it.
//   - O7: A value that cannot be stored unchanged is refused with the path of its field. It is
//     never altered silently. Stored members that the type has no field for are written back.
//   - O8: The exception to O2 and O6 is the purge of a ShortLived type. It removes a row that has had no
//     document and the same token for a day. No write and no deferred fence creates a row of such a type, and
//     a new row gets a fence and load number that the old row never had.
//   - O9: An owner that ends without any document removes its rows that have never held one, if they still
//     have its token. A load that may meet that removal writes its fence at once.
//
// Change detection uses a plan that is compiled at startup, so any struct works without generated
// code, and adjacent plain fields cost one memory comparison.
package orm
