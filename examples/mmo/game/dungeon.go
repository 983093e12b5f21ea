// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
)

// Crypt is the zone of the dungeon. Like the WorldBoss, it is not in the tables.
const Crypt int64 = -1

// The monsters of the dungeon.
const (
	cryptGuard int32 = -2
	cryptLord  int32 = -3
)

const (
	maxParty = 5
	// lootingTime is how long a cleared dungeon stays open.
	lootingTime = 30 * time.Second
	// keepEmpty is how long a dungeon waits for its party.
	keepEmpty = 5 * time.Minute
)

func crypt() content.Zone {
	return content.Zone{ID: Crypt, Name: "The Crypt", Look: 7, Town: [2]float32{400, 640}, Cap: maxParty, Spawns: []content.Spawn{
		{Monster: cryptGuard, Count: 6, X: 620, Y: 660, Radius: 70},
		{Monster: cryptLord, Count: 1, X: 820, Y: 660, Radius: 20},
	}}
}

func cryptMonster(id int32) content.Monster {
	const potion, sword, bone = 1, 3, 8
	if id == cryptLord {
		return content.Monster{
			ID: id, Name: "Crypt Lord", Look: 4, HP: 400, Damage: 9, Speed: 28, Aggro: 70, XP: 300, Gold: 200,
			Drops: []content.Drop{{Item: sword, Chance: 1}, {Item: potion, Chance: 1}},
		}
	}
	return content.Monster{
		ID: id, Name: "Crypt Guard", Look: 3, HP: 60, Damage: 4, Speed: 30, Aggro: 60, XP: 25, Gold: 15,
		Drops: []content.Drop{{Item: bone, Chance: 1}},
	}
}

// Progress is how far a party has come in its dungeon.
type Progress struct {
	Slain, Monsters int32
	Cleared         bool
}

func (l *Line) advanceDungeon() {
	progress := &l.Doc.Data.Dungeon
	progress.Slain++
	if progress.Slain == progress.Monsters {
		progress.Cleared = true
		l.SetTimeout(lootingTime) // ends the room
	}
}

// EnterDungeon takes the player into the dungeon of a party. All players who
// name the same party share one dungeon, wherever they come from.
//
//troupe:client
//troupe:max 64
func (p *Player) EnterDungeon(ctx context.Context, party string) error {
	party, err := cleanName(party)
	if err != nil {
		return err
	}
	key, err := p.enterRun(ctx, fold(party), "")
	if errors.Is(err, room.ErrNoRoom) { // that run has ended
		_, err = p.enterRun(ctx, fold(party), key)
	}
	if err == nil {
		p.Doc.Data.Party = fold(party)
	}
	return err
}

func (p *Player) enterRun(ctx context.Context, party, ended string) (
	key string, err error,
) {
	key, err = PartyNamed(p, party).Dungeon(ctx, ended)
	if err != nil {
		return "", err
	}
	return key, p.Travel(ctx, room.Destination{
		Kind: KindLine, Key: key, Mode: modeOf(Crypt), Open: true,
		Entrance: square,
	})
}

// PartyData is the persistent state of a party.
type PartyData struct {
	Run int64
}

// Party gives each dungeon run of a party a new key.
type Party struct {
	troupe.Actor
	Doc orm.Doc[PartyData]
}

// OnActivate loads the party.
func (p *Party) OnActivate(ctx context.Context) error { return p.Doc.Load(ctx, p) }

// Dungeon returns the key of the present run. If that key is ended, the next
// run begins.
func (p *Party) Dungeon(ctx context.Context, ended string) (string, error) {
	d, prefix := &p.Doc.Data, "crypt-"+p.Ref().Name+"-"
	if ended == fmt.Sprint(prefix, d.Run) {
		d.Run++
	}
	return fmt.Sprint(prefix, d.Run), p.Doc.Save(ctx)
}
