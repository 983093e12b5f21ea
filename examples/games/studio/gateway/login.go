// SPDX-License-Identifier: MIT

package gateway

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/troupe-go/troupe/examples/games/studio/pb"
	"github.com/troupe-go/troupe/examples/games/studio/protocol"
)

const (
	loginTimeout = 10 * time.Second
	loginBytes   = 256
)

// login returns the ID of the client's player. It uses no buffer, so the following frames stay in conn.
func login(ctx context.Context, conn net.Conn, key protocol.Key) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()

	first, err := protocol.Read(conn, loginBytes)
	ticket, _ := first.(*pb.Login)
	if err == nil && !key.Accepts(ticket) {
		err = errors.New("the first message is not a valid login ticket")
	}
	if err != nil {
		return 0, errors.Join(err, protocol.Write(conn, &pb.Closed{Reason: "denied", Text: err.Error()}))
	}
	return ticket.Player, nil
}
