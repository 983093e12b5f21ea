// SPDX-License-Identifier: MIT

package orm_test

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

type (
	farmV1 struct {
		Copper int64
		Outbox orm.Outbox
	}
	farmV2 struct {
		Gold   int64
		Outbox orm.Outbox
	}
	nestedFarm struct {
		Gold int64
		Base struct{ Mail orm.Outbox }
	}
)

// fullOutbox has a value in every field of a live document. A float64 cannot hold its era.
func fullOutbox() orm.Outbox {
	at := troupe.Mark{Era: 1<<64 - 3, Seq: 9}
	return orm.Outbox{
		Due: 77, Sent: 3, SentAt: 66, Last: at, In: at, Partitions: 4, InPartition: at,
		Out:  []troupe.Letter{{To: troupe.ID("player", 1), Method: "Ripen", Args: []byte{8, 1}, At: 77}},
		Jobs: orm.Receipts{Floor: 2, Done: []uint64{5}},
	}
}

func toJSON(t *testing.T, v any) []byte {
	t.Helper()
	data, err := json.Marshal(v)
	require.NoError(t, err)
	return data
}

func returnsJSON(text string) orm.UpgradeFunc {
	return func([]byte) ([]byte, error) { return []byte(text), nil }
}

func TestUpgradeKeepsOutbox(t *testing.T) {
	stored := toJSON(t, farmV1{7, fullOutbox()})
	toWallet := orm.UpgradeFrom(1, func(old walletV1) (wallet, error) { return wallet{old.Copper}, nil })
	for name, upgrades := range map[string][]orm.TypeOption{
		"copied":                   {orm.UpgradeFrom(1, func(old farmV1) (farmV2, error) { return farmV2{old.Copper, old.Outbox}, nil })},
		"read, but not copied":     {orm.UpgradeFrom(1, func(old farmV1) (farmV2, error) { return farmV2{Gold: 4 + int64(old.Outbox.Sent)}, nil })},
		"replaced":                 {orm.UpgradeFrom(1, func(old farmV1) (farmV2, error) { return farmV2{old.Copper, orm.Outbox{Deleted: true}}, nil })},
		"not in the frozen struct": {toWallet},
		"two upgrades":             {toWallet, orm.UpgradeFrom(2, func(old farmV2) (farmV2, error) { return old, nil })},
		"JSON without it":          {orm.Upgrade(1, returnsJSON(`{"Gold":7}`))},
		"JSON with null":           {orm.Upgrade(1, returnsJSON(`{"Outbox":null,"Gold":7}`))},
		"JSON with rounded numbers": {orm.Upgrade(1, func(old []byte) ([]byte, error) {
			var doc map[string]any
			err := json.Unmarshal(old, &doc)
			return toJSON(t, map[string]any{"Gold": doc["Copper"], "Outbox": doc["Outbox"]}), err
		})},
	} {
		t.Run(name, func(t *testing.T) {
			typ := orm.Document[farmV2]("farm", append(upgrades, orm.Version(1+len(upgrades)))...)
			got, err := orm.Decode[farmV2](typ, 1, stored)
			require.NoError(t, err)
			require.Equal(t, farmV2{7, fullOutbox()}, got)
		})
	}
}

func TestUpgradeMovesOutbox(t *testing.T) {
	inward := orm.Document[nestedFarm]("farm", orm.Version(2), orm.Upgrade(1, func(old []byte) ([]byte, error) { return old, nil }))
	nested, err := orm.Decode[nestedFarm](inward, 1, toJSON(t, farmV2{7, fullOutbox()}))
	require.NoError(t, err)
	require.Equal(t, fullOutbox(), nested.Base.Mail)

	outward := orm.Document[farmV2]("farm", orm.Version(2), orm.UpgradeFrom(1, func(old wallet) (wallet, error) { return old, nil }))
	flat, err := orm.Decode[farmV2](outward, 1, toJSON(t, nested))
	require.NoError(t, err)
	require.Equal(t, farmV2{7, fullOutbox()}, flat)
}

func TestUpgradeRefusesToDropMessages(t *testing.T) {
	typ := orm.Document[wallet]("farm", orm.Version(2), orm.UpgradeFrom(1, func(old farmV1) (wallet, error) { return wallet{old.Copper}, nil }))
	_, err := orm.Decode[wallet](typ, 1, toJSON(t, farmV1{7, fullOutbox()}))
	require.ErrorIs(t, err, orm.ErrUpgrade)
	require.ErrorContains(t, err, "pending messages")

	got, err := orm.Decode[wallet](typ, 1, toJSON(t, farmV1{7, orm.Outbox{Sent: 3}}))
	require.NoError(t, err)
	require.Equal(t, wallet{7}, got)
}

func TestUpgradeSkipsDeletedDocument(t *testing.T) {
	box := fullOutbox()
	box.Deleted = true
	typ := orm.Document[farmV2]("farm", orm.Version(2), orm.UpgradeFrom(1, func(farmV1) (farmV2, error) { return farmV2{}, errors.New("no copper") }))
	got, err := orm.Decode[farmV2](typ, 1, toJSON(t, farmV1{Outbox: box}))
	require.NoError(t, err)
	require.Equal(t, farmV2{Outbox: box}, got)
}

func TestUpgradeRefusesTruncatedJSON(t *testing.T) {
	typ := orm.Document[farmV2]("farm", orm.Version(2), orm.Upgrade(1, returnsJSON(`{"Outbox":{},"Gold":`)))
	_, err := orm.Decode[farmV2](typ, 1, toJSON(t, farmV1{7, fullOutbox()}))
	require.ErrorIs(t, err, orm.ErrData)
}

func TestPanicOfUpgradeIsAnError(t *testing.T) {
	typ := orm.Document[wallet]("farm", orm.Version(2), orm.Upgrade(1, func([]byte) ([]byte, error) { panic("odd player") }))
	_, err := typ.Table().Extract(1, []byte("{}"))
	require.ErrorIs(t, err, orm.ErrUpgrade)
	require.ErrorContains(t, err, "odd player")
}

func TestMapIsNoOutbox(t *testing.T) {
	type pets struct {
		Levels map[string]int
		Outbox orm.Outbox
	}
	want := pets{map[string]int{"Due": 1, "Sent": 2, "SentAt": 3, "Last": 4, "In": 5}, fullOutbox()}
	typ := orm.Document[pets]("pets", orm.Version(2), orm.UpgradeFrom(1, func(old pets) (pets, error) { return pets{Levels: old.Levels}, nil }))
	got, err := orm.Decode[pets](typ, 1, toJSON(t, want))
	require.NoError(t, err)
	require.Equal(t, want, got)
}
