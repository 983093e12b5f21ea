// SPDX-License-Identifier: MIT

// Package errorlog keeps the errors that a node has logged until an operator acknowledges them. Package
// admin shows them as findings. Every line at level Error counts, except for those in Exceptions or with
// the mark HasOwnFinding. The attribute "remedy" becomes the advice of the finding.
package errorlog

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/atomicfile"
)

const (
	// maxEntries bounds the memory and the writes of a game whose messages all differ. Further messages
	// share the entry overflow, unless they report lost data.
	maxEntries = 50
	overflow   = "further errors, too many to list"
	maxText    = 300 // bytes of a message, of its details and of its remedy
)

// detailKeys are the attributes that an Entry keeps. Others may have personal data, or be large.
var detailKeys = []string{"actor", "owner", "account", "method", "stream", "job", "set", "chart", "why", "panic", "err", "error"}

// Entry stands for all unacknowledged lines with one message. It is stored as JSON.
type Entry struct {
	// ID identifies the message, on all nodes.
	ID      string `json:"id"`
	Message string `json:"message"`
	// Details and Remedy are from the last line.
	Details string    `json:"details,omitempty"`
	Remedy  string    `json:"remedy,omitempty"`
	Count   int       `json:"count"`
	Last    time.Time `json:"last"`
	// Loss is set by the mark DataLoss. Use IsLoss.
	Loss bool `json:"loss,omitempty"`

	hiddenUntil time.Time // see Exception.For
}

func idOf(message string) string {
	sum := sha256.Sum256([]byte(message))
	return hex.EncodeToString(sum[:4])
}

// Log has the entries of one node. The zero value keeps them in memory. It is safe for concurrent use.
type Log struct {
	saving sync.Mutex // orders the writes; taken before mu

	mu      sync.Mutex
	path    string
	entries []Entry
	changed bool  // since the last write
	unsaved error // of the last write
}

// Open returns a Log that keeps its entries in a file, which exists only while there are entries. An
// unreadable file becomes an entry.
func Open(path string) *Log {
	l := &Log{path: path}
	data, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(data, &l.entries)
	}
	if err != nil && !isMissing(err) {
		l.entries = nil
		l.addUnreadable(err)
	}
	return l
}

func isMissing(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

// Add records an error without logging it. For a new message it blocks until the file is written,
// because the process may be about to end.
func (l *Log) Add(message string, attrs ...slog.Attr) {
	exception, excepted := Exceptions[message]
	neverShown := excepted && exception.For == 0
	if neverShown || slices.ContainsFunc(attrs, HasOwnFinding.Equal) {
		return
	}
	now := time.Now()
	e := Entry{Message: shorten(message), Remedy: Losses[message], Count: 1, Last: now, Loss: slices.ContainsFunc(attrs, DataLoss.Equal)}
	if excepted {
		e.hiddenUntil = now.Add(exception.For)
	}
	var details []string
	for _, a := range attrs {
		if a.Key == "remedy" {
			e.Remedy = cmp.Or(e.Remedy, shorten(a.Value.Resolve().String()))
		} else if slices.Contains(detailKeys, a.Key) {
			details = append(details, a.Key+": "+shorten(a.Value.Resolve().String()))
		}
	}
	e.Details = shorten(strings.Join(details, ", "))
	isNew := l.merge(e)
	if isNew {
		_ = l.save() // Unsaved reports the error
	}
}

func shorten(text string) string {
	if len(text) > maxText {
		text = text[:maxText] + "..."
	}
	return strings.ToValidUTF8(text, "")
}

func (l *Log) merge(e Entry) (isNew bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changed = true
	same := func(known Entry) bool { return known.Message == e.Message }
	if len(l.entries) >= maxEntries && !e.IsLoss() && !slices.ContainsFunc(l.entries, same) {
		e.Message, e.Details = overflow, e.Message
	}
	e.ID = idOf(e.Message)
	i := slices.IndexFunc(l.entries, same)
	if i < 0 {
		l.entries = append(l.entries, e)
		return true
	}
	e.Count += l.entries[i].Count
	e.hiddenUntil = l.entries[i].hiddenUntil
	l.entries[i] = e
	return false
}

// Entries returns the entries: first those about lost data, and otherwise the oldest first. It does not block.
func (l *Log) Entries() []Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	var losses, others []Entry
	for _, e := range l.entries {
		switch {
		case time.Now().Before(e.hiddenUntil):
		case e.IsLoss():
			losses = append(losses, e)
		default:
			others = append(others, e)
		}
	}
	return append(losses, others...)
}

// Unsaved returns the error of the last write of the file.
func (l *Log) Unsaved() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.unsaved
}

// Acknowledge removes the entry with an ID, and returns it if there was one. After an error, the entry
// may return at the next start.
func (l *Log) Acknowledge(id string) (removed *Entry, err error) {
	l.mu.Lock()
	if i := slices.IndexFunc(l.entries, func(e Entry) bool { return e.ID == id }); i >= 0 {
		e := l.entries[i]
		removed = &e
		l.entries = slices.Delete(l.entries, i, i+1)
		l.changed = true
	}
	l.mu.Unlock()
	if removed == nil {
		return nil, nil
	}
	return removed, l.save()
}

// Close saves the counts. Later errors stay in memory, because another server may use the file by then.
func (l *Log) Close() error {
	err := l.save()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.path = ""
	return err
}

func (l *Log) save() error {
	l.saving.Lock()
	defer l.saving.Unlock()
	l.mu.Lock()
	path, entries, needed := l.path, slices.Clone(l.entries), l.changed || l.unsaved != nil
	l.changed = false
	l.mu.Unlock()
	if path == "" || !needed {
		return nil
	}
	err := write(path, entries)
	if err != nil {
		err = fmt.Errorf("save the unacknowledged errors: %w", err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unsaved = err
	return err
}

func write(path string, entries []Entry) error {
	if len(entries) == 0 {
		if _, err := os.Stat(path); isMissing(err) {
			return nil
		}
		return os.Remove(path)
	}
	data, err := json.Marshal(entries)
	if err != nil {
		return err
	}
	return atomicfile.Write(path, data)
}

// Export returns the entries for Import, or nil if there are none.
func (l *Log) Export() json.RawMessage {
	entries := l.Entries()
	if len(entries) == 0 {
		return nil
	}
	data, _ := json.Marshal(entries) // strings, numbers and the times of this century
	return data
}

// Import adds the entries of a predecessor whose file this node does not have.
func (l *Log) Import(data json.RawMessage) {
	if len(data) == 0 {
		return
	}
	var entries []Entry
	if err := json.Unmarshal(data, &entries); err != nil {
		l.addUnreadable(err)
		return
	}
	for _, e := range entries {
		l.merge(e)
	}
	_ = l.save() // Unsaved reports the error
}

func (l *Log) addUnreadable(err error) {
	l.Add("server: cannot read the errors from before the restart", slog.Any("err", err), slog.String("remedy", "search the earlier log for errors"))
}
