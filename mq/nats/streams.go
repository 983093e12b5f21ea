// SPDX-License-Identifier: MIT

// The two streams, and the consumers of the programs.

package nats

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
	"github.com/troupe-go/troupe/mq/internal/oldqueue"
)

// The settings of a new stream or consumer. An operator may change them later.
const (
	maxStreamBytes = 256 << 20
	// duplicateWindow is how long NATS drops a message whose ID it has seen.
	duplicateWindow = 10 * time.Minute
	ackWait         = 30 * time.Second
	// maxUnacknowledged is above the server's default, at which 1,000 failing events would stop all others.
	maxUnacknowledged = 100_000
)

func (b *Bridge) eventsName() string { return b.cfg.Name + natsmsg.EventsSuffix }

// prepare creates or updates the streams and the consumers. All nodes do that, and agree on the result.
func (b *Bridge) prepare(ctx context.Context, js jetstream.JetStream) error {
	ctx, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	if err := b.prepareMessages(ctx, js); err != nil {
		return fmt.Errorf("stream %s: %w", b.cfg.Name, err)
	}
	events, err := b.prepareEvents(ctx, js)
	if err != nil {
		return fmt.Errorf("stream %s: %w", b.eventsName(), err)
	}
	for name, p := range b.cfg.Programs {
		if err := b.prepareConsumer(ctx, events, name, p.Events); err != nil {
			return fmt.Errorf("consumer %s: %w", name, err)
		}
	}
	return nil
}

// openStream creates a missing stream. A full stream refuses new messages, and drops none.
func (b *Bridge) openStream(ctx context.Context, js jetstream.JetStream, name, subject string) (jetstream.Stream, error) {
	s, err := js.Stream(ctx, name)
	if !errors.Is(err, jetstream.ErrStreamNotFound) {
		return s, err
	}
	c := jetstream.StreamConfig{
		Name: name, Subjects: []string{subject}, Replicas: b.cfg.Replicas,
		Discard: jetstream.DiscardNew, MaxBytes: maxStreamBytes, Duplicates: duplicateWindow,
	}
	if c.Replicas == 0 && js.Conn().ConnectedClusterName() != "" {
		c.Replicas = 3
	}
	return js.CreateStream(ctx, c)
}

var (
	errForeignStream = errors.New("it has other subjects than the bridge needs; set another nats.Config.Name")
	errNotImported   = errors.New("it has messages of an earlier version's queue that this database has not imported; " +
		"check -nats and -db, and delete the stream if no game needs them")
)

// prepareMessages also takes over the main stream of an earlier version's queue, in which programs can
// continue to publish during the upgrade.
func (b *Bridge) prepareMessages(ctx context.Context, js jetstream.JetStream) error {
	subject := natsmsg.MessageFilter(b.cfg.Name)
	s, err := b.openStream(ctx, js, b.cfg.Name, subject)
	if err != nil {
		return err
	}
	c := s.CachedInfo().Config
	if slices.Contains(c.Subjects, subject) {
		return nil
	}
	events, err := js.Stream(ctx, b.eventsName())
	if err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
		return err
	}
	if err != nil || !b.isEarlierEvents(&events.CachedInfo().Config) {
		return errForeignStream
	}
	if err := b.queue.Wait(ctx); err != nil { // the node may be starting
		return err
	}
	imported, err := b.queue.LastPosition(ctx, b.cfg.Name)
	if err != nil {
		return err
	}
	if imported == (queue.Position{}) {
		if _, err := s.GetLastMsgForSubject(ctx, subject); !errors.Is(err, jetstream.ErrMsgNotFound) {
			return errors.Join(errNotImported, err)
		}
	}
	c.Subjects, c.MaxAge = []string{subject}, 0
	_, err = js.UpdateStream(ctx, c)
	return err
}

// isEarlierEvents reports whether a stream copies the events of an earlier version's main stream.
func (b *Bridge) isEarlierEvents(c *jetstream.StreamConfig) bool {
	return len(c.Sources) == 1 && c.Sources[0].Name == b.cfg.Name && len(c.Subjects) == 0
}

