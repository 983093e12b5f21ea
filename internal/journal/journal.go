// SPDX-License-Identifier: MIT

// Package journal is the stored format of history. Package orm writes it, and package history reads
// it.
//
// Each document type with marked fields has a table of records. All types share a table of links,
// which lead from an item or an actor to records. All rows have the indexed column TimeColumn.
//
//	records  9:player/42 <id>                  a Record
//	links    i<item> <time><hash of record>    a Link, for each item that a record names
//	         o<owner> <hash of document><id>   a Link, if the document has a key of its own
//	         e<hash of owner> <time>           {}, when the owner's history was erased
//	         n<node> <session><time><count>    what a node has recorded, and when; see package history
//	         r<era>                            {}, for each reset of the fencing tokens; never expires
//
// An id is the token of the document's load and a counter. The records of a document therefore sort
// in the order of their changes, whatever the clocks say (H2). A reset of the tokens begins an era,
// whose ids sort behind all earlier ones.
package journal

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/bits"
	"strconv"
	"strings"
	"time"
)

const (
	// LinksTable is the name of the table of links.
	LinksTable = "history_links"
	// TimeColumn holds the time of a row, in microseconds since 1970.
	TimeColumn = "ix_time"
	// MaxKeyBytes limits the key of a document, so that the keys of its records fit.
	MaxKeyBytes = 160
	// MaxReasonBytes limits Record.Reason.
	MaxReasonBytes = 128
	// End sorts behind every suffix of a prefix of keys.
	End = "~"
	// EraPrefix begins the keys that mark eras.
	EraPrefix = "r"
	// RunsPrefix begins the keys that describe the runs of nodes.
	RunsPrefix = "n"
)

// Record holds the changes of one turn to one document. docs/reference/history.md describes the fields.
type Record struct {
	Time    time.Time `json:"time"`
	Cause   string    `json:"cause"`
	Handler string    `json:"handler,omitempty"`
	Reason  string    `json:"reason,omitempty"`
	From    string    `json:"from,omitempty"`
	With    []string  `json:"with,omitempty"`
	Sent    []Message `json:"sent,omitempty"`
	Skipped []string  `json:"skipped,omitempty"`
	Merged  int       `json:"merged,omitempty"`
	Since   time.Time `json:"since,omitzero"`
	Deleted bool      `json:"deleted,omitempty"`
	Changes []Change  `json:"changes,omitempty"`
	Items   []Move    `json:"items,omitempty"`
	// Action is the ID under which the audit log has the operator or job that caused the changes.
	Action string `json:"action,omitempty"`
	// Owner is the key of the document's actor, if the document has another key.
	Owner string `json:"owner,omitempty"`
	// Was and Is are the checksums of all marked fields before and after the changes.
	Was string `json:"was,omitempty"`
	Is  string `json:"is,omitempty"`
}

// Message is a durable message that the turn has sent.
type Message struct {
	To      string `json:"to"`
	Handler string `json:"handler"`
}

// Change is one changed value. Before or After is absent if an entry of a map or list is new or gone.
type Change struct {
	Path   string          `json:"path"`
	Before json.RawMessage `json:"before,omitempty"`
	After  json.RawMessage `json:"after,omitempty"`
	// Unpaired reports an item whose id is zero, or repeated in its list.
	Unpaired bool `json:"unpaired,omitempty"`
}

// Move is what a record did to a unique item.
type Move struct {
	Item string `json:"item"`
	// Move is In, Out or Changed.
	Move string `json:"move"`
	Path string `json:"path"`
}

// The values of Move.Move.
const (
	In      = "in"
	Out     = "out"
	Changed = "changed" // or moved within the document
)

// Link leads to the record ID of a document.
type Link struct {
	Type string `json:"type"`
	Key  string `json:"key"`
	ID   string `json:"id"`
}

// State is the marked fields of a document.
type State interface {
	// Sum returns the checksum, as in Record.Is.
	Sum() string
	// Revert undoes the changes of a record. After an error the state is unusable.
	Revert(changes []Change) error
	// Find returns the current names of the marked fields that contain an item, once for each copy.
	Find(item string) []string
	// Fields returns the path and, in After, the value of each marked field, with the current names.
	Fields() []Change
	// Value returns a pointer to a document whose other fields are zero.
	Value() any
}

// Layout describes the fields of a document type. A renamed field keeps its first name in the database.
type Layout interface {
	// Relabel returns a record with the current names of fields. It does not change its argument.
	Relabel(stored Record) Record
	// Label returns a path with the current names of fields. Its argument may mix both kinds of names.
	Label(path string) string
	// Paths returns the stored names of the fields that history records, and of those that it omits.
	Paths() (recorded, omitted []string)
}

