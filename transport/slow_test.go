// SPDX-License-Identifier: MIT

package transport_test

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/transport/transporttest"
)

// A node that needs longer than IdleTimeout for one frame keeps its connections, and
// gets all that was sent to it meanwhile.
func TestSlowHandlerKeepsConnection(t *testing.T) {
	t.Run("memory", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { slowHandler(t, time.Second, memory.New(1).Config) })
	})
	t.Run("tcp", func(t *testing.T) { // the kernel has a timeout of its own, TCP_USER_TIMEOUT
		testlevel.Long(t, "blocks a handler for 10 s on the real clock")
		slowHandler(t, 4*time.Second, func(_ string, cfg transport.Config) transport.Config {
			cfg.Listen, cfg.Dev = "127.0.0.1:0", true
			return cfg
		})
	})
}

// slowHandler blocks the receiver's handler for 2.5 times the idle timeout while the sender keeps sending.
func slowHandler(t *testing.T, idle time.Duration, onNetwork func(node string, cfg transport.Config) transport.Config) {
	start := func(node string, h transport.Handler) *transport.Endpoint {
		return startTLS(t, onNetwork(node, transport.Config{
			Self:      transport.Peer{NodeID: node, Incarnation: 1, ClusterID: "test"},
			PingEvery: 100 * time.Millisecond, IdleTimeout: idle, WriteTimeout: patience, UnreachableAfter: patience,
		}), h)
	}
	pause := idle * 5 / 2
	var once sync.Once
	var atSender transporttest.Recorder
	atSlow := transporttest.Recorder{OnFrame: func(transport.Link, transport.Lane, []byte) {
		once.Do(func() { time.Sleep(pause) })
	}}
	slow := start("slow", &atSlow)
	link, err := start("sender", &atSender).Connect(slow.Self())
	if err != nil {
		t.Fatal(err)
	}
	accepted, frame := 0, make([]byte, 60<<10)
	for began := time.Now(); time.Since(began) < pause; time.Sleep(time.Millisecond) { // more than the kernels hold
		if link.Send(transport.Meta{Lane: transport.LaneMessages}, frame) == nil {
			accepted++
		}
	}
	if got := len(atSlow.WaitFrames(t, accepted)); got != accepted {
		t.Errorf("Send took %d frames, %d arrived", accepted, got)
	}
	atSender.Until(t, "the sender's events", func(_, _ []transporttest.Frame, events []transport.PeerEvent) bool {
		for _, ev := range events {
			if !ev.Up {
				t.Errorf("the connection ended: %v", ev.Err)
			}
		}
		return true
	})
}
