// SPDX-License-Identifier: MIT

package gate

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/forwarded"
)

func TestSuccessorReadsTheProxyProtocol(t *testing.T) {
	const header = "PROXY TCP4 203.0.113.7 127.0.0.1 4000 80\r\n"
	for _, c := range []struct{ proxies, header, want string }{
		{"127.0.0.0/8", header, "^200 203.0.113.7:4000$"},
		{"127.0.0.0/8", "", "^200 127.0.0.1:"},
		{"10.0.0.0/8", header, "^400 "},
	} {
		web := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.RemoteAddr) }))
		web.Listener = successorGuard{forwarded.Proxies{netip.MustParsePrefix(c.proxies)}}.GuardSuccessor(web.Listener)
		web.Start()
		t.Cleanup(web.Close)
		conn, err := net.Dial("tcp", web.Listener.Addr().String())
		require.NoError(t, err)
		_, err = io.WriteString(conn, c.header+"GET /ready HTTP/1.0\r\n\r\n")
		require.NoError(t, err)
		response, err := http.ReadResponse(bufio.NewReader(conn), nil)
		require.NoError(t, err)
		body, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		require.Regexp(t, c.want, fmt.Sprint(response.StatusCode, " ", string(body)))
		require.NoError(t, response.Body.Close())
		require.NoError(t, conn.Close())
	}
}
