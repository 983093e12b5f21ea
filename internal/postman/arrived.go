// SPDX-License-Identifier: MIT

package postman

import "github.com/troupe-go/troupe"

// Arrived returns how many of the messages the stream already has. last is the sender's last message in the
// stream; only its number and time are used.
//
// Both are compared, because a number can repeat after the sender's documents were deleted, or restored from a
// backup that is older than the stream.
func Arrived(messages []troupe.Letter, last troupe.Letter) int {
	for i := range messages {
		l := &messages[i]
		if l.Number == last.Number {
			if l.At == last.At {
				return i + 1
			}
			return 0
		}
	}
	if n := len(messages); n > 0 && messages[n-1].Number < last.Number && messages[n-1].At <= last.At {
		return n // a successor has sent them, and more
	}
	return 0
}
