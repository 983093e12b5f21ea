// SPDX-License-Identifier: MIT

package console_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

type payee struct {
	troupe.Actor
	doc orm.Doc[collectorData]
}

func (p *payee) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

func (*payee) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{payMethod, waveMethod} }

type payArgs struct{ Gold int64 }

var (
	payMethod = &troupe.Method[payArgs, struct{}]{
		Name: "Pay", Number: 1, Durable: true, ArgNames: []string{"gold"},
		Invoke: func(_ context.Context, _ any, args *payArgs, _ *struct{}) error {
			if args.Gold < 0 {
				return errors.New("negative")
			}
			return nil
		},
	}
	waveMethod = &troupe.Method[struct{}, struct{}]{
		Name: "Wave", Number: 2, Access: troupe.AccessClient,
		Invoke: func(context.Context, any, *struct{}, *struct{}) error { return nil },
	}
)

func TestTapNamesSenders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Server: func(int) server.Config {
			return server.Config{Kinds: []troupe.Kind{troupe.Virtual[payee]("player")}, Documents: []*orm.Type{orm.Document[collectorData]("player")}}
		}})
		ctx, ref := t.Context(), troupe.ID("player", 1)
		require.NoError(t, c.Node(0).Call(ctx, ref, "Pay", nil, int64(1)))
		var home, other *troupe.Node
		for i := range 3 {
			if n := c.Node(i); n.Active("player") > 0 {
				home = n
			} else {
				other = n
			}
		}
		_, err := home.Inspect().Messages(ctx, ref, 0)
		require.NoError(t, err)

		var want []string
		for _, n := range []*troupe.Node{home, other} {
			for via, access := range map[string]troupe.Access{"client": troupe.AccessClient, "": troupe.AccessServer} {
				_, err = n.CallEncoded(ctx, ref, waveMethod.Number, nil, access)
				require.NoError(t, err)
				require.NoError(t, n.SendEncoded(ref, waveMethod.Number, nil, access))
				turn, err := n.SendEncodedHere(ref, waveMethod.Number, nil, access)
				require.NoError(t, err)
				require.Nil(t, turn, "the tap has the turn")
				require.NoError(t, n.Call(ctx, ref, "Wave", nil)) // reuses the record of the call above
				want = append(want, via+"||Wave[]||", via+"||Wave[]||", via+"||Wave[]||", "||Wave[]||")
			}
		}
		require.NoError(t, other.Call(ctx, ref, "Pay", nil, int64(2)))
		var batch []troupe.Arrival
		for i, gold := range []int{3, 4, -5, 6} {
			batch = append(batch, troupe.Arrival{At: troupe.Mark{Era: 1, Seq: uint64(i + 1)}, From: fmt.Sprint("auction/", i), Method: "Pay", JSON: true, Args: fmt.Appendf(nil, `{"gold":%d}`, gold)})
		}
		_, err = troupe.DeliverLetters(ctx, other, ref, batch)
		require.NoError(t, err)

		messages, err := home.Inspect().Messages(ctx, ref, 0)
		require.NoError(t, err)
		var got []string
		for _, m := range messages {
			got = append(got, fmt.Sprintf("%s|%s|%s%s|%s|%s", m.Via, m.From, m.Method, m.Args, string(m.Result), m.Error))
		}
		require.Equal(t, append(want,
			"||Pay[{gold 2}]||",
			"durable|auction/0|Pay[{gold 3}]||", "durable|auction/1|Pay[{gold 4}]||", "durable|auction/2|Pay[{gold -5}]||negative",
		), got)
	})
}
