// SPDX-License-Identifier: MIT

package mongo_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mongo"
)

func TestHistoryNeedsAReplicaSet(t *testing.T) {
	type player struct {
		Gold int64 `orm:"history"`
	}
	cfg := orm.Config{Types: []*orm.Type{orm.Document[player]("player")}}
	db, err := orm.Open(t.Context(), open(t, startReplicaSet(t, 1).url(), mongo.Options{}), cfg)
	require.NoError(t, err)
	require.NoError(t, db.Close(t.Context()))

	_, err = orm.Open(t.Context(), open(t, startStandalone(t).url(), mongo.Options{}), cfg)
	require.ErrorIs(t, err, orm.ErrConfig)
	require.ErrorContains(t, err, "player.Gold is tagged history, but the store *mongo.Store cannot commit entries")
}
