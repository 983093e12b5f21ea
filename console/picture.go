// SPDX-License-Identifier: MIT

package console

import (
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/postman"
)

// Cluster is a picture of all nodes, as far as they answered: GET api/cluster.
type Cluster struct {
	Name string    `json:"name"`
	At   time.Time `json:"at"`
	// Silent are the nodes that did not answer in time, and why.
	Silent   []Silence `json:"silent"`
	Nodes    []Node    `json:"nodes"`
	Findings []Finding `json:"findings"`
	Events   []Event   `json:"events"`
	// Builds are side by side if there are several.
	Builds []Build `json:"builds,omitempty"`
	// Block: there is a Config.Block.
	Block bool `json:"block,omitempty"`
}

// Silence is a node that did not answer.
type Silence struct {
	Node  string `json:"node"`
	Why   string `json:"why"`
	Voter bool   `json:"voter,omitempty"`
}

// Node is what a node tells of itself.
type Node struct {
	Name string `json:"name"`
	// At is the node's clock.
	At      time.Time `json:"at"`
	Started time.Time `json:"started"`
	// Build is the revision of the program, "" if the build did not note it.
	Build  string        `json:"build"`
	Health troupe.Health `json:"health"`
	// Without is how long it has not heard of a quorum.
	Without    time.Duration `json:"without,omitempty"` // in nanoseconds
	Voter      bool          `json:"voter"`
	Processors int           `json:"processors"`
	// CPU is the share of its processors that the process used lately, from 0 to 1. -1:
	// unknown on this system.
	CPU        float64 `json:"cpu"`
	Heap       uint64  `json:"heap"` // bytes
	Goroutines int     `json:"goroutines"`
	Players    int     `json:"players"` // -1: Config.Players is not set
	Kinds      []Kind  `json:"kinds"`
	Busy       []Busy  `json:"busy"`
	Saving     *Saving `json:"saving,omitempty"` // nil: no *orm.DB on the node
	// Queue lists the lasting faults of durable messages that the node sees.
	Queue []QueueProblem `json:"queue,omitempty"`
	// Way is how long its answer was on the way to the node that serves the page, and back.
	Way time.Duration `json:"way"` // in nanoseconds
	// History has a point every 15 s, the newest last.
	History []Point `json:"history"`
}

// QueueProblem is mq.Problem: the effect of a fault, its cause and its remedy.
type QueueProblem = postman.Problem

// Kind is one kind of actors on a node. Counts are of the last 5 minutes, and have only what
// is not zero.
type Kind struct {
	Name  string `json:"name"`
	Class string `json:"class"`
	// Internal: the kind belongs to the library, not to the game.
	Internal bool    `json:"internal,omitempty"`
	Active   int     `json:"active"`
	Rate     float64 `json:"rate"` // messages per second
	// Turn is the time that a message takes, Seen how often an actor was found at it; the less,
	// the less exact.
	Turn   time.Duration    `json:"turn"` // in nanoseconds
	Seen   int64            `json:"seen"`
	Turns  int64            `json:"turns"` // messages
	Counts map[string]int64 `json:"counts,omitempty"`
	// Lately are those that have grown in the last half minute.
	Lately []string `json:"lately,omitempty"`
}

// Busy is an actor that takes time.
type Busy struct {
	troupe.Busy
	Actor string `json:"ref"` // player/42
	// Wait is what a message waits now, measured by an empty one. Zero: not measured.
	Wait time.Duration `json:"wait"` // in nanoseconds
	// Stuck: the same message has run for longer than 2 s, and the actor does not answer.
	Stuck bool `json:"stuck"`
}

// Saving is how a node's documents get into the database.
type Saving struct {
	Pending int `json:"pending"` // documents on their way
	// Oldest is the age of the oldest change that may be unsaved.
	Oldest time.Duration `json:"oldest"` // in nanoseconds
	// Since is when the database stopped taking anything. Zero: it takes writes.
	Since time.Time `json:"since,omitzero"`
	// Refused are groups of documents that cannot be saved as they are, in the last 5 minutes.
	Refused uint64 `json:"refused"`
	// Slow is the time in which 99% of the transactions of the last 5 minutes were done.
	Slow time.Duration `json:"slow"` // in nanoseconds
}

// Point is one moment of a node's history.
type Point struct {
	At   int64   `json:"at"`   // Unix time in seconds
	Rate float64 `json:"rate"` // messages per second
	CPU  float64 `json:"cpu"`
	Wait float64 `json:"wait"` // of the actor for which messages wait longest, in seconds
	Heap uint64  `json:"heap"`
}

// Event is something that changed.
type Event struct {
	At   time.Time `json:"at"`
	Bad  bool      `json:"bad"`
	Text Text      `json:"text"`
	// Node is what it is about, if it is about one. Gone: it ended without a word to the others.
	Node string `json:"node,omitempty"`
	Gone bool   `json:"gone,omitempty"`
}

// Text is a sentence in both languages. Names of actors in it are texts like all else: the page
// makes links of those that it is told to be refs.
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
