// SPDX-License-Identifier: MIT

package wire_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/troupe-go/troupe/wire"
)

// TestFixed32s reads what the reference implementation writes: a packed list, then a single element.
func TestFixed32s(t *testing.T) {
	packedTag, singleTag := protowire.EncodeTag(1, protowire.BytesType), protowire.EncodeTag(1, protowire.Fixed32Type)
	var elements []byte
	for _, v := range []uint32{0, 0x01020304, 1 << 31} {
		elements = protowire.AppendFixed32(elements, v)
	}
	packed := protowire.AppendBytes(nil, elements)
	b := protowire.AppendFixed32(packed, math.MaxUint32)

	signed, next := wire.Fixed32s([]int32{7}, b, 0, packedTag)
	require.Equal(t, len(packed), next)
	signed, next = wire.Fixed32s(signed, b, next, singleTag)
	require.Equal(t, len(b), next)
	require.Equal(t, []int32{7, 0, 0x01020304, math.MinInt32, -1}, signed)

	unsigned, _ := wire.Fixed32s([]uint32(nil), b, 0, packedTag)
	require.Equal(t, []uint32{0, 0x01020304, 1 << 31}, unsigned)

	for name, c := range map[string]struct {
		b   []byte
		tag uint64
	}{
		"incomplete element in a list": {protowire.AppendBytes(nil, elements[:5]), packedTag},
		"incomplete list":              {packed[:5], packedTag},
		"incomplete single element":    {elements[:3], singleTag},
	} {
		list, next := wire.Fixed32s([]int32{7}, c.b, 0, c.tag)
		require.Negative(t, next, name)
		require.Equal(t, []int32{7}, list, name)
	}
}
