// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"crypto/rand"
	"strconv"

	"github.com/troupe-go/troupe"
)

// The waiting messages of one sender are stored as an atomic batch, in one
// round of replication (M2). A single server does not replicate, and batches
// would only slow it down.

// The headers of the messages in a batch.
const (
	headerBatch    = "Nats-Batch-Id"
	headerSequence = "Nats-Batch-Sequence" // from 1
	headerCommit   = "Nats-Batch-Commit"   // of the last one
)

// maxBatches limits the concurrent batches on a server. Other senders store
// their messages one at a time.
const maxBatches = 1000

// appendAll is append for several messages. It returns the sequence number of
// the last.
func (s *stream) appendAll(ctx context.Context, sender string, messages []troupe.Letter, last uint64) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	id := rand.Text()
	for i := range messages {
		m := s.message(sender, &messages[i])
		m.Header[headerBatch], m.Header[headerSequence] = []string{id}, []string{strconv.Itoa(i + 1)}
		if i == 0 {
			s.expect(m, sender, last)
		}
		if i < len(messages)-1 {
			if err := s.js.Conn().PublishMsg(m); err != nil {
				return 0, err
			}
			continue
		}
		m.Header[headerCommit] = []string{"1"}
		return s.publish(ctx, m)
	}
	return last, nil
}

// isNoBatch reports whether the servers have refused a batch as such, so that
// its messages can be stored one at a time.
func isNoBatch(err error) bool {
	const disabled, incomplete, tooMany = 10174, 10176, 10210
	return isRefused(err, disabled, incomplete, tooMany)
}
