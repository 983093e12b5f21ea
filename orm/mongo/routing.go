// SPDX-License-Identifier: MIT

// A copy of the router's map of the shared collection. It is only a hint: the router places each row, so an
// outdated map can cost a two-phase commit or a wait, and nothing else.

package mongo

import (
	"cmp"
	"context"
	"crypto/md5" //nolint:gosec // MongoDB's hashed indexes use it
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"strconv"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
)

// routes is immutable. The zero value knows no shard.
type routes struct {
	chunks []chunk // in order
	shards []*shard
	// homes has a home on each shard, except on one with a tiny part of the hashes.
	homes map[*shard]string
}

// chunk is a range of hashes, up to the next chunk.
type chunk struct {
	first int64
	shard *shard
}

// hashOf returns the value of a string in a hashed index: the MD5 of a seed, a number for the type, and the BSON value.
func hashOf(home string) int64 {
	const seed, stringType = 0, 15
	var room [320]byte
	b := binary.LittleEndian.AppendUint32(room[:0], seed)
	b = binary.LittleEndian.AppendUint32(b, stringType)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(home)+1))
	sum := md5.Sum(append(append(b, home...), 0)) //nolint:gosec // see the import
	return int64(binary.LittleEndian.Uint64(sum[:]))
}

// shardOf returns nil if the shard is not known.
func (r *routes) shardOf(home string) *shard {
	if len(r.chunks) == 0 {
		return nil
	}
	i, found := slices.BinarySearchFunc(r.chunks, hashOf(home), func(c chunk, hash int64) int { return cmp.Compare(c.first, hash) })
	if !found {
		i = max(0, i-1)
	}
	return r.chunks[i].shard
}

// sharding is the entry of a collection on the configuration server.
type sharding struct {
	UUID bson.Binary `bson:"uuid"`
	Key  bson.M      `bson:"key"`
}

// readSharding returns nil for a collection that is not sharded.
func readSharding(ctx context.Context, c *mongo.Collection) (*sharding, error) {
	filter := bson.M{"_id": namespace(c), "unsplittable": bson.M{"$ne": true}}
	entry := new(sharding)
	err := c.Database().Client().Database("config").Collection("collections").FindOne(ctx, filter).Decode(entry)
	if errors.Is(err, mongo.ErrNoDocuments) {
		return nil, nil
	}
	return entry, err
}

// readRoutes returns the present map of c. Its shards are those of old, as far as they have the same names.
func readRoutes(ctx context.Context, c *mongo.Collection, old *routes) (*routes, error) {
	entry, err := readSharding(ctx, c)
	if err != nil {
		return nil, err
	}
	if entry == nil || len(entry.Key) != 1 || entry.Key["h"] != "hashed" {
		return new(routes), nil
	}
	inOrder := options.Find().SetSort(bson.M{"min": 1}).SetProjection(bson.M{"min": 1, "shard": 1})
	cursor, err := c.Database().Client().Database("config").Collection("chunks").Find(ctx, bson.M{"uuid": entry.UUID}, inOrder)
	if err != nil {
		return nil, err
	}
	var chunks []struct {
		Min   bson.Raw `bson:"min"`
		Shard string   `bson:"shard"`
	}
	if err := cursor.All(ctx, &chunks); err != nil {
		return nil, err
	}
	r := new(routes)
	for _, c := range chunks {
		first, ok := c.Min.Lookup("h").AsInt64OK()
		if !ok { // MinKey
			first = math.MinInt64
		}
		owner := r.named(c.Shard)
		if owner == nil {
			owner = cmp.Or(old.named(c.Shard), newShard(c.Shard))
			r.shards = append(r.shards, owner)
		}
		r.chunks = append(r.chunks, chunk{first, owner})
	}
	r.findHomes()
	return r, nil
}

func (r *routes) named(name string) *shard {
	for _, s := range r.shards {
		if s.name == name {
			return s
		}
	}
	return nil
}

func (r *routes) findHomes() {
	const maxTries = 10_000
	r.homes = make(map[*shard]string)
	for i := 0; i < maxTries && len(r.homes) < len(r.shards); i++ {
		home := strconv.Itoa(i)
		r.homes[r.shardOf(home)] = home
	}
}
