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
	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/show"
)

// Actor describes one actor. It is the response to GET api/actor/player/42. With ?whole=1,
// documents are truncated only at 576 KiB in total.
type Actor struct {
	// Active reports whether the actor is in memory on a node. If it is not, the details are
	// empty, and the documents are those in the database.
	Active bool   `json:"active"`
	Actor  string `json:"ref"` // player/42
	troupe.ActorInfo
	// Wait is the current mailbox latency in nanoseconds, or -1 if the measurement timed out.
	Wait time.Duration `json:"wait"`
	// Faults are the recent warnings and errors of the actor's node that name the actor.
	Faults []Fault `json:"faults"`
	// Personal reports that the documents are omitted because the user may not read them.
	Personal bool `json:"personal"`
	// Stored is the result of reading an inactive actor's documents from the database: "found",
	// "missing", or "failed" with the cause in StoredError. It is empty if nothing was read.
	Stored      string `json:"stored,omitempty"`
	StoredError string `json:"storedError,omitempty"`
	// Player reports that the actor is a player; see Config.PlayerKind.
	Player bool `json:"player,omitempty"`
	// Block reports that the player can be banned with a Config.Block of the game.
	Block bool `json:"block,omitempty"`
	// Account reports that package account describes the player.
	Account bool `json:"account,omitempty"`
	// Library has the documents and fields that belong to the library and cannot be edited, such as "Doc.At".
	Library []string `json:"library,omitempty"`
	// Workers has the result of Config.Workers, or WorkersError has its error.
	Workers      []Worker `json:"workers,omitempty"`
	WorkersError string   `json:"workersError,omitempty"`
}

// Fault is a warning or an error in the log of a node. Times counts identical log lines.
type Fault struct {
	troupe.Fault
	Node  string `json:"node"`
	Times int    `json:"times"`
}

func refOf(r *http.Request) (troupe.Ref, error) { return admin.ParseRef(r.PathValue("ref")) }

