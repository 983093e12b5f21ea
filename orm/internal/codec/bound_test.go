// SPDX-License-Identifier: MIT

package codec

import (
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/troupe-go/troupe/internal/protomsg/testpb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
	"github.com/troupe-go/troupe/internal/shadow"
)

// requireBounds changes a value, and compares its encodings with the bounds of its snapshot. Package orm
// encodes a document after a turn only if these bounds exceed the limit.
func requireBounds(t require.TestingT, p *shadow.Plan, live unsafe.Pointer, turns int, change func()) {
	size := func() int64 {
		data, bad := new(Codec).Append(nil, p, live)
		require.Nil(t, bad)
		return int64(len(data))
	}
	s := p.Snapshots(0, 0).Take(live)
	for range turns {
		before := size()
		change()
		_, growth := s.Compare()
		require.LessOrEqual(t, size(), min(before+growth, s.MaxBytes()))
		s.Keep()
	}
}

func TestSnapshotBoundsTheEncoding(t *testing.T) {
	p := planOf[everything](t)
	rapid.Check(t, func(t *rapid.T) {
		doc := reflect.ValueOf(new(everything))
		randomize(t, doc.Elem(), 0)
		requireBounds(t, p, doc.UnsafePointer(), 5, func() { edit(t, doc.Elem(), 0) })
	})
}

func TestSnapshotBoundsTheEncodingOfMessages(t *testing.T) {
	type bags struct {
		Open   *openpb.Bag
		Opaque *opaquepb.Bag
	}
	r, doc := rand.New(rand.NewPCG(1, 2)), &bags{new(openpb.Bag), new(opaquepb.Bag)}
	texts := []string{"", "a", strings.Repeat("\xff%", 200)}
	requireBounds(t, planOf[bags](t), unsafe.Pointer(doc), 200, func() {
		testpb.Mutate(r, doc.Open.ProtoReflect(), texts...)
		testpb.Mutate(r, doc.Opaque.ProtoReflect(), texts...)
	})
}
