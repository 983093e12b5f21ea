// SPDX-License-Identifier: MIT

package editor

import (
	"github.com/troupe-go/troupe/flow"
)

// palette is what charts may call, as the page has it.
type palette struct {
	Funcs  []function          `json:"funcs"`
	Events []event             `json:"events"`
	Lists  map[string][]choice `json:"lists"`
}

type function struct {
	Self   string   `json:"self"`
	Name   string   `json:"name"`
	Was    []string `json:"was,omitempty"`
	Title  string   `json:"title"`
	Help   string   `json:"help"`
	Params []param  `json:"params"`
	Kind   string   `json:"kind"` // ask, do or get
	Type   string   `json:"type"` // of what a get gives
}

type event struct {
	Name   string  `json:"name"`
	Title  string  `json:"title"`
	Help   string  `json:"help"`
	Fields []param `json:"fields"`
}

type param struct {
	Name    string   `json:"name"`
	Type    string   `json:"type"`
	Help    string   `json:"help"`
	Default string   `json:"default"`
	Min     string   `json:"min"`
	Max     string   `json:"max"`
	List    string   `json:"list"` // its choices are in palette.Lists
	Choices []choice `json:"choices"`
}

type choice struct {
	Value string `json:"value"`
	Name  string `json:"name"`
	Help  string `json:"help"`
}

// types are the names that the page has for a flow.Type.
var types = map[flow.Type]string{flow.Bool: "bool", flow.Int: "int", flow.Float: "number", flow.String: "text", flow.Duration: "time"}

func (e *editor) palette() palette {
	all, lists := e.charts.Palettes()
	p := palette{Funcs: []function{}, Events: []event{}, Lists: map[string][]choice{}}
	for name, l := range lists {
		p.Lists[name] = choices(l)
	}
	for _, one := range all {
		for i := range one.Funcs {
			f := &one.Funcs[i]
			kind := "do"
			switch {
			case f.Ask != nil:
				kind = "ask"
			case f.Get != nil:
				kind = "get"
			}
			p.Funcs = append(p.Funcs, function{f.Self, f.Name, f.Was, f.Title, f.Help, params(f.Params), kind, types[f.Result]})
		}
		for _, e := range one.Events {
			p.Events = append(p.Events, event{e.Name, e.Title, e.Help, params(e.Fields)})
		}
	}
	return p
}

func params(list []flow.Param) []param {
	all := make([]param, len(list))
	for i, p := range list {
		all[i] = param{p.Name, types[p.Type], p.Help, p.Default, p.Min, p.Max, p.List, choices(p.Choices)}
	}
	return all
}

func choices(list []flow.Choice) []choice {
	all := make([]choice, len(list))
	for i, c := range list {
		all[i] = choice(c)
	}
	return all
}