func (c *console) actor(r *http.Request) (any, error) {
	ref, err := refOf(r)
	if err != nil {
		return nil, err
	}
	kind, err := c.kind(ref.Kind)
	if err != nil {
		return nil, err
	}
	right := admin.Read
	if isInternal(kind) {
		right = admin.Operate
	}
	_, denied := c.desk.Check(r, admin.Act{Right: right, Ref: ref})
	a := Actor{Actor: admin.FormatRef(ref), Documents: []troupe.Document{}, Faults: []Fault{}}
	err = c.desk.Ask(r.Context(), ref, askActor, denied == nil, &a)
	if errors.Is(err, admin.ErrNowhere) || errors.Is(err, troupe.ErrNoActor) {
		err = nil
	}
	a.Personal, a.Player = denied != nil, c.isPlayer(ref)
	a.Block = a.Player && c.cfg.Block != nil && !c.cfg.blockIsBan
	a.Account = c.cfg.directory != nil && c.cfg.directory.PlayerKind() == ref.Kind
	if a.Personal || err != nil {
		return a, err
	}
	a.Library = libraryFields(kind.Type)
	c.addWorkers(r, &a, ref)
	room := briefRoom
	if r.URL.Query().Get("whole") == "1" {
		room = wholeRoom
	}
	switch {
	case !a.Active:
		a.Documents = []troupe.Document{}
	case room == wholeRoom && slices.ContainsFunc(a.Documents, func(d troupe.Document) bool { return show.Truncated(d.Data) }):
		err = c.addWhole(r.Context(), &a, ref)
	}
	if !a.Active || a.State == "active" {
		c.addStored(r.Context(), &a, ref, docfield.Of(kind.Type), room)
	}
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
	describe := c.node.Inspect().Status
	if documents {
		describe = c.node.Inspect().Actor
	}
	begun := time.Now()
	info, err := describe(ctx, q.Ref)
	if err != nil {
		return nil, err
	}
	a := Actor{Active: info.State != "idle", Actor: admin.FormatRef(q.Ref), ActorInfo: info, Wait: -1}
	switch {
	case info.State != "active":
	case info.Queued == 0: // a probe message would keep an idle actor in memory
		a.Wait = time.Since(begun)
	default:
		waiting, cancel := context.WithTimeout(context.WithoutCancel(ctx), 150*time.Millisecond)
		defer cancel()
		if wait, err := c.node.Inspect().Wait(waiting, q.Ref); err == nil {
			a.Wait = wait
		}
	}
	name := q.Ref.String()
	faults := slices.DeleteFunc(merged(c.node), func(f Fault) bool { return f.About["actor"] != name })
	a.Faults = fitFaults(faults[:min(len(faults), 10)], actorFaultRoom)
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

// A node sends these many bytes of faults. The oldest are left out.
const (
	faultRoom      = 48 << 10
	actorFaultRoom = 16 << 10 // in addition to the actor's documents
)

func (c *console) answerFaults(context.Context, admin.Question) (any, error) {
	return fitFaults(merged(c.node), faultRoom), nil
}

// asTyped converts the result of Ref.String to the spelling that the console accepts.
func asTyped(actor string) string {
	if ref, err := troupe.ParseRef(actor); err == nil {
		return admin.FormatRef(ref)
	}
	return actor
}

// fitFaults returns as many faults as fit into room bytes of JSON.
func fitFaults(faults []Fault, room int) []Fault {
	out := []Fault{}
	for _, f := range faults {
		about := make(map[string]string, len(f.About)) // f's own belongs to the node
		for k, v := range f.About {
			about[k] = strings.ToValidUTF8(v[:min(len(v), 4<<10)], "")
		}
		delete(about, errorlog.HasOwnFinding.Key)
		if actor, ok := about["actor"]; ok {
			about["actor"] = asTyped(actor)
		}
		f.About = about
		encoded, _ := json.Marshal(f) // texts, numbers and a time
		if room -= len(encoded) + 1; room < 0 {
			break
		}
		out = append(out, f)
	}
	return out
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
	var stack string
	act := admin.Act{Right: admin.Operate, Do: "stack", Ref: ref, Why: diagnosisReason(r)}
	err = c.desk.Do(r, act, func(ctx context.Context) (string, error) { return "", c.desk.Ask(ctx, ref, askStack, nil, &stack) })
	return struct {
		Stack string `json:"stack"`
	}{stack}, err
}

// field serves one value of a document, for an edit: GET api/field/player/42?field=Bag[2].
func (c *console) field(r *http.Request) (any, error) {
	ref, err := refOf(r)
	if err != nil {
		return nil, err
	}
	if _, err := c.desk.Check(r, admin.Act{Right: admin.Read, Ref: ref}); err != nil {
		return nil, err
	}
	if _, err := c.gameKind(ref.Kind); err != nil {
		return nil, err
	}
	ask := c.desk.Ask
	if _, denied := c.desk.Check(r, admin.Act{Right: admin.Change, Do: "edit", Ref: ref}); denied == nil {
		ask = c.askActivated
	}
	var value json.RawMessage
	err = ask(r.Context(), ref, askField, r.URL.Query().Get("field"), &value)
	return value, err
}

func (c *console) answerField(ctx context.Context, q admin.Question) (any, error) {
	var field string
	if err := q.Read(&field); err != nil {
		return nil, err
	}
	return c.node.Inspect().Field(ctx, q.Ref, field)
}

// Method describes a handler for the call form. GET api/methods/player returns a list of them.
type Method struct {
	Name    string      `json:"name"`
	Access  string      `json:"access"`
	Args    []Parameter `json:"args"`
	Results []string    `json:"results"`
	// Support reports that the support role may call the handler.
	Support bool `json:"support,omitempty"`
	// Fields has the fields of each parameter that is a struct, by the parameter's name.
	Fields map[string][]Parameter `json:"fields,omitempty"`
}

func (c *console) methods(r *http.Request) (any, error) {
	kind, err := c.gameKind(r.PathValue("kind"))
	if err != nil {
		return nil, err
	}
	list := []Method{}
	for _, m := range kind.Methods {
		info := m.Info()
		method := Method{Name: info.Name, Access: info.Access.String(), Args: parameters(m), Results: []string{}, Support: info.Support}
		method.Fields = structFields(m)
		for result := range m.ReplyType().Fields() {
			method.Results = append(method.Results, result.Type.String())
		}
		list = append(list, method)
	}
	slices.SortFunc(list, func(a, b Method) int { return cmp.Compare(a.Name, b.Name) })
	return list, nil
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
		heard[i].From = asTyped(m.From)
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
	if _, err := c.gameKind(ref.Kind); err != nil {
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
