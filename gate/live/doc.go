// SPDX-License-Identifier: MIT

// Package live shows actors' state to game clients: a handler assigns a field of a plain
// struct, and every client that may see the field has it moments later. Nothing is marked
// as changed and no message is written for it: after the actor's turn, its memory is
// compared with what was shown last, and the fields that differ are pushed.
//
//	//troupe:live 1
//	type PlayerData struct {
//		Name  string          `live:"all"`   // everybody to whom the player is shown
//		Gold  int64           `live:"owner"` // the player's own client
//		Bag   map[int32]int32 `live:"owner"` // changed entries only
//		Notes string                         // nobody
//	}
//
//	func (p *Player) OnActivate(ctx context.Context) error {
//		if err := p.doc.Load(ctx, p); err != nil {
//			return err
//		}
//		return p.view.Show(p, &p.doc, live.Owner(&p.client))
//	}
//
// A View shows an orm.Doc or, for rooms and other state without a database, a Value.
// Clients keep a mirror of it: Mirror is the one for Go, and `troupe gen -ts` writes the
// classes for TypeScript. The number is that of the view for clients.
//
// # Tags
//
//	all       everybody to whom the value is shown
//	owner     the client of live.Owner only
//	each      a map by players' ids: each player sees the own entry only, as cards in hand
//	team      in a Space, those of the same team
//	audit     View.Audit hears of changes; alone it shows the field to nobody
//	step=1/32 a float is sent as a whole number of steps; smaller changes are none
//	pack=16   an array of 2 to 4 floats, as 16 bits of steps each
//	-         nobody, not even fields inside
//
// Fields without a tag are for nobody, except in a struct with one, whose fields may only
// narrow it. The number of a field on the wire is that of its `troupe:"n"` tag or else its
// place among the exported fields: keep both when you change the struct, and clients of
// another version go on working. They skip what they do not know.
package live
