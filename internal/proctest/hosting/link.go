// SPDX-License-Identifier: MIT

package hosting

import (
	"bytes"
	"fmt"
	"net"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Link is the network between the game and its database server, on loopback. It is safe for concurrent use.
type Link struct {
	// URL is the database's URL through the link.
	URL string
	// Sent and Received count the bytes to and from the database, without the headers of packets.
	Sent, Received atomic.Int64

	listener  net.Listener
	target    string
	roundTrip time.Duration
	running   sync.WaitGroup
}

var serverAddr = regexp.MustCompile(`(127\.0\.0\.1|localhost):\d+`)

// NewLink adds roundTrip to each request to a database on loopback. The caller must call Close.
func NewLink(database string, roundTrip time.Duration) (*Link, error) {
	target := serverAddr.FindString(database)
	if target == "" {
		return nil, fmt.Errorf("the database's URL must have an address that matches %s", serverAddr)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	l := &Link{URL: strings.Replace(database, target, listener.Addr().String(), 1), listener: listener, target: target, roundTrip: roundTrip}
	l.running.Go(func() {
		for {
			game, err := listener.Accept()
			if err != nil {
				return
			}
			l.running.Go(func() { l.serve(game) })
		}
	})
	return l, nil
}

// Close waits until the game has closed its connections.
func (l *Link) Close() error {
	err := l.listener.Close()
	l.running.Wait()
	return err
}

func (l *Link) serve(game net.Conn) {
	server, err := net.Dial("tcp", l.target)
	if err != nil {
		_ = game.Close() // the game reports it
		return
	}
	l.running.Go(func() { l.forward(server, game, &l.Sent) })
	l.forward(game, server, &l.Received)
}

// forward delays all data by half of the round trip, and then closes to.
func (l *Link) forward(to, from net.Conn, count *atomic.Int64) {
	type packet struct {
		arrives time.Time
		data    []byte
	}
	inFlight := make(chan packet, 256)
	defer close(inFlight)
	l.running.Go(func() {
		defer to.Close()
		for p := range inFlight {
			time.Sleep(time.Until(p.arrives))
			_, _ = to.Write(p.data) // the other direction notices a broken connection
		}
	})
	buffer := make([]byte, 32<<10)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		count.Add(int64(n))
		inFlight <- packet{time.Now().Add(l.roundTrip / 2), bytes.Clone(buffer[:n])}
	}
}
