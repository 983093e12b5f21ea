// SPDX-License-Identifier: MIT

package client

import (
	"fmt"
	"io"
	"net/http"
	"strings"
)

// CheckLogin converts a response of gate.LoginHandler into an error for Config.Login. It
// returns nil for status 200, without reading the body. If the player was rejected, the
// error matches ErrRefused and has the server's text. Any other error is retryable.
func CheckLogin(answer *http.Response) error {
	if answer.StatusCode == http.StatusOK {
		return nil
	}
	text, _ := io.ReadAll(io.LimitReader(answer.Body, 1<<10)) // after an error, a partial text is enough
	why := strings.TrimSpace(string(text))
	if why == "" {
		why = answer.Status
	}
	if isRefusal(answer.StatusCode) {
		return fmt.Errorf("%w: %s", ErrRefused, why)
	}
	return fmt.Errorf("client: login: %s", why)
}

// isRefusal reports whether a request with this HTTP status would fail again.
func isRefusal(status int) bool {
	return status >= 400 && status < 500 && status != http.StatusRequestTimeout && status != http.StatusTooEarly && status != http.StatusTooManyRequests
}
