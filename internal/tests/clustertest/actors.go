// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/troupe-go/troupe"
)

type News struct{ Sender, Seq int64 }

// Reader subscribes and unsubscribes.
type Reader struct {
	troupe.Actor
	heard  atomic.Int64
	cancel func()
}

func (r *Reader) Subscribe(context.Context) (err error) {
	r.cancel, err = troupe.Subscribe(r, "news", func(context.Context, News) { r.heard.Add(1) })
	return err
}

// SubscribeTo subscribes to one more topic.
func (r *Reader) SubscribeTo(_ context.Context, topic string) error {
	_, err := troupe.Subscribe(r, topic, func(context.Context, News) { r.heard.Add(1) })
	return err
}

// SubscribeMany subscribes to the topics of so many players.
func (r *Reader) SubscribeMany(ctx context.Context, players int) (err error) {
	for i := 0; i < players && err == nil; i++ {
		err = r.SubscribeTo(ctx, fmt.Sprint("player/", i))
	}
	return err
}

func (r *Reader) Unsubscribe(context.Context) error { r.cancel(); return nil }

func (r *Reader) Heard(context.Context) (int64, error) { return r.heard.Load(), nil }

// Dog watches others, and is watched.
type Dog struct {
	troupe.Actor
	Told []Termination
}

type Termination struct {
	Ref   troupe.Ref
	Cause error
}

func (d *Dog) OnTerminated(_ context.Context, ref troupe.Ref, cause error) {
	d.Told = append(d.Told, Termination{ref, cause})
}

// Call wakes a wolf and watches it.
func (d *Dog) Call(_ context.Context, ref troupe.Ref) error {
	if err := troupe.SendFrom(d, ref, "Bark"); err != nil {
		return err
	}
	return d.Watch(ref)
}

func (d *Dog) See(_ context.Context, refs []troupe.Ref) error {
	for _, ref := range refs {
		if err := d.Watch(ref); err != nil {
			return err
		}
	}
	return nil
}

func (d *Dog) Bark(context.Context) error { return nil }

func (d *Dog) Die(context.Context) error { panic("dead") }

func (d *Dog) Leave(context.Context) error { d.Stop(); return nil }

func (d *Dog) Rest(context.Context) error { d.Passivate(); return nil }
