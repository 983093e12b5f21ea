// SPDX-License-Identifier: MIT

package editor

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/flow"
)

// question is what the desks of other nodes are asked by.
const question = "charts"

// query is a question about runs.
type query struct {
	Chart string     // all its runs, or
	Run   string     // one of them: what it did since the cut After
	Hold  *flow.Hold // hold it
	After int
}

// answer makes this node answer for the runs in its process.
func (e *editor) answer() {
	e.desk.Answer(question, func(_ context.Context, q admin.Question) (any, error) {
		var of query
		if err := q.Read(&of); err != nil {
			return nil, err
		}
		switch {
		case of.Run != "" && of.Hold != nil:
			return struct{}{}, e.charts.Control(of.Chart, of.Run, *of.Hold)
		case of.Run != "":
			return e.charts.Watch(of.Chart, of.Run, of.After)
		case of.Chart != "":
			census, err := e.charts.Census(of.Chart)
			if errors.Is(err, flow.ErrNoChart) { // of another build
				return flow.Census{}, nil
			}
			return census, err
		}
		return e.charts.Runs(q.Ref), nil
	})
}

// sight is a flow.Sight. Names are for those who may read.
type sight struct {
	Run     string   `json:"run"`
	Node    string   `json:"node"`
	Chart   string   `json:"chart"`
	Version string   `json:"version"`
	Of      string   `json:"of"`
	Name    string   `json:"name"`
	In      []string `json:"in"`
	Held    bool     `json:"held"`
}

func sightOf(node string, s flow.Sight) sight {
	one := sight{Run: s.Run, Node: node, Chart: s.Chart, Version: s.Version, Name: s.Name, In: list(s.In), Held: s.Held}
	if !s.Of.IsZero() {
		one.Of = s.Of.String()
	}
	return one
}

// census adds up what the nodes have counted.
func (e *editor) census(r *http.Request) (any, error) {
	answers, err := e.desk.AskAll(r.Context(), question, query{Chart: r.URL.Query().Get("chart")})
	if err != nil {
		return nil, err
	}
	_, denied := e.desk.Check(r, admin.Act{Right: admin.Read})
	sum := struct {
		Runs    int            `json:"runs"`
		Held    int            `json:"held"`
		In      map[string]int `json:"in"`
		Reached []string       `json:"reached"`
		Some    []sight        `json:"some"`
		Silent  []string       `json:"silent"`
	}{In: map[string]int{}, Reached: []string{}, Some: []sight{}, Silent: list(admin.Silent(answers))}
	counted, reached := map[uint64]bool{}, map[string]bool{}
	for _, a := range answers {
		var c flow.Census
		if a.Read(&c) != nil || counted[c.Charts] { // nodes of one process have the same runs
			continue
		}
		counted[c.Charts] = c.Charts != 0
		sum.Runs += c.Runs
		sum.Held += c.Held
		for box, n := range c.In {
			sum.In[box] += n
		}
		for _, box := range c.Reached {
			if !reached[box] {
				reached[box] = true
				sum.Reached = append(sum.Reached, box)
			}
		}
		for _, s := range c.Some {
			if denied == nil && len(sum.Some) < maxShown {
				sum.Some = append(sum.Some, sightOf(a.Node, s))
			}
		}
	}
	return sum, nil
}

// maxShown bounds the list of runs.
const maxShown = 100

// serveWatch answers with the runs of ?actor=player/42, or with what ?run= of ?chart= on ?node=, or
// in the state of ?actor=, did since ?after=.
func (e *editor) serveWatch(w http.ResponseWriter, r *http.Request) {
	v, err := e.watch(r)
	reply(w, v, err)
}

// ask asks the node where an actor is, or another one.
func (e *editor) ask(ctx context.Context, ref troupe.Ref, node string, of query, answer any) error {
	if ref.IsZero() {
		return e.desk.AskNode(ctx, node, question, of, answer)
	}
	return e.desk.Ask(ctx, ref, question, of, answer)
}

// hold stops a run that is watched, or lets it go on: on desks with Dev only, since it gives no reason.
func (e *editor) hold(r *http.Request) (any, error) {
	var q struct {
		Chart, Run, Node, Actor string
		flow.Hold
	}
	if err := read(r, &q); err != nil {
		return nil, err
	}
	var ref troupe.Ref
	var err error
	if q.Actor != "" {
		if ref, err = admin.ParseRef(q.Actor); err != nil {
			return nil, err
		}
	}
	act := admin.Act{Right: admin.Operate, Do: "hold run", Ref: ref, Detail: q.Chart} // without Dev it would need a reason
	return struct{}{}, e.desk.Do(r, act, func(ctx context.Context) (string, error) {
		return "done", e.ask(ctx, ref, q.Node, query{Chart: q.Chart, Run: q.Run, Hold: &q.Hold}, new(struct{}))
	})
}

func (e *editor) watch(r *http.Request) (any, error) {
	q := r.URL.Query()
	var ref troupe.Ref
	var err error
	if of := q.Get("actor"); of != "" {
		if ref, err = admin.ParseRef(of); err != nil {
			return nil, err
		}
	}
	if _, err = e.desk.Check(r, admin.Act{Right: admin.Read, Ref: ref}); err != nil {
		return nil, err
	}
	after, err := strconv.Atoi(q.Get("after"))
	if err != nil && q.Has("after") {
		return nil, fmt.Errorf("%w: after: want a number", troupe.ErrBadArguments)
	}
	of := query{Chart: q.Get("chart"), Run: q.Get("run"), After: after}
	ask := func(answer any) error { return e.ask(r.Context(), ref, q.Get("node"), of, answer) }
	if of.Run == "" {
		of.Chart = "" // with a chart, the node would respond with a census
		var sights []flow.Sight
		if err := ask(&sights); err != nil {
			return nil, err
		}
		all := make([]sight, len(sights))
		for i, s := range sights {
			all[i] = sightOf("", s)
		}
		return all, nil
	}
	var film flow.Film
	if err := ask(&film); err != nil {
		return nil, err
	}
	type cut struct {
		Number int    `json:"number"`
		At     int64  `json:"at"` // ms since 1970
		Box    string `json:"box"`
		Status string `json:"status"`
	}
	cuts := make([]cut, len(film.Cuts))
	for i, c := range film.Cuts {
		cuts[i] = cut{c.Number, c.At.UnixMilli(), c.Box, c.Status.String()}
	}
	type told struct {
		Number int    `json:"number"`
		Box    string `json:"box"`
		Name   string `json:"name"`
		Asked  bool   `json:"asked"`
		Value  string `json:"value"`
	}
	news := make([]told, len(film.Told))
	for i, t := range film.Told {
		news[i] = told(t)
	}
	return map[string]any{
		"here": film.Here, "is": sightOf(q.Get("node"), film.Sight), "cuts": cuts, "told": news,
		"hold": map[string]any{"paused": film.Hold.Paused, "at": film.Hold.At},
	}, nil
}
