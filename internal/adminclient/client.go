// SPDX-License-Identifier: MIT

// Package adminclient sends the requests of commands to an admin server.
package adminclient

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode"

	"github.com/troupe-go/troupe/internal/typed"
)

// patience bounds a request: the console itself gives up before, after a profile at the latest.
const patience = 45 * time.Second

// maxAnswer bounds what is read of an answer.
const maxAnswer = 16 << 20

// Client talks to one admin server.
type Client struct {
	base  string // URL without a slash at its end
	token string
	http  *http.Client
}

var errWhere = errors.New("no admin server given: pass its socket path or URL with -to, or set TROUPE_TO")

// Dial returns a client for a URL, or the path of a socket. It connects with the first request.
func Dial(to, token string) (*Client, error) {
	if to, token = typed.Trim(to), typed.Trim(token); to == "" {
		return nil, errWhere
	}
	c := &Client{token: token, http: &http.Client{}}
	if strings.HasPrefix(to, "http://") || strings.HasPrefix(to, "https://") {
		u, err := url.Parse(to)
		if err != nil {
			return nil, err
		}
		u.Fragment, u.RawQuery = "", "" // copied from a browser
		c.base = strings.TrimRight(u.String(), "/")
		return c, nil
	}
	path := strings.TrimPrefix(to, "unix:")
	c.base = "http://socket"
	c.http.Transport = &http.Transport{
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", path)
		},
	}
	return c, nil
}

// Open sends a request, with body as JSON unless it is nil, and returns the body of a response
// with status 200. Only ctx limits its duration.
func (c *Client) Open(ctx context.Context, path string, body any) (io.ReadCloser, error) {
	method, sent := http.MethodGet, io.Reader(nil)
	if body != nil {
		b, err := json.Marshal(body)
		if err != nil {
			return nil, err
		}
		method, sent = http.MethodPost, bytes.NewReader(b)
	}
	r, err := http.NewRequestWithContext(ctx, method, c.base+path, sent)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	if c.token != "" {
		r.Header.Set("Authorization", "Bearer "+c.token)
	}
	resp, err := c.http.Do(r)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode == http.StatusOK {
		return resp.Body, nil
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	if err != nil {
		return nil, err
	}
	return nil, refusal(resp, b)
}

// Ask is Open, and decodes the response into v. It has a timeout unless ctx has a deadline.
func (c *Client) Ask(ctx context.Context, path string, body, v any) error {
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, patience)
		defer cancel()
	}
	answer, err := c.Open(ctx, path, body)
	if err != nil {
		return err
	}
	defer answer.Close()
	b, err := io.ReadAll(io.LimitReader(answer, maxAnswer+1))
	if err != nil {
		return err
	}
	if len(b) > maxAnswer {
		return fmt.Errorf("the response is larger than the limit of %d bytes", maxAnswer)
	}
	if raw, ok := v.(*json.RawMessage); ok {
		*raw = b
		return nil
	}
	if err := json.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%s is not a troupe admin server: %w", c.base, err)
	}
	return nil
}

// ErrNotFound matches a response with status 404.
var ErrNotFound = errors.New("not found")

// RefusedError is a response other than 200.
type RefusedError struct {
	text   string
	Status int
}

// Error implements error.
func (r *RefusedError) Error() string { return r.text }

// Is matches ErrNotFound.
func (r *RefusedError) Is(target error) bool {
	return target == ErrNotFound && r.Status == http.StatusNotFound
}

func refusal(resp *http.Response, body []byte) error {
	var said struct{ Error string }
	_ = json.Unmarshal(body, &said) // of a proxy in front, perhaps
	switch {
	case said.Error == "":
		said.Error = fmt.Sprintf("%s: %s", resp.Request.URL.Redacted(), resp.Status)
	case resp.StatusCode == http.StatusUnauthorized:
		said.Error += ": set TROUPE_TOKEN to a valid token"
	}
	return &RefusedError{said.Error, resp.StatusCode}
}

// Clean makes a text harmless for a terminal, and keeps it on one line: players choose their names.
func Clean(s string) string {
	const joiners = "\u200c\u200d" // part of emoji and of several scripts
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\t':
			return ' '
		case unicode.IsGraphic(r), strings.ContainsRune(joiners, r):
			return r
		}
		return unicode.ReplacementChar
	}, strings.NewReplacer("\n", `\n`, "\r", `\r`).Replace(s))
}
