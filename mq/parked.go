// SPDX-License-Identifier: MIT

// The parked stream has the messages that were still pending when the main stream was purged (M11).

package mq

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
)

// headerOrigin identifies a parked message in the main stream: era, sequence
// number, time in nanoseconds since 1970, and subject.
const headerOrigin = "Troupe-Origin"

// errParkedFull: pending messages stay in the main stream, which cannot be purged beyond them.
var errParkedFull = errors.New("the stream for parked messages is full")

func (s *stream) parkedSubject(to troupe.Ref) string {
	return s.name + parkedSuffix + "." + address(to)
}

// park copies a record to the parked stream, which must exist, and returns its sequence number there.
func (s *stream) park(ctx context.Context, to troupe.Ref, r *record) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	m := &nats.Msg{Subject: s.parkedSubject(to), Data: r.Data, Header: r.raw().Header}
	m.Header.Set(headerOrigin, fmt.Sprint(s.era, r.Seq, r.Stored, " ", r.Subject))
	m.Header.Set(headerRetryOf, strconv.FormatUint(r.RetryOf, 10))
	r.RetryFrom.writeTo(m.Header)
	seq, err := s.publish(ctx, m)
	if noRoom(err) {
		err = fmt.Errorf("%w: %w", errParkedFull, err)
	}
	return seq, err
}

// unpark is the reverse of park. It returns nil for other messages, and for those of another era.
func (s *stream) unpark(m *jetstream.RawStreamMsg) *record {
	r, origin := recordOf(m), m.Header.Get(headerOrigin)
	var era uint64
	if _, err := fmt.Sscan(origin, &era, &r.Seq, &r.Stored); err != nil || era != s.era {
		return nil
	}
	// Sscan would end the subject at any Unicode space.
	r.Subject, r.parked = origin[len(fmt.Sprint(era, r.Seq, r.Stored, " ")):], m.Sequence
	return r
}

// scanParked calls visit for each parked message of this era. A message may come twice, and the order
// is not that of the main stream.
func (s *stream) scanParked(ctx context.Context, headersOnly bool, visit func(*record) error) error {
	parked, err := s.auxiliary(ctx, parkedSuffix, false)
	if parked == nil {
		return err
	}
	if err := s.barrier(ctx, s.name+parkedSuffix+".barrier"); err != nil {
		return err
	}
	info, err := parked.Info(ctx)
	if err != nil {
		return err
	}
	return s.scan(ctx, parked, jetstream.ConsumerConfig{HeadersOnly: headersOnly}, info.State.LastSeq, func(m *jetstream.RawStreamMsg) error {
		if r := s.unpark(m); r != nil {
			return visit(r)
		}
		return nil
	})
}

// maxParkedPurges bounds the requests of one call of purgeParked.
const maxParkedPurges = 1000

// purgeParked removes the parked messages that are done. Nothing may be parked meanwhile.
func (d *delivery) purgeParked(ctx context.Context) error {
	s := d.s
	parked, err := s.auxiliary(ctx, parkedSuffix, false)
	if parked == nil {
		return err
	}
	info, needed := parked.CachedInfo(), d.pending.firstParked()
	keep := slices.Min(append(slices.Collect(maps.Values(needed)), info.State.LastSeq+1))
	if info.State.Msgs > 0 && keep > info.State.FirstSeq {
		d.witnessPurge(ctx)
		if err := s.purge(ctx, parked, jetstream.WithPurgeSequence(keep)); err != nil {
			return err
		}
	}
	if len(needed) == 0 || int64(info.State.Bytes) < info.Config.MaxBytes/2 {
		return nil
	}
	// One receiver that stays broken must not keep the messages of those that have recovered.
	if info, err = parked.Info(ctx, jetstream.WithSubjectFilter(s.name+parkedSuffix+".*.*")); err != nil {
		return err
	}
	bySubject := make(map[string]uint64, len(needed))
	for to, first := range needed {
		_, former := s.kindNames(to.Kind)
		bySubject[s.parkedSubject(to)] = first
		to.Kind = former
		bySubject[s.parkedSubject(to)] = first
	}
	purges := 0
	for subject, count := range info.State.Subjects {
		first, ok := bySubject[subject]
		if ok && count == 1 {
			continue
		}
		if purges++; purges > maxParkedPurges {
			break
		}
		if !ok {
			first = info.State.LastSeq + 1
		}
		if first > 1 { // the server reads 1 as "nothing" and 0 as "all"
			if err := s.purge(ctx, parked, jetstream.WithPurgeSubject(subject), jetstream.WithPurgeSequence(first)); err != nil {
				return err
			}
		}
	}
	return nil
}
