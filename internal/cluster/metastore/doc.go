// SPDX-License-Identifier: MIT

// Package metastore holds the cluster's replicated metadata: which nodes are alive, which node owns
// each virtual actor and stub shard, user leases, worker numbers and small key/value pairs. Three
// or five voters replicate it with Raft. The other nodes (followers) read the same log from a
// voter, through the feed. Every node serves lookups from its own copy.
//
// A Session is a node's lease, and the owner of everything that the node claims.
//
// This is the only package that imports hashicorp/raft. Package core makes all decisions; this
// package does the I/O and the waiting.
//
//	Session.Claim ─> outbox ──(leader here)──────> packer ─> raft ─> FSM ─> views
//	                 merges     └─(elsewhere) RPC ─┘ one entry at a time
//
// Ownership is granted only by a committed log entry, never because Raft reports that this node is
// the leader.
//
// Goroutines of a node, all ended by Close:
//
//	runPacker   leader: packs requests of all nodes into log entries
//	runOutbox   packs requests of this node, sends them to the leader
//	runGrantor  voter: timers of leases, watchdog (50 ms ticker)
//	runRenewals voter: collects renewals, one log entry per RenewEvery
//	runDisk     voter: checks the free disk space every second
//	runSnapshots  voter: adjusts Raft's log limits, frees the feed's snapshot
//	runFeed     non-voter: pulls the feed from a voter; probes the voters to choose one
//	runHolder   per Session: renews it and measures pauses (50 ms ticker)
//	keepPosition  per Session of a voter: records its log position, every 10 s
//	runRoster   tracks which voters run; polls them while there is no leader
//	runContact  keeps the connections to the voters open
//	runSeeds    calls Config.FindSeeds on demand
//	runLog      forwards raft's log lines to slog
package metastore
