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
// Handlers marked //troupe:durable receive such messages. See docs/guides/data/durable-messages.md.
//
// # Design
//
// The sender's outbox appends saved messages to the main stream. The reader, a singleton actor, reads
// that stream and delivers each message on its receiver's turn. The invariants Q1 to Q6 are in
// durable.go of package troupe. This package adds:
//
//   - M1: a message leaves its outbox only after the save that contains it has committed.
//   - M2: an append names the sender's previous message, and the stream refuses it if the sender's
//     last message is another one. The sender then looks that one up. So a lost response, a crash or
//     a paused process never causes a second copy.
//   - M3: the reader activates the senders whose stored outboxes have due messages, so a message
//     does not depend on its sender staying in memory.
//   - M6: the reader saves in its document the offsets at which its successor resumes.
//   - M7: a message that cannot be delivered is kept as a dead letter.
//   - M8: messages are purged after Config.Keep. A sender's message that is older than those purged,
//     and not in the stream, is in doubt: it becomes a dead letter, never a second copy.
//   - M9: a stream that is new, or has lost its end, begins an era, and offsets of an older era
//     are smaller.
//   - M10: a restored database is older than the stream. Before any sender continues, messages that
//     were pending at the backup are made pending again, and those sent later become dead letters. An unread
//     message that its sender does not know proves a restore, so a deleted sender keeps its outbox until the
//     readers are beyond its messages. The history keeps what a repair removes, in case the backup was the wrong one.
//   - M11: purging does not wait for any receiver. A pending message is copied to the parked stream,
//     and the reader's index points there, before the main stream loses it.
//   - M16: a sender that has not saved that a message is stored repeats it, and a stream that has lost its
//     files cannot refuse it. So a new era records until when delivered messages were sent, and its reader
//     dead-letters the actors' messages up to that time. A reader knows that time exactly, and saves it when
//     it stops or loses the servers. After a crash, its successor takes the time of its own activation.
//   - M17: a standalone node copies each message to its database before the message counts as stored or is
//     delivered. A start without the queue's files restores them; see backup.go.
//   - M18: such a node trusts only files that continue that copy. After a database restore, it restores the files
//     instead of repairing them, and dead-letters their later messages. It sets the files of another game aside.
//
// # Partitions
//
// After a raise, the messages of actors go to one of K partitions, by a hash of the receiver's key. A
// partition is a copy of the design above: a stream with its parked stream, history, era and reader.
// Events and the messages of programs, As and SendAgain stay in the main stream, for which a receiver
// has a separate offset. No message is ever moved. The raises are listed in the main reader's document.
//
//   - M12: a raise gives each stream in use an end, and an actor's message beyond it is invalid. A node
//     relies on a reading of the list for a limited time, and the ends are taken after that time. So no
//     sender counts a message beyond an end as stored, and no reader delivers one.
//   - M13: before a sender appends a message, it looks for that message up to the ends of the receiver's
//     earlier streams. M8 applies if those have purged it.
//   - M14: a partition delivers to a receiver only when that receiver has no message pending up to
//     those ends. Other receivers do not wait.
//   - M15: if the database is older than any stream, all streams are repaired before any sender goes on.
//
// A raise creates the streams and saves itself as under way, which stops the senders. Then the main reader,
// or its successor, takes the ends and saves the raise as complete. These failures are possible:
//
//   - A crash before the first save leaves empty streams. The next raise uses or deletes them.
//   - After a crash between the saves, senders wait, and the successor takes the ends again.
//   - After the second save, M13 and M14 need no stored state, so a crash only repeats their queries.
//   - A sender that crashes or stays inactive has its messages in its document, and M13 finds those that were stored.
//   - A node that is paused, or whose queries are slow, may append beyond an end. That copy becomes a dead
//     letter that cannot be retried (M12).
//   - A stream that loses its files begins an era beyond its end (M9), and so has no valid message of an actor.
//   - A database that is restored to before a raise leaves streams with only rolled-back messages. The next
//     raise deletes them.
//   - A version without partitions refuses the main stream and the partitions' deliveries, which wait.
package mq
