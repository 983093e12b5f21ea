// SPDX-License-Identifier: MIT

package websock

import (
	"bytes"
	"crypto/sha1"
	"encoding/base64"
	"errors"
	"maps"
	"net/http"
	"strings"
)

// CheckUpgrade validates a client's handshake. If it returns an error, it has already sent a response.
func CheckUpgrade(w http.ResponseWriter, r *http.Request) error {
	key := r.Header.Get("Sec-Websocket-Key")
	nonce, err := base64.StdEncoding.DecodeString(strings.TrimSpace(key))
	status, text := 0, ""
	switch {
	case r.Method != http.MethodGet:
		status, text = http.StatusMethodNotAllowed, "a WebSocket begins with GET"
		w.Header().Set("Allow", http.MethodGet)
	case !Lists(r.Header, "Connection", "upgrade") || !Lists(r.Header, "Upgrade", "websocket"):
		status, text = http.StatusUpgradeRequired, "this is for WebSockets"
		w.Header().Set("Connection", "Upgrade")
		w.Header().Set("Upgrade", "websocket")
	case r.Header.Get("Sec-Websocket-Version") != "13":
		status, text = http.StatusBadRequest, "WebSocket version 13 required"
		w.Header().Set("Sec-Websocket-Version", "13")
	case err != nil || len(nonce) != 16:
		status, text = http.StatusBadRequest, "no valid Sec-WebSocket-Key"
	}
	if status != 0 {
		http.Error(w, text, status)
		return errors.New(text)
	}
	return nil
}

// UpgradeResponse returns the response that accepts r. It includes the headers that a middleware has
// set, such as cookies, except those that describe a body.
func UpgradeResponse(set http.Header, r *http.Request, protocol string) []byte {
	header := make(http.Header, len(set)+4)
	maps.Copy(header, set)
	for _, name := range []string{"Content-Encoding", "Content-Length", "Transfer-Encoding"} {
		delete(header, name)
	}
	sum := sha1.Sum([]byte(strings.TrimSpace(r.Header.Get("Sec-Websocket-Key")) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")) //nolint:gosec // the protocol's
	header.Set("Connection", "Upgrade")
	header.Set("Upgrade", "websocket")
	header.Set("Sec-Websocket-Accept", base64.StdEncoding.EncodeToString(sum[:]))
	if Offers(r.Header, protocol) {
		header.Set("Sec-Websocket-Protocol", protocol)
	}
	response := bytes.NewBuffer(make([]byte, 0, 256))
	response.WriteString("HTTP/1.1 101 Switching Protocols\r\n")
	_ = header.Write(response) // a bytes.Buffer does not fail
	response.WriteString("\r\n")
	return response.Bytes()
}

// Lists reports whether a comma-separated header contains word, in any letter
// case.
func Lists(h http.Header, name, word string) bool {
	for _, line := range h.Values(name) {
		for item := range strings.SplitSeq(line, ",") {
			if strings.EqualFold(strings.TrimSpace(item), word) {
				return true
			}
		}
	}
	return false
}

// Offers reports whether a client offers a subprotocol.
func Offers(h http.Header, protocol string) bool { return Lists(h, "Sec-Websocket-Protocol", protocol) }
