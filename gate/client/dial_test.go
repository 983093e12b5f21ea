// SPDX-License-Identifier: MIT

package client

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// TestDialThatHangs: each gate's name is the time that its dial takes.
func TestDialThatHangs(t *testing.T) {
	const dead, ms = "1h", time.Millisecond
	busy := &AccountError{RetryAfter: 4 * time.Second}
	for name, tc := range map[string]struct {
		answers []any // of Login, a gate or an error; the last one repeats
		takes   time.Duration
		logins  int
	}{
		"a healthy gate needs one login":      {[]any{"900ms"}, 900 * ms, 1},
		"another gate":                        {[]any{dead, "10ms"}, 1010 * ms, 2},
		"the dead gate is named again":        {[]any{dead, dead, "10ms"}, 2510 * ms, 3},
		"a second dead gate":                  {[]any{dead, "2h", "10ms"}, 2510 * ms, 3},
		"a slow link keeps its first dial":    {[]any{"3s", "3001ms"}, 3000 * ms, 3},
		"a slow link keeps its second dial":   {[]any{dead, "3s", "3001ms"}, 4000 * ms, 3},
		"another gate refuses the connection": {[]any{"2s", "closed"}, 2000 * ms, 2},
		"the endpoint fails":                  {[]any{dead, errors.New("down"), "10ms"}, 2510 * ms, 3},
		"the endpoint asks for a pause":       {[]any{dead, busy, "10ms"}, 7010 * ms, 3},
		"the endpoint refuses":                {[]any{"5s", ErrRefused}, 5000 * ms, 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				logins, begun := 0, time.Now()
				c, err := Dial(t.Context(), Config{Dial: dialTaking, Login: func(context.Context) (Ticket, error) {
					answer := tc.answers[min(logins, len(tc.answers)-1)]
					logins++
					if err, failed := answer.(error); failed {
						return Ticket{}, err
					}
					return Ticket{Addr: answer.(string), Token: "t"}, nil
				}})
				require.NoError(t, err)
				require.Equal(t, tc.takes, time.Since(begun))
				require.NoError(t, c.Close())
				require.Equal(t, tc.logins, logins)
			})
		})
	}
}

// dialTaking connects after the duration that addr names, and fails for any other address.
func dialTaking(ctx context.Context, addr string) (net.Conn, error) {
	d, err := time.ParseDuration(addr)
	if err != nil {
		return nil, err
	}
	select {
	case <-time.After(d):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	near, far := net.Pipe()
	go fallSilent(far, true, true)
	return near, nil
}
