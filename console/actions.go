// SPDX-License-Identifier: MIT

package console

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/typed"
)

const (
	// callPatience is the timeout of an action.
	callPatience = 10 * time.Second
	// maxBody bounds requests.
	maxBody = 1 << 20
	// notRecorded stands in the audit for input that could not be checked for secrets.
	notRecorded = "(not recorded)"
)

// diagnosisReason returns ?why= of a request for a stack or a profile, where it is optional.
func diagnosisReason(r *http.Request) string {
	return cmp.Or(strings.TrimSpace(r.URL.Query().Get("why")), "diagnosis")
}

// do runs an action with its timeout and its audit entries.
func (c *console) do(r *http.Request, act admin.Act, fn func(ctx context.Context) (outcome string, err error)) error {
	return c.desk.Do(r, act, func(ctx context.Context) (string, error) {
		if act.Right < admin.Operate {
			if _, err := c.gameKind(act.Ref.Kind); err != nil {
				return "", err
			}
		}
		ctx, cancel := context.WithTimeout(ctx, callPatience)
		defer cancel()
		return fn(ctx)
	})
}

// call calls a handler with arguments as they were typed.
func (c *console) call(r *http.Request) (any, error) {
	var body struct {
		Ref    string   `json:"ref"`
		Method string   `json:"method"`
		Args   []string `json:"args"`
		Why    string   `json:"why"`
	}
	if err := admin.ReadJSON(r, maxBody, &body); err != nil {
		return nil, err
	}
	ref, err := admin.ParseRef(body.Ref)
	if err != nil {
		return nil, err
	}
	name := typed.Trim(body.Method)
	method := c.method(ref.Kind, name)
	body.Args = c.plainArgs(method, body.Args)
	args := make([]any, len(body.Args))
	for i, a := range body.Args {
		args[i] = troupe.Text(a)
	}
	var result any
	var refusal error // can quote an argument, so only the operator gets it
	act := admin.Act{Right: admin.Change, Do: "call", Ref: ref, Method: name, Detail: auditedArgs(method, body.Args), Why: body.Why}
	act.Support = method != nil && method.Info().Support
	err = c.do(r, act, func(ctx context.Context) (string, error) {
		if err := c.checkSupportCall(ctx, r, act); err != nil {
			return "", err
		}
		err := c.node.Call(ctx, ref, name, &result, args...)
		if act.Detail == notRecorded && errors.Is(err, troupe.ErrBadArguments) {
			refusal = err
			return "", troupe.ErrBadArguments
		}
		return string(show.JSON(result, 1<<10)), err
	})
	err = cmp.Or(refusal, err)
	if failed, ok := errors.AsType[*troupe.CallError](err); ok {
		err = failed.Err // the user knows the actor and the handler
	}
	if method != nil && errors.Is(err, troupe.ErrBadArguments) {
		err = &misfit{err, method.Info().ArgNames}
	}
	if err != nil {
		return nil, err
	}
	return map[string]any{"result": show.JSON(result, 256<<10)}, nil
}

// method returns a handler, or nil.
func (c *console) method(kind, name string) troupe.AnyMethod {
	k, _ := c.kind(kind) // an unknown kind has no handlers
	if i := slices.IndexFunc(k.Methods, func(m troupe.AnyMethod) bool { return m.Info().Name == name }); i >= 0 {
		return k.Methods[i]
	}
	return nil
}

// edit is a field of a document with the value that the user saw, and the new one.
type edit struct {
	Ref   string          `json:"ref"`
	Field string          `json:"field"`
	Old   json.RawMessage `json:"old"`
	New   string          `json:"new"`
	Why   string          `json:"why"`
	// Seen is the list element that contained the field, or the list that the field was an element of.
	Seen json.RawMessage `json:"seen,omitempty"`
}

