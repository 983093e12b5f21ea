// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// shapes has a method for each shape of argument that a codec knows, without
// generated code. (The generated decoders have fuzz targets of their own.)
type shapes struct{ troupe.Actor }

type shape struct {
	Name  string            `troupe:"1"`
	Bytes []byte            `troupe:"2"`
	Items []shapeItem       `troupe:"3"`
	Bag   map[int32]int64   `troupe:"4"`
	Tags  map[string]string `troupe:"5"`
	Next  *shapeItem        `troupe:"6"`
	Flags [4]bool           `troupe:"7"`
	Place [2]float32        `troupe:"8"`
	Refs  []troupe.Ref      `troupe:"9"`
}

type shapeItem struct {
	ID    int64  `troupe:"1"`
	Count uint16 `troupe:"2"`
	Text  string `troupe:"3"`
}

func (*shapes) Numbers(context.Context, int8, uint16, int64, float64, bool) error { return nil }
func (*shapes) Texts(context.Context, string, []byte, []string) error             { return nil }
func (*shapes) Whole(context.Context, shape) error                                { return nil }
func (*shapes) Many(context.Context, []shape, map[string]shapeItem) error         { return nil }
func (*shapes) Session(context.Context, SessionEvent) error                       { return nil }

// FuzzArgsDecode gives arbitrary bytes as the arguments of every method of every
// registered kind, as the gate does with what clients send: no panic, no hang,
// an error that says what it is, and no more memory than a multiple of the input.
func FuzzArgsDecode(f *testing.F) {
	testlevel.Landing(f, "a large matrix")
	node, err := troupe.New(troupe.Config{Name: "n1", Logger: quietLog()})
	require.NoError(f, err)
	require.NoError(f, node.Register(troupe.Virtual[shapes]("shapes"), troupe.Virtual[nodeServer]("server")))
	_, err = Join(node)
	require.NoError(f, err)
	require.NoError(f, node.Start(context.Background()))
	f.Cleanup(func() { require.NoError(f, node.Stop(context.Background())) })
	type target struct {
		to     troupe.Ref
		method int32
	}
	var targets []target
	for _, kind := range node.Kinds() {
		for _, m := range kind.Methods {
			targets = append(targets, target{troupe.ID(kind.Name, 0), m.Info().Number})
		}
	}
	require.GreaterOrEqual(f, len(targets), 5+3+1)
	for i := range targets {
		f.Add(uint8(i), []byte{}) // valid for every method, so that its handler runs
		f.Add(uint8(i), encodedText("hello"))
		f.Add(uint8(i), []byte{0x0a, 0xff, 0xff, 0xff, 0xff, 0x0f})                               // a length of 4 GiB
		f.Add(uint8(i), []byte{0x0a, 0x0c, 0x0a, 0x01, 'n', 0x1a, 0x02, 0x08, 0x01, 0x22, 0, 42}) // nested
	}
	f.Fuzz(func(t *testing.T, which uint8, args []byte) {
		if len(args) > maxFuzzedArgs {
			return
		}
		to := targets[int(which)%len(targets)]
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := node.CallEncoded(t.Context(), to.to, to.method, args, troupe.AccessSystem)
		runtime.ReadMemStats(&after)
		malformed := errors.Is(err, troupe.ErrEncoding) || errors.Is(err, troupe.ErrBadArguments)
		// The node has no gate, so it refuses a valid list of interrupted sessions.
		listRefused := to.method == interruptedMethod.Number && errors.Is(err, ErrStopped)
		noHome := to.method == homeMethod.Number && errors.Is(err, errOtherHome) // it has no lease either
		if err != nil && !malformed && !listRefused && !noHome {
			t.Fatalf("%v method %d: %v", to.to, to.method, err)
		}
		if got, limit := after.TotalAlloc-before.TotalAlloc, uint64(len(args))*bytesPerByte+bytesBeside; got > limit {
			t.Fatalf("%v method %d: %d bytes of arguments cost %d bytes, more than %d", to.to, to.method, len(args), got, limit)
		}
	})
}

const (
	maxFuzzedArgs = 64 << 10 // Limits.FrameBytes
	// bytesPerByte: an empty element takes two bytes on the wire and the size of
	// a shape in memory, and slices grow by doubling.
	bytesPerByte = 1 << 10
	bytesBeside  = 256 << 10 // what the rest of the process may allocate meanwhile
)
