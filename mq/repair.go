// SPDX-License-Identifier: MIT

// The repair of the queue after the database was restored from a backup (M10).

package mq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/postman"
	"github.com/troupe-go/troupe/orm"
)

// repair examines each message that was pending at the backup or stored later, in the history, the
// parked stream and the main stream:
//
//	pending at the backup            is delivered; if it was purged, it is parked again
//	sent later by a program          becomes a dead letter: its sender still counts on it
//	sent later by an actor           is removed: the sender's state was rolled back with it
//
// It may be interrupted and repeated at any time. The backup may be the wrong one, so the history keeps
// the removed messages, and a repair revises the decisions of those repairs that its backup precedes.
type repair struct {
	*outboxReader
	repairCounts

	r     *reading
	data  ReaderData // as the backup has it
	saved offsets
	// first and last are the sequence numbers of the main stream.
	first, last uint64
	// fork is the end of the stream at the first repair after the backup. Later messages were sent from another
	// backup's outboxes, and so may have the numbers of known messages. deadFork is the last dead letter at that repair,
	// or at an earlier noteResume.
	fork, deadFork uint64

	dead map[uint64]deadRef // by sequence number
	// unconfirmed has, by sender address, the last purged message that is still
	// in the sender's outbox.
	unconfirmed map[string]troupe.Letter
	// examined has the messages whose effect the repair restores or dead-letters. Their retries are duplicates.
	examined  map[uint64]bool
	retries   []retry // decided last, when examined is complete
	writes    []func() error
	hasParked bool
	// removed has the messages that writes is about to delete, and removedBytes their size.
	removed      []*record
	removedBytes int
	// revived has the messages that an earlier repair has removed from the main stream, and that are pending again.
	revived []*record
}

// repairCounts counts the messages of a repair by their fate.
type repairCounts struct{ pending, external, rolledBack int }

func (q *Queue) logRepair(stream string, c repairCounts) {
	q.log.Error("mq: database was restored from a backup, queue repaired", errorlog.DataLoss, "stream", stream, "known", c.pending, "letters", c.external+c.rolledBack,
		"from_programs", c.external, "rolled_back", c.rolledBack,
		"remedy", `review the dead letters marked "in doubt" on the page Queue, and retry those whose effect is missing; if the game has accounts, use "Erase again" on the page Accounts`)
}

// retry is a message of SendAgain, in the stream with that suffix.
type retry struct {
	*record
	suffix string
}

// maxRolledBack is how many rolled-back messages are kept as dead letters, for inspection. All those of
// several hours would hide the messages of programs, which need an action.
const maxRolledBack = 1000

const (
	reasonSentLater  = "in doubt: a program sent it after the backup from which the database was restored"
	reasonRolledBack = "rolled back; do not retry: the database was restored to a state in which its sender had not sent it"
	// formerReasonRolledBack is in the dead letters that older versions have stored.
	formerReasonRolledBack = "in doubt: the documents of its sender do not know it, since the database was restored to an earlier state"
)

// examine repairs the queue if the database is older than the stream. Senders then wait for advanceWitness.
func (r *reading) examine(s *stream) (repaired bool, err error) {
	data := r.state()
	if err := s.catchUp(r.ctx); err != nil {
		return false, err
	}
	was, err := s.loadWitness(r.ctx)
	if err != nil || !data.place().Less(was) {
		return false, err
	}
	db, ok := troupe.Service[*orm.DB](r.q.node)
	if !ok {
		return false, ErrNotReady
	}
	p := &repair{
		outboxReader: newOutboxReader(db, s), r: r, data: data, saved: s.offsetsOf(&data),
		unconfirmed: make(map[string]troupe.Letter), examined: make(map[uint64]bool),
	}
	if err := p.run(r.ctx); err != nil {
		return false, fmt.Errorf("repair after a database restore: %w", err)
	}
	if err := s.backup.copyAgain(r.ctx); err != nil {
		return false, err
	}
	r.q.logRepair(s.name, p.repairCounts)
	return true, nil
}

