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
// # The names that games use
//
//   - Declaring a document: [Document] returns the [Type] for server.Config.Documents.
//   - Using it: [Doc], [Doc.Load], [Doc.Save], [Doc.Exists], [Doc.Delete].
//   - Changing its struct: [Version], [UpgradeFrom]. Prefer UpgradeFrom to [Upgrade], which edits JSON.
//   - Queries on indexed fields: [Find], [Count], [Where], [OrderBy], [Limit], [After].
//   - Durable messages: [Outbox].
//
// Let most changes be saved in the background. For a purchase or a reward, prefer the directive
// //troupe:atomic to Save, because it also rolls the changes back after an error.
//
// # Databases
//
// Prefer package server, which opens the [DB]. It uses an embedded file by default, and the parts of
// orm/postgres, orm/mysql, orm/mongo and orm/sqlite add other databases. [Open] is for a program without
// that package. [Store] and most other names are for authors of stores. Their comments cite the
// invariants O1 to O9, which are in store.go.
package orm
