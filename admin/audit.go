// SPDX-License-Identifier: MIT

package admin

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"runtime/debug"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// Entry is a record of the audit log. Each action has two entries: one before it runs, and one
// with its outcome.
type Entry struct {
	// ID is the same in both entries of an action. It increases with each action on a node.
	ID   uint64    `json:"id"`
	At   time.Time `json:"at"`
	Node string    `json:"node"` // the node that serves the page
	User string    `json:"user"`
	Act
	// Done is set in the second entry, which has Outcome, Error and Took.
	Done    bool          `json:"done"`
	Outcome string        `json:"outcome,omitempty"`
	Error   string        `json:"error,omitempty"`
	Took    time.Duration `json:"took,omitempty"` // in nanoseconds
}

// recorder is audit.Recorder, the stored audit log that the console provides.
type recorder = interface {
	BeginAction(ctx context.Context, e Entry) (_ context.Context, end func(Entry))
}

// auditPatience is the timeout for writing an entry after the action's request has ended.
const auditPatience = 10 * time.Second

// logged is the default audit. It writes to the log whatever the log's level is.
func logged(log *slog.Logger) func(context.Context, Entry) error {
	h := log.Handler()
	if node, ok := h.(interface{ Unwrap() slog.Handler }); ok {
		h = node.Unwrap() // a node keeps its warnings for the faults page, which needs only Look
	}
	return func(ctx context.Context, e Entry) error {
		about := []any{"id", e.ID, "user", clip(e.User), "do", clip(e.Do), "why", clip(e.Why)}
		if !e.Ref.IsZero() {
			about = append(about, "actor", clip(FormatRef(e.Ref)))
		}
		if e.Method != "" {
			about = append(about, "method", clip(e.Method))
		}
		if e.Detail != "" {
			about = append(about, "detail", clip(e.Detail))
		}
		text := "admin: action started"
		switch {
		case e.Error != "":
			text, about = "admin: action failed", append(about, "err", clip(e.Error))
		case e.Done:
			text, about = "admin: action completed", append(about, "outcome", clip(e.Outcome), "took", e.Took)
		}
		line := slog.NewRecord(e.At, auditLevel(ctx, h), text, 0)
		line.Add(about...)
		return h.Handle(ctx, line)
	}
}

// maxLoggedText limits each text of an entry in the log, in bytes. The stored audit log has the same limit.
const maxLoggedText = 1 << 10

func clip(text string) string {
	if len(text) <= maxLoggedText {
		return text
	}
	return strings.ToValidUTF8(text[:maxLoggedText], "") + "…"
}

// auditLevel is Info, unless h may drop such a record in Handle, as slog.MultiHandler does. It is then the lowest
// level that h writes.
func auditLevel(ctx context.Context, h slog.Handler) slog.Level {
	switch h.(type) {
	case *slog.TextHandler, *slog.JSONHandler:
		return slog.LevelInfo
	}
	for _, level := range []slog.Level{slog.LevelInfo, slog.LevelWarn, slog.LevelError} {
		if h.Enabled(ctx, level) {
			return level
		}
	}
	return slog.LevelInfo
}

// Check returns the name of the user of r, and an ErrLogin or ErrDenied if the user lacks the
// permission for act. It writes no audit entry. Use Check for reads and Do for changes.
//
// A page that answers a POST without changing anything calls Check with Look or Read. Otherwise the
// admin server logs the request as an unaudited change.
func (d *Desk) Check(r *http.Request, act Act) (user string, err error) {
	if act.Right <= Read {
		declare(r)
	}
	if who, ok := r.Context().Value(socketUser{}).(string); ok {
		return who, nil // the socket's permissions have authenticated the user
	}
	if d.cfg.Allow == nil {
		return "local", byDefault(r, act.Right, d.cfg.Dev)
	}
	user, err = d.cfg.Allow(r, act)
	switch {
	case err == nil && user == "":
		err = fmt.Errorf("%w: Config.Allow returned an empty user name", ErrDenied)
	case err != nil && !errors.Is(err, ErrLogin) && !errors.Is(err, ErrDenied):
		err = fmt.Errorf("%w: %w", ErrDenied, err)
	}
	return user, err
}

// Do runs an action for the user of r. It checks the permission, writes an audit entry, calls
// fn with the context of the request, and writes a second entry with the outcome that fn
// returns. The outcome must not contain secrets. On a node with the console, history names the
// user and the reason for the calls that fn makes with its context.
//
// If Do returns ErrDenied, ErrLogin, ErrReason or ErrAudit, fn was not called. An action with
// the permission Change or Operate needs a reason in act.Why, unless Config.Dev is set.
func (d *Desk) Do(r *http.Request, act Act, fn func(ctx context.Context) (outcome string, err error)) error {
	declare(r)
	user, err := d.Check(r, act)
	if err != nil {
		return err
	}
	if act.Why = strings.TrimSpace(act.Why); act.Why == "" && act.Right >= Change && !d.cfg.Dev {
		return ErrReason
	}
	e := Entry{ID: d.acts.Add(1), At: time.Now(), Node: d.node.Name(), User: user, Act: act}
	if err := d.cfg.Audit(r.Context(), e); err != nil {
		d.log.Error("admin: failed to write audit entry, action refused", "user", user, "do", act.Do, "err", err)
		return fmt.Errorf("%w: %w", ErrAudit, err)
	}
	action, end := r.Context(), func(Entry) {}
	if stored, ok := troupe.Service[recorder](d.node); ok {
		action, end = stored.BeginAction(action, e)
	}
	outcome, err := d.protect(action, fn)
	d.forget()
	e.At, e.Done, e.Outcome, e.Took = time.Now(), true, outcome, time.Since(e.At)
	if err != nil {
		e.Error = err.Error()
	}
	end(e)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), auditPatience)
	defer cancel()
	if failed := d.cfg.Audit(ctx, e); failed != nil {
		d.log.Error("admin: failed to write the outcome of an action to the audit log", "id", e.ID, "user", user, "do", act.Do, "err", failed)
	}
	return err
}

// protect turns a panic of fn into an error, so that the audit log gets an outcome.
func (d *Desk) protect(ctx context.Context, fn func(ctx context.Context) (string, error)) (outcome string, err error) {
	defer func() {
		if v := recover(); v != nil {
			d.log.Error("admin: action panicked", "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
			err = fmt.Errorf("%w: %v", troupe.ErrPanic, v)
		}
	}()
	return fn(ctx)
}