func (p *repair) run(ctx context.Context) error {
	s := p.s
	state, _, err := s.state(ctx)
	if err != nil {
		return err
	}
	p.first, p.last = max(state.FirstSeq, 1), state.LastSeq
	if err := p.findFork(ctx); err != nil {
		return err
	}
	if err := p.loadDead(ctx); err != nil {
		return err
	}
	if err := p.markPartitions(ctx); err != nil {
		return err
	}
	err = s.scanParked(ctx, false, func(m *record) error { return p.examine(ctx, m, parkedSuffix) })
	if err != nil {
		return err
	}
	if err := p.replay(ctx, state); err != nil {
		return err
	}
	if err := p.replayRemoved(ctx); err != nil {
		return err
	}
	err = s.scan(ctx, s.messages, jetstream.ConsumerConfig{OptStartSeq: p.data.Read + 1}, state.LastSeq, func(m *jetstream.RawStreamMsg) error {
		if classOf(m.Subject) == classMessage {
			return p.examine(ctx, recordOf(m), "")
		}
		return p.removeRolledBack(ctx, recordOf(m))
	})
	if err != nil {
		return err
	}
	if err := p.listWithdrawn(ctx); err != nil {
		return err
	}
	slices.SortStableFunc(p.retries, func(a, b retry) int { return cmp.Compare(a.Seq, b.Seq) })
	for _, m := range p.retries {
		if err := p.remove(ctx, m.record, m.suffix); err != nil {
			return err
		}
	}
	if err := p.flush(); err != nil {
		return err
	}
	if err := p.sendRevived(ctx); err != nil {
		return err
	}
	for sender, m := range p.unconfirmed {
		p.writes = append(p.writes, func() error { return p.confirm(ctx, sender, m) })
	}
	return p.flush()
}

// replay examines the history, and reports the ranges that it lacks.
func (p *repair) replay(ctx context.Context, state jetstream.StreamState) error {
	// An outbox keeps a stored message until its next save.
	recent := p.data.ReadAt - int64(time.Minute)
	next, since, seen := p.saved.first, p.data.ReadAt, uint64(0)
	var gaps []string
	gap := func(end uint64, until int64) {
		if next < end {
			from := "before the backup"
			if next > p.data.Read && since != 0 {
				from = time.Unix(0, since).UTC().Format(time.RFC3339)
			}
			gaps = append(gaps, fmt.Sprintf("numbers %d to %d, stored from %s to %s", next, end-1, from, time.Unix(0, until).UTC().Format(time.RFC3339)))
		}
	}
	want := func(c span) bool {
		hasLeftStream := c.era == p.s.era && c.first < p.first
		reachesBackup := c.last >= p.saved.first
		mayBeInOutbox := c.until >= recent
		return hasLeftStream && (reachesBackup || mayBeInOutbox)
	}
	err := p.s.scanHistory(ctx, headerSpan, want, func(c span, records []*record) error {
		gap(c.first, c.from)
		for _, m := range records {
			if m.Seq <= seen || m.Seq >= p.first {
				continue
			}
			if m.Stored >= recent {
				if err := p.noteUnconfirmed(ctx, m); err != nil {
					return err
				}
			}
			if err := p.examine(ctx, m, historySuffix); err != nil {
				return err
			}
		}
		if seen = max(seen, c.last); c.last >= next {
			next, since = c.last+1, c.until
		}
		return nil
	})
	if err != nil {
		return err
	}
	until := state.FirstTime
	if state.Msgs == 0 {
		until = time.Now()
	}
	if gap(p.first, until.UnixNano()); len(gaps) == 0 {
		return nil
	}
	lost := fmt.Errorf("the history does not reach back to the backup. Lost are the messages that were pending at the backup, and those "+
		"that programs sent later, among %s. %s", strings.Join(gaps, "; "), p.lateReceivers())
	p.r.q.problems.report(faultRestore, lost)
	err = p.r.q.addDeadLetter(ctx, p.s, deadLetter{from: kindName, why: lost.Error(), id: fmt.Sprint("lost ", p.s.era, p.saved.first, p.first)})
	if noRoom(err) {
		return nil // the log has it
	}
	return err
}

