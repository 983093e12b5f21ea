// SPDX-License-Identifier: MIT

// The command copy-database replaces the owner of both of its databases, so that no server starts on the source, or on
// an incomplete target.

package identity

import (
	"encoding/json"
	"fmt"
)

// Copy is the part of a Record that the command copy-database writes.
type Copy struct {
	// ID is random, and the same in the source and the target.
	ID string `json:"id"`
	// Source and Target name the databases, without passwords.
	Source string `json:"source"`
	Target string `json:"target"`
	// InTarget is false in the record of the source.
	InTarget bool `json:"inTarget,omitempty"`
	// Verified is set in the source when the target has all rows.
	Verified bool `json:"verified,omitempty"`
	// Owner is the encoded record that the source had before, or empty.
	Owner json.RawMessage `json:"owner,omitempty"`
}

// Record returns the record of a database that takes part in c.
func (c Copy) Record() Record {
	return Record{Name: "moved by copy-database", ID: c.ID, Generation: 1, Heartbeat: randomID(), Copy: &c}
}

// Refusal returns the RefusalError for a database with this Copy, or nil if c is nil.
func (c *Copy) Refusal() error {
	var text string
	switch {
	case c == nil:
		return nil
	case c.InTarget:
		text = fmt.Sprintf("the database is an incomplete copy of %s; run the command copy-database again to finish it", c.Source)
	case c.Verified:
		text = fmt.Sprintf("the game has moved to the database %s; set -db to that database, or run the command cancel-copy to return to this one", c.Target)
	default:
		text = fmt.Sprintf("the database is being copied to %s; run the command copy-database again to finish that, or cancel-copy to keep this database", c.Target)
	}
	return &RefusalError{text + " (see docs/operate/move-database.md)"}
}
