// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
	"github.com/troupe-go/troupe/wire"
)

type (
	itemStack struct {
		*wrapperspb.StringValue
		Count int32
	}
	stackArgs struct{ Stack *itemStack }
	stacker   struct{ troupe.Actor }
)

func echoMethod[A any](name string, number int32, parseArgs, parseReply func([]byte, *A) error) *troupe.Method[A, A] {
	return &troupe.Method[A, A]{
		Name: name, Number: number,
		Invoke:    func(_ context.Context, _ any, args, reply *A) error { *reply = *args; return nil },
		ParseArgs: parseArgs, ParseReply: parseReply,
	}
}

// parseStack knows only the embedded message, like generated code.
func parseStack(b []byte, args *stackArgs) error {
	args.Stack = new(itemStack)
	return wire.Message(b[2:], args.Stack, 1)
}

func parsePanics([]byte, *struct{}) error { panic("faulty decoder") }

var (
	stackerEcho     = echoMethod("Echo", 1, parseStack, parseStack)
	stackerBadArgs  = echoMethod("BadArgs", 2, parsePanics, nil)
	stackerBadReply = echoMethod("BadReply", 3, nil, parsePanics)
)

func (*stacker) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{stackerEcho, stackerBadArgs, stackerBadReply}
}

func TestDecodingBetweenNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Nodes: 2, Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[stacker]("stacker", OnNode("n0"))}
		}})
		h := troupe.HandleOf(c.Node(1), troupe.ID("stacker", 1))
		for m, want := range map[*troupe.Method[struct{}, struct{}]]error{stackerBadArgs: troupe.ErrBadArguments, stackerBadReply: troupe.ErrEncoding} {
			_, err := troupe.Invoke(bg, h, m, struct{}{})
			require.ErrorIs(t, err, want)
			require.ErrorContains(t, err, "faulty decoder")
		}
		got, err := troupe.Invoke(bg, h, stackerEcho, stackArgs{&itemStack{wrapperspb.String("axe"), 3}})
		require.NoError(t, err)
		require.Equal(t, []any{"axe", int32(3)}, []any{got.Stack.Value, got.Stack.Count})
	})
}

type (
	PetModule   struct{}
	MountModule struct{}
	PetLimits   struct{}
	MountLimits struct{}
	feeding     struct {
		time.Time
		Portions int
	}
	tamerData struct {
		PetLimits
		MountLimits
		Gold int
		Fed  feeding
	}
	tamer struct {
		troupe.Actor
		PetModule
		MountModule
		doc struct{ Data tamerData }
	}
	// carelessTamer overrides only one of the two hooks that its modules share.
	carelessTamer struct {
		troupe.Actor
		PetModule
		MountModule
	}
)

func (*PetModule) OnActivate(context.Context) error     { return nil }
func (*PetModule) OnDeactivate(context.Context) error   { return nil }
func (*MountModule) OnActivate(context.Context) error   { return nil }
func (*MountModule) OnDeactivate(context.Context) error { return nil }
func (*PetLimits) CheckEdit(*tamerData) error           { return nil }
func (*MountLimits) CheckEdit(*tamerData) error         { return nil }
func (*tamer) OnActivate(context.Context) error         { return nil }
func (*tamer) OnDeactivate(context.Context) error       { return nil }
func (*carelessTamer) OnActivate(context.Context) error { return nil }

func (a *tamer) Feed(_ context.Context, f feeding) error {
	a.doc.Data.Fed = f
	return nil
}

func TestActorWithModules(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := troupe.New(troupe.Config{})
		require.NoError(t, err)
		err = n.Register(troupe.Virtual[carelessTamer]("careless"))
		require.ErrorIs(t, err, troupe.ErrBadHandler)
		require.ErrorContains(t, err, "PetModule.OnDeactivate and MountModule.OnDeactivate would never run")
		require.NoError(t, n.Register(troupe.Virtual[tamer]("tamer")))
		require.NoError(t, n.Start(bg))
		defer n.Stop(bg)

		const fed = `{"Time":"2026-01-31T00:00:00Z","Portions":2}`
		ref := troupe.ID("tamer", 1)
		require.NoError(t, n.Call(bg, ref, "Feed", nil, troupe.Text(fed)))
		portions, err := n.Inspect().Field(bg, ref, "Fed.Portions")
		require.NoError(t, err)
		require.Equal(t, "2", string(portions))
		require.ErrorContains(t, n.Inspect().Edit(bg, ref, "Gold", []byte("0"), "1"), "PetLimits.CheckEdit would not run")
	})
}
