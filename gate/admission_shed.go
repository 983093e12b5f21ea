// SPDX-License-Identifier: MIT

// Cheap rejection of new guests in a flood. Through net/http, a rejection costs 1/6 of the CPU time
// of a whole login. The rejections of a flood would then leave no time for logins.

package gate

import (
	"bufio"
	"bytes"
	"io"
	"net"
	"net/http"
	"strconv"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/gate/internal/poll"
)

const (
	idleAccept = 500 * time.Microsecond
	floodPause = 10 * time.Millisecond

	guestRequest = "POST /account/guest HTTP/1."
)

// A shedder responds to the sign-ups of guests that the login queue would reject. It handles only a complete
// request at the start of a connection without TLS, and leaves all others to net/http. The accept loop owns it.
type shedder struct {
	g        *Gate
	arrived  [maxHelloBytes]byte
	source   bytes.Reader
	parser   *bufio.Reader
	response bytes.Buffer
}

// gather pauses the accept loop during a flood, if Accept has had to wait. The requests of the next connections
// have then arrived, and share the cost of waking the process. After a long wait there is either nothing
// to gather, or a CPU quota has stopped the process and connections are waiting.
func (s *shedder) gather(waited time.Duration) {
	isShortGap := idleAccept < waited && waited < floodPause
	if isShortGap && s.g.loginQueue.Flooded() {
		time.Sleep(floodPause)
	}
}

// shed reports whether it has rejected the request of conn, and closed conn. It does not block.
func (s *shedder) shed(conn net.Conn) bool {
	socket, ok := conn.(syscall.Conn)
	if !ok || !s.g.loginQueue.RejectsSignUps() {
		return false
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return false
	}
	arrived := s.arrived[:poll.TryPeek(raw, s.arrived[:])]
	r, ok := s.parseGuestRequest(arrived)
	if !ok || s.g.fromForeignPage(r) {
		return false
	}
	_, _ = conn.Read(arrived) // with unread data, Close would reset the connection
	s.g.noteShedLogin()
	poll.TryWrite(raw, s.rejection(r))
	_ = conn.Close()
	return true
}

func (s *shedder) parseGuestRequest(arrived []byte) (r *http.Request, complete bool) {
	if !bytes.HasPrefix(arrived, []byte(guestRequest)) {
		return nil, false
	}
	s.source.Reset(arrived)
	if s.parser == nil {
		s.parser = bufio.NewReader(nil)
	}
	s.parser.Reset(&s.source)
	r, err := http.ReadRequest(s.parser)
	if err != nil {
		return nil, false
	}
	_, err = io.Copy(io.Discard, r.Body)
	return r, err == nil
}

// rejection returns the response that package account gives to a rejected sign-up. It is valid until the next call.
func (s *shedder) rejection(r *http.Request) []byte {
	header := http.Header{"Content-Type": {"application/json"}, "Cache-Control": {"no-store"}}
	allowOrigin(s.g.cfg.Origins, header, r)
	seconds := int(setRetry(header, s.g.scheduleRetry()) / time.Second)
	body := `{"code":"busy","error":"` + fullText + `","retryAfter":` + strconv.Itoa(seconds) + "}\n"
	header.Set("Content-Length", strconv.Itoa(len(body)))
	s.response.Reset()
	s.response.WriteString("HTTP/1.1 503 Service Unavailable\r\n")
	_ = header.Write(&s.response) // a buffer does not fail
	s.response.WriteString("\r\n" + body)
	return s.response.Bytes()
}
