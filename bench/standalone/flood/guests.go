// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/proctest/hosting"
)

const (
	methodDig = 2 // from the starter's lock file
	// guestsAtOnce saturates the server without making a login wait for admission.
	guestsAtOnce = 48
)

// game connects players with the default settings of the client. They bypass the proxy, which a platform
// runs on other machines.
type game struct{ platform *hosting.Platform }

// newDevice returns a device without an account, which shares no connection with other devices.
func (g game) newDevice() *client.Account {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return g.platform.Dial(ctx) }
	return &client.Account{URL: g.platform.URL(), HTTP: &http.Client{Transport: &http.Transport{DialContext: dial}}}
}

// connect retries until the device has a session, or ctx ends.
func (g game) connect(ctx context.Context, device *client.Account) (*client.Client, error) {
	defer device.HTTP.CloseIdleConnections()
	return client.Dial(ctx, client.Config{
		Login: device.Login,
		Dial:  func(ctx context.Context, _ string) (net.Conn, error) { return g.platform.Dial(ctx) },
	})
}

// A tally counts guests by how far they have come.
type tally struct{ completed, unfinished atomic.Int64 }

// visit signs a guest up, logs in, makes one call and logs out.
func (g game) visit(ctx context.Context, t *tally) {
	device := g.newDevice()
	session, err := g.connect(ctx, device)
	if err == nil {
		defer session.Close()
		_, err = session.Call(ctx, methodDig, nil)
	}
	switch {
	case err == nil:
		t.completed.Add(1)
	case device.Token != "":
		t.unfinished.Add(1)
	}
}

// capacity returns the completed guests per second if each guest follows another.
func (g game) capacity(ctx context.Context, d time.Duration) float64 {
	var t tally
	var guests sync.WaitGroup
	ctx, cancel := context.WithTimeout(ctx, d+time.Minute)
	defer cancel()
	began := time.Now()
	for range guestsAtOnce {
		guests.Go(func() {
			for time.Since(began) < d {
				g.visit(ctx, &t)
			}
		})
	}
	guests.Wait()
	return float64(t.completed.Load()) / time.Since(began).Seconds()
}

// flood starts guests at a rate per second, and returns how many per second are completed meanwhile.
// Rejected guests retry in addition to that rate.
func (g game) flood(ctx context.Context, rate float64, d time.Duration) (perSecond float64, unfinished int64) {
	var t tally
	var guests sync.WaitGroup
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	began := time.Now()
	for started := 0; ctx.Err() == nil; time.Sleep(time.Millisecond) {
		for due := int(rate * time.Since(began).Seconds()); started < due; started++ {
			guests.Go(func() { g.visit(ctx, &t) })
		}
	}
	guests.Wait()
	return float64(t.completed.Load()) / d.Seconds(), t.unfinished.Load()
}
