// SPDX-License-Identifier: MIT

package proctest

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"
)

// Request returns the body of a response with status 200. target is HOST:PORT/PATH.
// Request waits up to 30 s, and leaves no connection open.
func Request(ctx context.Context, method, target string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://"+target, nil)
	if err != nil {
		return nil, err
	}
	client := http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s %s: %s: %s", method, target, resp.Status, body)
	}
	return body, err
}
