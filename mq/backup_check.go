// SPDX-License-Identifier: MIT

// The messages of the backup (M17), for the command check-documents.

package mq

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/undelivered"
	"github.com/troupe-go/troupe/orm"
)

// backupReader reads the backup without a queue. Part shares it with package server.
type backupReader struct{}

// ReadQueued adds the backup's messages to tally, including processed ones whose rows remain. found is
// false if the database has no backup. It only reads, so a node may use the backup meanwhile.
func (backupReader) ReadQueued(ctx context.Context, store orm.Store, tally *undelivered.Tally) (found bool, err error) {
	table, ok := backupIn(store)
	if !ok {
		return false, nil
	}
	head, err := table.readHead(ctx)
	if err != nil || head.Generation == 0 {
		return false, err
	}
	return true, table.each(ctx, head.Generation, func(id rowID, m *backupMessage) error {
		if id.stream == deadStream || classOf(m.Subject) != classMessage {
			return nil
		}
		_, to, method, err := parseMessageSubject(m.Subject)
		if err != nil {
			return nil //nolint:nilerr // an invalid message becomes a dead letter in every build
		}
		arrival := troupe.Arrival{At: troupe.Mark{Era: head.Ends[id.stream].Era, Seq: id.seq}, Method: method, Args: m.Data, JSON: isJSON(m.Header)}
		if id.stream != mainStream {
			arrival.Partitions = uint32(id.stream.among())
		}
		tally.AddQueued(to, &arrival)
		return nil
	})
}
