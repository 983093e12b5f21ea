// SPDX-License-Identifier: MIT

// The import of dead letters, and those that an import adds.

package oldqueue

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
)

const (
	reasonMismatch  = "in doubt: the files of the imported queue did not match the database, and it may have been processed"
	reasonRepeated  = "in doubt: its sender has repeated it after the imported queue lost its files, and it may have been processed"
	reasonForgotten = "in doubt: it was still in its sender's outbox, but the imported queue may have delivered it"

	// The earlier queue has stored these two texts.
	reasonRolledBack       = "rolled back; do not retry: the database was restored to a state in which its sender had not sent it"
	formerReasonRolledBack = "in doubt: the documents of its sender do not know it, since the database was restored to an earlier state"
)

// findRetries reads the retries of dead letters. Their sender is "dead" and ERA-NUMBER.
func (i *importer) findRetries(ctx context.Context) error {
	mainEra := i.streams[Main].Era
	return i.source.EachRecord(ctx, Main, "dead.>", func(r *Record) error {
		var era, number uint64
		kind, key := natsmsg.SenderOf(r.Subject)
		if n, _ := fmt.Sscanf(key, "%d-%d", &era, &number); n != 2 || kind != "dead" { // n has the outcome
			return nil
		}
		if era == mainEra {
			i.retried[number] = true
			i.deadIDs[Main.deadID(troupe.Mark{Era: era, Seq: uint64(r.Header.Int(headerRetryOf))})] = true
		}
		var p Partition
		var original troupe.Mark
		if _, err := fmt.Sscan(r.Header.Get(headerRetryFrom), &p, &original.Era, &original.Seq); err == nil {
			i.deadIDs[p.deadID(original)] = true
		}
		return nil
	})
}

func (i *importer) addDeadLetters(ctx context.Context) error {
	return i.source.EachDead(ctx, func(r *Record) error {
		id, _, _ := strings.Cut(r.Header.Get(headerID), "/") // a repair has appended the number of a replaced dead letter
		d := i.deadLetterOf(r)
		i.noteRefused(&d, id)
		if i.deadIDs[id] = true; i.retried[r.Seq] {
			return nil
		}
		i.DeadLetters++
		return i.addDead(ctx, d)
	})
}

// noteRefused marks the letter that a sender has turned into this dead letter. Its ID is "ADDRESS NUMBER TIME".
func (i *importer) noteRefused(d *queue.DeadLetter, id string) {
	kind, key, _ := strings.Cut(d.Message.Origin, ".")
	from, invalid := natsmsg.ParseAddress(kind, key)
	_, stamp, _ := strings.Cut(id, natsmsg.Escape(d.Message.Origin+" "))
	m := queue.Message{From: i.stored(from)}
	if _, err := fmt.Sscanf(stamp, "%d=20%d", &m.Number, &m.Sent); err == nil && invalid == nil {
		i.noteStored(&m, func(l *letter) bool { return l.Number == m.Number })
	}
}

// deadLetterOf decodes a record with the subject NAME_dead.kind.key.Handler.
func (i *importer) deadLetterOf(r *Record) queue.DeadLetter {
	h := r.Header
	m := queue.Message{Stored: r.storedAt(), Origin: h.Get(headerFrom), Args: r.Data, JSON: h.IsJSON(), Proto: h.Get(headerProto)}
	d := queue.DeadLetter{Reason: cmp.Or(h.Get(headerReason), "unknown"), Tries: int(h.Int(headerTries)), At: m.Stored}
	d.RolledBack = d.Reason == reasonRolledBack || d.Reason == formerReasonRolledBack
	if tokens := strings.Split(r.Subject, "."); len(tokens) == 4 {
		to, badReceiver := natsmsg.ParseAddress(tokens[1], tokens[2])
		method, badMethod := natsmsg.Unescape(tokens[3])
		if badReceiver == nil && badMethod == nil {
			m.To, m.Method = i.stored(to), method
		}
	}
	consumer := h.Get(headerConsumer)
	switch {
	case slices.ContainsFunc(i.consumers, func(c Consumer) bool { return c.Name == consumer && c.Filter == "" }):
		d.Group = natsmsg.BridgeGroup
	case consumer != "":
		d.Group = groupOf(consumer, m.Method)
	case m.To.IsZero():
		m.Invalid = d.Reason
	}
	d.Message = m
	return d
}

func (i *importer) addInDoubt(ctx context.Context, d queue.DeadLetter) error {
	i.InDoubt++
	d.At = time.Now().UnixMicro()
	return i.addDead(ctx, d)
}

// addDead numbers a dead letter. The numbers of the running log are all greater.
func (i *importer) addDead(ctx context.Context, d queue.DeadLetter) error {
	i.lastDead++
	d.Number = i.lastDead
	return i.log.AddDead(ctx, d)
}

// reportLoss adds dead letters that name the streams that disagree with the database, and the receivers
// for which they had delayed messages or dead letters.
func (i *importer) reportLoss(ctx context.Context) error {
	const namesInReason = 3 // a name can have 255 bytes
	for _, p := range i.db.partitions() {
		if i.mismatches[p] == "" {
			continue
		}
		reader := i.db.reader(p)
		since := time.UnixMicro(max(reader.ReadAt/1000, int64(reader.Era))).UTC().Format(time.RFC3339)
		reasons := []string{fmt.Sprintf("lost: %s; messages and events that were pending at %s, or were sent later, may be missing", i.mismatches[p], since)}
		var names []string
		for _, place := range slices.Concat(reader.Late, i.db.pauseRecord(p).Late) {
			names = append(names, place.To.String())
		}
		for some := range slices.Chunk(names, namesInReason) {
			reasons = append(reasons, "lost: the imported queue had delayed messages or dead letters for "+strings.Join(some, ", "))
		}
		for _, reason := range reasons {
			if err := i.addInDoubt(ctx, queue.DeadLetter{Message: queue.Message{Origin: "import", Invalid: reason}, Reason: reason}); err != nil {
				return err
			}
		}
	}
	return nil
}