// lateReceivers names the receivers that were set aside at the backup.
func (p *repair) lateReceivers() string {
	var names []string
	for _, place := range p.data.Late {
		names = append(names, fmt.Sprintf("%v from number %d", place.To, place.Next))
	}
	return fmt.Sprintf("Receivers with delayed messages at the backup: %d %q", len(names), names[:min(len(names), maxTroubles)])
}

// examine decides about one message, which is in the stream with that suffix.
func (p *repair) examine(ctx context.Context, m *record, suffix string) error {
	s, l := p.s, p.s.messageOf(m)
	if !p.saved.isPending(&l) {
		return p.undoDead(ctx, m.Seq, false)
	}
	listedAt := p.dead[m.Seq].repair
	seen := p.examined[m.Seq] || listedAt != 0 && !p.precedes(listedAt)
	if p.examined[m.Seq] = true; seen && suffix == historySuffix {
		return nil
	}
	known, err := p.isKnown(ctx, m, &l)
	switch {
	case err != nil:
		return err
	case !known && m.RetryOf != 0:
		p.retries = append(p.retries, retry{m, suffix})
		return nil
	case !known:
		return p.remove(ctx, m, suffix)
	}
	err = p.undoDead(ctx, m.Seq, true)
	if _, isDead := p.dead[m.Seq]; err != nil || isDead {
		return err
	}
	if p.pending++; suffix != historySuffix {
		return nil
	}
	if m.Seq >= p.first {
		p.revived = append(p.revived, m)
		return nil
	}
	if !p.hasParked {
		if _, err := s.auxiliary(ctx, parkedSuffix, true); err != nil {
			return err
		}
		p.hasParked = true
	}
	return p.write(func() error {
		_, err := s.park(ctx, l.To, m)
		return err
	})
}

// isKnown reports whether the backup knows a message: by the reader's offset, which lags by a second,
// by its sender's outbox, or by its receiver's offset.
func (p *repair) isKnown(ctx context.Context, m *record, l *postman.Letter) (bool, error) {
	if m.Seq <= p.data.Read {
		return true, nil
	}
	box, err := p.outboxOf(ctx, m)
	if err != nil || p.isSentBy(m, box) {
		return err == nil, err
	}
	if m.Number != 0 || l.Invalid != "" {
		return false, nil
	}
	box, err = p.outbox(ctx, l.To)
	return err == nil && !box.In.Less(l.At), err
}

func (p *repair) isSentBy(m *record, box *orm.Outbox) bool {
	return m.waitsIn(box) || m.Seq <= p.fork && m.isKnownTo(box)
}

// remove takes a message that was sent after the backup out of the queue.
func (p *repair) remove(ctx context.Context, m *record, suffix string) error {
	l := p.s.messageOf(m)
	duplicate, err := p.isDuplicate(ctx, m, l)
	if err != nil {
		return err
	}
	mustNotRetry := m.Number != 0 || duplicate
	if dead := p.dead[m.Seq]; dead.number != 0 && dead.repair == 0 && mustNotRetry {
		p.dead[m.Seq] = deadRef{}
		if err := p.replaceDead(ctx, dead.number, true, p.last); err != nil {
			return err
		}
	}
	dead := deadLetterOf(&l, reasonSentLater, 0)
	dead.repair = p.last
	_, isDead := p.dead[m.Seq]
	keep := !isDead && !duplicate
	switch {
	case keep && m.Number != 0:
		dead.why = reasonRolledBack
		p.rolledBack++
		keep = p.rolledBack <= maxRolledBack
	case keep:
		p.external++
	}
	if !isDead {
		p.dead[m.Seq] = deadRef{}
	}
	if suffix != historySuffix {
		if err := p.noteRemoved(m); err != nil {
			return err
		}
	}
	return p.write(func() error {
		if keep {
			if err := p.s.addDeadLetter(ctx, dead); err != nil {
				return fmt.Errorf("%w: %w", errNoDeadLetter, err)
			}
			p.r.q.noteDead(dead)
		}
		return p.delete(ctx, m, suffix)
	})
}

