// SPDX-License-Identifier: MIT

// Package mq is the message queue for durable messages, reminders and events. A message that was saved
// with its sender's state is delivered despite any crash, and takes effect exactly once. The queue is in the
// game's database, so it needs no other server, no port and no backup of its own.
//
//	cfg.Parts = append(cfg.Parts, mq.Part(mq.Config{}))
//
//	//troupe:durable
//	func (p *Player) ReceiveGift(_ context.Context, gold int64) error {
//		p.doc.Data.Gold += gold
//		return nil
//	}
//
//	err := PlayerOf(p, friend).DurableReceiveGift(100) // in a handler of the sender
//
// "troupe gen" writes DurableReceiveGift. The documents of the sender and the receiver each need a field
// of type orm.Outbox. docs/guides/data/durable-messages.md is the guide.
//
// Most games need only [Part] and [Config]. [Work] consumes events outside of actors, and the [Queue] lists
// dead letters. [Join] is for a program without package server.
package mq
