// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"database/sql"
	"encoding/json"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"
)

const (
	shopPrice  = 10
	tradePrice = 7
)

// wallet also has the swords, so that one call changes gold and swords and writes the ledger.
// An inventory in the storage engine would cost more.
type wallet = map[string]int64

func giveStartingGoods(ctx context.Context, _ runtime.Logger, _ *sql.DB, nk runtime.NakamaModule, session *api.Session, _ *api.AuthenticateDeviceRequest) error {
	if !session.Created {
		return nil
	}
	_, _, err := nk.WalletUpdate(ctx, userID(ctx), wallet{"gold": 1_000_000, "sword": 100_000}, nil, true)
	return err
}

func load(ctx context.Context, nk runtime.NakamaModule, _ none) (json.RawMessage, error) {
	account, err := nk.AccountGetId(ctx, userID(ctx))
	return json.RawMessage(account.GetWallet()), err
}

type ping struct {
	N    int32   `json:"n"`
	X    float32 `json:"x"`
	Y    float32 `json:"y"`
	Text string  `json:"text"`
}

func echo(_ context.Context, _ runtime.NakamaModule, p ping) (ping, error) { return p, nil }

func buy(ctx context.Context, nk runtime.NakamaModule, _ none) (wallet, error) {
	updated, _, err := nk.WalletUpdate(ctx, userID(ctx), wallet{"gold": -shopPrice, "sword": 1}, map[string]any{"reason": "shop"}, true)
	return updated, err
}

func trade(ctx context.Context, nk runtime.NakamaModule, seller string) (wallet, error) {
	buyer := userID(ctx)
	results, err := nk.WalletsUpdate(ctx, []*runtime.WalletUpdate{
		{UserID: buyer, Changeset: wallet{"gold": -tradePrice, "sword": 1}, Metadata: map[string]any{"with": seller}},
		{UserID: seller, Changeset: wallet{"gold": tradePrice, "sword": -1}, Metadata: map[string]any{"with": buyer}},
	}, true)
	if err != nil {
		return nil, err
	}
	return results[0].Updated, nil
}