// isDuplicate reports whether a message retries one that a repair delivers again or rolls back. The readers
// of the partitions begin after this repair, so their documents are still those of the backup.
func (p *repair) isDuplicate(ctx context.Context, m *record, l postman.Letter) (bool, error) {
	from := m.RetryFrom
	if from.Partition == mainStream {
		l.At.Seq = m.RetryOf
		isInStream := m.RetryOf >= p.first && m.RetryOf <= p.data.Read && p.saved.isPending(&l)
		return p.examined[m.RetryOf] || isInStream, nil
	}
	data, err := readerInDatabase(ctx, p.r.q.node, from.Partition)
	if err != nil || data.Era != from.Era {
		return err == nil && data.Era < from.Era, err
	}
	saved := p.s.offsetsOf(data)
	l.At.Seq = from.Seq
	return saved.isPending(&l), nil
}

// removeRolledBack deletes an event or a placeholder (sentSuffix) that its
// restored sender has no record of. As the sender's last message, it would hide
// the messages that the sender is about to repeat.
func (p *repair) removeRolledBack(ctx context.Context, m *record) error {
	box, err := p.outboxOf(ctx, m)
	if err != nil || m.Number == 0 || p.isSentBy(m, box) {
		return err
	}
	return p.write(func() error { return p.delete(ctx, m, "") })
}

// growDead doubles the limit of the dead letter stream: an operator cannot make room by retrying
// dead letters while delivery waits for the repair. applySettings lowers the limit again when it can.
func (p *repair) growDead(ctx context.Context) error {
	info, err := p.s.dead.Info(ctx)
	if err != nil {
		return err
	}
	c := info.Config
	c.MaxBytes *= 2
	_, err = p.s.js.UpdateStream(ctx, c)
	return err
}

// delete removes a message from the main or the parked stream.
func (p *repair) delete(ctx context.Context, m *record, suffix string) (err error) {
	in, seq := p.s.messages, m.Seq
	switch suffix {
	case historySuffix:
		return nil
	case parkedSuffix:
		seq = m.parked
		if in, err = p.s.auxiliary(ctx, parkedSuffix, true); err != nil {
			return err
		}
	}
	return in.DeleteMsg(ctx, seq)
}

// write queues a request, and sends the queued ones when there are enough.
func (p *repair) write(request func() error) error {
	if p.writes = append(p.writes, request); len(p.writes) < writesAtOnce {
		return nil
	}
	return p.flush()
}

func (p *repair) flush() error {
	if len(p.removed) > 0 {
		if err := p.r.archiveRemoved(p.r.ctx, p.s, p.last, p.removed); err != nil {
			return err
		}
		p.removed, p.removedBytes = nil, 0
	}
	writes := p.writes
	p.writes = nil
	run := func(i int) (err error) {
		if writes[i] != nil {
			if err = writes[i](); err == nil {
				writes[i] = nil
			}
		}
		return err
	}
	indexes := make([]int, len(writes))
	for i := range indexes {
		indexes[i] = i
	}
	for {
		err := eachAtOnce(indexes, run)
		if !noRoom(err) || !errors.Is(err, errNoDeadLetter) {
			return err
		}
		if err := p.growDead(p.r.ctx); err != nil {
			return err
		}
	}
}

// noteUnconfirmed remembers a purged message that its restored sender would send again.
func (p *repair) noteUnconfirmed(ctx context.Context, m *record) error {
	box, err := p.outboxOf(ctx, m)
	if err != nil || !m.waitsIn(box) {
		return err
	}
	parts := strings.SplitN(m.Subject, ".", 4)
	if sender := parts[1] + "." + parts[2]; p.unconfirmed[sender].Number < m.Number {
		p.unconfirmed[sender] = troupe.Letter{Number: m.Number, At: m.At}
	}
	return nil
}

// confirm lets a sender find its last message, which was purged, so that it is not in doubt (M8). A
// later message that the sender knows serves as well.
func (p *repair) confirm(ctx context.Context, sender string, m troupe.Letter) error {
	last, _, err := p.s.last(ctx, sender, 0)
	if err != nil || last.Number >= m.Number {
		return err
	}
	_, err = p.s.publish(ctx, &nats.Msg{Subject: p.s.name + "." + sender + sentSuffix, Header: nats.Header{
		headerNumber: {fmt.Sprint(m.Number)}, headerAt: {fmt.Sprint(m.At)},
	}})
	return err
}
