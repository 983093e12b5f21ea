// SPDX-License-Identifier: MIT

package main

import (
	"context"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"
)

const board = "global"

type entry struct {
	Player string `json:"player"`
	Score  int64  `json:"score"`
}

// standing is a player's rank, and the player's entry between five neighbors on each side.
type standing struct {
	Rank int64   `json:"rank"`
	Near []entry `json:"near"`
}

func submit(ctx context.Context, nk runtime.NakamaModule, score int64) (int64, error) {
	record, err := nk.LeaderboardRecordWrite(ctx, board, userID(ctx), "", score, 0, nil, nil)
	return record.GetScore(), err
}

func top(ctx context.Context, nk runtime.NakamaModule, _ none) ([]entry, error) {
	records, _, _, _, err := nk.LeaderboardRecordsList(ctx, board, nil, 100, "", 0)
	return entries(records), err
}

func rank(ctx context.Context, nk runtime.NakamaModule, _ none) (standing, error) {
	player := userID(ctx)
	list, err := nk.LeaderboardRecordsHaystack(ctx, board, player, 11, "", 0)
	s := standing{Near: entries(list.GetRecords())}
	for _, record := range list.GetRecords() {
		if record.OwnerId == player {
			s.Rank = record.Rank
		}
	}
	return s, err
}

func entries(records []*api.LeaderboardRecord) []entry {
	list := make([]entry, len(records))
	for i, record := range records {
		list[i] = entry{Player: record.OwnerId, Score: record.Score}
	}
	return list
}
