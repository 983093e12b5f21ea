// SPDX-License-Identifier: MIT

// The messages with special treatment. TestLoggedErrorsAreFindings in docs compares them with the code.
//
// The tables list the messages of the root module by their text. Another module
// marks its log calls with HasOwnFinding or DataLoss instead.

package errorlog

import (
	"log/slog"
	"time"
)

// FromRaft marks the logger of the Raft library, whose errors are no findings. Raft logs each failed
// attempt to reach a peer or to win an election, and then repeats it. The rules quorum, gone, disk and
// store report the conditions that last.
var FromRaft = slog.String("component", "raft")

// HasOwnFinding marks an error that needs no acknowledgment, like an entry of Exceptions.
var HasOwnFinding = slog.Bool("has_own_finding", true)

// DataLoss marks an error that reports lost or doubtful data, like an entry of Losses.
var DataLoss = slog.Bool("data_loss", true)

// An Exception is a logged error that needs no acknowledgment, because another finding reports it.
type Exception struct {
	// Rule is the rule of that finding.
	Rule   string
	Reason string
	// For is set if that finding ends after this time although nothing was fixed. The error then takes its place.
	For time.Duration
}

var (
	cannotSave = Exception{Rule: "database", Reason: "the node retries, and the finding lasts until a write succeeds"}
	diskSpace  = Exception{Rule: "disk", Reason: "the finding lasts until there is space"}
)

// Exceptions has the exceptions by message. It is constant.
var Exceptions = map[string]Exception{
	"troupe: panic in handler":      {Rule: "panics", Reason: "the finding counts recent panics by kind", For: 5 * time.Minute},
	"orm: an actor cannot be saved": {Rule: "refused", Reason: "the finding counts recent refusals", For: 5 * time.Minute},

	"troupe: cannot save actors, pausing message handling": cannotSave,
	"orm: save failed, retrying":                           cannotSave,
	"orm: writing fences failed, retrying":                 cannotSave,

	"troupe: node cannot read and write its database": {Rule: "unable", Reason: "the finding lasts until a check succeeds"},

	"orm: database is behind, refusing loads":     {Rule: "unsaved", Reason: "loads resume when the database has caught up"},
	"orm: cannot resolve a transaction, retrying": {Rule: "doubt", Reason: "the finding lasts until the outcome is known"},
	"history: expiry failed, retrying":            {Rule: "history-expiry", Reason: "the finding lasts until an attempt succeeds"},

	"troupe: node certificate expired, other nodes refuse this node until it is renewed": {Rule: "certificate", Reason: "the finding lasts until the renewal"},

	"troupe: node superseded, it no longer serves": {Rule: "superseded", Reason: "the finding lasts until the node restarts"},

	"metastore: halted": {Rule: "store", Reason: "the node logs the same error again, as a failure of its metadata store"},

	"metastore: disk full or almost full":        diskSpace,
	"metastore: disk full, ballast file deleted": diskSpace,
}

const checkPlayers = "the log names the actors and the cause; check whether players have lost progress"

// Losses has the messages that report lost or doubtful data. The value is the remedy, for a message that
// is logged without one. It is constant.
var Losses = map[string]string{
	"orm: an actor has ended, and its last changes are lost":                 checkPlayers,
	"troupe: an actor has ended with changes that no save can write":         checkPlayers,
	"troupe: moving actors to nodes that can save, unsaved changes are lost": checkPlayers,
	"troupe: actor dropped with unsaved changes or without its OnDeactivate": checkPlayers,

	"orm: cannot send a durable message of OnActivate":                        "correct the cause, and repeat the effect of the message",
	"orm: durable handler failed after a commit, message counts as processed": "check whether the effect of the message is complete",
	"jobs: dropping an open job whose document is missing":                    "check which actors the job has changed before you start another",

	"troupe: database has gone back in time, later changes are lost": "",
}

// IsLoss reports whether the message has the mark DataLoss, or is in Losses.
func (e *Entry) IsLoss() bool {
	_, ok := Losses[e.Message]
	return ok || e.Loss
}
