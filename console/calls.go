// SPDX-License-Identifier: MIT

package console

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

// Failure groups the failed calls and dead letters of the last hour that have the same sender
// kind, receiver kind, method and reason.
type Failure struct {
	// From and To are kinds; From is empty for clients and code outside of actors.
	From   string `json:"from"`
	To     string `json:"to"`
	Method string `json:"method"`
	Reason string `json:"reason"`
	// Calls counts failed calls at the caller, and Letters counts dead letters at the receiver. A
	// dropped call counts in both. Both are lower bounds: in a burst, only one failure per
	// millisecond is counted.
	Calls   int `json:"calls"`
	Letters int `json:"letters"`
	// Last, Sender, Ref and Node describe the latest occurrence: its time, the sender if it was
	// an actor, the receiver, and the reporting node.
	Last   time.Time `json:"last"`
	Sender string    `json:"sender,omitempty"`
	Ref    string    `json:"ref"`
	Node   string    `json:"node"`
}

// letters keeps what failed on a node, in groups.
type letters struct {
	node string

	mu     sync.Mutex
	groups map[letterKey]*Failure
}

type letterKey struct{ from, to, method, reason string }

// Bounds of what is kept, and of what is shown.
const (
	lettersKept = 200
	lettersFor  = time.Hour
	rowsShown   = 100
	maxReason   = 300 // bytes
)

func newLetters(node *troupe.Node) *letters {
	l := &letters{node: node.Name(), groups: make(map[letterKey]*Failure)}
	node.Inspect().OnDeadLetter(func(d troupe.DeadLetter) { l.add(d, false, time.Now()) })
	node.Inspect().OnFailure(func(from troupe.Ref, err *troupe.CallError) {
		if err.To.Kind == "admin" {
			return // questions of pages: silent nodes are named elsewhere
		}
		l.add(troupe.DeadLetter{To: err.To, Method: err.Method, From: from, Reason: err.Err}, true, time.Now())
	})
	return l
}

// add counts a dead letter, or a call.
func (l *letters) add(d troupe.DeadLetter, call bool, now time.Time) {
	reason := d.Reason.Error()
	key := letterKey{d.From.Kind, d.To.Kind, d.Method, strings.ToValidUTF8(reason[:min(len(reason), maxReason)], "")}
	l.mu.Lock()
	defer l.mu.Unlock()
	f := l.groups[key]
	if f == nil {
		if len(l.groups) >= lettersKept {
			l.forgetLocked()
		}
		f = &Failure{From: key.from, To: key.to, Method: key.method, Reason: key.reason, Node: l.node}
		l.groups[key] = f
	}
	if call {
		f.Calls++
	} else {
		f.Letters++
	}
	if now.Sub(f.Last) < time.Second {
		return // one example is enough
	}
	f.Last, f.Ref, f.Sender = now, admin.FormatRef(d.To), ""
	if !d.From.IsZero() {
		f.Sender = admin.FormatRef(d.From)
	}
}

// forgetLocked makes room for a group.
func (l *letters) forgetLocked() {
	var oldest letterKey
	for key, f := range l.groups {
		if o := l.groups[oldest]; o == nil || f.Last.Before(o.Last) {
			oldest = key
		}
	}
	delete(l.groups, oldest)
}

func (l *letters) answer(context.Context, admin.Question) (any, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := []Failure{}
	for key, f := range l.groups {
		if time.Since(f.Last) > lettersFor {
			delete(l.groups, key)
			continue
		}
		all = append(all, *f)
	}
	newestFirst(all)
	return all[:min(len(all), rowsShown)], nil
}

func newestFirst(all []Failure) {
	slices.SortFunc(all, func(a, b Failure) int { return cmp.Or(b.Last.Compare(a.Last), cmp.Compare(a.Ref, b.Ref)) })
}

// Calls lists the failed calls and dead letters of all nodes, newest first. It is the response
// to GET api/calls.
type Calls struct {
	Silent []Silence `json:"silent"`
	Failed []Failure `json:"failed"`
}

// merge puts the groups of several nodes together that are the same but for the node. The first of
// each has the example.
func merge(all []Failure) []Failure {
	at, merged := make(map[letterKey]int), all[:0]
	for _, f := range all {
		key := letterKey{f.From, f.To, f.Method, f.Reason}
		if i, ok := at[key]; ok {
			merged[i].Calls += f.Calls
			merged[i].Letters += f.Letters
			continue
		}
		at[key] = len(merged)
		merged = append(merged, f)
	}
	return merged
}

func (c *console) calls(r *http.Request) (any, error) {
	answers, err := c.desk.AskAll(r.Context(), askCalls, nil)
	if err != nil {
		return nil, err
	}
	all := Calls{silences(answers), []Failure{}}
	for _, a := range answers {
		var failed []Failure
		if a.Err == nil && a.Read(&failed) == nil {
			all.Failed = append(all.Failed, failed...)
		}
	}
	newestFirst(all.Failed)
	all.Failed = merge(all.Failed)
	all.Failed = all.Failed[:min(len(all.Failed), rowsShown)]
	return all, nil
}
