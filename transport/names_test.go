// SPDX-License-Identifier: MIT

package transport

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// resolver answers after a while, as one does whose first nameserver is dead.
type resolver struct {
	after time.Duration
	addrs []netip.Addr
	err   error
	asked int
}

func (r *resolver) lookup(ctx context.Context, _, _ string) ([]netip.Addr, error) {
	r.asked++
	select {
	case <-time.After(r.after):
		return r.addrs, r.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func TestNamesOutliveDials(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		one, two := []netip.Addr{netip.MustParseAddr("10.0.0.1")}, []netip.Addr{netip.MustParseAddr("10.0.0.2")}
		r := &resolver{after: 5 * time.Second, addrs: one}
		var running sync.WaitGroup
		n := &names{
			lookup: r.lookup, spawn: func() bool { running.Add(1); return true }, done: running.Done, ctx: t.Context(),
			known: make(map[string]*lookup),
		}
		defer running.Wait()
		find := func(patience time.Duration) ([]netip.Addr, time.Duration, error) {
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			began := time.Now()
			addrs, err := n.find(ctx, "n1")
			return addrs, time.Since(began), err
		}
		expect := func(what string, want []netip.Addr, atMost time.Duration) {
			t.Helper()
			addrs, took, err := find(3 * time.Second)
			if err != nil || !slices.Equal(addrs, want) || took > atMost {
				t.Errorf("%s: %v, %v after %v; want %v within %v", what, addrs, err, took, want, atMost)
			}
		}

		if _, _, err := find(3 * time.Second); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a dial that is shorter than the look-up: %v", err)
		}
		expect("the next dial", one, 2*time.Second)
		if r.asked != 1 {
			t.Errorf("%d look-ups for two dials", r.asked)
		}

		synctest.Wait()
		r.addrs = two // the node has moved
		expect("while a nameserver is dead", one, lookupWait)
		expect("still", one, time.Nanosecond)
		time.Sleep(r.after)
		synctest.Wait()
		expect("with the next look-up", two, 0)
		time.Sleep(r.after)
		synctest.Wait()
		r.after = time.Millisecond
		expect("all nameservers are back", two, r.after)
		time.Sleep(r.after)
		synctest.Wait()
		r.addrs = one
		expect("the node has moved back", one, r.after)

		synctest.Wait()
		r.addrs, r.err = nil, &net.DNSError{Err: "server misbehaving", IsTemporary: true}
		expect("no nameserver knows anything", one, r.after)
		synctest.Wait()
		r.err = &net.DNSError{Err: "no such host", IsNotFound: true}
		if _, _, err := find(time.Second); !errors.Is(err, r.err) {
			t.Errorf("the name is gone: %v", err)
		}
	})
}

func TestDialFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var open atomic.Int64
		dial := func(ctx context.Context, addr string) (net.Conn, error) {
			switch addr {
			case "dead":
				<-ctx.Done()
				return nil, ctx.Err()
			case "refuses":
				return nil, errors.New(addr)
			case "slow":
				time.Sleep(2 * dialNext)
			}
			open.Add(1)
			return closes{func() { open.Add(-1) }}, nil
		}
		for _, test := range []struct {
			addrs []string
			took  time.Duration
			err   string
		}{
			{addrs: []string{"good"}},
			{addrs: []string{"refuses", "good"}},
			{addrs: []string{"dead", "good"}, took: dialNext},
			{addrs: []string{"slow", "good", "dead"}, took: 2 * dialNext},
			{addrs: []string{"refuses", "dead"}, took: 5 * time.Second, err: "refuses"},
		} {
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			began := time.Now()
			conn, err := dialFirst(ctx, dialNext, dial, test.addrs)
			cancel()
			if took := time.Since(began); took != test.took {
				t.Errorf("%v: took %v, want %v", test.addrs, took, test.took)
			}
			if test.err != "" {
				if err == nil || err.Error() != test.err {
					t.Errorf("%v: %v, want %s", test.addrs, err, test.err)
				}
				continue
			}
			if err != nil || open.Load() != 1 {
				t.Fatalf("%v: %v, %d connections are open", test.addrs, err, open.Load())
			}
			_ = conn.Close()
		}
	})
}

// closes is a connection that can be closed.
type closes struct{ close func() }

func (c closes) Close() error                   { c.close(); return nil }
func (closes) Read([]byte) (int, error)         { return 0, net.ErrClosed }
func (closes) Write([]byte) (int, error)        { return 0, net.ErrClosed }
func (closes) LocalAddr() net.Addr              { return nil }
func (closes) RemoteAddr() net.Addr             { return nil }
func (closes) SetDeadline(time.Time) error      { return nil }
func (closes) SetReadDeadline(time.Time) error  { return nil }
func (closes) SetWriteDeadline(time.Time) error { return nil }
