// SPDX-License-Identifier: MIT

// The fault log: a buffer of the node's recent warnings and errors, and hooks for dead letters
// and failed calls.

package troupe

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/errorlog"
)

// Fault is a warning or an error in the node's log: a panic with its stack, a failed
// activation, a cluster event, or a line that an actor wrote to Actor.Logger.
//
// Used by the console and other operations tools; game logic does not need it.
type Fault struct {
	At    time.Time  `json:"at"`
	Level slog.Level `json:"level"`
	Text  string     `json:"text"`
	// About holds the attributes of the log line, such as "actor", "err" and "stack".
	About map[string]string `json:"about"`
}

// Faults returns the last warnings and errors, the newest first; at most 256.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Faults() []Fault {
	b := i.node.diagnostics()
	b.mu.Lock()
	defer b.mu.Unlock()
	faults := make([]Fault, 0, len(b.faults))
	for at := range b.faults {
		faults = append(faults, b.faults[(b.next+len(b.faults)-1-at)%len(b.faults)])
	}
	return faults
}

// OnDeadLetter registers f to be called with each dead letter, in addition to Config.DeadLetter
// and under the same rules. Call it before Start.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) OnDeadLetter(f func(DeadLetter)) {
	n := i.node
	n.lifecycle <- struct{}{}
	defer func() { <-n.lifecycle }()
	if n.state.Load() != nodeNew {
		return
	}
	if others := n.cfg.DeadLetter; others != nil {
		n.cfg.DeadLetter = func(d DeadLetter) {
			f(d)
			others(d)
		}
		return
	}
	n.cfg.DeadLetter = f
}

const (
	keptFaults   = 256
	maxFaultText = 8 << 10 // bytes of one attribute
)

// OnFailure registers f to be called when a call or send from this node or its actors fails
// because of a timeout, a full queue, a missing actor or a panic. Errors that a handler returns
// are not reported. f receives at most one failure per millisecond and must not block. Call
// OnFailure before Start.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) OnFailure(f func(from Ref, err *CallError)) {
	if i.node.state.Load() == nodeNew {
		i.node.diagnostics().failures = &failureHook{report: f}
	}
}

// failureHook passes failures to the function of OnFailure, at most one per failurePause. Failing
// callers share only an atomic load of due, and rarely write it.
type failureHook struct {
	due    atomic.Int64 // node time from which the next failure is reported
	report func(from Ref, err *CallError)
}

const failurePause = time.Millisecond

// reportFailure passes err to the failure hook if it qualifies, and returns err.
func (h *sending) reportFailure(err *CallError) error {
	if h.node == nil {
		return err
	}
	w := h.node.diagnostics().failures
	if w == nil || err.Sent && !isFailure(err.Err) || err.Method == flushMethod.Info().Name || err.Method == txProbeMethod.Name {
		return err
	}
	now, due := h.node.now(), w.due.Load()
	if now < due || !w.due.CompareAndSwap(due, now+int64(failurePause)) {
		return err
	}
	var from Ref
	if h.from != nil {
		from = h.from.ref()
	}
	h.node.guard("Inspector.OnFailure", func() { w.report(from, err) })
	return err
}

// isFailure reports whether a call that was sent has failed for a reason other than a handler's own
// error. It must be fast, because some handlers return errors often.
func isFailure(err error) bool {
	switch err.(type) { //nolint:errorlint // what a handler has wrapped is its own
	case *sentinel, *remoteError, *panicError, *poisonError, *activationError, *CycleError:
		return err != ErrCanceled //nolint:errorlint // as contextError returns it
	}
	return err == errHiddenCycle //nolint:errorlint // as explainTimeout returns it
}

// diagnostics holds a node's data for operations tools: recent faults, the failure hook and the
// taps.
type diagnostics struct {
	failures *failureHook // constant after Start; nil without OnFailure

	mu     sync.Mutex
	faults []Fault
	next   int // the index to overwrite next, once there are keptFaults
	taps   map[*cell]*tap
}

// diagnostics returns the node's diagnostics, which the handler of its logger holds.
func (n *Node) diagnostics() *diagnostics {
	if r, ok := n.log.Handler().(*faultKeeper); ok {
		return r.diagnostics
	}
	return new(diagnostics) // unreachable: New installs the handler
}

func (b *diagnostics) add(f Fault) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.faults) < keptFaults {
		b.faults = append(b.faults, f)
		return
	}
	b.faults[b.next] = f
	b.next = (b.next + 1) % keptFaults
}

// faultKeeper is the slog.Handler of a node's logger. It records warnings and errors, and passes
// every record on.
type faultKeeper struct {
	*errorlog.Handler
	diagnostics *diagnostics
	prefix      string // of open groups
	about       []slog.Attr
}

// recorded returns a logger that writes to log and records the entries for Faults.
func recorded(log *slog.Logger) *slog.Logger {
	return slog.New(&faultKeeper{Handler: errorlog.Wrap(log.Handler()), diagnostics: new(diagnostics)})
}

// Enabled implements slog.Handler.
func (r *faultKeeper) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelWarn || r.Handler.Enabled(ctx, level)
}

// Handle implements slog.Handler.
func (r *faultKeeper) Handle(ctx context.Context, line slog.Record) error {
	if line.Level >= slog.LevelWarn {
		f := Fault{At: line.Time, Level: line.Level, Text: line.Message, About: make(map[string]string)}
		note := func(a slog.Attr) bool {
			text := a.Value.Resolve().String()
			f.About[r.prefix+a.Key] = strings.ToValidUTF8(text[:min(len(text), maxFaultText)], "")
			return true
		}
		line.Attrs(note)
		for _, a := range r.about {
			f.About[a.Key] = a.Value.String()
		}
		r.diagnostics.add(f)
	}
	if !r.Handler.Enabled(ctx, line.Level) {
		return nil
	}
	return r.Handler.Handle(ctx, line)
}

// WithAttrs implements slog.Handler.
func (r *faultKeeper) WithAttrs(attrs []slog.Attr) slog.Handler {
	about := slices.Clip(r.about)
	for _, a := range attrs {
		about = append(about, slog.String(r.prefix+a.Key, a.Value.Resolve().String()))
	}
	return &faultKeeper{errorlog.Wrap(r.Handler.WithAttrs(attrs)), r.diagnostics, r.prefix, about}
}

// WithGroup implements slog.Handler.
func (r *faultKeeper) WithGroup(name string) slog.Handler {
	return &faultKeeper{errorlog.Wrap(r.Handler.WithGroup(name)), r.diagnostics, r.prefix + name + ".", r.about}
}
