// SPDX-License-Identifier: MIT

package private

// Rollbacks is also implemented by the DB of an orm.DB; see Documents.
type Rollbacks interface {
	// WithCheckpoint calls run with the result of Documents.Checkpoint, which is valid until run returns. Later
	// checkpoints reuse the memory of the copy, so its allocations do not grow with the documents.
	WithCheckpoint(owner Owner, run func(rollBack func() bool))
}
