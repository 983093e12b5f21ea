// SPDX-License-Identifier: MIT

package jobtest

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/orm"
)

// Peers returns the nodes n0, n1 and so on with free loopback ports.
func Peers(count int) (peers []troupe.Server, err error) {
	port, err := proctest.FreePorts(count)
	if err != nil {
		return nil, err
	}
	for i := range count {
		peers = append(peers, troupe.Server{Name: fmt.Sprint("n", i), Addr: proctest.Addr(port + i)})
	}
	return peers, nil
}

// Populate stores the players 1 to count, in realm id%2, with documents of about size bytes.
func Populate(ctx context.Context, store orm.Store, count, size int) error {
	const writers, batch = 16, 100
	table, random := Documents()[0].Table(), make([]byte, size/2)
	if err := store.Migrate(ctx, []*orm.Table{table}); err != nil {
		return err
	}
	_, _ = rand.Read(random) // it never fails; a database cannot compress this padding
	var all sync.WaitGroup
	errs := make([]error, writers)
	for w := range writers {
		all.Go(func() {
			for first := 1 + w*batch; first <= count && errs[w] == nil; first += writers * batch {
				docs := make(map[string]string)
				for id := first; id < first+batch && id <= count; id++ {
					docs[fmt.Sprint("player/", id)] = fmt.Sprintf(`{"Realm":%d,"Padding":"%x"}`, id%2, random)
				}
				errs[w] = put(ctx, store, table, docs)
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

// Put creates documents, given as JSON by key.
func Put(ctx context.Context, store orm.Store, typ *orm.Type, docs map[string]string) error {
	if err := store.Migrate(ctx, []*orm.Table{typ.Table()}); err != nil || len(docs) == 0 {
		return err
	}
	return put(ctx, store, typ.Table(), docs)
}

func put(ctx context.Context, store orm.Store, table *orm.Table, docs map[string]string) error {
	var group orm.Group
	for key, doc := range docs {
		row, err := store.LoadFence(ctx, table, key, orm.FirstToken(orm.Fence{}, 1))
		if err != nil {
			return err
		}
		index, err := table.Extract(1, []byte(doc))
		if err != nil { // a test stores a damaged document
			index = table.ZeroIndex()
		}
		row.Token.Seq++
		group = append(group, orm.Write{Table: table, Key: key, Token: row.Token, Schema: 1, Data: []byte(doc), Index: index})
	}
	outcomes, err := store.Save(ctx, []orm.Group{group})
	if err == nil && outcomes[0] != orm.Saved {
		return orm.ErrFenced
	}
	return err
}

// Trade moves 1 gold between two random players of the first count.
func Trade(ctx context.Context, node *troupe.Node, count int64) error {
	from := mathrand.Int64N(count)
	to := (from + 1 + mathrand.Int64N(count-1)) % count
	return troupe.Atomically(ctx, node, PlayerOf(node, from+1).StepAdd(-1), PlayerOf(node, to+1).StepAdd(1))
}

// Audit checks that count players are stored, that each has received paid, and that trades have
// conserved the gold. No trade may be running.
func Audit(ctx context.Context, db *orm.DB, count, paid int64) error {
	var stored, wrong, gold int64
	err := Each(ctx, db, func(_ troupe.Ref, d *Data) {
		if stored, gold = stored+1, gold+d.Gold; d.Paid != paid {
			wrong++
		}
	})
	if err == nil && (stored != count || wrong > 0 || gold != count*paid) {
		err = fmt.Errorf("%d of %d stored players have not received %d; they have %d gold, want %d", wrong, stored, paid, gold, count*paid)
	}
	return err
}

// Each calls f for every stored player.
func Each(ctx context.Context, db *orm.DB, f func(ref troupe.Ref, d *Data)) error {
	for next := (*orm.Position)(nil); ; {
		page, err := orm.Find[Data](ctx, db, orm.Limit(1000), orm.After(next))
		for i := range page.Items {
			f(page.Items[i].Ref, &page.Items[i].Data)
		}
		if next = page.Next; err != nil || next == nil {
			return err
		}
	}
}
