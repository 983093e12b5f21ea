// SPDX-License-Identifier: MIT

// Package gateway has the login and the framing with which troupe's gate serves the shipped clients.
package gateway

import (
	"context"
	"errors"
	"net"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/examples/studio/protocol"
	"github.com/troupe-go/troupe/gate"
)

const loginBytes = 256

// errTicket is a Goodbye, so that the gate logs its text.
var errTicket = &gate.Goodbye{Reason: "denied", Text: "the first message is not a valid login ticket"}

// Dialog reads the login without a buffer, so the following frames stay in conn.
func Dialog(key protocol.Key) gate.Dialog {
	return func(_ context.Context, conn net.Conn) (gate.Identity, gate.Framing, error) {
		first, err := protocol.Read(conn, loginBytes)
		ticket, _ := first.(*pb.Login)
		if err == nil && !key.Accepts(ticket) {
			err = errTicket
		}
		if err != nil {
			err = errors.Join(err, protocol.Write(conn, &pb.Closed{Reason: errTicket.Reason, Text: errTicket.Text}))
		}
		return gate.Identity{Player: troupe.ID("player", ticket.GetPlayer())}, framing, err
	}
}