func (c *console) edit(r *http.Request) (any, error) {
	var e edit
	if err := admin.ReadJSON(r, maxBody, &e); err != nil {
		return nil, err
	}
	ref, err := admin.ParseRef(e.Ref)
	if err != nil {
		return nil, err
	}
	act := admin.Act{Right: admin.Change, Do: "edit", Ref: ref, Detail: fmt.Sprintf("%s: %s to %s", e.Field, string(e.Old), e.New), Why: e.Why}
	if !c.node.Inspect().Editable(ref.Kind, e.Field) { // a secret field, or a misspelt one
		act.Detail = notRecorded // the error names the field, without the keys of a secret map
	}
	var result actionResult
	if typedLike(e.Old, e.New) {
		result.Unchanged = "the field already has this value"
	}
	return result, c.do(r, act, func(ctx context.Context) (string, error) {
		return result.Unchanged, c.askActivated(ctx, ref, askEdit, e, new(any))
	})
}

// typedLike reports whether a typed text is written like a JSON value.
func typedLike(value json.RawMessage, text string) bool {
	var s *string
	if json.Unmarshal(value, &s) == nil && s != nil {
		return *s == text
	}
	return string(value) == typed.Trim(text)
}

// actionResult is the response to api/act and api/edit.
type actionResult struct {
	// Unchanged says why the action had no effect.
	Unchanged string `json:"unchanged,omitempty"`
	// Moved has the actors that a move has given to another node.
	Moved []string `json:"moved,omitempty"`
}

// act does what is not a handler's: "restart" saves a virtual actor and lets it leave memory,
// "move" gives it to another node, "block" keeps a player out, "drain" stops a node gracefully.
func (c *console) act(r *http.Request) (any, error) {
	var body struct {
		Do   string `json:"do"`
		Ref  string `json:"ref"`
		Node string `json:"node"`
		Why  string `json:"why"`
	}
	if err := admin.ReadJSON(r, maxBody, &body); err != nil {
		return nil, err
	}
	node := typed.Trim(body.Node)
	act := admin.Act{Right: admin.Operate, Do: body.Do, Detail: node, Why: body.Why}
	var result actionResult
	var do func(ctx context.Context) error
	switch body.Do {
	case "restart":
		do = func(ctx context.Context) error { return c.desk.Ask(ctx, act.Ref, askLeave, nil, new(any)) }
	case "move":
		do = func(ctx context.Context) (err error) {
			result, err = c.move(ctx, r, act, node)
			return err
		}
	case "block":
		if c.cfg.Block == nil {
			return nil, fmt.Errorf("%w: blocking is not configured: set console.Config.Block", troupe.ErrBadArguments)
		}
		act.Right = admin.Change
		do = func(ctx context.Context) error { return c.cfg.Block(ctx, act.Ref, body.Why) }
	case "drain":
		do = func(ctx context.Context) error { return c.desk.AskNode(ctx, node, askDrain, nil, new(any)) }
	default:
		return nil, fmt.Errorf("%w: unknown action %q: want restart, move, block or drain", troupe.ErrBadArguments, body.Do)
	}
	var err error
	switch needsNode := body.Do == "move" || body.Do == "drain"; {
	case needsNode && node == "":
		err = fmt.Errorf("%w: %s needs a node", troupe.ErrBadArguments, body.Do)
	case !needsNode && node != "":
		err = fmt.Errorf("%w: %s takes no node", troupe.ErrBadArguments, body.Do)
	case body.Do != "drain":
		act.Ref, err = admin.ParseRef(body.Ref)
	case body.Ref != "":
		err = fmt.Errorf("%w: drain takes no actor", troupe.ErrBadArguments)
	}
	if err != nil {
		return nil, err
	}
	if body.Do == "block" {
		act.Support = c.isPlayer(act.Ref)
	}
	err = c.do(r, act, func(ctx context.Context) (string, error) {
		result.Unchanged = c.whyUnchanged(ctx, act, node)
		err := do(ctx)
		return cmp.Or(result.Unchanged, strings.Join(result.Moved, ", ")), err
	})
	return result, err
}

// whyUnchanged returns why a block or a drain will have no effect, or "".
func (c *console) whyUnchanged(ctx context.Context, act admin.Act, node string) string {
	switch act.Do {
	case "block":
		if c.cfg.blockIsBan && c.cfg.directory.IsBlocked(ctx, act.Ref) {
			return "the player is already blocked"
		}
	case "drain":
		if slices.ContainsFunc(c.node.Members(), func(m troupe.Member) bool { return m.Name == node && m.Draining }) {
			return node + " is already stopping"
		}
	}
	return ""
}
