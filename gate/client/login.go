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
	text, _ := io.ReadAll(io.LimitReader(answer.Body, 1<<10)) // what there is of it
	why := strings.TrimSpace(string(text))
	if why == "" {
		why = answer.Status
	}
	switch answer.StatusCode {
	case http.StatusRequestTimeout, http.StatusTooEarly, http.StatusTooManyRequests:
	default:
		if answer.StatusCode >= 400 && answer.StatusCode < 500 {
			return fmt.Errorf("%w: %s", ErrRefused, why)
		}
	}
	return fmt.Errorf("client: login: %s", why)
}
