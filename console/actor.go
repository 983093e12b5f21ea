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
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/show"
)

// Actor is what the console knows of one actor: GET api/actor/player/42.
type Actor struct {
	// Active: it is in memory on a node. Otherwise the rest is empty, and a call activates it.
	Active bool   `json:"active"`
	Actor  string `json:"ref"` // player/42
	troupe.ActorInfo
	// Wait is what a message waits now, in nanoseconds; -1: it did not get its turn in time.
	Wait time.Duration `json:"wait"`
	// Faults are the last warnings and errors of its node that name it.
	Faults []Fault `json:"faults"`
	// Personal: the documents are left out, because the user may not read them.
	Personal bool `json:"personal"`
}

// Fault is a line of the log of a node, or several that say the same.
type Fault struct {
	troupe.Fault
	Node  string `json:"node"`
	Times int    `json:"times"`
}

func refOf(r *http.Request) (troupe.Ref, error) { return troupe.ParseRef(r.PathValue("ref")) }

func (c *console) actor(r *http.Request) (any, error) {
	ref, err := refOf(r)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(c.node.Kinds(), func(k troupe.KindInfo) bool { return k.Name == ref.Kind }) {
		return nil, fmt.Errorf("%w: %q", troupe.ErrUnknownKind, ref.Kind)
	}
	_, denied := c.desk.Check(r, admin.Act{Right: admin.Read, Ref: ref})
	a := Actor{Actor: ref.String(), ActorInfo: troupe.ActorInfo{Documents: []troupe.Document{}}, Faults: []Fault{}}
	err = c.desk.Ask(r.Context(), ref, askActor, denied == nil, &a)
	if errors.Is(err, admin.ErrNowhere) || errors.Is(err, troupe.ErrNoActor) {
		err = nil
	}
	a.Personal = denied != nil
	return a, err
}

// answerActor describes an actor of this node. The question says whether its documents are
// wanted.
func (c *console) answerActor(ctx context.Context, q admin.Question) (any, error) {
	var documents bool
	if err := q.Read(&documents); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, 150*time.Millisecond) // each, of the 400 that there are
	defer cancel()
	info, err := c.node.Inspect().Actor(ctx, q.Ref)
	if err != nil {
		return nil, err
	}
	name := q.Ref.String()
	a := Actor{Active: info.State != "idle", Actor: name, ActorInfo: info, Wait: -1, Faults: []Fault{}}
	if !documents {
		a.Documents = []troupe.Document{}
	}
	if info.State == "active" {
		waiting, cancel := context.WithTimeout(context.WithoutCancel(ctx), 150*time.Millisecond)
		defer cancel()
		if wait, err := c.node.Inspect().Wait(waiting, q.Ref); err == nil {
			a.Wait = wait
		}
	}
	for _, f := range merged(c.node) {
		if f.About["actor"] == name && len(a.Faults) < 10 {
			a.Faults = append(a.Faults, f)
		}
	}
	return a, nil
}

// merged returns the faults of a node, the newest first, those that say the same once.
func merged(node *troupe.Node) []Fault {
	var out []Fault
	at := make(map[string]int)
	for _, f := range node.Inspect().Faults() {
		key := f.Text + "\x00" + f.About["actor"] + "\x00" + f.About["method"] + "\x00" + f.About["err"] + f.About["panic"]
		if i, ok := at[key]; ok {
			out[i].Times++
			continue
		}
		at[key] = len(out)
		out = append(out, Fault{f, node.Name(), 1})
	}
	return out
}

// faultRoom is how many bytes of faults a node sends: the oldest are left out.
const faultRoom = 48 << 10

func (c *console) answerFaults(context.Context, admin.Question) (any, error) {
	out, room := []Fault{}, faultRoom
	for _, f := range merged(c.node) {
		size := 200 + len(f.Text)
		about := make(map[string]string, len(f.About)) // f's own belongs to the node
		for k, v := range f.About {
			about[k] = strings.ToValidUTF8(v[:min(len(v), 4<<10)], "")
			size += len(k) + 6*len(about[k])/5
		}
		f.About = about
		if room -= size; room < 0 {
			break
		}
		out = append(out, f)
	}
	return out, nil
}

func (c *console) faults(r *http.Request) (any, error) {
	answers, err := c.desk.AskAll(r.Context(), askFaults, nil)
	if err != nil {
		return nil, err
	}
	all := struct {
		Silent []Silence `json:"silent"`
		Faults []Fault   `json:"faults"`
	}{silences(answers), []Fault{}}
	for _, a := range answers {
		var faults []Fault
		if a.Err == nil && a.Read(&faults) == nil {
			all.Faults = append(all.Faults, faults...)
		}
	}
	slices.SortStableFunc(all.Faults, func(a, b Fault) int { return b.At.Compare(a.At) })
	all.Faults = all.Faults[:min(len(all.Faults), 100)]
	return all, nil
}

