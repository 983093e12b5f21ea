// SPDX-License-Identifier: MIT

package transport

import (
	"encoding"
	"encoding/binary"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
)

// outQueue holds the accepted frames of one lane that are not written yet. The lane's mutex guards
// it.
//
// Small frames are encoded into segments, in order. A large frame starts a stream for its key, and
// the chunks of streams alternate with the segments. While a key has a stream, later frames with
// that key are queued in the stream. That preserves invariant T1 (frames of one link, lane and key
// stay in order) without delaying other keys.
//
// A barrier frame is ordered with all keys. If it is large or any stream exists, it starts a stream
// that waits for all earlier frames, and takes all later ones until it is empty.
//
// A segment returned by next counts as queued until finish reports how much of it was written. The
// unwritten part stays queued. That is invariant T2: a frame is exactly one of written, queued and
// reported as dropped.
type outQueue struct {
	maxBytes, maxFrames int

	segs    []*segment // small frames, oldest first; head is the index of the first
	head    int
	free    []*segment  // a few small, empty segments to reuse
	pool    *sync.Pool  // shared source of further segments; may be nil
	buffers *bufferPool // for the frames of streams
	bytes   int         // accepted and not yet written, in segments and streams
	count   int         // the same in frames

	used classUsage                     // of the segments and streams; a segment counts until all of it is written
	full [sendqueue.Classes]atomic.Bool // Class.IsFull, which may be read without the mutex

	streams  []*stream // oldest first; the first maxStreams are sent round-robin
	byKey    map[uint64]*stream
	barrier  *stream // the last of streams if that began with a barrier frame, and nil otherwise
	turn     int     // which stream is next
	chunked  bool    // the last segment handed out was a chunk
	streamID uint32  // last one used
	seq      uint64  // of the newest segment
	epoch    uint32  // counts connections; a partly sent frame restarts on a new one
}

type classUsage [sendqueue.Classes]sendqueue.Usage

// segment is a run of encoded physical frames, written with one system call.
type segment struct {
	b      []byte
	frames int
	used   classUsage
	seq    uint64  // grows along the queue; 0 for chunks
	from   *stream // set when it has chunks of a stream, which all belong to one frame
	part   int     // payload bytes of those chunks
	epoch  uint32
}

// stream is the queue of one key whose first frame is large and is sent in chunks.
type stream struct {
	key   uint64
	id    uint32
	epoch uint32
	after uint64        // the stream waits until next has returned the segment with this seq
	off   int           // bytes of msgs[0] already written on the connection of epoch
	msgs  []streamFrame // msgs[0] is larger than chunkBytes, unless this is a barrier that waits
	// isEnding reports that the end of msgs[0] is being written, so that the frame may arrive.
	isEnding bool
}

type streamFrame struct {
	b     []byte
	class sendqueue.Class
}

const (
	segmentBytes        = 64 << 10 // the target size of one write
	minSegmentBytes     = 2 << 10
	maxFreeSegments     = 2
	maxFreeSegmentBytes = 16 << 10 // larger segments go to the shared pool, so an idle lane keeps little
)

// room reports whether a frame of n bytes fits into its class.
func (q *outQueue) room(class sendqueue.Class, n int) bool {
	return class.Admits(n, q.used[class], q.limit())
}

func (q *outQueue) limit() sendqueue.Usage {
	return sendqueue.Usage{Bytes: q.maxBytes, Frames: q.maxFrames}
}

// charge adds to the usage of a class. The amounts are negative for frames that leave the queue.
func (q *outQueue) charge(class sendqueue.Class, bytes, frames int) {
	used := &q.used[class]
	used.Bytes += bytes
	used.Frames += frames
	if class == sendqueue.OneWay {
		return // its senders never wait
	}
	if full := class.IsFull(*used, q.limit()); full != q.full[class].Load() {
		q.full[class].Store(full)
	}
}

// releaseSegment returns the space of a segment that leaves the queue.
func (q *outQueue) releaseSegment(s *segment) {
	q.bytes -= len(s.b)
	q.count -= s.frames
	for class := range s.used {
		if used := &s.used[class]; used.Frames > 0 {
			q.charge(sendqueue.Class(class), -used.Bytes, -used.Frames)
		}
	}
}

