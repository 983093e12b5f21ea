// SPDX-License-Identifier: MIT

package console_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
)

type visitor struct{ troupe.Actor }

func (v *visitor) Visit(_ context.Context, leave bool) error {
	if leave {
		v.Passivate()
	}
	return nil
}

func TestRestlessOnlyIfALimitIsTheCause(t *testing.T) {
	for _, limited := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			node, err := troupe.New(troupe.Config{})
			require.NoError(t, err)
			defer func() { require.NoError(t, node.Stop(bg)) }()
			var options []troupe.Option
			var want []string
			if limited {
				options, want = append(options, troupe.MaxActive(2)), []string{"restless"}
			}
			require.NoError(t, node.Register(troupe.Virtual[visitor]("visitor", options...)))
			desk, err := admin.Join(node, admin.Config{Allow: allow})
			require.NoError(t, err)
			desk.Mount("", console.Handler(desk, console.Config{}))
			require.NoError(t, node.Start(bg))
			time.Sleep(2 * time.Second)
			for i := range int64(1000) {
				require.NoError(t, node.Call(bg, troupe.ID("visitor", i%50), "Visit", nil, !limited))
				time.Sleep(time.Millisecond)
			}
			require.Equal(t, want, headlines(asker{t, desk}.cluster()))
		})
	}
}
