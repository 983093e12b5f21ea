// SPDX-License-Identifier: MIT

package mongo_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mongo"
)

// The refusal needs no connection.
func TestHistoryIsRefused(t *testing.T) {
	type player struct {
		Gold int64 `orm:"history"`
	}
	_, err := orm.Open(t.Context(), new(mongo.Store), orm.Config{Types: []*orm.Type{orm.Document[player]("player")}})
	require.ErrorIs(t, err, orm.ErrConfig)
	require.ErrorContains(t, err, "player.Gold is tagged history, but the store *mongo.Store cannot commit entries")
}