// releaseFrame returns the space of a frame that leaves its stream.
func (q *outQueue) releaseFrame(msg streamFrame) {
	q.bytes -= len(msg.b)
	q.count--
	q.charge(msg.class, -len(msg.b), -1)
}

func (q *outQueue) empty() bool { return q.count == 0 }

// push copies one frame in.
func (q *outQueue) push(how sendqueue.Options, key uint64, frame []byte) {
	if len(q.streams) > 0 || len(frame) > chunkBytes {
		if q.pushToStream(how, key, frame) {
			return
		}
	}
	q.pushToSegment(how.Class, frame)
}

// pushToStream copies a frame into a stream. It reports false if the frame belongs in a segment.
func (q *outQueue) pushToStream(how sendqueue.Options, key uint64, frame []byte) bool {
	s := q.barrier
	switch {
	case s != nil:
	case how.Barrier:
		s = q.newStream(key)
		q.barrier = s
	case q.byKey[key] != nil:
		s = q.byKey[key]
	case len(frame) > chunkBytes:
		s = q.newStream(key)
		if q.byKey == nil {
			q.byKey = make(map[uint64]*stream)
		}
		q.byKey[key] = s
	default:
		return false
	}
	s.msgs = append(s.msgs, streamFrame{append(q.buffers.get(len(frame)), frame...), how.Class})
	q.bytes += len(frame)
	q.count++
	q.charge(how.Class, len(frame), 1)
	return true
}

func (q *outQueue) pushToSegment(class sendqueue.Class, frame []byte) {
	s := q.tail(headerBytes + len(frame))
	n := len(s.b)
	s.b = append(s.b, 0, 0, 0, 0)
	putHeader(s.b[n:], kindData, len(frame))
	s.b = append(s.b, frame...)
	q.account(s, class, len(s.b)-n)
}

// pushAppend lets a encode a frame directly into the queue. It then calls check with the size of
// the frame. If a or check returns an error, the frame is not queued.
func (q *outQueue) pushAppend(key uint64, a encoding.BinaryAppender, check func(n int) error) error {
	s := q.tail(headerBytes)
	start := len(s.b)
	s.b = append(s.b, 0, 0, 0, 0)
	kept := false
	defer func() { // also when a panics
		if !kept {
			s.b = s.b[:start]
			q.dropEmptyTail()
		}
	}()
	b, err := a.AppendBinary(s.b)
	if err != nil {
		return err
	}
	n := len(b) - start - headerBytes
	if n < 0 {
		return ErrMalformed
	}
	if err := check(n); err != nil {
		return err
	}
	if q.pushToStream(sendqueue.Options{}, key, b[start+headerBytes:]) {
		return nil
	}
	kept = true
	s.b = b
	putHeader(s.b[start:], kindData, n)
	q.account(s, sendqueue.OneWay, len(s.b)-start)
	return nil
}

func (q *outQueue) account(s *segment, class sendqueue.Class, n int) {
	s.frames++
	s.used[class].Bytes += n
	s.used[class].Frames++
	q.bytes += n
	q.count++
	q.charge(class, n, 1)
}

// tail returns the segment that the next n bytes go into.
func (q *outQueue) tail(n int) *segment {
	if last := len(q.segs) - 1; last >= q.head {
		if s := q.segs[last]; len(s.b)+n <= segmentBytes {
			return s
		}
	}
	s := q.newSegment()
	if q.head == len(q.segs) {
		q.segs, q.head = q.segs[:0], 0
	}
	q.seq++
	s.seq = q.seq
	q.segs = append(q.segs, s)
	return s
}

func (q *outQueue) dropEmptyTail() {
	last := len(q.segs) - 1
	if last >= q.head && len(q.segs[last].b) == 0 {
		q.recycle(q.segs[last])
		q.segs = q.segs[:last]
	}
}

