// SPDX-License-Identifier: MIT

package table

import (
	"encoding"
	"encoding/json"
	"io/fs"
	"reflect"
	"strconv"
	"sync"
	"time"

	"github.com/troupe-go/troupe/table/report"
)

// Client is like [Load], but returns the columns with the tag client, and their types. The command
// troupe tables export generates TypeScript and C# from the result.
func Client[T any](files fs.FS) (*report.Client, error) {
	v, err := loadFS[T](files)
	if err != nil {
		return nil, err
	}
	c := new(report.Client)
	_, c.JSON = v.clientJSON()
	for _, t := range v.schema.tables {
		if t.row.client {
			c.Tables = append(c.Tables, report.Field{Name: t.goName, Type: "object", List: t.key != nil, Fields: clientFields(t.row)})
		}
	}
	return c, nil
}

// clientData is built on first use.
type clientData struct {
	once sync.Once
	json []byte
}

func (v *version[T]) clientJSON() (id string, data []byte) {
	v.client.once.Do(func() {
		b := appendString([]byte(`{"version":`), v.id())
		for _, t := range v.schema.tables {
			if !t.row.client {
				continue
			}
			b = append(appendString(append(b, ','), t.goName), ':')
			rows := t.in(v.value())
			if t.key == nil {
				b = appendValue(b, t.row, rows.row(0))
				continue
			}
			b = append(b, '[')
			for i := range rows.Len() {
				if i > 0 {
					b = append(b, ',')
				}
				b = appendValue(b, t.row, rows.row(i))
			}
			b = append(b, ']')
		}
		v.client.json = append(b, '}')
	})
	return v.id(), v.client.json
}

func clientFields(parent *field) (fields []report.Field) {
	for _, f := range parent.fields {
		if f.client {
			fields = append(fields, report.Field{Name: f.goName, Type: clientType(f), List: f.list, Fields: clientFields(f)})
		}
	}
	return fields
}

// clientType returns the report.Field.Type of a field, or "" if it has no form in JSON.
func clientType(f *field) string {
	switch k := f.elem.Kind(); {
	case f.kind == kindStruct:
		return "object"
	case f.kind == kindTime:
		return "time"
	case f.kind == kindDuration:
		return "duration"
	case f.asString, k == reflect.String, f.marshalsText():
		return "string"
	case k == reflect.Int, k == reflect.Uint:
		return k.String() + "64"
	case k >= reflect.Bool && k <= reflect.Float64 && k != reflect.Uintptr:
		return k.String()
	}
	return ""
}

func (f *field) marshalsText() bool {
	return f.kind == kindCustom && reflect.PointerTo(f.elem).Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

// exactInClients reports whether a JavaScript number can hold a value.
func exactInClients(f *field, v reflect.Value) bool {
	const limit = 1 << 53
	switch {
	case f.asString:
	case f.kind == kindInt:
		return v.Int() > -limit && v.Int() < limit
	case f.kind == kindUint:
		return v.Uint() < limit
	}
	return true
}

func appendValue(b []byte, f *field, v reflect.Value) []byte {
	switch {
	case f.kind == kindStruct:
		return appendObject(b, f, v)
	case f.kind == kindDuration:
		return strconv.AppendFloat(b, float64(v.Int())/float64(time.Millisecond), 'f', -1, 64)
	case f.kind == kindTime, f.marshalsText():
		return appendString(b, format(v))
	case f.asString, v.Kind() == reflect.String:
		return appendString(b, formatPlain(v))
	}
	return append(b, formatPlain(v)...)
}

func appendObject(b []byte, parent *field, object reflect.Value) []byte {
	separator := byte('{')
	for _, f := range parent.fields {
		if !f.client {
			continue
		}
		b = append(append(append(b, separator, '"'), f.goName...), '"', ':')
		separator = ','
		v := object.FieldByIndex(f.index)
		if !f.list {
			b = appendValue(b, f, v)
			continue
		}
		b = append(b, '[')
		for i := range v.Len() {
			if i > 0 {
				b = append(b, ',')
			}
			b = appendValue(b, f, v.Index(i))
		}
		b = append(b, ']')
	}
	return append(b, '}')
}

func appendString(b []byte, text string) []byte {
	quoted, _ := json.Marshal(text) // a string cannot fail
	return append(b, quoted...)
}
