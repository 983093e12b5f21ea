// SPDX-License-Identifier: MIT

// Sending after a raise: each message goes to its partition, unless an earlier stream has it (M13).

package mq

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
)

// carryToPartitions appends to all streams at once, and returns how many of the first messages are
// stored. Later ones may be stored too; the next call finds them.
func (q *Queue) carryToPartitions(ctx context.Context, raises raiseList, from troupe.Ref, messages []troupe.Letter) (int, error) {
	left, forgotten, err := q.withoutStored(ctx, raises, from, messages)
	if err != nil {
		return 0, err
	}
	var parts []*appending
	var byPartition [2 * maxPartitions]*appending
	for _, l := range left {
		p := streamFor(&l, raises.count())
		if byPartition[p] == nil {
			a := &appending{q: q, part: p, raiseCount: len(raises)}
			for _, old := range raises.earlier(p) {
				a.forgotten = max(a.forgotten, forgotten[old])
			}
			byPartition[p], parts = a, append(parts, a)
		}
		byPartition[p].messages = append(byPartition[p].messages, l)
	}
	errs := make([]error, len(parts))
	var others sync.WaitGroup
	for i := len(parts) - 1; i > 0; i-- {
		others.Go(func() { errs[i] = parts[i].carry(ctx, from) })
	}
	if len(parts) > 0 {
		errs[0] = parts[0].carry(ctx, from)
	}
	others.Wait()
	stored := len(messages)
	for _, a := range parts {
		if len(a.messages) > 0 {
			stored = min(stored, slices.IndexFunc(messages, func(l troupe.Letter) bool { return l.Number == a.messages[0].Number }))
		}
	}
	return stored, cmp.Or(errs...)
}

// streamFor returns the stream for a message or an event at a number of partitions.
func streamFor(l *troupe.Letter, count int) partition {
	if l.To.IsZero() {
		return mainStream
	}
	return partitionOf(l.To, count)
}

// withoutStored returns the messages that no earlier stream has. forgotten has
// the purge time of each earlier stream that may have stored and purged some of
// them (M8).
func (q *Queue) withoutStored(ctx context.Context, raises raiseList, from troupe.Ref, messages []troupe.Letter) (left []troupe.Letter, forgotten map[partition]int64, err error) {
	left = messages
	for i := range raises {
		count := len(raises[i].Ends)
		for _, p := range partitionsOf(count) {
			belongs := func(l troupe.Letter) bool { return streamFor(&l, count) == p && (count == 1 || !l.To.IsZero()) }
			if !slices.ContainsFunc(left, belongs) {
				continue
			}
			s, err := q.openForSenders(ctx, p)
			if err != nil {
				return nil, nil, err
			}
			who := s.senderFor(from)
			found, err := q.lookUp(ctx, s, who, &raises[i])
			if err != nil {
				return nil, nil, q.sendFailed(ctx, s, err)
			}
			if found.last.Number != 0 {
				its := slices.DeleteFunc(slices.Clone(messages), func(l troupe.Letter) bool { return !belongs(l) })
				if n := postman.Arrived(its, found.last.asMessage()); n > 0 {
					left = slices.DeleteFunc(slices.Clone(left), func(l troupe.Letter) bool { return belongs(l) && l.Number <= its[n-1].Number })
				}
			}
			first := slices.IndexFunc(left, belongs)
			if first < 0 {
				continue
			}
			oldest := &left[first]
			absentAt := q.refused.absent(chain{who.address, p}, oldest)
			if inDoubtAfterPurge(oldest.At, absentAt, found.forgotten) {
				if forgotten == nil {
					forgotten = make(map[partition]int64)
				}
				forgotten[p] = found.forgotten
			}
		}
	}
	return left, forgotten, nil
}

// inDoubtAfterPurge reports whether a stream that lacks a message may have stored and purged it (M8).
// absentAt is when the message was last known not to be stored, or 0. The stream has purged the messages
// until purgedUntil, which is 0 before the first purge. All are microseconds since 1970.
func inDoubtAfterPurge(sentAt, absentAt, purgedUntil int64) bool {
	return max(sentAt, absentAt) <= purgedUntil
}

