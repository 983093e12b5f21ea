// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

type playerWithModule struct{ troupe.Actor }

// Senders returns the player that the gate sees in a push and in a Viewer of a module with only a troupe.Caller.
func (p *playerWithModule) Senders(context.Context) (push, viewer troupe.Ref, attached bool, err error) {
	module := struct{ troupe.Caller }{p}
	presence := Presence{session: SessionRef{Gate: "g", ID: 1}}
	presence.attach(module)
	return newPush(module, 1, nil, false).From, presence.Viewer(module).Player, presence.attachment != nil, nil
}

func TestModuleNamesItsPlayer(t *testing.T) {
	node, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	require.NoError(t, node.Register(troupe.Virtual[playerWithModule]("player")))
	require.NoError(t, node.Start(t.Context()))
	defer func() { require.NoError(t, node.Stop(t.Context())) }()
	player := troupe.ID("player", 7)
	var push, viewer troupe.Ref
	var attached bool
	require.NoError(t, node.Call(t.Context(), player, "Senders", troupe.Results(&push, &viewer, &attached)))
	require.Equal(t, player, push)
	require.Equal(t, player, viewer)
	require.True(t, attached)
}
