// SPDX-License-Identifier: MIT

// The list of actors whose messages were in a stream that has lost its files (M9). Without the backup of M17, the
// database has only the offsets of those messages, so the list names their receivers and senders.

package mq

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

const (
	lostReceivers  = "lost: the queue's files had delayed messages for these receivers: "
	lostDead       = "lost: the queue's files had dead letters for these receivers: "
	lostSenders    = "lost: the queue's files may have had the last messages of these senders: "
	lostOfPrograms = "lost: programs must repeat the messages that they have sent to the queue since "
	lostUnlisted   = "lost: the list of senders is incomplete: "
	// maxListTime limits the search for senders, for which delivery waits.
	maxListTime = time.Minute
	// storeMargin covers the time from sending a message to storing it, and readMargin that from reading it to its result.
	storeMargin, readMargin = 5 * time.Second, time.Minute
)

// programUse tells whether programs send messages. A reader saves it in the field Floor of its second document; see pauseKey.
type programUse uint64

const (
	programsUnknown programUse = iota
	programsSeen
	// programsNone: a reader has stopped in order, and no reader has seen a message of a program.
	programsNone
)

// programUse returns the value to save.
func (r *reading) programUse() programUse {
	switch {
	case r.programs == programsSeen, r.q.hasPrograms.Load():
		return programsSeen
	case r.ctx.Err() != nil:
		return programsNone
	}
	return programsUnknown
}

// listLost stores the list as dead letters. data is the reader's document from the lost era.
func (r *reading) listLost(s *stream, data *ReaderData) error {
	reasons := append(joinNames(lostReceivers, namesOf(data.Late)), joinNames(lostDead, namesOf(r.deadReceivers.get()))...)
	main, err := r.q.open(r.ctx)
	if err != nil {
		return err
	}
	isLostAlone := main.era < data.Era // a raise has replaced the partition, after the restore of an earlier backup
	if r.part == mainStream || isLostAlone {
		senders, err := r.findLostSenders(s, data)
		reasons = append(reasons, joinNames(lostSenders, senders)...)
		if err != nil {
			reasons = append(reasons, fmt.Sprint(lostUnlisted, err))
		}
	}
	if r.part == mainStream && r.programs != programsNone {
		reasons = append(reasons, lostOfPrograms+data.finishedAt().UTC().Format(time.RFC3339))
	}
	for _, why := range reasons {
		err := s.addDeadLetter(r.ctx, deadLetter{from: kindName, why: why, id: fmt.Sprint("lost ", s.era, digest(why))})
		if err != nil && !noRoom(err) {
			return err
		}
		r.q.log.Warn("mq: actors affected by the loss of the queue's files", "list", why)
	}
	return nil
}

func namesOf(places []postman.Place) (names []string) {
	for _, place := range places {
		names = append(names, place.To.String())
	}
	return names
}

// joinNames returns as few reasons of dead letters as have all names.
func joinNames(prefix string, names []string) (reasons []string) {
	for len(names) > 0 {
		count, size := 1, len(prefix)+len(names[0])
		for ; count < len(names) && size+len(", ")+len(names[count]) <= maxReason; count++ {
			size += len(", ") + len(names[count])
		}
		reasons, names = append(reasons, prefix+strings.Join(names[:count], ", ")), names[count:]
	}
	return reasons
}

// findLostSenders reads all outboxes. It returns the senders whose last stored message no reader has finished or set aside.
func (r *reading) findLostSenders(s *stream, data *ReaderData) (names []string, err error) {
	db, ok := troupe.Service[*orm.DB](r.q.node)
	if !ok {
		return nil, ErrNotReady
	}
	ctx, cancel := context.WithTimeout(r.ctx, maxListTime)
	defer cancel()
	since, err := r.unfinishedSince(ctx, s.knownRaises())
	if err != nil {
		return nil, err
	}
	err = private.Of(db).EachSender(ctx, func(from troupe.Ref, last troupe.Mark, sentAt int64) {
		inMain := last.Era == data.Era && last.Seq > data.Floor
		inPartition := !since.IsZero() && sentAt >= since.UnixMicro() && sentAt < int64(s.era)
		if inMain || inPartition {
			names = append(names, from.String())
		}
	})
	return names, err
}

// finishedAt returns a time such that the reader has finished or set aside all messages that were sent before it.
func (d *ReaderData) finishedAt() time.Time {
	at := time.Unix(0, d.ReadAt)
	if d.ReadAt == 0 {
		at = time.UnixMicro(int64(d.Era))
	}
	if d.Floor < d.Read {
		at = at.Add(-readMargin)
	}
	return at.Add(-storeMargin)
}

// unfinishedSince returns a time before which no unfinished message of a partition was sent, or zero without partitions.
// Outboxes have no offset of a partition.
func (r *reading) unfinishedSince(ctx context.Context, raises raiseList) (since time.Time, err error) {
	for _, p := range raises.partitions()[1:] {
		data, err := readerInDatabase(ctx, r.q.node, p)
		if err != nil {
			return since, err
		}
		mayBeUnfinished := p.among() == raises.count() || data.Floor < data.Read
		at := data.finishedAt()
		if data.Era == 0 {
			at = time.UnixMicro(raises[len(raises)-1].At).Add(-storeMargin)
		}
		if mayBeUnfinished && (since.IsZero() || at.Before(since)) {
			since = at
		}
	}
	return since, nil
}
