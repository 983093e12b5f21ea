// SPDX-License-Identifier: MIT

package wakeup

import (
	"math"

	"google.golang.org/protobuf/encoding/protowire"
)

// bouncesField precedes the encoded arguments of a message that a fallback has sent. No parameter can have
// this number. Every version of troupe stores and forwards the field, and skips it when it decodes the arguments.
const bouncesField = protowire.LastReservedNumber

// AddBounces appends the number of fallbacks in a row that have led to a message, unless it is 0. The arguments follow.
func AddBounces(b []byte, bounces uint8) []byte {
	if bounces == 0 {
		return b
	}
	return protowire.AppendVarint(protowire.AppendTag(b, bouncesField, protowire.VarintType), uint64(bounces))
}

// CutBounces returns the arguments that follow the field of AddBounces, and its value.
func CutBounces(args []byte) (rest []byte, bounces uint8) {
	number, typ, tagSize := protowire.ConsumeTag(args)
	if number != bouncesField || typ != protowire.VarintType {
		return args, 0
	}
	count, size := protowire.ConsumeVarint(args[tagSize:])
	if size < 0 {
		return args, 0
	}
	return args[tagSize+size:], uint8(min(count, math.MaxUint8))
}
