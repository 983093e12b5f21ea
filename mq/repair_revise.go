// SPDX-License-Identifier: MIT

// The part of a repair that makes up for an earlier repair with the wrong backup (M10).

package mq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// precedes reports whether the backup is from before the repair at which the stream had that end. A repair
// moves the reader's offset beyond its end before any sender continues.
func (p *repair) precedes(end uint64) bool { return p.data.Read <= end }

// findFork sets p.fork and p.deadFork, and records this repair for later ones.
func (p *repair) findFork(ctx context.Context) error {
	p.fork, p.deadFork = p.last, math.MaxUint64
	note := func(c span) bool {
		if c.era == p.s.era && p.precedes(c.last) {
			p.fork, p.deadFork = min(p.fork, c.last), min(p.deadFork, uint64(c.from))
		}
		return false
	}
	if err := p.s.scanHistory(ctx, headerRemoved, note, nil); err != nil {
		return err
	}
	noteResumed := func(c span) bool {
		if c.era == p.s.era && p.data.Read < c.last {
			p.deadFork = min(p.deadFork, uint64(c.from))
		}
		return false
	}
	if err := p.s.scanHistory(ctx, headerResumed, noteResumed, nil); err != nil {
		return err
	}
	return p.r.archiveRemoved(ctx, p.s, p.last, nil)
}

// loadDead finds the dead letters that concern the repair.
func (p *repair) loadDead(ctx context.Context) (err error) {
	since := p.data
	if len(since.Late) > 0 { // an earlier repair may have rolled back messages of these receivers
		since.ReadAt = 0
	}
	p.dead, err = p.s.deadSince(ctx, &since)
	if err != nil {
		return err
	}
	for seq := range p.dead {
		if seq < p.saved.first { // examine decides about later messages
			if err := p.undoDead(ctx, seq, false); err != nil {
				return err
			}
		}
	}
	return nil
}

// undoDead reverts what other restores have done to the dead letter of a message that the backup knows.
func (p *repair) undoDead(ctx context.Context, seq uint64, isPending bool) error {
	dead := p.dead[seq]
	failedAgain := !isPending && dead.first > p.deadFork // on another backup, which had not processed it yet
	switch {
	case failedAgain && dead.repair == 0:
		p.dead[seq] = deadRef{}
		return p.replaceDead(ctx, dead.number, true, p.last)
	case dead.repair == 0, !p.precedes(dead.repair), failedAgain && dead.former != "":
		return nil
	case dead.former != "":
		p.dead[seq] = deadRef{}
		return p.replaceDead(ctx, dead.number, false, 0)
	}
	return p.withdraw(ctx, seq)
}

// markPartitions marks the dead letters of partitions as rolled back if the backup is from before their raise, because
// no reader repairs those streams. It removes that mark from the backup's own partitions.
func (p *repair) markPartitions(ctx context.Context) error {
	info, err := p.s.dead.Info(ctx)
	if err != nil || p.s.part != mainStream {
		return err
	}
	eras := make(map[partition]uint64)
	for _, part := range p.s.knownRaises().partitions() {
		data, err := readerInDatabase(ctx, p.r.q.node, part)
		if err != nil {
			return err
		}
		eras[part] = data.Era
	}
	return p.s.scan(ctx, p.s.dead, jetstream.ConsumerConfig{HeadersOnly: true}, info.State.LastSeq, func(m *jetstream.RawStreamMsg) error {
		from := originOf(deadID(m.Header))
		era, isRaised := eras[from.Partition]
		isMarked := m.Header.Get(headerFormer) != "" && m.Header.Get(headerRepair) == ""
		switch {
		case !isRaised && m.Header.Get(headerReason) != reasonRolledBack:
			return p.replaceDead(ctx, m.Sequence, true, 0)
		case isRaised && isMarked && era <= from.Era:
			return p.replaceDead(ctx, m.Sequence, false, 0)
		}
		return nil
	})
}

// replaceDead marks a dead letter as rolled back, so that no operator retries it, or removes that mark. repair is as in deadLetter.
func (p *repair) replaceDead(ctx context.Context, number uint64, rolledBack bool, repair uint64) error {
	old, err := p.s.get(ctx, p.s.dead, number)
	if old == nil {
		return err
	}
	m := backupMessageOf(old)
	why := m.Header.Get(headerFormer)
	m.Header.Del(headerFormer)
	m.Header.Del(headerRepair)
	if rolledBack {
		why = reasonRolledBack
		m.Header.Set(headerFormer, m.Header.Get(headerReason))
	}
	if repair != 0 {
		m.Header.Set(headerRepair, strconv.FormatUint(repair, 10))
	}
	m.Header.Set(headerReason, why)
	m.Header.Set(jetstream.MsgIDHeader, fmt.Sprint(m.Header.Get(jetstream.MsgIDHeader), "/", old.Sequence))
	return p.write(func() error {
		request, cancel := context.WithTimeout(ctx, p.s.timeout)
		defer cancel()
		if _, err := p.s.publish(request, &nats.Msg{Subject: m.Subject, Header: m.Header, Data: m.Data}); err != nil {
			return fmt.Errorf("%w: %w", errNoDeadLetter, err)
		}
		return p.r.q.ThrowAway(ctx, old.Sequence)
	})
}

