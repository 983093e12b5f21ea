// SPDX-License-Identifier: MIT

// The parameters of handlers, and the arguments that operators type for them.

package console

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/typed"
)

// Parameter describes a parameter of a handler.
type Parameter struct {
	Name   string `json:"name"`
	Type   string `json:"type"`
	Secret bool   `json:"secret,omitempty"` // the value is secret or contains a secret field
	// Form is what an operator enters: "integer", "number", "text", "bool", "time", "duration", "bytes",
	// "actor", "struct" or "json".
	Form string `json:"form"`
}

var refType = reflect.TypeFor[troupe.Ref]()

func formOf(t reflect.Type) string {
	if t == refType {
		return "actor"
	}
	return typed.Form(t)
}

func parameters(m troupe.AnyMethod) []Parameter {
	info, list := m.Info(), []Parameter{}
	for i := range m.ArgsType().NumField() {
		t := m.ArgsType().Field(i).Type
		p := Parameter{Name: strconv.Itoa(i + 1), Type: t.String(), Form: formOf(t)}
		if i < len(info.ArgNames) {
			p.Name = info.ArgNames[i]
		}
		p.Secret = slices.Contains(info.Secret, p.Name) || show.HasSecrets(t)
		list = append(list, p)
	}
	return list
}

// structFields returns Method.Fields.
func structFields(m troupe.AnyMethod) map[string][]Parameter {
	fields := make(map[string][]Parameter)
	for i, p := range parameters(m) {
		if p.Form != "struct" {
			continue
		}
		for _, f := range typed.Fields(dereferenced(m.ArgsType().Field(i).Type)) {
			fields[p.Name] = append(fields[p.Name], Parameter{f.Name, f.Type.String(), p.Secret, formOf(f.Type)})
		}
	}
	return fields
}

func dereferenced(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

// plainArgs replaces the actors and items in a call's arguments by their values; see plainArg.
func (c *console) plainArgs(m troupe.AnyMethod, args []string) []string {
	if m == nil || len(args) != m.ArgsType().NumField() {
		return args
	}
	plain := make([]string, len(args))
	for i, text := range args {
		t := dereferenced(m.ArgsType().Field(i).Type)
		plain[i] = c.plainArg(t, text)
		if formOf(t) == "struct" {
			plain[i] = c.plainMembers(t, text)
		}
	}
	return plain
}

// maxWords bounds the words with a slash that are examined in one argument.
const maxWords = 100

var (
	printedItem  = regexp.MustCompile(`^#([1-9]\d*)$`)
	printedActor = regexp.MustCompile(`[^\s()/]+/[^\s()]+`)
)

// plainArg converts what the console prints into a text that package typed reads. An integer can be an
// item, #7000, or a player, with or without the name: player/42. Any other text is returned unchanged.
func (c *console) plainArg(t reflect.Type, text string) string {
	if t == refType {
		if ref, err := admin.ParseRef(text); err == nil && !json.Valid([]byte(text)) {
			data, _ := json.Marshal(ref) // texts and a number
			return string(data)
		}
	}
	if formOf(t) != "integer" {
		return text
	}
	narrow := typed.Narrow(typed.Trim(text))
	if item := printedItem.FindStringSubmatch(narrow); item != nil {
		return item[1]
	}
	players := slices.DeleteFunc(printedActor.FindAllString(narrow, maxWords), func(word string) bool {
		kind, _, _ := strings.Cut(word, "/")
		return !c.isPlayer(troupe.Ref{Kind: kind})
	})
	if len(players) != 1 { // a player's name can look like another player
		return text
	}
	if ref, err := admin.ParseRef(players[0]); err == nil && ref.Name == "" {
		return strconv.FormatInt(ref.ID, 10)
	}
	return text
}

// plainMembers applies plainArg to the strings in the JSON of a struct.
func (c *console) plainMembers(t reflect.Type, text string) string {
	members, err := typed.Members([]byte(text))
	if err != nil || len(members) == 0 {
		return text
	}
	fields := typed.Fields(t)
	var list []string
	for _, m := range members {
		var value string
		i := slices.IndexFunc(fields, func(f reflect.StructField) bool { return strings.EqualFold(f.Name, m.Name) })
		if i >= 0 && json.Unmarshal(m.Value, &value) == nil {
			if plain := c.plainArg(dereferenced(fields[i].Type), value); plain != value {
				m.Value = json.RawMessage(plain)
			}
		}
		name, _ := json.Marshal(m.Name) // a string
		list = append(list, fmt.Sprintf("%s:%s", name, m.Value))
	}
	return "{" + strings.Join(list, ",") + "}"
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

// auditedArgs writes the arguments of a call without their secrets. If they do not fit the handler,
// any of them may be a secret, and the call is refused anyway.
func auditedArgs(m troupe.AnyMethod, args []string) string {
	if len(args) == 0 {
		return ""
	}
	if m == nil || len(args) != m.ArgsType().NumField() {
		return notRecorded
	}
	shown := slices.Clone(args)
	for i, p := range parameters(m) {
		value := reflect.New(m.ArgsType().Field(i).Type).Elem()
		switch {
		case typed.Text(value, args[i]) != nil:
			return notRecorded
		case slices.Contains(m.Info().Secret, p.Name):
			shown[i] = "(secret)"
		case p.Secret:
			shown[i] = string(show.Value(value, 16<<10))
		}
	}
	return strings.Join(shown, ", ")
}
