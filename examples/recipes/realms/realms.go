// SPDX-License-Identifier: MIT

package realms

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
)

// JoinRealm sets the realm of a new player. The login chooses one that is open.
func (p *Player) JoinRealm(ctx context.Context, realm int32) error {
	if p.Doc.Data.Realm == 0 {
		p.Doc.Data.Realm = realm
	}
	return p.Doc.Save(ctx)
}

// MoveRealm moves the player to another realm, and pays for the inconvenience.
//
//troupe:step
func (p *Player) MoveRealm(_ context.Context, from, to int32) error {
	d := &p.Doc.Data
	if d.Realm != from {
		return jobs.ErrSkip // the filter sees only the saved document
	}
	d.Realm, d.Gold = to, d.Gold+1000
	return nil
}

// MergeRealms starts the job that moves all players of a realm. It can be repeated after an error.
func MergeRealms(ctx context.Context, node *troupe.Node, from, to int32) error {
	return jobs.Start(ctx, node, fmt.Sprintf("merge-%d-%d", from, to),
		PlayerOf(node, 0).StepMoveRealm(from, to),
		jobs.Over[PlayerData](orm.Where("Realm", orm.Eq, from)))
}
