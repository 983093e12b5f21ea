// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

type restrictedErase struct{ troupe.Actor }

func (*restrictedErase) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{&troupe.Method[struct{}, struct{}]{
		Name: "Erase", Number: 1, Access: troupe.AccessSystem,
		Invoke: func(context.Context, any, *struct{}, *struct{}) error { return nil },
	}}
}

func TestErasureKeepsTheAccessClass(t *testing.T) {
	const eraseMethodNumber = -10
	node, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	require.NoError(t, node.Register(troupe.Virtual[restrictedErase]("player")))
	require.NoError(t, node.Start(t.Context()))
	defer func() { require.NoError(t, node.Stop(t.Context())) }()

	_, err = node.CallEncoded(t.Context(), troupe.ID("player", 1), eraseMethodNumber, nil, troupe.AccessServer)
	require.ErrorIs(t, err, troupe.ErrAccess)
	_, err = node.CallEncoded(t.Context(), troupe.ID("player", 1), eraseMethodNumber, nil, troupe.AccessSystem)
	require.NoError(t, err)
}
