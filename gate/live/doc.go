// SPDX-License-Identifier: MIT

// Package live provides state synchronization from actors to game clients. A handler
// assigns a field of a plain struct, and every client that may see the field receives the
// new value. After the actor's turn, the package compares the struct with the last state
// it sent and pushes the fields that differ. The game needs no dirty flags and no update
// messages. See docs/guides/players/state-sync.md for the guide.
//
//	//troupe:live 1
//	type PlayerData struct {
//		Name  string          `live:"all"`   // all viewers
//		Gold  int64           `live:"owner"` // the player's own client
//		Bag   map[int32]int32 `live:"owner"` // changed entries only
//		Notes string                         // not synchronized
//	}
//
//	func (p *Player) OnActivate(ctx context.Context) error {
//		if err := p.doc.Load(ctx, p); err != nil {
//			return err
//		}
//		return p.view.Show(p, &p.doc, live.Owner(&p.client))
//	}
//
// The number after //troupe:live identifies the view to clients. A [View] synchronizes an
// orm.Doc, or a [Value] for state that is not persistent. [Owner] shows it to the player's own client.
// A [Space] synchronizes many values by area of interest. A room of package gate/room has its view
// already, so prefer that package for matches.
//
// Clients keep a copy of the state, called a mirror: Go clients use [Mirror] and [SpaceMirror], and
// "troupe gen" generates classes for TypeScript (-ts) and C# (-cs).
//
// # Tags
//
//	all       visible to all viewers
//	owner     visible only to the client of live.Owner
//	each      on a map keyed by player id: each player sees only their own entry
//	team      in a Space, visible to the same team
//	audit     View.Audit reports changes; alone, it does not make the field visible
//	step=1/32 a float is sent as a whole number of steps; smaller changes are not sent
//	pack=16   an array of 2 to 4 floats, sent as 16 bits of steps each
//	-         hidden, including nested fields
//	inherit   in the struct of an element: visible to the viewers of the element
//	whole     with an audience: the fields of the elements need no tags
//	reveal    on a secret field: hidden from operators, but not from its audience
//
// Fields without a tag are hidden, and so are other secret fields. The fields of a tagged struct inherit its tag and may
// only restrict it. In an element of a map, slice, array or pointer, each field needs inherit or -. A field's wire number comes from its `troupe:"n"` tag, or else from
// its position among the exported fields. Keep these numbers when you change the struct,
// so that clients of other versions keep working. Clients skip unknown fields.
package live
