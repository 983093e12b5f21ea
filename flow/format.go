// SPDX-License-Identifier: MIT

package flow

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
)

// Format returns the canonical form of a chart, which the editor writes and [Parse] reads back
// unchanged. The form suits git diffs and merges: keys have a fixed order, a box without children
// takes one line, and commas precede boxes, so that adding a box changes no other line.
func Format(s *Source) []byte {
	w := &writer{}
	w.WriteString("{\n  ")
	w.key("chart", s.Chart)
	if s.Self != "" {
		w.WriteString(", ")
		w.key("self", s.Self)
	}
	if s.Note != "" {
		w.WriteString(", ")
		w.key("note", s.Note)
	}
	for _, list := range [...]struct {
		key    string
		values []Named
	}{{"vars", s.Vars}, {"moved", s.Moved}} {
		if len(list.values) > 0 {
			w.WriteString(",\n  \"" + list.key + "\": ")
			w.named(list.values)
		}
	}
	w.WriteString(",\n  \"root\": ")
	w.box(s.Root, 2)
	w.WriteString("\n}\n")
	return w.Bytes()
}

type writer struct{ bytes.Buffer }

func (w *writer) quoted(text string) {
	enc := json.NewEncoder(&w.Buffer)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(text) // a string always encodes, into memory
	w.Truncate(w.Len() - 1)
}

func (w *writer) key(name, text string) {
	w.WriteString("\"" + name + "\": ")
	w.quoted(text)
}

func (w *writer) named(list []Named) {
	w.WriteByte('{')
	for i, n := range list {
		if i > 0 {
			w.WriteString(", ")
		}
		w.quoted(n.Name)
		w.WriteString(": ")
		w.arg(n.Arg)
	}
	w.WriteByte('}')
}

func (w *writer) arg(a Arg) {
	switch {
	case a.Get != "":
		w.WriteByte('{')
		w.key("get", a.Get)
		w.WriteByte('}')
	case a.Var != "":
		w.WriteByte('{')
		w.key("var", a.Var)
		w.WriteByte('}')
	case a.Number, a.Truth:
		w.WriteString(a.Text)
	default:
		w.quoted(a.Text)
	}
}

func (w *writer) asks(list []Ask) {
	w.WriteByte('[')
	for i, a := range list {
		if i > 0 {
			w.WriteString(", ")
		}
		w.WriteByte('{')
		if a.Var != "" {
			w.key("var", a.Var)
		} else {
			w.key("ask", a.Ask)
		}
		if a.Not {
			w.WriteString(`, "not": true`)
		}
		if len(a.With) > 0 {
			w.WriteString(`, "with": `)
			w.named(a.With)
		}
		for _, c := range [...]struct {
			key string
			arg *Arg
		}{{"is", a.Is}, {"above", a.Above}, {"below", a.Below}} {
			if c.arg != nil {
				w.WriteString(`, "` + c.key + `": `)
				w.arg(*c.arg)
			}
		}
		w.WriteByte('}')
	}
	w.WriteByte(']')
}

// box writes the fields in the order of boxKeys.
func (w *writer) box(b *Box, indent int) {
	w.WriteByte('{')
	w.key("id", b.ID)
	text := func(key, s string) {
		if s != "" {
			w.WriteString(", ")
			w.key(key, s)
		}
	}
	raw := func(key, s string) { w.WriteString(`, "` + key + `": ` + s) }
	text("note", b.Note)
	if b.Off {
		raw("off", "true")
	}
	if b.Weight != 0 || b.ZeroWeight {
		raw("weight", strconv.FormatFloat(b.Weight, 'g', -1, 64))
	}
	for _, list := range [...]struct {
		key  string
		asks []Ask
	}{{"if", b.If}, {"while", b.While}, {"until", b.Until}} {
		if list.key == "until" {
			text("do", b.Do)
			text("wait", b.Wait)
		}
		if list.asks != nil {
			raw(list.key, "")
			w.asks(list.asks)
		}
	}
	text("on", b.On)
	text("set", b.Set)
	if b.Fail {
		raw("fail", "true")
	}
	text("chart", b.Sub)
	if len(b.With) > 0 {
		raw("with", "")
		w.named(b.With)
	}
	if len(b.Where) > 0 {
		raw("where", "")
		w.named(b.Where)
	}
	if b.Times != 0 {
		raw("times", strconv.Itoa(b.Times))
	}
	if b.To != nil {
		raw("to", "")
		w.arg(*b.To)
	}
	if b.Add != nil {
		raw("add", "")
		w.arg(*b.Add)
	}
	text("within", b.Within)
	text("next", b.Next)
	text("else", b.Else)
	for _, list := range [...]struct {
		key   string
		boxes []*Box
	}{{"steps", b.Steps}, {"first", b.First}, {"all", b.All}, {"race", b.Race}, {"pick", b.Pick}} {
		if list.boxes == nil {
			continue
		}
		raw(list.key, "[")
		for i, child := range list.boxes {
			comma := " "
			if i > 0 {
				comma = ","
			}
			w.WriteString("\n" + strings.Repeat(" ", indent+2) + comma)
			w.box(child, indent+2)
		}
		if len(list.boxes) > 0 {
			w.WriteString("\n" + strings.Repeat(" ", indent))
		}
		w.WriteByte(']')
	}
	if b.Repeat != nil {
		raw("repeat", "")
		w.box(b.Repeat, indent)
	}
	w.WriteByte('}')
}
