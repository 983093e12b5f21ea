// SPDX-License-Identifier: MIT

// The messages that a database restore has undone, on a standalone node (M18).
//
// The restored database has all that was pending or dead-lettered at its backup. The replaced files add only the
// messages that were first stored later, which become dead letters. The new files inherit the history, so the
// restore of any other backup finds its own later messages again.

package mq

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
)

// undone reads the replaced files. It does not change their messages.
type undone struct {
	*restore
	senders *outboxReader
	// orders has a digest of each listed message of a program, which may have repeated it after an earlier restore.
	orders map[string]bool
	// covered has the parts of the main stream that were found.
	covered []span
	counts  repairCounts
}

// addUndone dead-letters the messages that the server with the replaced files has stored after the backup.
func (r *restore) addUndone(ctx context.Context, replaced ownServer) (repairCounts, error) {
	nc, js, err := r.q.connectOwn(replaced)
	if err != nil {
		return repairCounts{}, err
	}
	defer nc.Close()
	u := &undone{restore: r, senders: newOutboxReader(r.db, r.streams[mainStream]), orders: make(map[string]bool)}
	for p := range partition(2 * maxPartitions) {
		_, err := lookFor(ctx, js, p.name(r.q.cfg.Name))
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			continue
		}
		if err == nil {
			err = u.addStream(ctx, js, p)
		}
		if err != nil {
			return u.counts, fmt.Errorf("read the replaced stream %s: %w", p.name(r.q.cfg.Name), err)
		}
	}
	return u.counts, nil
}

func (u *undone) addStream(ctx context.Context, js jetstream.JetStream, p partition) error {
	old, err := u.q.openOwnStream(ctx, js, p)
	if err != nil {
		return err
	}
	end := u.head.Ends[p]
	visit := func(c span, records []*record) error {
		for _, m := range records {
			if at := (troupe.Mark{Era: c.era, Seq: m.Seq}); end.Less(at) {
				if err := u.add(ctx, old.inEra(c.era), m); err != nil {
					return err
				}
			}
		}
		if p != mainStream { // it has no messages of programs
			return nil
		}
		return u.inherit(ctx, c, records)
	}
	isNeeded := func(c span) bool { return p == mainStream || end.Less(troupe.Mark{Era: c.era, Seq: c.last}) }
	for _, header := range []string{headerSpan, headerRemoved} {
		if err := old.scanHistory(ctx, header, isNeeded, visit); err != nil {
			return err
		}
	}
	if err := old.scanChunks(ctx, visit); err != nil || p != mainStream {
		return err
	}
	if err := u.addDeadLetters(ctx, old); err != nil {
		return err
	}
	return u.reportGap(ctx, old.era)
}

// scanChunks calls visit for the messages to actors in the stream itself, as if they were in the history.
func (s *stream) scanChunks(ctx context.Context, visit func(span, []*record) error) error {
	state, _, err := s.state(ctx)
	if err != nil || state.Msgs == 0 {
		return err
	}
	c, size := span{era: s.era, first: state.FirstSeq}, 0
	var records []*record
	err = s.scan(ctx, s.messages, jetstream.ConsumerConfig{}, state.LastSeq, func(m *jetstream.RawStreamMsg) error {
		r := recordOf(m)
		if size += r.chunkBytes(); size > s.maxChunkBytes() && len(records) > 0 {
			if err := visit(c, records); err != nil {
				return err
			}
			c, records, size = span{era: s.era, first: c.last + 1}, nil, r.chunkBytes()
		}
		c.last = r.Seq
		if classOf(r.Subject) == classMessage {
			records = append(records, r)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return visit(c, records)
}

// inherit adds a chunk to the new history.
func (u *undone) inherit(ctx context.Context, c span, records []*record) error {
	main := u.streams[mainStream]
	if len(u.covered) == 0 {
		if _, err := main.auxiliary(ctx, historySuffix, true); err != nil {
			return err
		}
	}
	u.covered = append(u.covered, c)
	if err := main.archive(ctx, headerSpan, c, records); !isRefused(err) {
		return err
	}
	return nil // the reader reports a history without room
}

// add dead-letters a message from after the backup. A copy or a retry stands for a message that the backup has, or
// that is listed itself.
func (u *undone) add(ctx context.Context, old *stream, m *record) error {
	l := old.messageOf(m)
	if m.IsCopy || m.isRetry(old) || l.Invalid != "" {
		return nil
	}
	dead := deadLetterOf(&l, reasonSentLater, 0)
	if m.Number == 0 {
		order := digest(m.Subject + " " + string(m.Data))
		if u.orders[order] {
			return nil
		}
		u.orders[order] = true
		u.counts.external++
		return u.addOnce(ctx, old.part, dead)
	}
	if u.counts.rolledBack < maxRolledBack {
		box, err := u.senders.outboxOf(ctx, m)
		if err != nil && !isUnreadable(err) {
			return err
		}
		if err == nil && m.waitsIn(box) { // its sender repeats it
			return nil
		}
	}
	u.counts.rolledBack++
	if u.counts.rolledBack > maxRolledBack {
		return nil
	}
	dead.why = reasonRolledBack
	return u.addOnce(ctx, old.part, dead)
}

func (u *undone) addOnce(ctx context.Context, from partition, dead deadLetter) error {
	dead.id = from.idPrefix() + dead.id
	if u.dead[dead.id] {
		return nil
	}
	u.dead[dead.id] = true
	return u.q.addDeadLetter(ctx, u.streams[mainStream], dead)
}

func (u *undone) isCovered(at troupe.Mark) bool {
	return slices.ContainsFunc(u.covered, func(c span) bool { return c.era == at.Era && c.first <= at.Seq && at.Seq <= c.last })
}

// addDeadLetters keeps the dead letters of later messages that the history no longer has.
func (u *undone) addDeadLetters(ctx context.Context, old *stream) error {
	return old.scan(ctx, old.dead, jetstream.ConsumerConfig{}, old.dead.CachedInfo().State.LastSeq, func(m *jetstream.RawStreamMsg) error {
		var at troupe.Mark
		id := deadID(m.Header)
		_, err := fmt.Sscanf(id, "%d-%d", &at.Era, &at.Seq)
		isLater := err == nil && u.head.Ends[mainStream].Less(at)
		if !isLater || u.dead[id] || u.isCovered(at) {
			return nil
		}
		kept := backupMessageOf(m)
		if why := m.Header.Get(headerReason); why != reasonRolledBack && !strings.HasPrefix(why, "in doubt") {
			kept.Header.Set(headerReason, "in doubt: it is from after the backup from which the database was restored; "+why)
		}
		return u.publish(ctx, &nats.Msg{Subject: kept.Subject, Header: kept.Header, Data: kept.Data})
	})
}

// reportGap reports files from after the backup whose history does not reach back to it.
func (u *undone) reportGap(ctx context.Context, era uint64) error {
	end := u.head.Ends[mainStream]
	hasLater := slices.ContainsFunc(u.covered, func(c span) bool { return c.era == end.Era && c.first > end.Seq })
	if era < end.Era || !hasLater || u.isCovered(troupe.Mark{Era: end.Era, Seq: end.Seq + 1}) {
		return nil
	}
	lost := fmt.Errorf("the history does not reach back to the backup. The dead letters lack the first messages that programs sent after it, from number %d on",
		end.Seq+1)
	u.q.problems.report(faultRestore, lost)
	return u.q.addDeadLetter(ctx, u.streams[mainStream], deadLetter{from: kindName, why: lost.Error(), id: fmt.Sprint("lost ", time.Now().UnixMicro())})
}