// noteRemoved adds a message to the next chunk of removed messages.
func (p *repair) noteRemoved(m *record) error {
	if p.removedBytes+m.chunkBytes() > p.s.maxChunkBytes() {
		if err := p.flush(); err != nil {
			return err
		}
	}
	p.removed, p.removedBytes = append(p.removed, m), p.removedBytes+m.chunkBytes()
	return nil
}

// archiveRemoved copies messages to the history that the repair of a stream with that end is about to delete.
func (r *reading) archiveRemoved(ctx context.Context, s *stream, end uint64, removed []*record) error {
	return r.archiveAt(ctx, s, headerRemoved, end, removed)
}

// archiveAt stores a chunk whose span has a sequence number of the stream, and the number of the last dead letter.
func (r *reading) archiveAt(ctx context.Context, s *stream, header string, seq uint64, records []*record) error {
	dead, err := s.dead.Info(ctx)
	if err != nil {
		return err
	}
	at := span{era: s.era, first: seq, last: seq, from: int64(dead.State.LastSeq)}
	return r.inHistory(ctx, s, func() error { return s.archive(ctx, header, at, records) })
}

// inHistory runs a write to the history, and reports a refusal.
func (r *reading) inHistory(ctx context.Context, s *stream, write func() error) error {
	_, err := s.auxiliary(ctx, historySuffix, true)
	if err == nil {
		err = write()
	}
	if isRefused(err) && !isUnavailable(err) { // the game must go on, as after a purge without history
		r.q.problems.report(faultHistory.in(s.part), err)
		return nil
	}
	return err
}

// noteFork records that all messages of a stream are from after the database's backup, if another reader has used it.
func (r *reading) noteFork(s *stream) error {
	was, err := s.loadWitness(r.ctx)
	if err != nil || was.Era != s.era {
		return err
	}
	return r.archiveRemoved(r.ctx, s, s.begin, nil)
}

// noteResume is for a reader that begins with delayed messages. Its database may be a backup that differs from a later one
// only by their results, so no offset reveals the restore. The next repair must tell which dead letters came after it.
func (d *delivery) noteResume(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, d.s.timeout)
	defer cancel()
	if err := d.advanceWitness(ctx); err != nil {
		return err
	}
	saved, err := d.s.loadWitness(ctx)
	if err != nil || saved.Era != d.s.era {
		return err
	}
	if _, err := d.s.auxiliary(ctx, historySuffix, true); isServerMissing(err) {
		return err // readers start during deploys; a purge reports the fault if it lasts
	}
	return d.r.archiveAt(ctx, d.s, headerResumed, saved.Seq, nil)
}

// replayRemoved examines the messages that the repairs after the backup have removed.
func (p *repair) replayRemoved(ctx context.Context) error {
	isLater := func(c span) bool { return c.era == p.s.era && p.precedes(c.last) }
	return p.s.scanHistory(ctx, headerRemoved, isLater, func(_ span, records []*record) error {
		for _, m := range records {
			if m.Seq >= p.first {
				present, err := p.s.get(ctx, p.s.messages, m.Seq) // if that repair was interrupted
				if err != nil {
					return err
				}
				if present != nil {
					continue
				}
			}
			if err := p.noteUnconfirmed(ctx, m); err != nil {
				return err
			}
			if err := p.examine(ctx, m, historySuffix); err != nil {
				return err
			}
		}
		return nil
	})
}

// sendRevived appends the revived messages as retries, because the parked stream has only purged messages. A retry
// has a later offset, so its receiver cannot detect a repetition. A message in doubt (M16) becomes a dead letter instead.
func (p *repair) sendRevived(ctx context.Context) error {
	main, err := p.r.q.open(ctx)
	if err != nil {
		return err
	}
	doubtUntil, err := p.s.doubtUntil(ctx)
	if err != nil {
		return err
	}
	slices.SortFunc(p.revived, func(a, b *record) int { return cmp.Compare(a.Seq, b.Seq) })
	for _, m := range p.revived {
		l := p.s.messageOf(m)
		if l.Invalid != "" {
			continue
		}
		box, err := p.outbox(ctx, l.To)
		if err != nil {
			return err
		}
		if hasPassed(box, &l.Arrival) {
			continue
		}
		if m.isInDoubt(doubtUntil) {
			dead := deadLetterOf(&l, reasonLostFiles, 0)
			dead.isRevived = true
			if err := p.write(func() error { return p.r.q.addDeadLetter(ctx, p.s, dead) }); err != nil {
				return err
			}
			continue
		}
		sender := fmt.Sprintf("restored.%d-%d-%d", p.s.part, p.s.era, m.Seq)
		retry := &nats.Msg{Subject: messageSubject(main.name, sender, l.To, l.Method), Data: m.Data, Header: nats.Header{}}
		if m.JSON {
			retry.Header.Set(headerType, typeJSON)
		}
		if p.s.part == mainStream {
			retry.Header.Set(headerRetryOf, strconv.FormatUint(m.Seq, 10))
		} else {
			origin{p.s.part, p.s.era, m.Seq}.writeTo(retry.Header)
		}
		main.expect(retry, sender, 0)
		request, cancel := context.WithTimeout(ctx, main.timeout)
		_, err = main.publish(request, retry)
		cancel()
		if err != nil && !errors.Is(err, errBehind) { // an interrupted repair has sent it
			return err
		}
	}
	return nil
}
