// SPDX-License-Identifier: MIT

package live

import (
	"bytes"
	"hash/maphash"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

const (
	// leastShared is the size from which viewers share a snapshot.
	leastShared = 2 << 10
	// maxWaiting bounds the bytes of the different snapshots that wait for further viewers.
	maxWaiting = 16 << 20
)

// An outflow collects the frames and snapshots of one source, and sends them in one message for each gate. A loss of
// that message renews its viewers. The zero value is empty.
//
// The snapshots of a crowd differ only in their first bytes. Each viewer gets these bytes as a part of its own, and
// each gate gets the other parts once. One copy for each viewer would overflow the send queue whenever the actor moves.
type outflow struct {
	batch gate.Batch

	waiting      []*snapshot
	waitingBytes int
	byKey        map[snapshotKey]*snapshot
	seed         maphash.Seed
}

// A snapshot is one that viewers can share.
type snapshot struct {
	head    head   // its view includes the slot
	push    []byte // for the first viewer
	viewers []snapshotStart
}

// A snapshotStart is what precedes the shared bytes for one viewer. Its length is the same for all viewers of a snapshot.
type snapshotStart struct {
	session gate.SessionRef
	bytes   []byte
}

type snapshotKey struct {
	slot       uint8
	seq        uint64
	startBytes int
	hash       uint64 // of the shared bytes
}

// addSnapshot adds a viewer's snapshot, which consists of h, own and shared. It does not keep these slices.
// A snapshot is not volatile, because dropping it would only cause the next one.
func (o *outflow) addSnapshot(from troupe.Caller, who gate.Viewer, h head, own, shared []byte) {
	h.view, h.what, h.fence, h.number = inSlot(h.view, who.Slot), sayEverything, who.Fence, who.Number
	if len(shared) < leastShared {
		o.batch.Session(from, who.Session, Event, h.with(own, shared), false)
		return
	}
	if o.byKey == nil {
		o.byKey, o.seed = make(map[snapshotKey]*snapshot), maphash.MakeSeed()
	}
	start := h.with(own)
	key := snapshotKey{slot: who.Slot, seq: h.seq, startBytes: len(start), hash: maphash.Bytes(o.seed, shared)}
	s := o.byKey[key]
	if s == nil || !bytes.Equal(s.push[len(start):], shared) {
		s = &snapshot{head: h, push: h.with(own, shared)}
		o.byKey[key], o.waiting = s, append(o.waiting, s)
		o.waitingBytes += len(s.push)
	}
	s.viewers = append(s.viewers, snapshotStart{who.Session, start})
	if o.waitingBytes > maxWaiting {
		o.flushSnapshots(from)
	}
}

// addChanges adds a volatile frame for one viewer.
func (o *outflow) addChanges(from troupe.Caller, who gate.Viewer, h head, frame []byte) {
	o.flushSnapshots(from)
	_ = h.inParts(who.Slot, frame, func(part []byte) error { // Send gets the error from the batch
		o.batch.Session(from, who.Session, Event, part, true)
		return nil
	})
}

// addSharedChanges adds a volatile frame for several viewers.
func (o *outflow) addSharedChanges(from troupe.Caller, to audience, h head, frame []byte) {
	o.flushSnapshots(from)
	for i := range to {
		_ = h.inParts(to[i].slot, frame, func(part []byte) error {
			o.batch.Group(from, &to[i].Group, Event, part, true)
			return nil
		})
	}
}

// Send sends all that was added, and returns the first error.
func (o *outflow) Send(from troupe.Caller) error {
	o.flushSnapshots(from)
	return o.batch.Send(from)
}

func (o *outflow) flushSnapshots(from troupe.Caller) {
	if len(o.waiting) == 0 {
		return
	}
	for _, s := range o.waiting {
		s.addTo(&o.batch, from)
	}
	o.waiting, o.waitingBytes = nil, 0
	clear(o.byKey)
}

func (s *snapshot) addTo(batch *gate.Batch, from troupe.Caller) {
	if len(s.viewers) == 1 {
		_ = s.head.inParts(0, s.push, func(part []byte) error {
			batch.Session(from, s.viewers[0].session, Event, part, false)
			return nil
		})
		return
	}
	var all gate.Group
	for _, v := range s.viewers {
		batch.Session(from, v.session, Event, s.head.part(len(s.push), 0, v.bytes), false)
		all.Add(v.session)
	}
	for at := len(s.viewers[0].bytes); at < len(s.push); at += maxPart {
		batch.Group(from, &all, Event, s.head.partOf(s.push, at), false)
	}
}
