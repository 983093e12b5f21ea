// SPDX-License-Identifier: MIT

// Package mq is the message queue for durable messages, reminders and events, on NATS JetStream. A
// message that was saved with its sender's state is delivered despite any crash, and takes effect
// exactly once. The NATS servers are embedded in the nodes, or are your own.
//
//	db, err := orm.Open(ctx, store, orm.Config{Types: append(game.Documents(), mq.Documents()...)})
//	troupe.Provide(node, db)
//	queue, err := mq.Join(node, mq.Config{DataDir: "data/queue"}) // before node.Start
//	...
//	err = errors.Join(node.Stop(ctx), queue.Stop(ctx), db.Close(ctx))
//
// Handlers marked //troupe:durable receive such messages. See docs/queue.md.
//
// # Design
//
// The sender's outbox appends saved messages to the main stream. The reader, a singleton actor, reads
// that stream and delivers each message on its receiver's turn. The invariants Q1 to Q6 are in
// durable.go of package troupe. This package adds:
//
//   - M2: an append names the sender's previous message, and the stream refuses it if the sender's
//     last message is another one. The sender then looks that one up. So a lost response, a crash or
//     a paused process never causes a second copy.
//   - M8: messages are purged after Config.Keep. A sender's message that is older than those purged,
//     and not in the stream, is in doubt: it becomes a dead letter, never a second copy.
//   - M9: a stream that is new, or has lost its end, begins an era, and offsets of an older era
//     are smaller.
//   - M10: a restored database knows less than the stream. Before any sender goes on, messages that
//     were pending at the backup are made pending again, and those sent later become dead letters.
//   - M11: purging does not wait for any receiver. A pending message is copied to the parked stream,
//     and the reader's index points there, before the main stream loses it.
package mq
