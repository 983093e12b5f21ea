// SPDX-License-Identifier: MIT

package dev

import (
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/server"
)

func get(t *testing.T, url string) (*http.Response, string) {
	t.Helper()
	response, err := http.Get(url)
	require.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return response, string(body)
}

func TestHTTPAddress(t *testing.T) {
	for args, want := range map[string]string{
		"":                           server.DefaultHTTP,
		"-data http -admin :1":       server.DefaultHTTP,
		"-plain-text -http :9000":    ":9000",
		"-http :1 --http=[::1]:9000": "[::1]:9000",
		"-http " + server.Off:        "",
		"-http":                      "",
		"-tls-cert a.pem -http :443": "",
	} {
		require.Equal(t, want, httpAddress(strings.Fields(args)), args)
	}
}

func TestPlaceholder(t *testing.T) {
	p := &placeholder{addr: "127.0.0.1:0"}
	defer p.close()
	addr, err := p.show("failed", "want <img> $TITLE")
	require.NoError(t, err)
	url := "http://" + addr.String()
	first, page := get(t, url+"/any/path")
	require.Equal(t, http.StatusServiceUnavailable, first.StatusCode, "a client must try again")
	require.Contains(t, page, "want &lt;img&gt; $TITLE")

	_, err = p.show("failed", "another error")
	require.NoError(t, err)
	second, page := get(t, url)
	require.Contains(t, page, "another error")
	require.NotEqual(t, first.Header.Get("Troupe-Dev-Failure"), second.Header.Get("Troupe-Dev-Failure"))
	poll, _ := get(t, url+"/?troupe-dev=wait")
	require.Equal(t, http.StatusResetContent, poll.StatusCode)

	_, err = (&placeholder{addr: addr.String()}).show("failed", "")
	require.Error(t, err, "the port is in use")
	listener := p.listener
	p.close()
	_, err = listener.Accept()
	require.ErrorIs(t, err, net.ErrClosed)
}
