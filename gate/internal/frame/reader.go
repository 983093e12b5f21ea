// SPDX-License-Identifier: MIT

package frame

import (
	"encoding/binary"
	"errors"
	"io"
	"sync"
)

// idleBytes is the buffer of a reader between frames. Most client frames fit,
// so an idle session holds this much and a busy one rarely more.
const idleBytes = 256

// busyBytes is how far the buffer grows for a stream of small frames, to save
// system calls.
const busyBytes = 4096

// Reader cuts a byte stream into frames. It holds at most one frame plus what
// one Read returned with it.
//
// The buffer grows by doubling as bytes arrive, never because a length prefix
// said so: a client that announces 64 KiB and sends nothing costs MinBytes.
//
// A Reader is not safe for concurrent use. The zero value needs Src and
// MaxBytes.
type Reader struct {
	// Src is the stream.
	Src io.Reader
	// MaxBytes caps kind and body of a frame. It may change between frames.
	MaxBytes int
	// MinBytes is the buffer size between frames. Raise it in a process with few
	// readers and long frames. Defaults to idleBytes.
	MinBytes int
	// BeforeRead, if set, runs before every Read of Src; partial tells whether
	// a frame has begun. Deadlines are set here.
	BeforeRead func(partial bool)
	// Size, if set, replaces the length prefix. It returns the size of the frame that begins with start, or 0 if
	// that is not known yet, and must enforce MaxBytes. Next then returns whole frames.
	Size func(start []byte) (int, error)
	// Spare, if set, pools the buffers that Rest releases.
	Spare *sync.Pool
	// Total counts the bytes read from Src, modulo 2^32.
	Total uint32

	buf        []byte
	start, end int  // unread bytes are buf[start:end]
	filled     bool // the last Read used all the room it had
}

// Next returns the next frame without its length prefix. The slice is valid
// until the following call. At the end of the stream it returns io.EOF, or
// io.ErrUnexpectedEOF inside a frame.
func (r *Reader) Next() ([]byte, error) {
	for {
		payload, ok, err := r.cut()
		if ok || err != nil {
			return payload, err
		}
		r.makeRoom()
		if r.BeforeRead != nil {
			r.BeforeRead(r.end > r.start)
		}
		n, err := r.Src.Read(r.buf[r.end:])
		r.end += n
		r.Total += uint32(n)
		r.filled = r.end == len(r.buf)
		if n > 0 {
			continue
		}
		if errors.Is(err, io.EOF) && r.end > r.start {
			err = io.ErrUnexpectedEOF
		}
		if err != nil {
			return nil, err
		}
	}
}

// Rest releases the buffer to Spare, unless the next frame has begun. It
// invalidates the result of Next.
func (r *Reader) Rest() {
	if r.Spare != nil && !r.Begun() && len(r.buf) == idleBytes {
		r.Spare.Put((*[idleBytes]byte)(r.buf))
		r.buf, r.start, r.end, r.filled = nil, 0, 0, false
	}
}

// newBuffer returns a buffer that may contain another reader's old bytes.
func (r *Reader) newBuffer(size int) []byte {
	if r.Spare != nil && size == idleBytes {
		if b, ok := r.Spare.Get().(*[idleBytes]byte); ok {
			return b[:]
		}
	}
	return make([]byte, size)
}

// Begun reports whether some of the next frame was read already.
func (r *Reader) Begun() bool { return r.end > r.start }

// Unread returns the number of bytes that Total counts and Next has not returned.
func (r *Reader) Unread() int { return r.end - r.start }

// Buffered returns the number of bytes held, for tests of the memory bound.
func (r *Reader) Buffered() int { return cap(r.buf) }

// cut takes a whole frame from the buffer if there is one.
func (r *Reader) cut() (payload []byte, ok bool, err error) {
	held := r.buf[r.start:r.end]
	if r.Size != nil && len(held) > 0 {
		size, err := r.Size(held[:len(held):len(held)])
		if err != nil || size == 0 || size > len(held) {
			return nil, false, err
		}
		r.start += size
		return held[:size:size], true, nil
	}
	if len(held) < HeaderBytes {
		return nil, false, nil
	}
	size := binary.BigEndian.Uint32(held)
	if size == 0 {
		return nil, false, ErrEmpty
	}
	if uint64(size) > uint64(r.MaxBytes) {
		return nil, false, ErrTooLarge
	}
	whole := HeaderBytes + int(size)
	if len(held) < whole {
		return nil, false, nil
	}
	r.start += whole
	return held[HeaderBytes:whole:whole], true, nil
}

// makeRoom ensures at least one free byte after r.end.
func (r *Reader) makeRoom() {
	held := r.end - r.start
	size, idle := len(r.buf), max(r.MinBytes, idleBytes)
	switch {
	case held == 0 && !r.filled:
		size = idle // first use, or shrink after a busy period
	case held == size || r.filled && size < busyBytes:
		size = min(2*size, max(r.MaxBytes+HeaderBytes, idle))
		size = max(size, held+1)
	}
	if size != len(r.buf) {
		grown := r.newBuffer(size)
		copy(grown, r.buf[r.start:r.end])
		r.buf = grown
	} else if r.start > 0 {
		copy(r.buf, r.buf[r.start:r.end])
	}
	r.start, r.end = 0, held
}