func (q *outQueue) newSegment() *segment {
	if n := len(q.free); n > 0 {
		s := q.free[n-1]
		q.free = q.free[:n-1]
		return s
	}
	if q.pool != nil {
		if s, ok := q.pool.Get().(*segment); ok {
			return s
		}
	}
	size := minSegmentBytes
	if q.bytes >= segmentBytes {
		size = segmentBytes // a backlog will fill it
	}
	return &segment{b: make([]byte, 0, size)}
}

func (q *outQueue) recycle(s *segment) {
	if cap(s.b) > 2*segmentBytes {
		return
	}
	*s = segment{b: s.b[:0]}
	if len(q.free) < maxFreeSegments && cap(s.b) <= maxFreeSegmentBytes {
		q.free = append(q.free, s)
	} else if q.pool != nil {
		q.pool.Put(s)
	}
}

func (q *outQueue) newStream(key uint64) *stream {
	s := &stream{key: key, after: q.seq}
	q.streams = append(q.streams, s)
	return s
}

// next removes and returns the segment to write next, or nil if there is none. It alternates
// between the oldest segment of small frames and one segment of a stream. The caller must write the
// segment and call finish before it calls next again.
func (q *outQueue) next() *segment {
	small := q.head < len(q.segs)
	if len(q.streams) > 0 && (!small || !q.chunked) {
		if s := q.nextStream(); s != nil {
			q.chunked = true
			return q.nextChunk(s)
		}
	}
	q.chunked = false
	if !small {
		return nil
	}
	s := q.segs[q.head]
	q.segs[q.head] = nil
	q.head++
	return s
}

// nextStream picks the next stream round-robin. It returns nil if all streams must wait for older
// segments, which may hold earlier frames of their keys.
func (q *outQueue) nextStream() *stream {
	n := min(len(q.streams), maxStreams)
	for range n {
		if q.turn++; q.turn >= n {
			q.turn = 0
		}
		s := q.streams[q.turn]
		if q.mustWait(s) {
			continue
		}
		if q.head == len(q.segs) || q.segs[q.head].seq > s.after {
			return s
		}
	}
	return nil
}

// mustWait reports whether s is a barrier behind other streams.
func (q *outQueue) mustWait(s *stream) bool { return s == q.barrier && len(q.streams) > 1 }

func (q *outQueue) nextChunk(s *stream) *segment {
	if s.epoch != q.epoch || s.off == 0 {
		q.streamID++
		s.epoch, s.off, s.id = q.epoch, 0, q.streamID
	}
	msg := s.msgs[0].b
	part := len(msg) - s.off
	if part > segmentBytes+chunkBytes { // a short remainder gets no write of its own
		part = segmentBytes
	}
	seg := q.newSegment()
	seg.b = slices.Grow(seg.b, part+(part/chunkBytes+1)*(headerBytes+chunkOverhead))
	for at := s.off; at < s.off+part; at += chunkBytes {
		seg.b = s.appendChunk(seg.b, at)
	}
	seg.from, seg.part, seg.epoch = s, part, q.epoch
	s.isEnding = s.off+part == len(msg)
	return seg
}

// appendChunk appends the physical frame for the chunk of msgs[0] that begins at an offset.
func (s *stream) appendChunk(b []byte, at int) []byte {
	msg, start, kind := s.msgs[0].b, len(b), kindMore
	b = binary.LittleEndian.AppendUint32(append(b, 0, 0, 0, 0), s.id)
	if at == 0 {
		b, kind = binary.LittleEndian.AppendUint32(b, uint32(len(msg))), kindFirst
	}
	b = append(b, msg[at:min(at+chunkBytes, len(msg))]...)
	putHeader(b[start:], kind, len(b)-start-headerBytes)
	return b
}

// finish takes back a segment of which the first n bytes were written.
//
// A frame of which the last byte was not written cannot have been delivered,
// so everything from the first such frame on stays queued.
func (q *outQueue) finish(seg *segment, n int) {
	if seg.from != nil {
		q.finishChunk(seg, n == len(seg.b))
		return
	}
	if n == len(seg.b) {
		q.releaseSegment(seg)
		q.recycle(seg)
		return
	}
	done := 0
	for done < n {
		size := headerBytes + int(binary.LittleEndian.Uint32(seg.b[done:])&lengthMask)
		if done+size > n {
			break
		}
		done += size
		seg.frames--
		q.count--
	}
	q.bytes -= done
	seg.b = seg.b[:copy(seg.b, seg.b[done:])]
	q.unget(seg)
}

