// SPDX-License-Identifier: MIT

package content

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
)

// parse reads one row. Unlike json.Unmarshal, it refuses what would silently become another value:
// null, a column that is there twice, and a list of the wrong length.
func parse[T any](raw json.RawMessage) (row T, err error) {
	err = readValue(raw, reflect.ValueOf(&row).Elem(), "the row")
	return row, err
}

// readValue reads valid JSON into v. name is that of its column.
func readValue(raw json.RawMessage, v reflect.Value, name string) error {
	want := func(what string) error { return fmt.Errorf("%s is %.40s, want %s", name, raw, what) }
	switch {
	case string(raw) == "null" && v.Kind() == reflect.Slice: // as Go writes an empty list
	case string(raw) == "null":
		return want("a value")
	case v.Kind() == reflect.Struct:
		if raw[0] != '{' {
			return want("columns in { ... }")
		}
		return readColumns(raw, v)
	case v.Kind() == reflect.Slice, v.Kind() == reflect.Array:
		var list []json.RawMessage
		if json.Unmarshal(raw, &list) != nil {
			return want("a list in [ ... ]")
		}
		if v.Kind() == reflect.Slice {
			v.Set(reflect.MakeSlice(v.Type(), len(list), len(list)))
		} else if len(list) != v.Len() {
			return want(fmt.Sprintf("%d numbers with a comma between them", v.Len()))
		}
		var errs []error
		for i := range list {
			errs = append(errs, readValue(list[i], v.Index(i), name))
		}
		return errors.Join(errs...)
	case json.Unmarshal(raw, v.Addr().Interface()) == nil:
	case v.Kind() == reflect.String:
		return want("a text in quotes")
	case raw[0] == '"':
		return want("a number without quotes")
	case v.CanFloat():
		return want("a number")
	case !setWhole(raw, v):
		least, most := int64(0), uint64(1)<<v.Type().Bits()-1
		if v.CanInt() {
			least, most = -1<<(v.Type().Bits()-1), most/2
		}
		return want(fmt.Sprintf("a whole number from %d to %d", least, most))
	}
	return nil
}

// setWhole reads a whole number as a spreadsheet writes it: 12.0 or 1e3.
func setWhole(raw json.RawMessage, v reflect.Value) bool {
	var f float64
	if json.Unmarshal(raw, &f) != nil || f != math.Trunc(f) || math.Abs(f) >= 1<<53 {
		return false
	}
	return json.Unmarshal(fmt.Append(nil, int64(f)), v.Addr().Interface()) == nil
}

func readColumns(raw json.RawMessage, row reflect.Value) error {
	fields := map[string]reflect.Value{}
	for i := range row.NumField() {
		fields[row.Type().Field(i).Tag.Get("json")] = row.Field(i)
	}
	seen := map[string]bool{}
	columns := json.NewDecoder(bytes.NewReader(raw))
	_, _ = columns.Token() // raw is valid, so there are no errors
	for columns.More() {
		var value json.RawMessage
		column, _ := columns.Token()
		_ = columns.Decode(&value)
		name := strings.ToLower(fmt.Sprint(column))
		field, known := fields[name]
		switch {
		case !known:
			return fmt.Errorf("json: unknown field %q", column)
		case seen[name]:
			return fmt.Errorf("two columns %q", name)
		}
		seen[name] = true
		if err := readValue(value, field, name); err != nil {
			return err
		}
	}
	return nil
}
