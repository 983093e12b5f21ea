// SPDX-License-Identifier: MIT

package mongo_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"
	driver "go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mongo"
	"github.com/troupe-go/troupe/server"
)

type (
	purseData struct {
		Gold int64 `orm:"index"`
	}
	bagData struct{ Items []string }
)

type shopper struct {
	troupe.Actor
	purse orm.Doc[purseData]
	bag   orm.Doc[bagData]
}

func (s *shopper) OnActivate(ctx context.Context) error {
	if err := s.purse.Load(ctx, s); err != nil {
		return err
	}
	return s.bag.Load(ctx, s)
}

func (s *shopper) Buy(ctx context.Context) error {
	s.purse.Data.Gold -= 10
	s.bag.Data.Items = append(s.bag.Data.Items, "shield")
	return s.purse.Save(ctx)
}

// storeShoppers writes rows as earlier releases have stored them on a standalone server. Shopper 2 is deleted.
func storeShoppers(t *testing.T, uri string) {
	client, err := driver.Connect(options.Client().ApplyURI(uri))
	require.NoError(t, err)
	defer func() { require.NoError(t, client.Disconnect(t.Context())) }()
	row := func(key string, fields ...bson.E) bson.D {
		token := bson.D{{Key: "g", Value: int64(0)}, {Key: "e", Value: int64(0)}, {Key: "s", Value: int64(3<<32 + 2)}, {Key: "v", Value: 1}}
		return append(append(token, bson.E{Key: "_id", Value: key}), fields...)
	}
	for collection, rows := range map[string]bson.A{
		"doc_purse": {
			row("shopper/1", bson.E{Key: "data", Value: `{"Gold":70}`}, bson.E{Key: "ix_gold", Value: int64(70)}),
			row("shopper/2", bson.E{Key: "ix_gold", Value: bson.MinKey{}}),
			row("shopper/3", bson.E{Key: "data", Value: `{"Gold":5}`}, bson.E{Key: "ix_gold", Value: int64(5)}),
		},
		"doc_bag": {row("shopper/1", bson.E{Key: "data", Value: `{"Items":["sword"]}`})},
	} {
		_, err := client.Database("game").Collection(collection).InsertMany(t.Context(), rows)
		require.NoError(t, err)
	}
}

func TestStandaloneServerIsRefusedUntilItIsConverted(t *testing.T) {
	d, ctx := newDeployment(t, mongod(t), 1), t.Context()
	storeShoppers(t, d.url())
	cfg := server.Config{
		Database: d.url() + "/game", DataDir: t.TempDir(), HTTP: "off", AdminHTTP: "off",
		Node:      troupe.Config{CallTimeout: patience},
		Parts:     []server.Part{mongo.Part(mongo.Options{})},
		Kinds:     []troupe.Kind{troupe.Virtual[shopper]("shopper")},
		Documents: []*orm.Type{orm.Document[purseData]("purse"), orm.Document[bagData]("bag")},
	}
	_, err := server.New(ctx, cfg)
	require.ErrorIs(t, err, orm.ErrConfig)
	require.ErrorContains(t, err, "restart mongod with --replSet game")

	host := d.hosts[0]
	require.NoError(t, d.command(host, bson.M{"fsync": 1}).Err())
	require.NoError(t, d.procs.Crash(host))
	d.flags = []string{"--replSet", "game"}
	d.start(host)
	d.await(func() error { return d.command(host, bson.M{"ping": 1}).Err() })
	require.NoError(t, d.command(host, bson.M{"replSetInitiate": bson.M{}}).Err()) // rs.initiate()
	d.primary()

	s, err := server.New(ctx, cfg)
	require.NoError(t, err)
	require.NoError(t, s.Start(ctx))
	defer func() { require.NoError(t, s.Stop(ctx)) }()
	require.NoError(t, s.Node().Call(ctx, troupe.ID("shopper", 1), "Buy", nil))
	purses, err := orm.Find[purseData](ctx, s.DB(), orm.OrderBy("Gold"))
	require.NoError(t, err)
	require.Len(t, purses.Items, 2)
	require.Equal(t, []purseData{{5}, {60}}, []purseData{purses.Items[0].Data, purses.Items[1].Data})
	var bag bagData
	_, err = s.DB().Read(ctx, troupe.ID("shopper", 1), &bag)
	require.NoError(t, err)
	require.Equal(t, []string{"sword", "shield"}, bag.Items)
}
