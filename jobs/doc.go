// SPDX-License-Identifier: MIT

// Package jobs runs one step on every stored actor that matches a filter or a list, online or not,
// exactly once. Use it for compensation, season rewards, repairs and realm merges. docs/guides/data/jobs.md is
// the guide.
//
//	cfg.Parts = append(cfg.Parts, jobs.Part(jobs.Config{}))
//
//	err := jobs.Start(ctx, node, "outage-1224", PlayerOf(node, 0).StepCompensate(500),
//		jobs.Over[PlayerData](orm.Where("Realm", orm.Eq, 7)))
//
// # Guarantees
//
// The numbers are used in code and tests.
//
//   - J1: a job's step commits at most once per actor, despite crashes and repeated requests. The
//     commit includes a receipt in the actor's orm.Outbox. Deleting the document deletes its receipts.
//   - J2: when a job has finished, every actor whose saved document matched throughout is done,
//     skipped or listed as failed. An actor that began or ceased to match meanwhile may be included.
//   - J3: a step that fails changes nothing, and delays other messages only by its own turn.
//   - J4: starting the same name with the same content does nothing. Other content is refused.
//   - J5: a trial rolls every step back.
//   - J6: an actor that a job has activated is passivated afterward, unless it has handled another message.
//
// # Implementation
//
// A singleton keeps one document per job. A job advances in rounds: a round visits the pending actors
// and reads the next page of keys. The singleton then saves the counters, the cursor and the new
// pending actors together. After a crash it repeats one round, and the receipts refuse the repeats.
//
// A page of keys is saved before it is visited, because a step may change the filtered field. Jobs use
// transactions and not durable messages, which report no outcome and would let a faulty handler block
// a player's later messages. A visit has its own method number, which older nodes refuse; they would
// ignore new fields of a transaction and commit without a receipt. Older nodes keep receipts as
// unknown members, so jobs need no new protocol version.
package jobs
