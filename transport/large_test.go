// SPDX-License-Identifier: MIT

package transport_test

import (
	"bytes"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/certs"
	"github.com/troupe-go/troupe/transport/transporttest"
)

// cutConn counts writes. Once isCut, it fails after left bytes.
type cutConn struct {
	net.Conn
	isCut        bool
	left, writes int
}

func (c *cutConn) Write(b []byte) (int, error) {
	c.writes++
	if !c.isCut || len(b) <= c.left {
		return c.Conn.Write(b)
	}
	n, err := c.Conn.Write(b[:c.left])
	return n, errors.Join(err, io.ErrShortWrite)
}

// A segment takes one write. If that ends early, exactly the data that the peer can decrypt counts as written.
func TestRecordsOfASegment(t *testing.T) {
	serverConfig := &tls.Config{Certificates: []tls.Certificate{pair(t, newCA(t, "c1"), "b", time.Hour)}, SessionTicketsDisabled: true}
	segment := numbered(7, 70_000)
	for _, accepted := range []int{0, 3, 5, 1207, 1208, 1209, 20_000, 70_100, 1 << 20} {
		near, far := net.Pipe()
		decrypted := make(chan []byte)
		go func() {
			b, _ := io.ReadAll(tls.Server(far, serverConfig)) // the stream is cut, so it ends with an error
			decrypted <- b
		}()
		sock := &cutConn{Conn: near}
		write, err := transport.WriteRecordsForTest(sock, &tls.Config{InsecureSkipVerify: true})
		require.NoError(t, err)
		*sock = cutConn{Conn: near, isCut: true, left: accepted}
		n, err := write(segment)
		require.NoError(t, near.Close())
		require.Equal(t, accepted == 1<<20, err == nil)
		require.Equal(t, 1, sock.writes)
		got := <-decrypted
		require.True(t, bytes.Equal(segment[:n], got), "after %d bytes, %d count as written and %d arrived", accepted, n, len(got))
	}
}

// numbered returns a frame of which each byte depends on its number.
func numbered(number, size int) []byte {
	frame := bytes.Repeat([]byte{byte(number), byte(number >> 8), 0xa5}, size/3+1)[:size]
	binary.LittleEndian.PutUint32(frame, uint32(number))
	return frame
}

// numbersOf checks that the frames are intact, and that their numbers grow.
func numbersOf(t *testing.T, frames []transporttest.Frame) (numbers []int) {
	t.Helper()
	last := -1
	for _, f := range frames {
		number := int(binary.LittleEndian.Uint32(f.Data))
		require.True(t, bytes.Equal(numbered(number, len(f.Data)), f.Data), "frame %d is damaged", number)
		require.Greater(t, number, last, "repeated or out of order")
		numbers, last = append(numbers, number), number
	}
	return numbers
}

// backlog is a link whose receiver has stopped reading, with more frames than the kernels hold.
type backlog struct {
	ca                   *certs.CA
	credentials          *transport.Credentials // of the sender; nil without TLS
	network              breakable
	link                 transport.Link
	sent                 int
	resume               func()
	atSender, atReceiver transporttest.Recorder
}

// withBacklog runs a test with small and with large frames, each with and without TLS.
func withBacklog(t *testing.T, writeTimeout time.Duration, test func(*testing.T, *backlog)) {
	for _, sizes := range [][]int{{9000, 40, 31_000}, {65_600, 40, 300_000, 33_000, 5000}} {
		for _, useTLS := range []bool{true, false} {
			t.Run(fmt.Sprintf("frames of %d bytes, TLS %t", sizes[0], useTLS), func(t *testing.T) {
				b := &backlog{ca: newCA(t, "c1")}
				b.connect(t, useTLS, writeTimeout)
				for total := 0; total < 10<<20; b.sent++ {
					frame := numbered(b.sent, sizes[b.sent%len(sizes)])
					require.NoError(t, b.link.Send(transport.Meta{Now: true}, frame))
					if total += len(frame); b.sent == 0 {
						b.atSender.Until(t, "the connection", func(_, _ []transporttest.Frame, events []transport.PeerEvent) bool { return len(events) > 0 })
					}
				}
				test(t, b)
			})
		}
	}
}

func (b *backlog) connect(t *testing.T, useTLS bool, writeTimeout time.Duration) {
	config := func(node string) transport.Config {
		cfg := tlsConfig(node, nil)
		cfg.Dev, cfg.PingEvery, cfg.IdleTimeout = !useTLS, 50*time.Millisecond, patience
		if useTLS {
			cfg.Credentials = credentials(t, pair(t, b.ca, node, time.Hour), b.ca.Roots())
		}
		return cfg
	}
	resumed := make(chan struct{})
	b.resume = sync.OnceFunc(func() { close(resumed) })
	b.atReceiver.OnFrame = func(transport.Link, transport.Lane, []byte) { <-resumed }
	receiver := startTLS(t, config("b"), &b.atReceiver)
	cfg := config("a")
	cfg.Network, cfg.WriteTimeout, b.credentials = &b.network, writeTimeout, cfg.Credentials
	sender := startTLS(t, cfg, &b.atSender)
	t.Cleanup(b.resume)
	var err error
	b.link, err = sender.Connect(receiver.Self())
	require.NoError(t, err)
}

