// SPDX-License-Identifier: MIT

// Package lasting has the code of docs/guides/world/lasting.md: buildings, marches, shared chests and
// an auction house. It is meant to be copied, not imported.
package lasting

import (
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// The errors that a client sees.
var (
	ErrInvalid   = &troupe.UserError{Code: 1, Text: "invalid request"}
	ErrNotEnough = &troupe.UserError{Code: 2, Text: "not enough goods"}
	ErrTaken     = &troupe.UserError{Code: 3, Text: "the plot is taken"}
	ErrClosed    = &troupe.UserError{Code: 4, Text: "the lot is closed"}
	ErrPrice     = &troupe.UserError{Code: 5, Text: "the bid is too low or too high"}
	ErrDone      = &troupe.UserError{Code: 6, Text: "already done"}
	ErrNotYours  = &troupe.UserError{Code: 7, Text: "that belongs to other players"}
)

// Config returns the server of one node. A game adds gate.Part and mq.Part.
func Config() server.Config {
	return server.Config{
		Name: "lasting",
		Kinds: []troupe.Kind{
			troupe.Virtual[Player]("player"),
			troupe.Virtual[Region]("region"),
			troupe.Virtual[Chest]("chest", troupe.StepsLast()),
			troupe.Virtual[Lot]("lot", troupe.IdleAfter(10*time.Second)),
		},
		Documents: []*orm.Type{
			orm.Document[PlayerData]("player"),
			orm.Document[RegionData]("region"),
			orm.Document[ChestData]("chest"),
			orm.Document[LotData]("lot", orm.ShortLived()),
		},
		Parts: []server.Part{room.Part(room.Config{Places: places})},
	}
}

var regions = []string{"north", "south"}

func places(_ *troupe.Node, kind, name string) (lines int) {
	if kind == "region" && slices.Contains(regions, name) {
		return 1
	}
	return 0
}
