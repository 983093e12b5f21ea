// SPDX-License-Identifier: MIT

package frame

import (
	"encoding/hex"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPatchesRestoreEachPush(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	var patcher Patcher
	var expander Expander
	kinds := map[Kind]int{}
	for range 2000 {
		body := make([]byte, 1+random.IntN(300))
		for range random.IntN(len(body)) {
			body[random.IntN(len(body))] = byte(random.Uint32())
		}
		sent, plain := patcher.Append(nil, body), AppendSequenced(nil, KindPush, 0, body)
		require.LessOrEqual(t, len(sent), len(plain))
		kinds[Kind(sent[HeaderBytes])]++
		got, err := expander.Expand(sent[HeaderBytes:])
		require.NoError(t, err)
		require.Equal(t, plain[HeaderBytes:], got)
		clear(got)                                             // as a callback may
		_, err = expander.Expand([]byte{byte(KindPush), 1, 7}) // a sequenced push is no base
		require.NoError(t, err)
	}
	require.Greater(t, kinds[KindPatch], 1000)
}

// The other clients and PROTOCOL.md have the same bytes.
func TestPatchOnTheWire(t *testing.T) {
	patcher := Patcher{base: []byte("\x07abcdefgh")}
	require.Equal(t, "00000006150a04580269", hex.EncodeToString(patcher.Append(nil, []byte("\x07aXcdefghi"))))
	for _, bad := range []string{"150a", "150a04", "150a0458", "150a045800", "150a04580669", "150a0458026900"} {
		payload, err := hex.DecodeString(bad)
		require.NoError(t, err)
		_, err = (&Expander{base: []byte("\x07abcdefgh")}).Expand(payload)
		require.ErrorIs(t, err, ErrMalformed, bad)
	}
}
