// SPDX-License-Identifier: MIT

// Package remote has the commands that talk to the console of a running cluster.
package remote

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/typed"
)

// patience bounds a request: the console itself gives up before, after a profile at the latest.
const patience = 45 * time.Second

// maxAnswer bounds what is read of an answer.
const maxAnswer = 16 << 20

// client talks to one desk.
type client struct {
	base  string // URL without a slash at its end
	token string
	http  *http.Client
}

var errWhere = errors.New("no admin server given: pass its socket path or URL with -to, or set TROUPE_TO")

// dial returns a client for a URL, or the path of a socket. It connects with the first request.
func dial(to, token string) (*client, error) {
	if to, token = typed.Trim(to), typed.Trim(token); to == "" {
		return nil, errWhere
	}
	c := &client{token: token, http: &http.Client{Timeout: patience}}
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

// ask sends a request, with body as JSON unless it is nil, and reads the answer into v.
func (c *client) ask(ctx context.Context, path string, body, v any) error {
	method, sent := http.MethodGet, io.Reader(nil)
	if body != nil {
		b, err := json.Marshal(body)
		if err != nil {
			return err
		}
		method, sent = http.MethodPost, bytes.NewReader(b)
	}
	r, err := http.NewRequestWithContext(ctx, method, c.base+path, sent)
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/json")
	if c.token != "" {
		r.Header.Set("Authorization", "Bearer "+c.token)
	}
	resp, err := c.http.Do(r)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer+1))
	if err != nil {
		return err
	}
	if len(b) > maxAnswer {
		return fmt.Errorf("the response is larger than the limit of %d bytes", maxAnswer)
	}
	if resp.StatusCode != http.StatusOK {
		return refusal(resp, b)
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

// errNotFound: the desk knows nothing of what was asked for; an actor may come to life later.
var errNotFound = errors.New("not found")

// refused is an answer other than 200.
type refused struct {
	text   string
	status int
}

func (r *refused) Error() string { return r.text }

func (r *refused) Is(target error) bool {
	return target == errNotFound && r.status == http.StatusNotFound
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
	return &refused{said.Error, resp.StatusCode}
}

// clean makes a text harmless for a terminal, and keeps it on one line: players choose their names.
func clean(s string) string {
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

// options are the flags of all commands. They may stand anywhere.
type options struct {
	to, why string
	json    bool
	follow  bool
	rest    []string // all else
}

// parse reads flags among words: what begins with a minus and a digit is a word, and
// everything behind "--".
func parse(args []string) (o options, err error) {
	o.to = os.Getenv("TROUPE_TO")
	if i := slices.IndexFunc(args, func(a string) bool { return !utf8.ValidString(a) }); i >= 0 {
		return o, fmt.Errorf("argument %d is not UTF-8; check the encoding of the terminal or script", i+1)
	}
	afterReason := false
	for len(args) > 0 {
		word := args[0]
		args = args[1:]
		if word == "--" {
			o.rest = append(o.rest, args...)
			break
		}
		if len(word) < 2 || word[0] != '-' || word[1] >= '0' && word[1] <= '9' || word[1] == '.' {
			// In "call player/42 Grant -why ticket 5512", 5512 must not become the amount.
			if afterReason && len(o.rest) >= 2 {
				return o, errors.New("unexpected argument after the reason: put the reason in quotes, and arguments before -why")
			}
			o.rest, afterReason = append(o.rest, word), false
			continue
		}
		name, value, given := strings.Cut(strings.TrimLeft(word, "-"), "=")
		afterReason = name == "why"
		switch name = typed.Trim(name); name {
		case "h", "help":
			return o, flag.ErrHelp
		case "json", "f":
			on := true
			if given {
				if on, err = strconv.ParseBool(value); err != nil {
					return o, fmt.Errorf("%s: want true or false", word)
				}
			}
			if name == "f" {
				o.follow = on
			} else {
				o.json = on
			}
			continue
		case "to", "why":
		default:
			return o, fmt.Errorf("unknown flag %s; put -- before arguments that begin with a minus sign", word)
		}
		if !given {
			if len(args) == 0 {
				return o, fmt.Errorf("%s needs a value", word)
			}
			value, args = args[0], args[1:]
		}
		if name == "to" {
			o.to = value
		} else {
			o.why = value
		}
	}
	return o, nil
}
