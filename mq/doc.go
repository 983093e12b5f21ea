// SPDX-License-Identifier: MIT

// Package mq carries durable messages between actors on NATS JetStream: a message that was sent
// with a state that was saved arrives, whatever crashes meanwhile, and takes effect once. The
// servers are part of the nodes' processes, or your own NATS.
//
//	db, err := orm.Open(ctx, store, orm.Config{Types: append(game.Documents(), mq.Documents()...)})
//	troupe.Provide(node, db)
//	queue, err := mq.Join(node, mq.Config{DataDir: "data/queue"}) // before node.Start
//	...
//	err = errors.Join(node.Stop(ctx), queue.Stop(ctx), db.Close(ctx))
//
// Handlers marked //troupe:durable take such messages; docs/queue.md says when to use them.
//
// # How a message travels
//
//	outbox of a document ─ saved ─> stream, appended if the sender's last letter there is the
//	one that its document knows ─> reader, one actor in the cluster ─> the target's turn
//
// The invariants Q1 to Q6 are those of package troupe (durable.go). Besides:
//
//   - M2: the stream takes a letter only behind the sender's last one that the sender knows. If
//     it refuses, the sender asks for its last one there. So neither a lost answer, nor a
//     crash, nor a process that wakes up later makes a second copy.
//   - M8: messages are purged after Config.Keep. A sender's message that is older than those purged,
//     and not in the stream, is in doubt: it becomes a dead letter, never a second copy.
//   - M9: a stream that is new, or has lost its end, begins an era, and offsets of an older era
//     are smaller.
//   - M10: a restored database knows less than the stream. Before any sender goes on, messages that
//     were pending at the backup are made pending again, and those sent later become dead letters.
//   - M11: purging does not wait for any receiver. A pending message is copied to the parked stream,
//     and the reader's index points there, before the main stream loses it.
package mq