// prepareEvents also takes over the stream of an earlier version. Its programs keep their consumers and their events.
func (b *Bridge) prepareEvents(ctx context.Context, js jetstream.JetStream) (jetstream.Stream, error) {
	subject := natsmsg.EventFilter(b.cfg.Name, "*")
	s, err := b.openStream(ctx, js, b.eventsName(), subject)
	if err != nil {
		return nil, err
	}
	c := s.CachedInfo().Config
	if slices.Contains(c.Subjects, subject) {
		return s, nil
	}
	if !b.isEarlierEvents(&c) {
		return nil, errForeignStream
	}
	consumers, err := consumersOf(ctx, s)
	for _, info := range consumers {
		// The database has the events of the consumer groups, which would otherwise stay in the stream.
		if old := (oldqueue.Consumer{Name: info.Name, Filter: info.Config.FilterSubject}); old.IsGroup() {
			err = errors.Join(err, s.DeleteConsumer(ctx, info.Name))
		}
	}
	if err != nil {
		return nil, err
	}
	c.Sources, c.Subjects, c.Discard, c.MaxAge = nil, []string{subject}, jetstream.DiscardNew, 0
	return js.UpdateStream(ctx, c)
}

func consumersOf(ctx context.Context, s jetstream.Stream) (all []*jetstream.ConsumerInfo, _ error) {
	list := s.ListConsumers(ctx)
	for info := range list.Info() {
		all = append(all, info)
	}
	return all, list.Err()
}

func (b *Bridge) prepareConsumer(ctx context.Context, s jetstream.Stream, program string, events []string) error {
	var filters []string
	for _, event := range slices.Compact(slices.Sorted(slices.Values(events))) { // the server refuses duplicates
		filters = append(filters, natsmsg.EventFilter(b.cfg.Name, event))
	}
	if len(filters) == 0 {
		return nil
	}
	fresh := jetstream.ConsumerConfig{Durable: program, FilterSubjects: filters, DeliverPolicy: jetstream.DeliverNewPolicy, AckWait: ackWait}
	found, err := s.Consumer(ctx, program)
	if errors.Is(err, jetstream.ErrConsumerNotFound) {
		return createConsumer(ctx, s, fresh)
	}
	if err != nil {
		return err
	}
	consumer := found.CachedInfo()
	stream, err := s.Info(ctx) // second, so that the consumer can be ahead only after a loss
	if err != nil {
		return err
	}
	if consumer.Delivered.Stream > stream.State.LastSeq { // it would skip new events
		b.node.Logger().Warn("nats: stream of events has lost its end, consumer starts again", "stream", stream.Config.Name, "consumer", program)
		if err := s.DeleteConsumer(ctx, program); err != nil {
			return err
		}
		fresh.DeliverPolicy = jetstream.DeliverAllPolicy
		return createConsumer(ctx, s, fresh)
	}
	if c := consumer.Config; !slices.Equal(c.FilterSubjects, filters) {
		c.FilterSubject, c.FilterSubjects = "", filters
		_, err = s.UpdateConsumer(ctx, c)
	}
	return err
}

func createConsumer(ctx context.Context, s jetstream.Stream, c jetstream.ConsumerConfig) error {
	const codeAboveServerLimit = 10121
	c.MaxAckPending = maxUnacknowledged
	_, err := s.CreateConsumer(ctx, c)
	if refusal, ok := errors.AsType[*jetstream.APIError](err); ok && refusal.ErrorCode == codeAboveServerLimit {
		c.MaxAckPending = 0
		_, err = s.CreateConsumer(ctx, c)
	}
	return err
}

// trimEvents deletes the events that all consumers have acknowledged.
func (b *Bridge) trimEvents(ctx context.Context, js jetstream.JetStream) error {
	s, err := js.Stream(ctx, b.eventsName())
	if err != nil {
		return err
	}
	state := s.CachedInfo().State
	if state.Msgs == 0 {
		return nil
	}
	consumers, err := consumersOf(ctx, s)
	done := state.LastSeq
	for _, c := range consumers {
		switch {
		case c.NumAckPending > 0:
			done = min(done, c.AckFloor.Stream)
		case c.NumPending > 0:
			done = min(done, c.Delivered.Stream)
		}
	}
	if err != nil || done < state.FirstSeq {
		return err
	}
	return s.Purge(ctx, jetstream.WithPurgeSequence(done+1))
}
