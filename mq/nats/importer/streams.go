// SPDX-License-Identifier: MIT

// The streams of the earlier queue, read with requests that change nothing.

package importer

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
	"github.com/troupe-go/troupe/mq/internal/oldqueue"
)

// streams is an oldqueue.Source.
type streams struct {
	js   jetstream.JetStream
	name string
	// keepsPrograms reports that the programs keep their consumers, with the events that are in the stream of events.
	keepsPrograms bool
	// opened has each stream as it was first seen, or nil if it is missing. Programs may publish meanwhile.
	opened map[string]jetstream.Stream
}

// electionTimeout bounds the wait for a stream's leader.
const electionTimeout = time.Minute

// retry repeats a request while NATS is unavailable.
func retry[T any](ctx context.Context, request func(context.Context) (T, error)) (T, error) {
	const codeUnavailable = 10008
	for began := time.Now(); ; {
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second+time.Since(began))
		result, err := request(attempt)
		cancel()
		refusal, isRefusal := errors.AsType[*jetstream.APIError](err)
		isTemporary := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, nats.ErrNoResponders) || errors.Is(err, errNoLeader) ||
			isRefusal && refusal.ErrorCode == codeUnavailable
		if !isTemporary || time.Since(began) > electionTimeout || !sleep.For(ctx, 100*time.Millisecond) {
			return result, err
		}
	}
}

var errNoLeader = errors.New("it has no leader")

func checkLeader(c *jetstream.ClusterInfo) error {
	if c != nil && c.Name != "" && c.Leader == "" {
		return errNoLeader
	}
	return nil
}

// open returns nil for a missing stream.
func (s *streams) open(ctx context.Context, name string) (jetstream.Stream, error) {
	if stream, isKnown := s.opened[name]; isKnown {
		return stream, nil
	}
	stream, err := retry(ctx, func(ctx context.Context) (jetstream.Stream, error) {
		stream, err := s.js.Stream(ctx, name)
		if err != nil {
			return nil, err
		}
		return stream, checkLeader(stream.CachedInfo().Cluster)
	})
	if err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil, fmt.Errorf("stream %s: %w", name, err)
	}
	if s.opened == nil {
		s.opened = make(map[string]jetstream.Stream)
	}
	s.opened[name] = stream
	return stream, nil
}

// get returns nil if the request finds no message.
func get(ctx context.Context, request func(context.Context) (*jetstream.RawStreamMsg, error)) (*oldqueue.Record, error) {
	m, err := retry(ctx, request)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read from NATS: %w", err)
	}
	return &oldqueue.Record{Seq: m.Sequence, Time: m.Time, Subject: m.Subject, Header: natsmsg.Header(m.Header), Data: m.Data}, nil
}

// next returns the first record from a sequence number on that matches a filter, or nil.
func next(ctx context.Context, stream jetstream.Stream, filter string, from uint64) (*oldqueue.Record, error) {
	return get(ctx, func(ctx context.Context) (*jetstream.RawStreamMsg, error) {
		return stream.GetMsg(ctx, max(from, 1), jetstream.WithGetMsgSubject(filter))
	})
}

func (s *streams) each(ctx context.Context, name, filter string, visit func(*oldqueue.Record) error) error {
	stream, err := s.open(ctx, name)
	if stream == nil {
		return err
	}
	for from, last := uint64(1), stream.CachedInfo().State.LastSeq; from <= last; {
		r, err := next(ctx, stream, filter, from)
		if r == nil || r.Seq > last {
			return err
		}
		from = r.Seq + 1
		if err := visit(r); err != nil {
			return err
		}
	}
	return nil
}

// metadata returns 0 if the key is missing.
func metadata(info *jetstream.StreamInfo, key string) uint64 {
	n, _ := strconv.ParseUint(info.Config.Metadata["troupe."+key], 10, 64)
	return n
}

func eraOf(info *jetstream.StreamInfo) uint64 {
	if era := metadata(info, "era"); era != 0 {
		return era
	}
	return uint64(info.Created.UnixMicro())
}

func (s *streams) Stream(ctx context.Context, p oldqueue.Partition, read uint64) (state oldqueue.Stream, _ error) {
	name := p.StreamName(s.name)
	stream, err := s.open(ctx, name)
	if stream == nil {
		return state, err
	}
	info := stream.CachedInfo()
	state = oldqueue.Stream{
		Era: eraOf(info), Begin: metadata(info, "begin"), Last: info.State.LastSeq,
		Forgotten: int64(metadata(info, "forgotten")), Doubt: int64(metadata(info, "doubt")),
	}
	lastRead, err := next(ctx, stream, ">", read)
	if err != nil {
		return state, err
	}
	if lastRead != nil && lastRead.Seq == read {
		state.ReadAt = lastRead.Time.UnixNano()
	}
	witness, err := get(ctx, func(ctx context.Context) (*jetstream.RawStreamMsg, error) {
		return stream.GetLastMsgForSubject(ctx, name+".mq.0.read")
	})
	if witness != nil {
		_, err = fmt.Sscan(string(witness.Data), &state.Witness.Era, &state.Witness.Seq)
	}
	return state, err
}

