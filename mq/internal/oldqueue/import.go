// SPDX-License-Identifier: MIT

// The steps of an import, and the comparison of the streams with the database.

package oldqueue

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
)

// Options configure an import.
type Options struct {
	// Streams is not used if the database is self-contained. It may be nil.
	Streams Source
	// Name is that of the main stream. IsBridged reports that the bridge can continue to use that stream.
	Name      string
	IsBridged bool
	// StoredKind returns the name that a kind had before any rename.
	StoredKind func(kind string) string
	// AcceptLoss continues with streams that are missing, or that disagree with the database.
	AcceptLoss bool
}

// Counts is the result of an import. InDoubt counts the dead letters that the import itself has added.
type Counts struct {
	Messages, Events, DeadLetters, InDoubt int
}

// ErrDisagree means that the streams are missing, or do not belong to this state of the database.
var ErrDisagree = errors.New("the earlier queue does not match the database")

// importer is one run of Import.
type importer struct {
	Options
	Counts
	db     *Database
	log    *queue.Import
	source Source
	// isBackup reports that the source is the backup in the database.
	isBackup bool
	streams  map[Partition]Stream
	// mismatches has the cause for each stream that disagrees with the database.
	mismatches map[Partition]string
	outboxes   *outboxes
	consumers  []Consumer

	// deadIDs has the result of Partition.deadID for the messages that have become dead letters. retried has the
	// numbers of the dead letters whose retry is stored.
	deadIDs map[string]bool
	retried map[uint64]bool
	// ids has the imported IDs of Queue.As.
	ids      map[string]bool
	lastDead uint64
}

// Import fills a new log. It fails with ErrDisagree, and blocks. The caller calls DeleteBackup when the log is complete.
func (d *Database) Import(ctx context.Context, log *queue.Import, options Options) (Counts, error) {
	i := &importer{
		Options: options, db: d, log: log, source: options.Streams,
		streams: make(map[Partition]Stream), mismatches: make(map[Partition]string),
		deadIDs: make(map[string]bool), retried: make(map[uint64]bool), ids: make(map[string]bool),
	}
	for _, step := range []func(context.Context) error{
		i.compareStreams, i.loadOutboxes, i.findRetries, i.addEvents, i.addDeadLetters, i.addMessages, i.addReceipts, i.reportLoss, d.retire,
	} {
		if err := step(ctx); err != nil {
			return Counts{}, err
		}
	}
	return i.Counts, nil
}

// compareStreams chooses the source, and refuses one that disagrees with the database.
func (i *importer) compareStreams(ctx context.Context) error {
	isSelfContained, err := i.db.IsSelfContained(ctx)
	if err != nil {
		return err
	}
	if i.isBackup = isSelfContained || i.source == nil; i.isBackup {
		i.source = &i.db.backup
	}
	for _, p := range i.db.partitions() {
		r := i.db.reader(p)
		s, err := i.source.Stream(ctx, p, r.Read)
		if err != nil {
			return err
		}
		i.streams[p], i.log.MinEra, i.log.Partitions = s, max(i.log.MinEra, s.Era+1, r.Era+1), p.among()
		cause := mismatch(s, &r)
		if i.isBackup {
			cause = "is missing"
		}
		if cause == "" || isSelfContained {
			continue
		}
		if i.mismatches[p] = fmt.Sprintf("the stream %s %s", p.StreamName(i.Name), cause); !i.AcceptLoss {
			return fmt.Errorf("%w: %s", ErrDisagree, i.mismatches[p])
		}
	}
	return nil
}

// mismatch returns how a stream disagrees with the document of its reader, or "".
func mismatch(s Stream, r *reader) string {
	switch {
	case s.Era == 0:
		return "is missing"
	case r.offset().Less(s.Witness):
		return "is newer than the database, which was restored or belongs to another game"
	case s.Era < r.Era, s.Era == r.Era && s.Last < r.Read:
		return "is older than the database, or has lost its end"
	case s.Era == r.Era && s.ReadAt != 0 && r.ReadAt != 0 && s.ReadAt != r.ReadAt:
		return "has lost its end, and has other messages in its place"
	case s.Era > r.Era && r.Era != 0:
		return "was recreated, or belongs to another game"
	}
	return ""
}

func (i *importer) loadOutboxes(ctx context.Context) (err error) {
	if i.outboxes, err = openOutboxes(ctx, i.db.store); err != nil {
		return err
	}
	return i.outboxes.loadUnsent(ctx)
}

func (i *importer) stored(actor troupe.Ref) troupe.Ref {
	actor.Kind = i.StoredKind(actor.Kind)
	return actor
}

// addEvents subscribes the consumer groups, and gives them the events that they have not handled.
func (i *importer) addEvents(ctx context.Context) (err error) {
	if i.consumers, err = i.source.Consumers(ctx); err != nil {
		return err
	}
	for _, c := range i.consumers {
		for _, event := range c.events() {
			i.log.AddGroup(c.group(), event)
		}
	}
	return i.source.EachEvent(ctx, func(r *Record, isWaiting func(*Consumer) bool) error {
		m := i.messageOf(r)
		m.Method, m.Proto = natsmsg.EventOf(r.Subject), r.Header.Get(headerProto)
		groups, only := make(map[string]bool), r.Header.Get(headerConsumer)
		for _, c := range i.consumers {
			if slices.Contains(c.events(), m.Method) && (only == "" || only == c.Name) && isWaiting(&c) {
				groups[c.group()] = true
			}
		}
		for _, group := range slices.Sorted(maps.Keys(groups)) {
			if err := i.addEvent(ctx, r, group, m); err != nil {
				return err
			}
		}
		return nil
	})
}

func (i *importer) addEvent(ctx context.Context, r *Record, group string, m queue.Message) error {
	if i.mismatches[Main] != "" {
		return i.addInDoubt(ctx, queue.DeadLetter{Message: m, Group: group, Reason: reasonMismatch})
	}
	if wasRead := m.Stored <= i.db.reader(Main).ReadAt/1000; !wasRead {
		isUnknown, err := i.isUnknownToSender(ctx, r, &m)
		if err != nil {
			return err
		}
		if isUnknown {
			return i.addInDoubt(ctx, queue.DeadLetter{Message: m, Group: group, Reason: reasonRolledBack, RolledBack: true})
		}
	}
	i.Events++
	return i.log.AddEvent(ctx, group, m)
}
