// SPDX-License-Identifier: MIT

package client

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// TestSilentServer: the client gives up a loopback server that stays silent at each step of
// connecting, and closes the connection.
func TestSilentServer(t *testing.T) {
	for _, scheme := range []string{"http", "tcp", "tls", "ws", "wss"} {
		t.Run(scheme, func(t *testing.T) {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			require.NoError(t, err)
			defer l.Close()
			addr := scheme + "://" + l.Addr().String()
			login := func(ctx context.Context) (Ticket, error) {
				if scheme != "http" {
					return Ticket{Addr: addr, Token: "t"}, nil
				}
				request, err := http.NewRequestWithContext(ctx, http.MethodPost, addr, http.NoBody)
				if err != nil {
					return Ticket{}, err
				}
				answer, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(request)
				if err != nil {
					return Ticket{}, err
				}
				return Ticket{}, answer.Body.Close()
			}
			ctx, cancel := context.WithCancel(t.Context())
			done := make(chan error)
			go func() {
				_, err := Dial(ctx, Config{Login: login, ConnectTimeout: 50 * time.Millisecond})
				done <- err
			}()
			for range 2 { // it tries again
				conn, err := l.Accept()
				require.NoError(t, err)
				require.NoError(t, conn.SetReadDeadline(time.Now().Add(30*time.Second)))
				_, err = io.Copy(io.Discard, conn)
				require.NotErrorIs(t, err, os.ErrDeadlineExceeded)
				require.NoError(t, conn.Close())
			}
			cancel()
			require.ErrorIs(t, <-done, context.Canceled)
		})
	}
}

// TestGateFallsSilent: in virtual time, each wait for a gate that has welcomed the client ends.
func TestGateFallsSilent(t *testing.T) {
	for name, tc := range map[string]struct {
		reads bool // the gate reads on
		takes time.Duration
		wait  func(c *Client, dialed <-chan bool) error
	}{
		"call": {true, 10 * time.Second, func(c *Client, _ <-chan bool) error {
			_, err := c.Call(context.Background(), 1, nil)
			return err
		}},
		"read":   {true, 45 * time.Second, func(_ *Client, dialed <-chan bool) error { <-dialed; return nil }},
		"resume": {true, 60 * time.Second, func(_ *Client, dialed <-chan bool) error { <-dialed; <-dialed; return nil }},
		"write":  {false, 10 * time.Second, func(c *Client, _ <-chan bool) error { return c.Send(1, nil) }},
		"close":  {false, time.Second, func(c *Client, _ <-chan bool) error { return c.Close() }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dialed, first := make(chan bool, 8), true
				c, err := Dial(t.Context(), Config{
					Login: func(context.Context) (Ticket, error) { return Ticket{Addr: "gate", Token: "t"}, nil },
					Dial: func(context.Context, string) (net.Conn, error) {
						near, far := net.Pipe()
						go fallSilent(far, first, tc.reads)
						if !first {
							dialed <- true
						}
						first = false
						return near, nil
					},
					SilenceTimeout: -1, // it would end the waits before their own deadlines
				})
				require.NoError(t, err)
				defer c.Close()
				synctest.Wait() // a blocked write holds the client's mutex, which its goroutines need at their start
				begun := time.Now()
				if err := tc.wait(c, dialed); name == "call" {
					require.ErrorIs(t, err, context.DeadlineExceeded)
				} else {
					require.NoError(t, err)
				}
				require.InDelta(t, tc.takes, time.Since(begun), float64(500*time.Millisecond))
			})
		})
	}
}

// TestASlowUploadHasNoTotalDeadline: the gate reads 64 KiB a second.
func TestASlowUploadHasNoTotalDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 2 << 20
		near, far := net.Pipe()
		arrived := make(chan error, 1)
		go func() {
			r := frame.Reader{Src: far, MaxBytes: 1 << 10}
			_, _ = r.Next()
			_, _ = far.Write((&frame.Welcome{Version: frame.VersionNewest, Token: "r", HeartbeatMillis: 60_000, MaxFrameBytes: 2 * size}).Append(nil))
			var err error
			for i := 0; i < size>>16 && err == nil; i++ {
				_, err = io.CopyN(io.Discard, far, 64<<10)
				time.Sleep(time.Second)
			}
			arrived <- err
			_, _ = io.Copy(io.Discard, far)
		}()
		c, err := Dial(t.Context(), Config{
			Login: func(context.Context) (Ticket, error) { return Ticket{Addr: "gate", Token: "t"}, nil },
			Dial:  func(context.Context, string) (net.Conn, error) { return near, nil },
			// A timer that waits for the mutex of a blocked write would stop virtual time.
			SilenceTimeout: -1,
		})
		require.NoError(t, err)
		defer c.Close()
		synctest.Wait()
		require.NoError(t, c.Send(1, make([]byte, size)))
		require.NoError(t, <-arrived)
	})
}

// fallSilent is a gate that writes at most a welcome.
func fallSilent(conn net.Conn, welcomes, reads bool) {
	if welcomes {
		r := frame.Reader{Src: conn, MaxBytes: 1 << 10}
		_, _ = r.Next() // the hello; the client's test fails without it
		_, _ = conn.Write((&frame.Welcome{Version: frame.VersionNewest, Token: "r"}).Append(nil))
		_, _ = r.Next() // the acknowledgement
	}
	if reads {
		_, _ = io.Copy(io.Discard, conn)
	}
}
