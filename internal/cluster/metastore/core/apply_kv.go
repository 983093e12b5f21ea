// SPDX-License-Identifier: MIT

package core

import (
	"slices"
	"strings"
)

// UnsavedPrefix is the prefix of the keys that a node writes before it gives up IDs whose state it
// could not save. Writing such a key raises State.Disturbed.
const UnsavedPrefix = "unsaved/"

// kvWrite executes a key/value write. For a retry, it returns the stored result (R6).
func (s *State) kvWrite(c KVWrite) Result {
	badKey := c.Key == "" || len(c.Key) > maxNameBytes
	needsSession := c.Ephemeral || c.Req != 0
	if badKey || (needsSession && c.Session == 0) {
		return no(CodeInvalid)
	}
	if c.Session == 0 {
		return s.kvApply(c)
	}
	by, code := s.acting(c.Session, false)
	if code != CodeOK {
		return no(code)
	}
	if c.Req == 0 {
		return s.kvApply(c)
	}
	s.forget(by, c.AckBelow)
	if c.Req < max(by.floor, c.AckBelow) {
		return no(CodeStale) // its answer was acknowledged long ago
	}
	k := reqKey{c.Session, c.Req}
	if a, ok := get(s.answers, k); ok {
		return Result{Code: a.code, Epoch: a.version}
	}
	if len(s.requests[c.Session]) >= maxRequests {
		return no(CodeExhausted)
	}
	res := s.kvApply(c)
	put(s.answers, k, answer{code: res.Code, version: res.Epoch, index: s.index})
	s.requests[c.Session] = append(s.requests[c.Session], c.Req)
	return res
}

// forget discards the session's stored results of requests below floor.
func (s *State) forget(by *Session, floor uint64) {
	if floor <= by.floor {
		return
	}
	s.requests[by.Epoch] = slices.DeleteFunc(s.requests[by.Epoch], func(req uint64) bool {
		if req < floor {
			remove(s.answers, reqKey{by.Epoch, req})
		}
		return req < floor
	})
	next := *by
	next.floor = floor
	s.putSession(&next)
}

func (s *State) kvApply(c KVWrite) Result {
	k := textKey(c.Key)
	old, ok := get(s.keys, k)
	version := old.version
	if ok && s.diedWithSession(old) {
		version = 0
	}
	conditional := c.Mode == KVCAS || (c.Mode == KVDelete && c.Version != 0)
	if conditional && c.Version != version {
		return Result{Code: CodeConflict, Epoch: version}
	}
	if c.Mode == KVDelete {
		if !ok {
			return no(CodeAbsent)
		}
		remove(s.keys, k)
		s.disown(old.session)
		s.emit(Change{Type: ChangeKeyGone, Key: c.Key, Epoch: s.index, Session: old.session})
		if version == 0 {
			return no(CodeAbsent)
		}
		return yes(s.index)
	}
	// Two writes of one key in one entry share the version; only the later one
	// was ever visible.
	e := entry{value: c.Value, version: s.index}
	if c.Ephemeral {
		e.session = c.Session
	}
	s.own(e.session)
	put(s.keys, k, e)
	if strings.HasPrefix(c.Key, UnsavedPrefix) {
		s.disturbed.Store(s.index)
	}
	s.disown(old.session)
	s.emit(Change{Type: ChangeKey, Key: c.Key, Epoch: e.version, Session: e.session})
	return yes(e.version)
}
