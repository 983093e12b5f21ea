// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOffTurnWork(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	ref := ID("probe", 1)
	block, done := make(chan struct{}), make(chan error, 3)
	require.NoError(t, do(t, n, ref, func(_ context.Context, p *probe) error {
		require.NoError(t, Go(p, func(context.Context) (int64, error) { <-block; return 42, nil },
			func(v int64, err error) {
				p.log = append(p.log, v)
				require.Equal(t, []int64{1, 42}, p.log)
				done <- err
			}))
		return Go(p, func(context.Context) (int, error) { panic("off turn") }, func(_ int, err error) { done <- err })
	}))
	require.ErrorIs(t, <-done, ErrPanic)
	require.NoError(t, n.Call(bg, ref, "Note", nil, 1), "the actor is not held up")
	n.kindOf("probe").registry.get(1, "").passivate()
	close(block)
	require.NoError(t, <-done)
}

// attachment notes what it is asked.
type attachment struct {
	mu    sync.Mutex
	asked []string
	stay  bool // the actor objects to its passivation
	err   error
}

func (a *attachment) note(what string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.asked = append(a.asked, what)
}

// heard returns what it was asked since the last call, and says what comes next.
func (a *attachment) heard(stay bool, err error) []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	asked := a.asked
	a.asked, a.stay, a.err = nil, stay, err
	return asked
}

func (a *attachment) TurnEnd() {}

func (a *attachment) Deactivate(context.Context) error { a.note("deactivate"); return nil }

func (a *attachment) InstanceEnded() { a.note("ended") }

func (a *attachment) objects() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.stay
}

func (a *attachment) refuses() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.err
}

// TestAttachmentsHearOfTheEnd: of every end, and of none when the actor stays.
func TestAttachmentsHearOfTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		att := &attachment{stay: true}
		hooks := &probeHooks{
			activate: func(_ context.Context, p *probe) error {
				p.Attach(att)
				return att.refuses()
			},
			deactivate: func(context.Context, *probe) error {
				if att.objects() {
					return errors.New("not now")
				}
				return nil
			},
		}
		n := startWith(t, Config{}, hooks, Virtual[probe]("probe", IdleAfter(time.Minute)))
		ref := ID("probe", 1)
		note := func() error { return n.Call(bg, ref, "Note", nil, 1) }
		require.NoError(t, note())
		time.Sleep(5 * time.Minute)
		require.Empty(t, att.heard(false, nil), "it stays")
		time.Sleep(5 * time.Minute)
		require.Equal(t, []string{"deactivate", "ended"}, att.heard(false, nil), "passivated")
		require.NoError(t, note())
		require.ErrorIs(t, do(t, n, ref, panics), ErrPanic)
		synctest.Wait()
		refuse := errors.New("no such player")
		require.Equal(t, []string{"ended"}, att.heard(false, refuse), "a panic")
		require.ErrorIs(t, note(), refuse)
		synctest.Wait()
		require.Equal(t, []string{"ended"}, att.heard(false, nil), "a failed activation")
	})
}

// TestAttachmentPanics: its actor starts anew.
func TestAttachmentPanics(t *testing.T) {
	n := startNode(t, Config{}, Virtual[insider]("insider"))
	for range 3 {
		require.NoError(t, n.Call(bg, ID("insider", 1), "Attached", nil))
	}
	require.Eventually(t, func() bool { return n.Count("insider", CountRestarts) > 0 }, 30*time.Second, time.Millisecond)
}

// TestWorkThatExits: done hears of it, and the actor can be passivated.
func TestWorkThatExits(t *testing.T) {
	n := startNode(t, Config{}, Virtual[insider]("insider"))
	told := make(chan error, 1)
	require.NoError(t, n.Call(bg, ID("insider", 1), "ExitWork", nil, told))
	select {
	case err := <-told:
		require.ErrorIs(t, err, ErrPanic)
	case <-time.After(5 * time.Second):
		t.Fatal("nobody is told")
	}
}

// Work that an actor has given to Go keeps it in memory until done has run.
func TestOffTurnWorkKeepsTheActor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[probe]("probe", IdleAfter(time.Second)))
		finished := false
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
			return Go(p, func(context.Context) (int, error) { time.Sleep(time.Minute); return 0, nil },
				func(int, error) { finished = true })
		}))
		time.Sleep(30 * time.Second)
		require.Equal(t, 1, n.Active("probe"))
		time.Sleep(time.Minute)
		synctest.Wait()
		require.True(t, finished)
		require.Equal(t, 0, n.Active("probe"))
	})
}
