// SPDX-License-Identifier: MIT

package mq

// Raise records an increase of the number of partitions, in ReaderData.
//
// Deprecated: Only the queue reads and writes these records.
type Raise = raiseRecord
