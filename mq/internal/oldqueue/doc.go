// SPDX-License-Identifier: MIT

// Package oldqueue moves the content of the NATS queue of earlier versions into the database's log. It does not
// import NATS, and needs no types of the game.
//
// That queue had a main stream, a stream for each partition, and streams for parked messages, events and dead letters.
// Its readers kept their offsets in the table mq. A standalone node also kept a backup of the streams in the
// table troupe_queue. A Source is that backup, or the streams themselves.
//
// An import keeps these rules:
//
//   - A pending message keeps its offset, so its receiver skips a message that it has processed.
//   - A message that is both in a stream and in its sender's outbox gets a receipt, so the sender does not repeat it.
//   - A message that may have been processed under another offset, or whose sender has no record of it, becomes
//     a dead letter.
//   - Streams that disagree with the database are refused, unless the operator accepts a loss.
package oldqueue
