// SPDX-License-Identifier: MIT

//go:build race

package metastore

// raceEnabled says that the race detector is on. It objects to raft's leader, which reads a
// follower's ID without a lock while it writes its new address; the ID stays the same.
const raceEnabled = true