// stack serves the stack of an actor that runs. It stops all goroutines of its node for a
// moment, so it is an act.
func (c *console) stack(r *http.Request) (any, error) {
	ref, err := refOf(r)
	if err != nil {
		return nil, err
	}
	if _, err := c.desk.Check(r, admin.Act{Right: admin.Operate, Do: "stack", Ref: ref}); err != nil {
		return nil, err
	}
	var stack string
	err = c.desk.Ask(r.Context(), ref, askStack, nil, &stack)
	return struct {
		Stack string `json:"stack"`
	}{stack}, err
}

// Method is a handler as the form for a call wants it: GET api/methods/player.
type Method struct {
	Name    string      `json:"name"`
	Access  string      `json:"access"`
	Args    []Parameter `json:"args"`
	Results []string    `json:"results"`
}

// Parameter is one of a handler.
type Parameter struct {
	Name   string `json:"name"`
	Type   string `json:"type"`
	Secret bool   `json:"secret,omitempty"`
}

func (c *console) methods(r *http.Request) (any, error) {
	name := r.PathValue("kind")
	for _, k := range c.node.Kinds() {
		if k.Name != name {
			continue
		}
		list := []Method{}
		for _, m := range k.Methods {
			info := m.Info()
			method := Method{Name: info.Name, Access: info.Access.String(), Args: []Parameter{}, Results: []string{}}
			for i := range m.ArgsType().NumField() {
				p := Parameter{Name: fmt.Sprintf("%d", i+1), Type: m.ArgsType().Field(i).Type.String()}
				if i < len(info.ArgNames) {
					p.Name = info.ArgNames[i]
					p.Secret = slices.Contains(info.Secret, p.Name)
				}
				method.Args = append(method.Args, p)
			}
			for i := range m.ReplyType().NumField() {
				method.Results = append(method.Results, m.ReplyType().Field(i).Type.String())
			}
			list = append(list, method)
		}
		slices.SortFunc(list, func(a, b Method) int { return cmp.Compare(a.Name, b.Name) })
		return list, nil
	}
	return nil, fmt.Errorf("%w: %q", troupe.ErrUnknownKind, name)
}

// heardRoom is how many bytes of messages a node sends: the oldest are left out.
const heardRoom = 48 << 10

// answerHeard returns the messages of an actor of this node since one of them, and listens on.
func (c *console) answerHeard(ctx context.Context, q admin.Question) (any, error) {
	var after uint64
	if err := q.Read(&after); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond) // of the 400 that there are
	defer cancel()
	heard, err := c.node.Inspect().Messages(ctx, q.Ref, after)
	room := heardRoom
	for i, m := range slices.Backward(heard) {
		room -= 200 + len(m.Result) + 6*len(m.Error)/5
		for _, a := range m.Args {
			room -= 30 + len(a.Name) + len(a.Value)
		}
		if room < 0 {
			heard = heard[i+1:]
			break
		}
	}
	return heard, err
}

// messages serves what an actor has handled since ?after=, the number of a message.
func (c *console) messages(r *http.Request) (any, error) {
	ref, err := refOf(r)
	if err != nil {
		return nil, err
	}
	if _, err := c.desk.Check(r, admin.Act{Right: admin.Read, Do: "listen", Ref: ref}); err != nil {
		return nil, err
	}
	after := uint64(0)
	if text := r.URL.Query().Get("after"); text != "" {
		if after, err = strconv.ParseUint(text, 10, 64); err != nil {
			return nil, fmt.Errorf("%w: after=%s: want the number of a message", troupe.ErrBadArguments, text)
		}
	}
	heard := []troupe.Message{}
	err = c.desk.Ask(r.Context(), ref, askHeard, after, &heard)
	return heard, err
}

// callPatience is how long somebody waits for the answer of a handler.
const callPatience = 10 * time.Second

// call calls a handler with arguments as somebody has typed them.
func (c *console) call(r *http.Request) (any, error) {
	var body struct {
		Ref    string   `json:"ref"`
		Method string   `json:"method"`
		Args   []string `json:"args"`
		Why    string   `json:"why"`
	}
	if err := read(r, &body); err != nil {
		return nil, err
	}
	ref, err := troupe.ParseRef(body.Ref)
	if err != nil {
		return nil, err
	}
	args := make([]any, len(body.Args))
	for i, a := range body.Args {
		args[i] = troupe.Text(a)
	}
	var result any
	act := admin.Act{Right: admin.Change, Do: "call", Ref: ref, Method: body.Method, Detail: c.detail(ref.Kind, body.Method, body.Args), Why: body.Why}
	err = c.desk.Do(r, act, func(ctx context.Context) (string, error) {
		ctx, cancel := context.WithTimeout(ctx, callPatience)
		defer cancel()
		err := c.node.Call(ctx, ref, body.Method, &result, args...)
		return string(show.JSON(result, 1<<10)), err
	})
	var failed *troupe.CallError
	if errors.As(err, &failed) {
		err = failed.Err // whoever reads it has just said what he calls
	}
	if info := c.method(ref.Kind, body.Method); info != nil && errors.Is(err, troupe.ErrBadArguments) {
		err = &misfit{err, info.ArgNames}
	}
	if err != nil {
		return nil, err
	}
	return map[string]any{"result": show.JSON(result, 256<<10)}, nil
}

