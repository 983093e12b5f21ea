// SPDX-License-Identifier: MIT

package conversations

import (
	"encoding/hex"
	"flag"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/coder/websocket"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

var update = flag.Bool("update", false, "record the conversations anew")

// TestRecorded plays each script with each client and the frames of the recording: the
// client has to write the same bytes as the Go client did, except for the frames that depend on a clock.
func TestRecorded(t *testing.T) {
	t.Parallel()
	for _, s := range scripts(t) {
		if s.has("mirror") || s.has("silence") || s.has("left") {
			continue // it depends on clocks, or on the state of a gate
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			if *update {
				noLane := func(_ int, cfg *gate.Config) { cfg.Lane = nil } // its bytes would bypass the tape
				s = newWorld(t, s.resume(), noLane).run(s, goPlayer(t), false)
				s.write(t)
			}
			for _, c := range clients(t) {
				t.Run(c.name, func(t *testing.T) {
					t.Parallel()
					replay(t, s, c.play(t), c.web)
				})
			}
		})
	}
}

// replay plays both gates from the recording.
func replay(t *testing.T, s script, p *player, web bool) {
	arrived := make(chan arrival)
	var ports []*port
	for _, name := range []string{"n0", "n1"} {
		take := func(conn net.Conn) {
			select {
			case arrived <- arrival{name, conn}:
			case <-t.Context().Done():
				_ = conn.Close()
			}
		}
		ports = append(ports, open(t, name, take, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			ws, err := websocket.Accept(w, r, &websocket.AcceptOptions{Subprotocols: []string{gate.Subprotocol}, InsecureSkipVerify: true})
			if err == nil {
				take(websocket.NetConn(t.Context(), ws, websocket.MessageBinary))
			}
		})))
	}
	var conn net.Conn
	var fromClient *frame.Reader
	var hasClosed bool
	defer func() {
		if conn != nil {
			_ = conn.Close()
		}
	}()
	for i, l := range s.lines {
		switch l.verb {
		case "ticket":
			require.Len(t, l.rest, 3, "not recorded: run with -update")
			p.login("ticket " + url(l.rest[0], web) + " " + l.rest[2])
		case "see":
			p.see(l.text(0))
		case "connect":
			if conn != nil {
				_ = conn.Close()
			}
			select {
			case next := <-arrived:
				require.Equal(t, l.rest[0], next.gate, "line %d: it connects to", i)
				conn, fromClient = next.conn, &frame.Reader{Src: next.conn, MaxBytes: 1 << 10}
			case <-time.After(patience):
				require.Failf(t, "it does not connect", "line %d", i)
			}
		case "c":
			require.NoError(t, conn.SetReadDeadline(time.Now().Add(patience)))
			got, err := nextRecordable(fromClient)
			require.NoError(t, err, "line %d", i)
			require.Equal(t, l.rest[0][2*frame.HeaderBytes:], hex.EncodeToString(got), "line %d", i)
		case "g":
			_, err := conn.Write(withLongHeartbeat(t, fromHex(t, l.rest[0])))
			if !hasClosed { // a client need not wait for the answer to its goodbye
				require.NoError(t, err, "line %d", i)
			}
		case "close":
			hasClosed = true
			p.obey(s, l, ports, web)
		case "cut":
			_ = conn.Close()
		case "down", "up":
			for _, at := range ports {
				at.set(l.verb == "down")
			}
		case "drain", "speak", "other", "wait": // the frames tell
		default:
			p.obey(s, l, ports, web)
		}
	}
}

// dependsOnClock reports whether recordings leave a frame out, because a clock decides its time or its content.
func dependsOnClock(payload []byte) bool {
	switch frame.Kind(payload[0]) {
	case frame.KindPing, frame.KindPong, frame.KindWantLane, frame.KindLane:
		return true
	}
	return false
}

// nextRecordable returns the payload of the next frame that does not depend on a clock.
func nextRecordable(r *frame.Reader) ([]byte, error) {
	for {
		payload, err := r.Next()
		if err != nil || !dependsOnClock(payload) {
			return payload, err
		}
	}
}

// withoutGateTime removes the time of the last Pong from an automatic login, because a replay has no Pong.
// It returns other frames unchanged.
func withoutGateTime(raw []byte) []byte {
	kind, body, err := frame.Split(raw[frame.HeaderBytes:])
	if err != nil || kind != frame.KindHello {
		return raw
	}
	hello, err := frame.ParseHello(body)
	if err != nil || hello.Resume {
		return raw
	}
	hello.LastSeq = min(hello.LastSeq, frame.ContactUnknown)
	return hello.Append(nil)
}

// withLongHeartbeat sets the heartbeat of a Welcome to an hour, and returns other frames unchanged.
// On a busy machine, a client would otherwise give up the connection, whose pings get no answer.
func withLongHeartbeat(t *testing.T, recorded []byte) []byte {
	t.Helper()
	kind, body, err := frame.Split(recorded[frame.HeaderBytes:])
	require.NoError(t, err)
	if kind != frame.KindWelcome {
		return recorded
	}
	welcome, err := frame.ParseWelcome(body)
	require.NoError(t, err)
	require.Equal(t, recorded, welcome.Append(nil), "the encoding of a Welcome has changed")
	welcome.HeartbeatMillis = uint64(time.Hour.Milliseconds())
	return welcome.Append(nil)
}

type arrival struct {
	gate string
	conn net.Conn
}
