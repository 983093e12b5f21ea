// SPDX-License-Identifier: MIT

package lane

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func listen(t *testing.T) (*Listener, *bytes.Buffer) {
	t.Helper()
	log := new(bytes.Buffer)
	l, err := Listen("127.0.0.1:0", Config{Addr: "127.0.0.1:0", Logger: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, l.Close()) })
	return l, log
}

func open(t *testing.T, l *Listener) (*Conn, Offer) {
	t.Helper()
	c, o, err := l.Open(Stream{Src: strings.NewReader("")})
	require.NoError(t, err)
	t.Cleanup(func() { c.Close(); c.Wait() })
	return c, o
}

func TestListenNamesTheMistake(t *testing.T) {
	for _, addr := range []string{"", ":7070", "0.0.0.0:7070", "gate", "gate:http", "gate:70000"} {
		_, err := Listen("127.0.0.1:0", Config{Addr: addr})
		require.ErrorIs(t, err, ErrConfig)
		require.ErrorContains(t, err, "Addr")
	}
	l, _ := listen(t)
	_, o := open(t, l)
	require.Equal(t, l.LocalAddr().String(), o.Addr)
	_, err := Listen(o.Addr, Config{Addr: o.Addr})
	require.ErrorContains(t, err, o.Addr)
}

func TestInvalidDatagramsAreOnlyCounted(t *testing.T) {
	l, log := listen(t)
	c, o := open(t, l)
	client, err := newCodec(&o, fromClient)
	require.NoError(t, err)
	seal := func(size int) []byte { return client.seal(make([]byte, size-tagBytes), header{number: 1}) }
	bad := [][]byte{nil, seal(minDatagram)[:minDatagram-1], seal(maxDatagram + 1)}
	for i := range minDatagram + 1 { // in the id, the number, the encrypted part and the tag
		d := seal(minDatagram + 1)
		d[i] ^= 1
		bad = append(bad, d)
	}
	require.Zero(t, testing.AllocsPerRun(9, func() {
		for _, d := range bad {
			l.receive(d, home)
		}
	}))
	require.Equal(t, Stats{Lanes: [4]int{None: 1}, Offered: 1, Rejected: 10 * uint64(len(bad))}, l.Stats())
	require.Empty(t, log.String())

	c.Close()
	l.receive(seal(minDatagram), home)
	require.Equal(t, Stats{Offered: 1, Rejected: 10*uint64(len(bad)) + 1}, l.Stats())
}

func TestCookiesDependOnLaneAndAddress(t *testing.T) { // LN6
	l, _ := listen(t)
	other, _ := listen(t)
	cookies := map[uint32]bool{l.cookie([8]byte{1}, home): true, l.cookie([8]byte{1}, away): true, l.cookie([8]byte{2}, home): true, other.cookie([8]byte{1}, home): true}
	require.Len(t, cookies, 4)
	require.Contains(t, cookies, l.cookie([8]byte{1}, home))
}

func TestAnUnreachablePortIsLoggedOnce(t *testing.T) {
	l, log := listen(t)
	for i := range 3 * unusedOffers {
		open(t, l)
		require.Equal(t, min(1, i/unusedOffers), strings.Count(log.String(), "no client has reached the UDP port"))
	}
}
