// SPDX-License-Identifier: MIT

package natsmsg

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

func TestAddress(t *testing.T) {
	for address, actor := range map[string]troupe.Ref{
		"box.-7":                  troupe.ID("box", -7),
		"box.@a=2Eb=20=2A=3E=3D龙": troupe.Name("box", "a.b *>=龙"),
		"zone==n=2E1.3":           {Kind: "zone", Node: "n.1", ID: 3},
		"=.0":                     {},
	} {
		require.Equal(t, address, Address(actor))
		to, method, err := ParseMessage("game.shop.eu1.to." + address + ".Take")
		require.NoError(t, err)
		require.Equal(t, actor, to)
		require.Equal(t, "Take", method)
	}
}

func TestTrace(t *testing.T) {
	const ids = "00-0123456789abcdef0123456789abcdef-0123456789abcdef-"
	header := Header{}
	header.SetTrace(ids + "81")
	require.Equal(t, []string{ids + "01"}, header["traceparent"], "other propagators refuse unknown flags")
	require.Equal(t, ids+"81", header.Trace())
	require.Equal(t, ids+"01", Header{"Traceparent": {ids + "01"}}.Trace())
	require.Empty(t, Header{"traceparent": {"malformed"}}.Trace())
}
