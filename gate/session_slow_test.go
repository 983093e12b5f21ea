// SPDX-License-Identifier: MIT

package gate

import (
	"bytes"
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// Clients that read all they get are not slow, however large it is.

func TestLargePushesToAPromptClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPipeWorld(t, "a")
		var events []string
		c := w.client(t, &events, func() string { return "a" })
		id := w.gates["a"].List()[0].Session.ID
		for i := range 40 {
			_, err := w.gates["a"].Deliver(Push{Event: 1, Data: make([]byte, 10<<10)}, id)
			require.NoError(t, err, "push %d", i)
			synctest.Wait()
		}
		require.Len(t, events, 1+40)
		require.NoError(t, c.Close())
		w.stop(t)
	})
}

// largeReplies answers every call with as many KiB as its arguments say.
type largeReplies struct{ *fakeBackend }

func (b largeReplies) Call(_ context.Context, _ troupe.Ref, _ int32, args []byte) ([]byte, error) {
	time.Sleep(time.Second) // virtual: the next request is waiting
	var kib int
	_, err := fmt.Sscan(string(args), &kib)
	return bytes.Repeat([]byte("x"), kib<<10), err
}

func TestLargeReplies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPipeWorld(t, "a")
		g := w.gates["a"]
		g.cfg.Backend = largeReplies{w.b}
		var events []string
		c := w.client(t, &events, func() string { return "a" })
		id := g.List()[0].Session.ID
		lengths := make(chan int, 2)
		for _, kib := range []string{"600", "1"} {
			go func() {
				reply, err := c.Call(t.Context(), methodEcho, []byte(kib))
				if err != nil {
					t.Errorf("call for %s KiB: %v", kib, err)
				}
				lengths <- len(reply)
			}()
			time.Sleep(time.Microsecond) // virtual: in this order
		}
		require.ElementsMatch(t, []int{600 << 10, 1 << 10}, []int{<-lengths, <-lengths})

		// A push right behind a large reply.
		s := g.find(id)
		s.mu.Lock()
		s.out.add(frame.KindReply, make([]byte, 300<<10), true)
		s.mu.Unlock()
		_, err := g.Deliver(Push{Event: 1, Data: []byte("behind")}, id)
		require.NoError(t, err)
		synctest.Wait()
		require.Equal(t, []string{"connected", "push behind"}, events)
		require.Equal(t, client.Stats{Connects: 1}, c.Stats())
		require.NoError(t, c.Close())
		w.stop(t)
	})
}
