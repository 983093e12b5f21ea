// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"crypto/rand"
	"strconv"

	"github.com/troupe-go/troupe"
)

// Letters of one sender that wait together are stored together: all or none, in one round of the
// servers (M2). One server by itself has no rounds, and would be slower by that.

// The headers of letters that are stored together.
const (
	headerBatch    = "Nats-Batch-Id"
	headerSequence = "Nats-Batch-Sequence" // from 1
	headerCommit   = "Nats-Batch-Commit"   // of the last one
)

// maxBatches is how many senders may store letters together at the same time; the others store one by one.
const maxBatches = 1000

// appendAll is append for several letters, and returns where the last one lies.
func (s *stream) appendAll(ctx context.Context, sender string, letters []troupe.Letter, last uint64) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	id := rand.Text()
	for i := range letters {
		m := s.message(sender, &letters[i])
		m.Header[headerBatch], m.Header[headerSequence] = []string{id}, []string{strconv.Itoa(i + 1)}
		if i == 0 {
			s.expect(m, sender, last)
		}
		if i < len(letters)-1 {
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

// isNoBatch reports whether the servers have refused letters because they came together.
func isNoBatch(err error) bool {
	const disabled, incomplete, tooMany = 10174, 10176, 10210
	return isRefused(err, disabled, incomplete, tooMany)
}
