// SPDX-License-Identifier: MIT

package gate_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// A veteran is a player whose generated code has a codec of gate.Frame without the fields from Route on.
type veteran struct{ troupe.Actor }

type (
	veteranSessionArgs struct {
		E gate.SessionEvent `troupe:"1"`
	}
	veteranFrameArgs struct {
		F gate.Frame `troupe:"1"`
	}
)

var veteranMethods = []troupe.AnyMethod{
	&troupe.Method[veteranSessionArgs, struct{}]{
		Name: gate.SessionMethod, Number: 1,
		Invoke: func(context.Context, any, *veteranSessionArgs, *struct{}) error { return nil },
	},
	&troupe.Method[veteranFrameArgs, struct{}]{
		Name: "Frame", Number: 2,
		Invoke:    func(context.Context, any, *veteranFrameArgs, *struct{}) error { return nil },
		ParseArgs: func([]byte, *veteranFrameArgs) error { return nil },
	},
}

func (*veteran) TroupeMethods() []troupe.AnyMethod { return veteranMethods }

func TestAttachedFramingNeedsCurrentGeneratedCode(t *testing.T) {
	inStudio(t, oneNode, gate.Config{}, func(t *testing.T, s *studio) {
		who := gate.Identity{Player: troupe.ID("veteran", 1)}
		_, err := s.attach(s.g, who)
		require.NoError(t, err, "a Framing with Parse")

		timed := s.framing
		timed.RequestTimeout = time.Second
		for _, s.framing = range []gate.Framing{lineFraming(), timed} {
			c, err := s.attach(s.g, who)
			require.ErrorIs(t, err, gate.ErrConfig)
			require.ErrorContains(t, err, `run "troupe gen"`)
			c.expect("EOF")
		}
	})
}
