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
// Add [Part] to the server, and mark the handler with //troupe:step. [Over], [Only] and [All] choose the
// actors. [Try] runs the step on some of them and rolls it back, [Start] starts the job, and [Get] returns
// its [Status]. [Join] is for a program without package server.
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
package jobs
