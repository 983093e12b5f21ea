// SPDX-License-Identifier: MIT

// Package nats is a bridge between the queue of package mq and your own NATS JetStream servers. Programs in any
// language can then consume the game's events, and send durable messages to its actors.
//
//	cfg.Parts = append(cfg.Parts, mq.Part(mq.Config{}), nats.Part(nats.Config{
//		Programs: map[string]nats.Program{"shop": {Kinds: []string{"box"}, Events: []string{"purchase"}}},
//	}))
//
// The game never waits for NATS. During an outage, events wait in the database, and messages wait in their
// stream. docs/guides/data/external-programs.md is the guide.
package nats