// lookUp returns a sender's last message up to the end that a raise has given to s. That never changes.
func (q *Queue) lookUp(ctx context.Context, s *stream, who sender, raise *raiseRecord) (position, error) {
	key := positionKey{chain{who.address, s.part}, true}
	if found, ok := q.positions.get(key); ok {
		return found, nil
	}
	if none := s.purged.Load(); none != nil {
		return *none, nil
	}
	if err := s.awaitSender(ctx); err != nil {
		return position{}, err
	}
	defer func() { <-s.senders }()
	end := raise.Ends[s.part.index()]
	if end.Era != s.era { // an old copy of the files has at most the messages before the new era
		end.Seq = min(end.Seq, s.begin)
	}
	if err := s.awaitBackup(ctx, end.Seq); err != nil {
		return position{}, err
	}
	// A stale response would go undetected, because no conditional append
	// follows. The leader must therefore have applied the end.
	leader, err := leaderOf(ctx, s.messages, end.Seq)
	if errors.Is(err, errLags) {
		err = cmp.Or(s.catchUp(ctx), err) // an old copy may lack only internal messages, and never get further
	}
	if err != nil {
		return position{}, err
	}
	var found position
	if found.last, err = s.lastUpTo(ctx, who.address, end.Seq); err == nil && found.last.Number == 0 && who.former != "" {
		found.last, err = s.lastUpTo(ctx, who.former, end.Seq)
	}
	if err != nil {
		return position{}, err
	}
	hasAny, err := s.hasSendersUpTo(ctx, end.Seq)
	if err != nil {
		return position{}, err
	}
	info, err := s.messages.Info(ctx)
	switch {
	case err != nil:
		return position{}, err
	case eraOf(info) != s.era:
		return position{}, errEra
	case info.Cluster != nil && info.Cluster.Leader != leader:
		return position{}, errLags
	}
	// The main stream goes on purging other messages. The margin is for senders' clocks, as in purge.
	found.forgotten = min(forgottenOf(info), raise.At+(q.cfg.Keep/10).Microseconds())
	if !hasAny {
		s.purged.Store(&position{forgotten: found.forgotten})
	}
	q.positions.put(key, found)
	return found, nil
}

// hasSendersUpTo reports whether the stream has a message to an actor up to a sequence number, or an internal
// message that stands for one.
func (s *stream) hasSendersUpTo(ctx context.Context, end uint64) (bool, error) {
	for _, subject := range []string{s.name + ".*.*.to.>", s.name + ".*.*" + sentSuffix} {
		first, err := s.nextIn(ctx, s.messages, subject, 1)
		found := first != nil && first.Sequence <= end
		if err != nil || found {
			return err == nil, err
		}
	}
	return false, nil
}

// lastUpTo returns a sender's last message up to a sequence number, or zero.
func (s *stream) lastUpTo(ctx context.Context, sender string, end uint64) (last stamp, err error) {
	newest, seq, err := s.last(ctx, sender, 0)
	if err != nil || seq <= end {
		return stamp{newest.Number, newest.At}, err
	}
	subject := s.name + "." + sender + ".>"
	for end > 0 {
		var newest *record
		for from, low, high := uint64(1), uint64(1), end; low <= high; from = low + (high-low)/2 { // the server searches only forward
			m, err := s.nextIn(ctx, s.messages, subject, from)
			switch {
			case err != nil:
				return last, err
			case m == nil || m.Sequence > high:
				high = from - 1
			default:
				newest, low = recordOf(m), m.Sequence+1
			}
		}
		if newest == nil {
			break
		}
		if newest.Number != 0 {
			return stamp{newest.Number, newest.At}, nil
		}
		end = newest.Seq - 1 // a program, or a role of Queue.As, has the same name as the actor
	}
	return last, nil
}

// resume starts from the sender's cached position in the stream. The stream
// detects a stale position (M2).
func (a *appending) resume() {
	if known, ok := a.q.positions.get(positionKey{chain: chain{a.address, a.part}}); ok && known.at.Era == a.s.era {
		a.stored(postman.Arrived(a.messages, known.last.asMessage()), known.at.Seq)
		a.last = known.last
	}
}

// remember caches the sender's position for resume.
func (a *appending) remember() {
	if a.last.Number != 0 {
		a.q.positions.put(positionKey{chain: chain{a.address, a.part}}, position{last: a.last, at: a.at})
	}
}

// stamp identifies a message among those of its sender; see troupe.Letter.
type stamp struct {
	Number uint64
	At     int64
}

func (s stamp) asMessage() troupe.Letter { return troupe.Letter{Number: s.Number, At: s.At} }

// chain identifies the messages of a sender in a stream.
type chain struct {
	sender string
	part   partition
}

type positionKey struct {
	chain
	atEnd bool // the result of lookUp
}

// position is a sender's last message in a stream.
type position struct {
	last      stamp
	at        troupe.Mark // not from lookUp
	forgotten int64       // only from lookUp
}

// maxPositions bounds each of the two maps of positions, at about 15 MB.
const maxPositions = 100_000

// positions caches the positions of this node's senders, so that their documents need none for the
// partitions. A miss costs requests to the server. Any goroutine may call its methods.
type positions struct {
	mu          sync.Mutex
	recent, old map[positionKey]position
	since       time.Time // of recent
}

func (p *positions) get(key positionKey) (position, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	found, ok := p.recent[key]
	if !ok {
		if found, ok = p.old[key]; ok {
			p.putLocked(key, found)
		}
	}
	return found, ok
}

func (p *positions) put(key positionKey, at position) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.putLocked(key, at)
}

func (p *positions) putLocked(key positionKey, at position) {
	if len(p.recent) >= maxPositions {
		p.old, p.recent, p.since = p.recent, nil, time.Now()
	}
	if p.recent == nil {
		p.recent = make(map[positionKey]position)
	}
	p.recent[key] = at
}

// expire forgets the positions that were not used for one to two times keep.
func (p *positions) expire(keep time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.since) >= keep {
		p.old, p.recent, p.since = p.recent, nil, time.Now()
	}
}
