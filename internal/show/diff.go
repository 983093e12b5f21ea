// SPDX-License-Identifier: MIT

package show

import (
	"bytes"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// Change is a value that differs between two results of JSON. Before and After are JSON, cut to
// maxChanged bytes. They are empty where the value is absent.
type Change struct {
	Path   string `troupe:"1" json:"path"`
	Before string `troupe:"2" json:"before"`
	After  string `troupe:"3" json:"after"`
}

const maxChanged = 300

// Diff returns the first limit changes between two results of JSON. If there are more, a last
// change with the path "…" counts them.
func Diff(before, after json.RawMessage, limit int) []Change {
	d := differ{limit: limit}
	d.value("", parse(before), parse(after))
	if d.more > 0 {
		d.changes = append(d.changes, Change{Path: "…", After: strconv.Itoa(d.more) + " more"})
	}
	return d.changes
}

// absent stands for a member or an element that one side does not have.
type absent struct{}

func parse(data json.RawMessage) (v any) {
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	if d.Decode(&v) != nil {
		return absent{}
	}
	return v
}

type differ struct {
	changes     []Change
	limit, more int
}

func (d *differ) value(path string, before, after any) {
	wasObject, _ := before.(map[string]any)
	isObject, _ := after.(map[string]any)
	wasList, _ := before.([]any)
	isList, _ := after.([]any)
	switch {
	case wasObject != nil && isObject != nil:
		d.object(path, wasObject, isObject)
	case wasList != nil && isList != nil:
		d.list(path, wasList, isList)
	case reflect.DeepEqual(before, after):
	case len(d.changes) == d.limit:
		d.more++
	default:
		d.changes = append(d.changes, Change{strings.TrimPrefix(path, "."), brief(before), brief(after)})
	}
}

func (d *differ) object(path string, before, after map[string]any) {
	for name := range before {
		if _, ok := after[name]; !ok {
			after[name] = absent{}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(after)) {
		was, ok := before[name]
		if !ok {
			was = absent{}
		}
		d.value(path+"."+name, was, after[name])
	}
}

// list ignores the equal elements at the end, so that one insertion or removal is one change.
func (d *differ) list(path string, before, after []any) {
	for len(before) > 0 && len(after) > 0 && reflect.DeepEqual(before[len(before)-1], after[len(after)-1]) {
		before, after = before[:len(before)-1], after[:len(after)-1]
	}
	at := func(list []any, i int) any {
		if i < len(list) {
			return list[i]
		}
		return absent{}
	}
	for i := range max(len(before), len(after)) {
		d.value(path+"["+strconv.Itoa(i)+"]", at(before, i), at(after, i))
	}
}

func brief(v any) string {
	if _, none := v.(absent); none {
		return ""
	}
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(v) // it was decoded from JSON
	text := strings.TrimSuffix(b.String(), "\n")
	if len(text) > maxChanged {
		return strings.ToValidUTF8(text[:maxChanged], "") + "…"
	}
	return text
}