// unget puts a segment back at the front of the queue.
func (q *outQueue) unget(seg *segment) {
	if q.head > 0 {
		q.head--
		q.segs[q.head] = seg
		return
	}
	q.segs = append([]*segment{seg}, q.segs...)
}

func (q *outQueue) finishChunk(seg *segment, written bool) {
	s, part, epoch := seg.from, seg.part, seg.epoch
	q.recycle(seg)
	s.isEnding = false
	if len(s.msgs) == 0 || s.epoch != epoch {
		return // dropped meanwhile
	}
	if !written {
		s.off = 0 // the connection is gone; begin again on the next
		return
	}
	s.off += part
	if s.off < len(s.msgs[0].b) {
		return
	}
	q.releaseFrame(s.msgs[0])
	q.buffers.put(s.msgs[0].b)
	s.msgs[0] = streamFrame{}
	s.msgs, s.off = s.msgs[1:], 0
	q.promote(s)
}

// promote moves the small frames at the front of a stream to the segments, and
// ends the stream when nothing large is left.
func (q *outQueue) promote(s *stream) {
	if q.mustWait(s) {
		return
	}
	rest := s.msgs
	for len(rest) > 0 && len(rest[0].b) <= chunkBytes {
		q.releaseFrame(rest[0])
		q.pushToSegment(rest[0].class, rest[0].b)
		q.buffers.put(rest[0].b)
		rest[0], rest = streamFrame{}, rest[1:]
	}
	s.msgs = rest
	if len(rest) > 0 {
		s.after = q.seq
		return
	}
	q.streams = slices.DeleteFunc(q.streams, func(other *stream) bool { return other == s })
	if s == q.barrier {
		q.barrier = nil
		return
	}
	delete(q.byKey, s.key)
	if q.barrier != nil {
		q.promote(q.barrier)
	}
}

// reconnected must be called for each new connection, before its first next.
func (q *outQueue) reconnected() { q.epoch++ }

// dropLarger removes the frames of more than n bytes, and calls drop for each. n must be at least
// chunkBytes. If a stream loses a frame, its partly sent frame restarts.
func (q *outQueue) dropLarger(n int, drop func(frame []byte)) {
	for _, s := range append([]*stream(nil), q.streams...) {
		kept := s.msgs[:0:0]
		for _, msg := range s.msgs {
			if len(msg.b) > n {
				drop(msg.b)
				q.releaseFrame(msg)
				continue
			}
			kept = append(kept, msg)
		}
		if len(kept) != len(s.msgs) {
			s.msgs, s.off, s.epoch = kept, 0, 0 // no connection has epoch 0: a chunk being written no longer counts
			q.promote(s)
		}
	}
}

// drain empties the queue and calls drop for each frame, per key in order. A
// segment that is being written is not part of it, nor is a large frame that ends in that segment.
func (q *outQueue) drain(drop func(frame []byte)) {
	for _, s := range q.segs[q.head:] {
		for b := s.b; len(b) > 0; {
			size := headerBytes + int(binary.LittleEndian.Uint32(b)&lengthMask)
			drop(b[headerBytes:size])
			b = b[size:]
		}
		q.releaseSegment(s)
	}
	q.segs, q.head = nil, 0
	for _, s := range q.streams {
		keep := 0
		if s.isEnding {
			keep = 1
		}
		for _, msg := range s.msgs[keep:] {
			drop(msg.b)
			q.releaseFrame(msg)
		}
		s.msgs = slices.Delete(s.msgs, keep, len(s.msgs))
	}
	q.streams = slices.DeleteFunc(q.streams, func(s *stream) bool { return !s.isEnding })
	maps.DeleteFunc(q.byKey, func(_ uint64, s *stream) bool { return !s.isEnding })
	if q.barrier != nil && !q.barrier.isEnding {
		q.barrier = nil
	}
}
