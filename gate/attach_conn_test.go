// SPDX-License-Identifier: MIT

package gate

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// WithOverload returns another gate for the actors of g, whose overload the test controls.
func WithOverload(g *Gate, overloaded func() bool) (*Gate, error) {
	return New(Config{Name: "overloaded", Keys: testKeys, Logger: quietLog(), Backend: g.cfg.Backend, overloaded: overloaded})
}

// LogBuffer is a log that tests outside the package can read.
type LogBuffer = logBuffer

func TestRequestIDsReportAForgottenRequest(t *testing.T) {
	var r requestIDs
	for n := range uint32(keptRequestIDs + 1) {
		r.add(&Frame{Number: uint64(n + 1), ID: n + 101})
	}
	_, ok := r.find(1)
	require.False(t, ok)
	id, ok := r.find(2)
	require.True(t, ok)
	require.EqualValues(t, 102, id)
}

func TestAttachedResponseFilter(t *testing.T) {
	ofGate := func(n uint64) envelope { return failureEnvelope(Frame{Number: n}, errInDoubt) }
	ofPlayer := func(n uint64) envelope {
		e := ofGate(n)
		e.setPosition(streamPosition{session: 1})
		return e
	}
	var f responseFilter
	require.True(t, f.admit(ofPlayer(1)))
	require.False(t, f.admit(ofGate(1)), "the call has failed after the reply")
	require.True(t, f.admit(ofGate(3)))
	require.True(t, f.admit(ofPlayer(2)), "a reply that was in transit")
	require.True(t, f.isOvertaken(ofPlayer(2)))
	require.False(t, f.isOvertaken(ofPlayer(4)))
	require.True(t, f.admit(ofPlayer(4)))
	require.False(t, f.admit(ofPlayer(3)), "the late response of a reentrant player")
}
