// SPDX-License-Identifier: MIT

package poll

import (
	"errors"
	"net"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

const patience = 30 * time.Second

func newPool(t *testing.T) *Pool {
	p := new(Pool)
	p.Init(Config{Open: new(sync.WaitGroup)})
	t.Cleanup(func() { p.End(); p.cfg.Open.Wait() })
	return p
}

func dial(t *testing.T, l net.Listener) net.Conn {
	c, err := net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// An echoLink writes what it reads.
type echoLink struct{ *polledConn }

func (l echoLink) Run() {
	for buffer := make([]byte, 8); ; {
		n, err := l.Read(buffer)
		switch {
		case err == nil:
			_, _ = l.Write(buffer[:n])
		case !errors.Is(err, ErrNothing):
			l.pool.LinkEnded()
			return
		case l.Park():
			return
		}
	}
}

func requireEcho(t *testing.T, client net.Conn) {
	require.NoError(t, client.SetDeadline(time.Now().Add(patience)))
	got := make([]byte, 1)
	client.Write([]byte{7})
	client.Read(got)
	require.Equal(t, []byte{7}, got)
}

// TestDeadlineDuringATurn: who is busy with a client when its time is over gives it a new time.
func TestDeadlineDuringATurn(t *testing.T) {
	client, conn := inRush(t, newPool(t))
	require.True(t, conn.Watch(echoLink{conn}))
	require.True(t, conn.arrived(false), "a run begins")
	require.NoError(t, conn.SetReadDeadline(time.Now()))
	require.Eventually(t, conn.late.Load, 30*time.Second, time.Millisecond)
	require.False(t, conn.WasLate())
	require.False(t, conn.Park(), "the deadline was heard")
	_, err := conn.Read(make([]byte, 1))
	require.ErrorIs(t, err, os.ErrDeadlineExceeded, "without a new one it holds")
	require.NoError(t, conn.SetReadDeadline(time.Now().Add(time.Minute)))
	_, err = conn.Read(make([]byte, 1))
	require.Equal(t, ErrNothing, err)
	conn.overdue = true // the deadline moved while its timer ended
	require.True(t, conn.Park())
	require.False(t, conn.WasLate())
	requireEcho(t, client)
}

// TestCoverCallsOneWorker: until that has a processor, further turns call no more.
func TestCoverCallsOneWorker(t *testing.T) {
	p := Pool{links: 1, workers: 11, idle: 10}
	p.Init(Config{})
	for range 5 {
		p.Cover()
		p.Check()
	}
	require.Equal(t, 9, p.idle)
}

// A call that waits for a save must not keep the readers from running one-way requests themselves.
func TestSlowTurnsAreCoveredByKindOfRequest(t *testing.T) {
	for _, oneWay := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			var p Pool
			p.Init(Config{})
			p.Took(oneWay, slowTurn)
			require.True(t, p.CoverTurn(oneWay))
			require.False(t, p.CoverTurn(!oneWay))
			time.Sleep(coveredTimes*slowTurn + time.Millisecond)
			require.False(t, p.CoverTurn(oneWay))
		})
	}
}