// edit is a field of a document with the value that somebody saw, and the one that he wants.
type edit struct {
	Ref   string          `json:"ref"`
	Field string          `json:"field"`
	Old   json.RawMessage `json:"old"`
	New   string          `json:"new"`
	Why   string          `json:"why"`
}

func (c *console) edit(r *http.Request) (any, error) {
	var e edit
	if err := read(r, &e); err != nil {
		return nil, err
	}
	ref, err := troupe.ParseRef(e.Ref)
	if err != nil {
		return nil, err
	}
	act := admin.Act{Right: admin.Change, Do: "edit", Ref: ref, Detail: fmt.Sprintf("%s: %s to %s", e.Field, e.Old, e.New), Why: e.Why}
	err = c.desk.Do(r, act, func(ctx context.Context) (string, error) {
		ctx, cancel := context.WithTimeout(ctx, callPatience)
		defer cancel()
		return "", c.desk.Ask(ctx, ref, askEdit, e, new(any))
	})
	return struct{}{}, err
}

// method returns what is known of a handler, nil if there is none.
func (c *console) method(kind, name string) *troupe.MethodInfo {
	for _, k := range c.node.Kinds() {
		for _, m := range k.Methods {
			if info := m.Info(); k.Name == kind && info.Name == name {
				return info
			}
		}
	}
	return nil
}

// misfit is an error about arguments, which it calls by their names.
type misfit struct {
	error
	names []string
}

func (m *misfit) Error() string {
	text := m.error.Error()
	for i, name := range m.names {
		text = strings.Replace(text, fmt.Sprintf("argument %d:", i+1), name+":", 1)
	}
	return text
}

func (m *misfit) Unwrap() error { return m.error }

// detail writes the arguments of a call for the audit, without those that are secret.
func (c *console) detail(kind, method string, args []string) string {
	args = slices.Clone(args)
	if info := c.method(kind, method); info != nil {
		for i := range args {
			if i < len(info.ArgNames) && slices.Contains(info.Secret, info.ArgNames[i]) {
				args[i] = "(secret)"
			}
		}
	}
	return strings.Join(args, ", ")
}

// act does what is not a handler's: "restart" saves a virtual actor and lets it leave memory,
// "move" gives it to another node, "block" keeps a player out, "drain" stops a node in good order.
func (c *console) act(r *http.Request) (any, error) {
	var body struct {
		Do   string `json:"do"`
		Ref  string `json:"ref"`
		Node string `json:"node"`
		Why  string `json:"why"`
	}
	if err := read(r, &body); err != nil {
		return nil, err
	}
	act := admin.Act{Right: admin.Operate, Do: body.Do, Detail: body.Node, Why: body.Why}
	var err error
	if body.Do != "drain" {
		if act.Ref, err = troupe.ParseRef(body.Ref); err != nil {
			return nil, err
		}
	}
	var do func(ctx context.Context) error
	switch body.Do {
	case "restart":
		do = func(ctx context.Context) error { return c.desk.Ask(ctx, act.Ref, askLeave, nil, new(any)) }
	case "move":
		do = func(ctx context.Context) error { return c.desk.Ask(ctx, act.Ref, askMove, body.Node, new(any)) }
	case "block":
		if c.cfg.Block == nil {
			return nil, fmt.Errorf("%w: the game blocks nobody: set console.Config.Block", troupe.ErrBadArguments)
		}
		act.Right = admin.Change
		do = func(ctx context.Context) error { return c.cfg.Block(ctx, act.Ref, body.Why) }
	case "drain":
		do = func(ctx context.Context) error { return c.desk.AskNode(ctx, body.Node, askDrain, nil, new(any)) }
	default:
		return nil, fmt.Errorf("%w: %q: known are restart, move, block and drain", troupe.ErrBadArguments, body.Do)
	}
	err = c.desk.Do(r, act, func(ctx context.Context) (string, error) {
		ctx, cancel := context.WithTimeout(ctx, callPatience)
		defer cancel()
		return "", do(ctx)
	})
	return struct{}{}, err
}