func (s *streams) EachRecord(ctx context.Context, p oldqueue.Partition, filter string, visit func(*oldqueue.Record) error) error {
	name := p.StreamName(s.name)
	stream, err := s.open(ctx, name)
	if stream == nil {
		return err
	}
	if err := s.eachParked(ctx, stream.CachedInfo(), visit); err != nil {
		return err
	}
	return s.each(ctx, name, name+"."+filter, visit)
}

// eachParked visits the pending messages that a stream has purged, in their original order.
func (s *streams) eachParked(ctx context.Context, of *jetstream.StreamInfo, visit func(*oldqueue.Record) error) error {
	name := of.Config.Name + "_parked"
	places := make(map[uint64]uint64) // a message may be parked twice
	err := s.each(ctx, name, ">", func(r *oldqueue.Record) error {
		if place := r.Seq; unpark(r) == eraOf(of) && (r.Seq < of.State.FirstSeq || of.State.Msgs == 0) {
			places[r.Seq] = place
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, seq := range slices.Sorted(maps.Keys(places)) {
		r, err := next(ctx, s.opened[name], ">", places[seq])
		if r == nil || r.Seq != places[seq] {
			return errors.Join(fmt.Errorf("message %d of the stream %s is unavailable", places[seq], name), err)
		}
		unpark(r)
		if err := visit(r); err != nil {
			return err
		}
	}
	return nil
}

// unpark gives a parked record its original number, time and subject. It returns its era, or 0 for another record.
func unpark(r *oldqueue.Record) (era uint64) {
	var stored int64
	origin := nats.Header(r.Header).Get("Troupe-Origin")
	if _, err := fmt.Sscan(origin, &era, &r.Seq, &stored); err != nil {
		return 0
	}
	// Sscan would end the subject at any Unicode space.
	r.Time, r.Subject = time.Unix(0, stored), origin[min(len(origin), len(fmt.Sprint(era, r.Seq, stored, " "))):]
	return era
}

func (s *streams) EachDead(ctx context.Context, visit func(*oldqueue.Record) error) error {
	return s.each(ctx, s.name+"_dead", ">", visit)
}

func (s *streams) Consumers(ctx context.Context) ([]oldqueue.Consumer, error) {
	stream, err := s.open(ctx, s.name+natsmsg.EventsSuffix)
	if stream == nil {
		return nil, err
	}
	names, err := retry(ctx, func(ctx context.Context) (names []string, _ error) {
		list := stream.ConsumerNames(ctx) // unlike ListConsumers, it includes those without a leader
		for name := range list.Name() {
			names = append(names, name)
		}
		return names, list.Err()
	})
	if err != nil {
		return nil, fmt.Errorf("list the consumers of events: %w", err)
	}
	var consumers []oldqueue.Consumer
	for _, name := range names {
		info, err := consumerInfo(ctx, stream, name)
		if errors.Is(err, jetstream.ErrNotPullConsumer) || errors.Is(err, jetstream.ErrConsumerNotFound) {
			continue // it is not the queue's
		}
		if err != nil {
			return nil, fmt.Errorf("consumer %s: %w", name, err)
		}
		c := oldqueue.Consumer{Name: name, Filter: info.Config.FilterSubject, Filters: info.Config.FilterSubjects, Next: info.Delivered.Stream + 1}
		if info.NumAckPending > 0 {
			c.Next = info.AckFloor.Stream + 1
		}
		if c.IsGroup() || len(c.Filters) > 0 && info.Config.Durable != "" {
			consumers = append(consumers, c)
		}
	}
	return consumers, nil
}

func consumerInfo(ctx context.Context, stream jetstream.Stream, name string) (*jetstream.ConsumerInfo, error) {
	return retry(ctx, func(ctx context.Context) (*jetstream.ConsumerInfo, error) {
		c, err := stream.Consumer(ctx, name)
		if err != nil {
			return nil, err
		}
		return c.CachedInfo(), checkLeader(c.CachedInfo().Cluster)
	})
}

// EachEvent also visits the events that NATS has not copied from the main stream to the stream of events. It finds them
// by their content, because NATS skips new events after the main stream has lost its end.
func (s *streams) EachEvent(ctx context.Context, visit func(*oldqueue.Record, func(*oldqueue.Consumer) bool) error) error {
	isCopied := make(map[[sha256.Size]byte]bool)
	identify := func(r *oldqueue.Record) [sha256.Size]byte {
		return sha256.Sum256(fmt.Appendf(nil, "%s %s %s", r.Subject, r.Header.Get(natsmsg.At), r.Data))
	}
	err := s.each(ctx, s.name+natsmsg.EventsSuffix, ">", func(r *oldqueue.Record) error {
		isCopied[identify(r)] = true
		return visit(r, func(c *oldqueue.Consumer) bool { return r.Seq >= c.Next && (c.IsGroup() || !s.keepsPrograms) })
	})
	if err != nil {
		return err
	}
	return s.each(ctx, s.name, natsmsg.EventFilter(s.name, "*"), func(r *oldqueue.Record) error {
		if isCopied[identify(r)] {
			return nil
		}
		return visit(r, func(*oldqueue.Consumer) bool { return true })
	})
}
