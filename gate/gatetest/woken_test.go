// SPDX-License-Identifier: MIT

package gatetest_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/gatetest/internal/bots"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

// A device is a client of ann that can sleep.
type device struct {
	*client.Client

	mu      sync.Mutex
	node    int           // whose gate it asks for
	sleepAt client.State  // it sleeps when it reports this state
	woken   chan struct{} // ends the sleep
}

func newDevice(t *testing.T, c *gatetest.Cluster, name string, node int) *device {
	d := &device{node: node}
	d.Client = c.Link(gatetest.LinkConfig{RoundTrip: 20 * time.Millisecond}).Dial(ann, client.Config{
		Device: name,
		Login: func(ctx context.Context) (client.Ticket, error) {
			d.mu.Lock()
			defer d.mu.Unlock()
			return c.Login(gate.Claims{Player: ann, Gate: c.Name(d.node)})(ctx)
		},
		OnState: func(e client.Event) {
			d.mu.Lock()
			sleeps, woken := e.State == d.sleepAt, d.woken
			d.mu.Unlock()
			if sleeps {
				select {
				case <-woken:
				case <-t.Context().Done():
				}
			}
		},
	})
	time.Sleep(100 * time.Millisecond) // for the first pong
	return d
}

// sleepAtNext makes the device sleep when it next reports a state.
func (d *device) sleepAtNext(state client.State) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.sleepAt, d.woken = state, make(chan struct{})
}

// sleep ends the connection and stops the client.
func (d *device) sleep() {
	d.sleepAtNext(client.Disconnected)
	d.Break()
	time.Sleep(100 * time.Millisecond)
}

// wake lets the client continue, with that node's gate for its next login.
func (d *device) wake(node int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.node, d.sleepAt = node, 0
	close(d.woken)
}

// plays waits until a call succeeds. A call that is made before a reload ends in doubt.
func (d *device) plays(t *testing.T) {
	t.Helper()
	_, err := bots.NewPlayerClient(d.Client).Add(t.Context(), 1)
	if errors.Is(err, client.ErrInDoubt) {
		_, err = bots.NewPlayerClient(d.Client).Add(t.Context(), 1)
	}
	require.NoError(t, err)
}

func (d *device) isReplaced(t *testing.T) {
	t.Helper()
	select {
	case <-d.Done():
	case <-time.After(time.Minute):
	}
	var bye *client.GoodbyeError
	require.ErrorAs(t, d.Err(), &bye)
	require.Equal(t, "replaced", bye.Reason)
}

const resumeWindow = 3 * time.Second

// withLaptop starts a cluster, with ann's laptop at the gate of node 0.
func withLaptop(t *testing.T, name string, test func(t *testing.T, c *gatetest.Cluster, laptop *device)) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Kinds: kinds, Disk: true}, func(_ int, g *gate.Config) { g.Timeouts.Resume = resumeWindow })
		test(t, c, newDevice(t, c, name, 0))
	})
}

func TestAWokenDeviceLeavesTheNewerLoginAlone(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	type world struct {
		*gatetest.Cluster
		phone *device
	}
	for name, meanwhile := range map[string]func(w world){
		"at once":           func(world) {},
		"its gate crashed":  func(w world) { w.Crash(0) },
		"its gate restarts": func(w world) { w.Crash(0); w.Restart(0) },
		"all restart":       func(w world) { w.RestartAll(); time.Sleep(10 * time.Second) },
		"phone is offline":  func(w world) { w.phone.sleep() },
	} {
		for _, sleepsAt := range []client.State{client.Disconnected, client.Reload} {
			if !testlevel.IsLong() && sleepsAt == client.Reload && name != "phone is offline" {
				continue
			}
			t.Run(name+map[client.State]string{client.Reload: ", after a reload"}[sleepsAt], func(t *testing.T) {
				withLaptop(t, "", func(t *testing.T, c *gatetest.Cluster, laptop *device) {
					if laptop.sleep(); sleepsAt == client.Reload { // its resume fails before the phone logs in
						require.NoError(t, c.Gate(0).Kick(c.Gate(0).List()[0].Session.ID, ""))
						laptop.wake(0)
						laptop.sleepAtNext(client.Reload)
						time.Sleep(time.Second)
					}
					phone := newDevice(t, c, "", 2) // both have the default device name
					meanwhile(world{c, phone})
					reloads := phone.Stats().Reloads
					laptop.wake(1)
					laptop.isReplaced(t)
					require.Equal(t, sleepsAt == client.Reload, laptop.Stats().Reloads > 0, "a failed resume is enough, as for released clients")
					if name == "phone is offline" {
						phone.wake(2)
					}
					phone.plays(t)
					require.Equal(t, reloads, phone.Stats().Reloads)
				})
			})
		}
	}
}

func TestALoneDeviceLogsInAgain(t *testing.T) {
	for name, meanwhile := range map[string]func(t *testing.T, c *gatetest.Cluster){
		"its session expired":  func(*testing.T, *gatetest.Cluster) { time.Sleep(2 * resumeWindow) },
		"its gate crashed":     func(_ *testing.T, c *gatetest.Cluster) { c.Crash(0) },
		"the phone logged out": func(t *testing.T, c *gatetest.Cluster) { require.NoError(t, newDevice(t, c, "phone", 2).Close()) },
	} {
		t.Run(name, func(t *testing.T) {
			withLaptop(t, "", func(t *testing.T, c *gatetest.Cluster, laptop *device) {
				laptop.sleep()
				meanwhile(t, c)
				time.Sleep(time.Second)
				laptop.wake(1)
				laptop.plays(t)
				require.Equal(t, 1, laptop.Stats().Reloads)
			})
		})
	}
}

func TestStopWhileADeviceSleeps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Kinds: kinds})
		laptop := newDevice(t, c, "", 0)
		laptop.sleep()
		c.Stop(0)
		laptop.wake(1)
		laptop.plays(t)
	})
}

// TestTheDeviceInUseStays: both devices have lost their sessions, and the laptop logs in first.
func TestTheDeviceInUseStays(t *testing.T) {
	for name, away := range map[string]time.Duration{"phone is interrupted": 0, "phone has slept": 76 * time.Second} {
		t.Run(name, func(t *testing.T) {
			if away > 0 {
				testlevel.Long(t, "simulates a long absence")
			}
			withLaptop(t, "laptop", func(t *testing.T, c *gatetest.Cluster, laptop *device) {
				laptop.sleep()
				phone := newDevice(t, c, "phone", 2)
				phone.sleep()
				c.RestartAll()
				time.Sleep(away)
				laptop.wake(0)
				laptop.plays(t)
				phone.wake(2)
				stays, ends := phone, laptop
				if away > 0 {
					stays, ends = laptop, phone
				}
				ends.isReplaced(t)
				stays.plays(t)
			})
		})
	}
}

// TestTheNewerLoginIsAtAnUnreachableGate: only the player's actor knows of it, if it is on another node.
func TestTheNewerLoginIsAtAnUnreachableGate(t *testing.T) {
	for node := 1; node <= 2; node++ {
		withLaptop(t, "laptop", func(t *testing.T, c *gatetest.Cluster, laptop *device) {
			laptop.sleep()
			phone := newDevice(t, c, "phone", node)
			c.Isolate(node)
			laptop.wake(0)
			time.Sleep(3 * time.Second)
			c.Heal()
			laptop.isReplaced(t)
			phone.plays(t)
			require.Zero(t, phone.Stats().Reloads)
		})
	}
}