// Table returns the name of the table of records for a document type.
func Table(typ string) string {
	const suffix, most = "_history", 40
	if len(typ)+len(suffix) > most {
		typ = typ[:most-len(suffix)-8] + hash(typ)[:8]
	}
	return typ + suffix
}

func hash(s string) string {
	sum := sha256.Sum256([]byte(s))
	return hex.EncodeToString(sum[:12])
}

// appendSortable appends the number of hexadecimal digits of n, and the digits.
func appendSortable(b []byte, n uint64) []byte {
	return strconv.AppendUint(append(b, "0123456789abcdefg"[max(1, (bits.Len64(n)+3)/4)]), n, 16)
}

// ID returns the id of the count-th record since a load.
func ID(era, generation, epoch, load, count uint64) string {
	b := make([]byte, 0, 80)
	if era > 0 {
		b = append(appendSortable(append(b, 'r'), era), '.')
	}
	for _, n := range [...]uint64{generation, epoch, load, count} {
		b = append(appendSortable(b, n), '.')
	}
	return string(b[:len(b)-1])
}

// EraKey returns the key that marks the beginning of an era.
func EraKey(era uint64) string { return string(appendSortable([]byte(EraPrefix), era)) }

// EraOf returns the era in a result of EraKey, and 0 for the key of another link.
func EraOf(key string) (uint64, error) {
	digits, ok := strings.CutPrefix(key, EraPrefix)
	if !ok {
		return 0, nil
	}
	return strconv.ParseUint(digits[min(1, len(digits)):], 16, 64)
}

// Prefix returns the beginning of the keys of a document's records. With the length in front, no
// prefix begins another.
func Prefix(key string) string { return strconv.Itoa(len(key)) + ":" + key + " " }

// SplitKey returns the document key and the id of a record's key.
func SplitKey(row string) (key, id string, ok bool) {
	length, rest, _ := strings.Cut(row, ":")
	n, err := strconv.Atoi(length)
	if err != nil || n < 0 || n >= len(rest) {
		return "", "", false
	}
	return rest[:n], rest[n+1:], true
}

// subject is Prefix for any text.
func subject(s string) string {
	if len(s) > 64 || strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' }) {
		return "#" + hash(s) + " "
	}
	return Prefix(s)
}

func sortableTime(t time.Time) string {
	return string(appendSortable(nil, uint64(max(0, t.UnixMicro()))))
}

// ItemPrefix returns the beginning of the keys of an item's links.
func ItemPrefix(item string) string { return "i" + subject(item) }

// ItemKey returns the key of the link from an item to a record.
func ItemKey(item, typ, key, id string, t time.Time) string {
	return ItemPrefix(item) + sortableTime(t) + hash(typ+" "+Prefix(key)+id)
}

// OwnerPrefix returns the beginning of the keys of an actor's links.
func OwnerPrefix(owner string) string { return "o" + subject(owner) }

// OwnerKey returns the key of the link from an actor to a record.
func OwnerKey(owner, typ, key, id string) string { return OwnerPrefix(owner) + hash(typ+" "+key) + id }

// ErasedPrefix returns the beginning of the keys that mark erasures of an actor's history. It does
// not contain the actor's name.
func ErasedPrefix(owner string) string { return "e" + hash(owner) + " " }

// ErasedKey returns the key that marks an erasure at t.
func ErasedKey(owner string, t time.Time) string { return ErasedPrefix(owner) + sortableTime(t) }

// ErasedAt returns the time in a result of ErasedKey.
func ErasedAt(key string) (time.Time, error) {
	_, digits, _ := strings.Cut(key, " ")
	micros, err := strconv.ParseInt(digits[min(1, len(digits)):], 16, 64)
	if err != nil {
		return time.Time{}, fmt.Errorf("mark of an erasure %q: %w", key, err)
	}
	return time.UnixMicro(micros).UTC(), nil
}

// RunPrefix returns the beginning of the keys that describe a node's runs under one node lease.
func RunPrefix(node string, session uint64) string {
	return string(appendSortable([]byte(RunsPrefix+subject(node)), session))
}

// RunKey returns the key of the count-th description of a run that began at t.
func RunKey(node string, session uint64, t time.Time, count uint64) string {
	return string(appendSortable([]byte(RunPrefix(node, session)+sortableTime(t)), count))
}
