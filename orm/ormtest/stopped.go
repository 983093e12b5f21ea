// SPDX-License-Identifier: MIT

package ormtest

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/troupe-go/troupe/orm"
)

// stoppedReplies is more than the replies to one Save of a group.
const stoppedReplies = 8

// RunStopped pauses a node while it saves a group of two documents, once after each of the server's
// replies. The server then waits for the rest of the transaction and keeps its locks. Another node
// must be able to take over both documents within a minute, and within 10 s if the Save has an
// orm.LockLimit of 2 s. The test takes about 15 s. target and
// open are as in RunFaults.
func RunStopped(t *testing.T, target string, open func(t *testing.T, addr string) orm.Store) {
	if testing.Short() {
		t.Skip("waits for the server's transaction timeout")
	}
	runStopped(t, target, open, 0)
	runStopped(t, target, open, 2*time.Second)
}

func runStopped(t *testing.T, target string, open func(t *testing.T, addr string) orm.Store, limit time.Duration) {
	for n := 1; n <= stoppedReplies; n++ {
		t.Run(fmt.Sprintf("limit %v, reply %d", limit, n), func(t *testing.T) {
			t.Parallel()
			proxy := NewProxy(t, target)
			f := newFixture(t, func(t *testing.T) orm.Store { return open(t, target) })
			twin := &fixture{t: t, ctx: f.ctx, store: f.store, table: Table()}
			if err := f.store.Migrate(f.ctx, []*orm.Table{twin.table}); err != nil {
				t.Fatal(err)
			}
			a, b := f.load("a/1", fence(1, 1)).Token, twin.load("a/1", fence(1, 1)).Token
			stopped := open(t, proxy.Addr())
			save := func(ctx context.Context, i int) error {
				a, b = next(a), next(b)
				_, err := stopped.Save(orm.WithLockLimit(ctx, limit), []orm.Group{{f.write("a/1", a, doc(i)), twin.write("a/1", b, doc(i))}})
				return err
			}
			if err := save(f.ctx, 1); err != nil { // now it is connected and has prepared its statements
				t.Fatal(err)
			}
			silent := proxy.Silence(n)
			ctx, cancel := context.WithCancel(f.ctx)
			ended := make(chan error, 1)
			go func() { ended <- save(ctx, 2) }()
			select {
			case <-silent:
				defer func() {
					cancel()
					proxy.Cut()
					<-ended // perhaps saved, perhaps not
				}()
			case err := <-ended:
				cancel()
				if err != nil {
					t.Error(err)
				}
				return // a Save has fewer replies
			}
			start := time.Now()
			ledger, other := f.load("a/1", fence(1, 2)), twin.load("a/1", fence(1, 2))
			t.Logf("taken over after %v with %s", time.Since(start).Round(time.Millisecond), ledger.Data)
			if took := time.Since(start); limit > 0 && took > 5*limit {
				t.Errorf("the locks were held for %v, the limit is %v", took, limit)
			}
			if string(ledger.Data) != string(other.Data) {
				t.Errorf("half of a group: %s and %s", ledger.Data, other.Data)
			}
		})
	}
}
