// SPDX-License-Identifier: MIT

// Framing.MaxBodyBytes. The connection's writer applies it, so it covers the messages of every sender and node.

package gate

import (
	"log/slog"
	"sync/atomic"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// textShare is the inverse of the share of Framing.MaxBodyBytes that a text may have. JSON needs up to 6 bytes for a byte.
const textShare = 8

func (f *Framing) exceedsLimit(b []byte) bool { return f.MaxBodyBytes > 0 && len(b) > f.MaxBodyBytes }

func (f *Framing) fitText(text string) string {
	if f.MaxBodyBytes == 0 {
		return text
	}
	return cut(text, f.MaxBodyBytes/textShare)
}

// refuseMessage drops a message that is too large. If it is a reply, the failure of its request is appended instead.
func (c *attachedConn) refuseMessage(out []byte, m Frame) []byte {
	g, s := c.link.g, c.link.s
	g.metrics.Dropped(int32(m.ID), "size")
	g.failures.Log(g.log, slog.LevelWarn, "size "+m.key().String(), "gate: message exceeds Framing.MaxBodyBytes, send it in parts",
		"player", s.who.Player, "message", m.key(), "reply", m.Number != 0, "bytes", len(m.Body), "limit", c.framing.MaxBodyBytes)
	if m.Number == 0 {
		return out
	}
	id, isKnown := c.requestIDs.find(m.Number)
	if !isKnown || c.framing.Failed == nil {
		c.endAtLoss(errLargeReply.Text)
		return out
	}
	m.ID, m.Body = id, nil
	return c.appendFailure(out, m, *errLargeReply)
}

// checkResult returns what a function of the Framing has appended, unless that is too large. The function may have advanced
// a stream cipher, so no frame can follow a discarded result.
func (c *attachedConn) checkResult(function string, result []byte) []byte {
	if !c.framing.exceedsLimit(result) {
		return result
	}
	g := c.link.g
	g.failures.Log(g.log, slog.LevelWarn, "size "+function, "gate: frame exceeds Framing.MaxBodyBytes, connection closed",
		"function", function, "bytes", len(result), "limit", c.framing.MaxBodyBytes)
	c.isMuted = true
	if s := c.link.s; s != nil { // nil after a refused login
		s.end(frame.Goodbye{Reason: frame.ReasonReload})
	}
	return nil
}

// keptRequestIDs exceeds the default of Limits.MessageBurst.
const keptRequestIDs = 256

// requestIDs has the IDs of a connection's last requests, because the reply of a Router with MessageIDs has its own ID.
// The running request adds to it, and the writer reads it.
type requestIDs struct {
	last atomic.Uint64 // the Frame.Number
	ids  [keptRequestIDs]atomic.Uint32
}

func (r *requestIDs) add(request *Frame) {
	r.last.Store(request.Number)
	r.ids[request.Number%keptRequestIDs].Store(request.ID)
}

func (r *requestIDs) find(number uint64) (id uint32, ok bool) {
	id = r.ids[number%keptRequestIDs].Load()
	return id, r.last.Load()-number < keptRequestIDs
}