// finish lets the receiver read, and returns the numbers of all frames up to a last one that it sends.
func (b *backlog) finish(t *testing.T) (numbers []int) {
	b.resume()
	last := numbered(b.sent, 100_000)
	require.NoError(t, b.link.Send(transport.Meta{}, last))
	var all []transporttest.Frame
	b.atReceiver.Until(t, "the last frame", func(frames, _ []transporttest.Frame, _ []transport.PeerEvent) bool {
		all = frames
		return len(frames) > 0 && bytes.Equal(frames[len(frames)-1].Data, last)
	})
	return numbersOf(t, all)
}

func TestPartialWritesLoseNothing(t *testing.T) {
	withBacklog(t, patience, func(t *testing.T, b *backlog) { require.Len(t, b.finish(t), b.sent+1) })
}

func TestWriteTimeoutInsideASegment(t *testing.T) {
	withBacklog(t, 200*time.Millisecond, func(t *testing.T, b *backlog) {
		require.ErrorIs(t, b.atSender.WaitDown(t), transport.ErrStalled)
		require.NotEmpty(t, b.finish(t))
	})
}

func TestNewCertificateInsideASegment(t *testing.T) {
	withBacklog(t, patience, func(t *testing.T, b *backlog) {
		if b.credentials != nil {
			require.NoError(t, b.credentials.Replace(pair(t, b.ca, "a", 2*time.Hour), b.ca.Roots()))
		}
		b.network.breakAll()
		require.ErrorIs(t, b.atSender.WaitDown(t), transport.ErrConnLost)
		require.NotEmpty(t, b.finish(t))
	})
}

// A frame that is reported as dropped does not arrive, and the close frame completes no other frame.
func TestCloseInsideASegment(t *testing.T) {
	withBacklog(t, patience, func(t *testing.T, b *backlog) {
		b.link.Close(nil)
		b.resume()
		require.ErrorIs(t, b.atSender.WaitDown(t), transport.ErrClosed)
		var arrived, dropped []transporttest.Frame
		b.atReceiver.Until(t, "the end of the connection", func(frames, _ []transporttest.Frame, events []transport.PeerEvent) bool {
			arrived = frames
			return len(events) > 1
		})
		b.atSender.Until(t, "dropped frames", func(_, drops []transporttest.Frame, _ []transport.PeerEvent) bool {
			dropped = drops
			return len(drops) > 0
		})
		numbers := numbersOf(t, arrived)
		for _, f := range dropped {
			require.NotContains(t, numbers, numbersOf(t, []transporttest.Frame{f})[0])
		}
	})
}

// signaler reports each frame, and may send it back.
type signaler struct {
	transporttest.Recorder
	isEcho bool
	got    chan error
}

func (s *signaler) HandleFrame(from transport.Link, _ transport.Lane, frame []byte) {
	var err error
	if s.isEcho {
		err = from.Send(transport.Meta{}, frame)
	}
	s.got <- err
}

func liveHeap() int {
	runtime.GC()
	runtime.GC() // a sync.Pool keeps its content for one collection
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

func TestLargeFramesLeaveLittleMemory(t *testing.T) {
	const peers, size = 200, 400 << 10
	ca, got := newCA(t, "c1"), make(chan error, 2*peers)
	start := func(node string, isEcho bool) *transport.Endpoint {
		cfg := tlsConfig(node, credentials(t, pair(t, ca, node, time.Hour), ca.Roots()))
		cfg.PingEvery, cfg.IdleTimeout, cfg.WriteTimeout = patience, 2*patience, 2*patience // the test trims the pools
		return startTLS(t, cfg, &signaler{isEcho: isEcho, got: got})
	}
	hub := start("hub", false)
	all, links := []*transport.Endpoint{hub}, []transport.Link{}
	for i := range peers {
		peer := start(fmt.Sprint("peer", i), true)
		link, err := hub.Connect(peer.Self())
		require.NoError(t, err)
		all, links = append(all, peer), append(links, link)
	}
	exchange := func(frame []byte) {
		for _, link := range links {
			require.NoError(t, link.Send(transport.Meta{}, frame))
		}
		for range 2 * peers {
			require.NoError(t, <-got)
		}
	}
	exchange(numbered(0, 10))
	before := liveHeap()
	exchange(numbered(1, size))
	exchange(numbered(2, 10)) // all buffers of the large frames have then been returned
	pooled := hub.PooledForTest()
	require.Positive(t, pooled)
	require.LessOrEqual(t, pooled, transport.MaxPoolBytes)
	for _, e := range all {
		e.TrimForTest()
		e.TrimForTest()
		require.Zero(t, e.PooledForTest())
	}
	grown := (liveHeap() - before) / (2 * peers)
	t.Logf("%d bytes pooled after the burst; at rest, each end of a connection has grown by %d bytes", pooled, grown)
	require.Less(t, grown, size/2, "TLS keeps its input buffer, and nothing else may stay")
}
