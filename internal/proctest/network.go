// SPDX-License-Identifier: MIT

package proctest

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"time"
)

// FreePorts returns the first of count consecutive ports that are free on 127.0.0.1. The ports are
// below those of outgoing connections, which could take the port of a node that restarts.
func FreePorts(count int) (first int, err error) {
	const lowest, highest = 12_000, 32_000
	for range 100 {
		first = lowest + rand.N(highest-lowest-count)
		if err = checkFree(first, count); err == nil {
			return first, nil
		}
	}
	return 0, fmt.Errorf("find %d free ports: %w", count, err)
}

func checkFree(first, count int) error {
	for i := range count {
		l, err := net.Listen("tcp", Addr(first+i))
		if err != nil {
			return err
		}
		if err := l.Close(); err != nil {
			return err
		}
	}
	return nil
}

// Addr returns the address of a port of FreePorts.
func Addr(port int) string { return fmt.Sprint("127.0.0.1:", port) }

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
