// SPDX-License-Identifier: MIT

package console

import (
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/queue"
)

// Cluster is a snapshot of all nodes that responded. It is the response to GET api/cluster.
type Cluster struct {
	Name string    `json:"name"`
	At   time.Time `json:"at"`
	// Silent lists the nodes that did not respond in time.
	Silent   []Silence `json:"silent"`
	Nodes    []Node    `json:"nodes"`
	Findings []Finding `json:"findings"`
	// Events has the last 100 events, newest first. They are the same on every node.
	Events []Event `json:"events"`
	// Quorum has the voters as the node that serves the page sees them. It is nil on a standalone node.
	Quorum *Quorum `json:"quorum,omitempty"`
	// Builds compares the versions of the program, if more than one is running.
	Builds []Build `json:"builds,omitempty"`
	// Block reports whether Config.Block is set.
	Block bool `json:"block,omitempty"`
}

// Quorum is troupe.Quorum with the results of its methods.
type Quorum struct {
	Voters []troupe.VoterStatus `json:"voters"`
	Voting int                  `json:"voting"`
	Needed int                  `json:"needed"`
	// Spare is how many more voters the cluster can lose. It is negative if the quorum is lost.
	// A voter that does not respond may have crashed, so it lowers Spare, but not below 0.
	Spare int `json:"spare"`
}

// Silence is a node that did not respond to a query. Why is the error.
type Silence struct {
	Node  string `json:"node"`
	Why   string `json:"why"`
	Voter bool   `json:"voter,omitempty"`
}

// Node is the status that one node reports.
type Node struct {
	Name string `json:"name"`
	// At is the time of the report, by the node's clock.
	At      time.Time `json:"at"`
	Started time.Time `json:"started"`
	// Build is the version of the program, or "" if it is unknown. See Config.Build.
	Build  string        `json:"build"`
	Health troupe.Health `json:"health"`
	// Without is how long the node has had no quorum, to within a second.
	Without    time.Duration `json:"without,omitempty"` // in nanoseconds
	Voter      bool          `json:"voter"`
	Processors int           `json:"processors"`
	// CPU is the recent CPU usage of the process as a fraction of Processors (GOMAXPROCS), from
	// 0 to 1. It is -1 until it is measured, or if the operating system does not report it.
	CPU        float64 `json:"cpu"`
	Heap       uint64  `json:"heap"` // bytes
	Goroutines int     `json:"goroutines"`
	Players    int     `json:"players"` // -1: Config.Players is not set
	Kinds      []Kind  `json:"kinds"`
	Busy       []Busy  `json:"busy"`
	Saving     *Saving `json:"saving,omitempty"` // nil: no *orm.DB on the node
	// Queue lists the persistent problems with durable messages that the node detects.
	Queue []QueueProblem `json:"queue,omitempty"`
	// Reported has the findings from admin.Desk.Report.
	Reported []admin.Finding `json:"reported,omitempty"`
	// InDoubt summarizes the actors that do not know the outcome of their transaction, or is nil.
	InDoubt *InDoubt `json:"inDoubt,omitempty"`
	// Way is the round-trip time between this node and the node that serves the page: the median
	// of the last 5 queries.
	Way time.Duration `json:"way"` // in nanoseconds
	// History has one point per 15 s for the last hour, oldest first.
	History []Point `json:"history"`
	// EventsDigest changes with the events that the node knows.
	EventsDigest string `json:"eventsDigest,omitempty"`
}

// QueueProblem is mq.Problem: the effect of a fault, its cause and its remedy.
type QueueProblem = queue.Problem

// InDoubt summarizes troupe.TransactionStats.InDoubt.
type InDoubt struct {
	Actors int `json:"actors"`
	// Oldest is the actor that has waited longest, and For is its wait.
	Oldest string        `json:"oldest"`
	For    time.Duration `json:"for"` // in nanoseconds
}

// Kind has the statistics of one actor kind on one node. Turns and Counts cover the last
// 5 minutes. Counts omits counters that are zero.
type Kind struct {
	Name  string `json:"name"`
	Class string `json:"class"`
	// Internal reports that the kind belongs to the library, not to the game.
	Internal bool    `json:"internal,omitempty"`
	Active   int     `json:"active"`
	Rate     float64 `json:"rate"` // messages per second
	// Turn is the mean time per message, estimated by sampling. Seen is the number of samples in
	// which an actor of the kind was running. With few samples, Turn is imprecise.
	Turn   time.Duration    `json:"turn"` // in nanoseconds
	Seen   int64            `json:"seen"`
	Turns  int64            `json:"turns"` // messages handled
	Counts map[string]int64 `json:"counts,omitempty"`
	// Lately names the counters that increased in the last 30 s.
	Lately []string `json:"lately,omitempty"`
}

// Busy is one of the busiest actors of a node.
type Busy struct {
	troupe.Busy
	Actor string `json:"ref"` // player/42
	// Load ranks the actors. It is Share plus 2 ms for each message, because Share alone would put a player that
	// waits for its saves above a zone that handles hundreds of messages.
	Load float64 `json:"load"`
	// Wait is the current mailbox latency, measured with an empty message, or 0 if not measured.
	Wait time.Duration `json:"wait"` // in nanoseconds
	// Stuck reports that the actor has been handling one message for more than 2 s and does not
	// respond.
	Stuck bool `json:"stuck"`
}

// Saving is the persistence status of a node.
type Saving struct {
	Pending int `json:"pending"` // documents waiting to be saved
	// Oldest is the age of the oldest change that may be unsaved.
	Oldest time.Duration `json:"oldest"` // in nanoseconds
	// Since is when the database stopped accepting writes, or zero if it accepts them.
	Since time.Time `json:"since,omitzero"`
	// Refused counts the groups of documents that could not be saved because of their content,
	// in the last 5 minutes.
	Refused uint64 `json:"refused"`
	// Slow is the p99 latency of the transactions of the last 5 minutes.
	Slow time.Duration `json:"slow"` // in nanoseconds
}

// Point is one sample of a node's history.
type Point struct {
	At   int64   `json:"at"`   // Unix time in seconds
	Rate float64 `json:"rate"` // messages per second
	CPU  float64 `json:"cpu"`
	Wait float64 `json:"wait"` // the highest mailbox latency of an actor, in seconds
	Heap uint64  `json:"heap"`
	// Players is 0 if Config.Players is not set.
	Players int `json:"players"`
	// Nodes is the size of the cluster. A sum over fewer nodes is incomplete.
	Nodes int `json:"nodes"`
}

// Event is a change of the cluster's membership or leader.
type Event struct {
	At   time.Time `json:"at"`
	Bad  bool      `json:"bad"`
	Text Text      `json:"text"`
	// Node is the affected node, if any. Gone reports that it left without a graceful shutdown.
	Node string `json:"node,omitempty"`
	Gone bool   `json:"gone,omitempty"`
	// Joined reports that it became a member, and Voter that it ran as a voter.
	Joined bool `json:"joined,omitempty"`
	Voter  bool `json:"voter,omitempty"`
}

// Text is a plain-text message in English and Chinese. It contains no markup: the page turns an
// actor's name into a link only if Finding.Ref names that actor.
type Text struct {
	En string `json:"en"`
	Zh string `json:"zh"`
}

// silences names the nodes without an answer.
func silences(answers []admin.Answer) []Silence {
	silent := []Silence{}
	for _, a := range answers {
		if a.Err != nil {
			silent = append(silent, Silence{Node: a.Node, Why: a.Err.Error()})
		}
	}
	return silent
}
