// SPDX-License-Identifier: MIT

// Package queue is the message broker for durable messages, reminders and events. It keeps everything in
// the game's database, so a backup of that database has the documents and the messages of the same moment.
// Package mq is its public API, and troupetest runs it in virtual time.
//
// The receivers are divided among partitions, at first only one. An actor owns each partition. Each of its commits
// updates a fenced head row, and inserts and removes other rows:
//
//   - The journal has the recent messages, in one row for each commit. It is bounded, and also in memory.
//   - A message that is not processed within seconds is parked: it gets a row of its own, under its receiver.
//     Parked messages are not in memory.
//   - Receipts identify the stored messages that their senders may send again.
//   - Events, dead letters and the IDs of messages from outside have a row each.
//
// The invariants Q1 to Q6 are in durable.go of package troupe. The state machine in state*.go keeps these rules:
//
//   - L1: A receipt is released only when the sender's saved outbox no longer has its message.
//   - L2: head.Horizon is the greatest send time among the released receipts.
//   - L3: A message without a receipt is new if it was sent after Horizon. An earlier one is new if it is in the saved
//     outbox after the log has found no receipt, and no later receipt has been released since.
//   - L4: The sequence numbers of a receiver's messages only increase, also when its partition is split.
//     A receiver skips a message that it has processed, so any message may be delivered again.
//   - L5: A receiver's parked messages precede its messages in the journal.
//   - L6: Only a parked message becomes a dead letter, in the commit that removes its row.
//
// No rule depends on a clock.
package queue
