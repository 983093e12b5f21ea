// SPDX-License-Identifier: MIT

package sim

import (
	"bytes"
	"encoding/binary"
)

// A stamp begins the data of each message and reply of the load model. It lets the model recognize them
// in frames, without decoding those.
const (
	stampMagic = "\xf1\xe2\xd3\xc4\xb5"
	stampBytes = 10 // the magic, a subject and a number
)

// subject is what a stamp identifies.
type subject byte

const (
	ofMessage subject = iota
	ofReply
)

// stamped returns size bytes that begin with a stamp.
func stamped(of subject, number, size int) []byte {
	data := make([]byte, 0, size)
	data = append(append(data, stampMagic...), byte(of))
	return binary.BigEndian.AppendUint32(data, uint32(number))[:size]
}

// findStamp returns the first stamp in b.
func findStamp(b []byte) (of subject, number int, found bool) {
	_, rest, found := bytes.Cut(b, []byte(stampMagic))
	if !found {
		return 0, 0, false
	}
	return subject(rest[0]), int(binary.BigEndian.Uint32(rest[1:])), true
}
