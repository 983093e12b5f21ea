// SPDX-License-Identifier: MIT

package gateway

import (
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/examples/studio/protocol"
	"github.com/troupe-go/troupe/gate"
)

var framing = gate.Framing{
	Size:         protocol.Size,
	MaxBodyBytes: protocol.MaxBodyBytes,
	Decode: func(frame []byte) (gate.Frame, error) {
		id, body := protocol.Parse(frame)
		return gate.Frame{ID: id, Body: body}, nil
	},
	Encode: func(b []byte, m gate.Frame) []byte {
		return protocol.Append(b, m.ID, m.Body)
	},
	Failed: func(b []byte, _ gate.Frame, status *gate.StatusError) []byte {
		return appendNotice(b, &pb.Refused{Code: status.User, Text: validText(status.Text)})
	},
	Goodbye: func(b []byte, why *gate.Goodbye) []byte {
		return appendNotice(b, &pb.Closed{Reason: why.Reason, Text: validText(why.Text)})
	},
}

func appendNotice(b []byte, m proto.Message) []byte {
	b, _ = protocol.AppendMessage(b, m) // it cannot fail for a known message with valid text
	return b
}

func validText(text string) string { return strings.ToValidUTF8(text, "?") }
