// SPDX-License-Identifier: MIT

package core

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSessionLookupTakesNoLock(t *testing.T) {
	s, session := NewState(), &Session{Epoch: 7}
	s.putSession(session)
	shard := shardOf(s.sessions, numKey(7))
	shard.mu.Lock()
	defer shard.mu.Unlock()
	require.Same(t, session, s.session(7))
}

func TestSessionsThatShareACacheEntry(t *testing.T) {
	s := NewState()
	first, second := &Session{Epoch: 7}, &Session{Epoch: 7 + uint64(len(s.cached))}
	s.putSession(first)
	s.putSession(second)
	require.Same(t, first, s.session(first.Epoch))
	s.removeSession(first.Epoch)
	require.Nil(t, s.session(first.Epoch))
	require.Same(t, second, s.session(second.Epoch))
	s.removeSession(second.Epoch)
	require.Nil(t, s.session(second.Epoch))
}
