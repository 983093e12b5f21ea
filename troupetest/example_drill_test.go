// SPDX-License-Identifier: MIT

package troupetest_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// Shop is the actor under test.
type Shop struct{ troupe.Actor }

func (*Shop) Price(context.Context) (int, error) { return 12, nil }

var shop = troupe.ID("shop", 1)

// shopDrill checks that every node reaches the shop after each operation.
func shopDrill(c *troupetest.Cluster, seed uint64) troupetest.Drill {
	return troupetest.Drill{
		Seed:   seed,
		Actors: func() []troupe.Ref { return []troupe.Ref{shop} },
		Check: func(ctx context.Context) error {
			for i := range c.Size() {
				if err := c.Node(i).Call(ctx, shop, "Price", new(int)); err != nil {
					return err
				}
			}
			return nil
		},
	}
}

// testShop is the body of a test: func TestShop(t *testing.T) { testShop(t) }.
func testShop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Disk: true, Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[Shop]("shop")}
		}})
		drill := shopDrill(c, 7)
		drill.Workload = func(ctx context.Context) error {
			for ctx.Err() == nil {
				if n := c.Node(0); n != nil {
					_ = n.Send(shop, "Price") // refused while the node stops
				}
				time.Sleep(100 * time.Millisecond)
			}
			return nil
		}
		drill.Run(t, c)
	})
}

// A test calls Run, as testShop does. Plan shows the operations of a seed without a cluster.
func ExampleDrill() {
	fmt.Println(strings.Join(shopDrill(nil, 7).Plan(), ", "))
	// Output: move, join, rolling restart, panic, passivate, full restart
}
