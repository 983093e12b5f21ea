// SPDX-License-Identifier: MIT

package proctest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"
)

// Request returns the body of a response with status 200. target is HOST:PORT/PATH. For another status, it
// returns the body and an error.
// Request waits up to 30 s, and leaves no connection open.
func Request(ctx context.Context, method, target string) ([]byte, error) {
	return request(ctx, &http.Transport{DisableKeepAlives: true}, method, target)
}

// RequestJSON is Request, and decodes the body into result.
func RequestJSON(ctx context.Context, method, target string, result any) error {
	body, err := Request(ctx, method, target)
	if err != nil {
		return err
	}
	return json.Unmarshal(body, result)
}

func request(ctx context.Context, transport *http.Transport, method, target string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://"+target, nil)
	if err != nil {
		return nil, err
	}
	client := http.Client{Timeout: 30 * time.Second, Transport: transport}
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
