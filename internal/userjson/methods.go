// SPDX-License-Identifier: MIT

// Since Go 1.27, encoding/json prefers MarshalJSONTo, AppendText and UnmarshalJSONFrom to the older methods, even if
// a struct only inherits them and declares an older method. This package then calls the older method.

package userjson

import (
	"encoding"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"reflect"
	"slices"

	"github.com/troupe-go/troupe/internal/promoted"
)

// methods lists interfaces of one method, in the order in which encoding/json prefers them.
type methods []reflect.Type

var (
	textMarshalers = methods{reflect.TypeFor[encoding.TextAppender](), reflect.TypeFor[encoding.TextMarshaler]()}
	marshalers     = append(methods{reflect.TypeFor[jsonv2.MarshalerTo](), reflect.TypeFor[json.Marshaler]()}, textMarshalers...)
	unmarshalers   = methods{reflect.TypeFor[jsonv2.UnmarshalerFrom](), reflect.TypeFor[json.Unmarshaler](), reflect.TypeFor[encoding.TextUnmarshaler]()}
)

func isNewer(method string) bool {
	return method == "MarshalJSONTo" || method == "AppendText" || method == "UnmarshalJSONFrom"
}

func (all methods) older() methods {
	return slices.DeleteFunc(slices.Clone(all), func(m reflect.Type) bool { return isNewer(m.Method(0).Name) })
}

// first returns the name of the method of *t that encoding/json calls, or "".
func (all methods) first(t reflect.Type) string {
	i := slices.IndexFunc(all, reflect.PointerTo(t).Implements)
	if i < 0 {
		return ""
	}
	return all[i].Method(0).Name
}

// hasPointerReceiver reports whether t lacks the method of *t that encoding/json calls.
func (all methods) hasPointerReceiver(t reflect.Type) bool {
	i := slices.IndexFunc(all, reflect.PointerTo(t).Implements)
	return i >= 0 && !t.Implements(all[i])
}

// of returns the name of the method of *t that defines its form, or "".
func (all methods) of(t reflect.Type) string {
	if older := all.older().first(t); older != "" && all.inheritsNewer(t) {
		return older
	}
	return all.first(t)
}

// inheritsNewer reports whether encoding/json calls a newer method that t has from an embedded field.
func (all methods) inheritsNewer(t reflect.Type) bool {
	method := all.first(t)
	return isNewer(method) && isPromoted(t, method)
}

func isPromoted(t reflect.Type, method string) bool {
	_, ok := promoted.From(t, method)
	return ok
}

// declaresMethod reports whether t has its own method for either direction, which then defines the format.
func declaresMethod(t reflect.Type) bool {
	return slices.ContainsFunc([]string{marshalers.of(t), unmarshalers.of(t)}, func(method string) bool {
		return method != "" && !isPromoted(t, method)
	})
}

// hidesMarshalText reports whether encoding/json ignores the MarshalText that t declares.
func hidesMarshalText(t reflect.Type) bool {
	return textMarshalers.inheritsNewer(t) && promoted.Declares(t, "MarshalText")
}

// HasUnmarshaler reports whether *t has a method with which encoding/json reads it.
func HasUnmarshaler(t reflect.Type) bool {
	return slices.ContainsFunc(unmarshalers, reflect.PointerTo(t).Implements)
}

// HasMarshaler reports whether *t has a method with which encoding/json writes it. A newer method does not count if
// t only inherits it.
func HasMarshaler(t reflect.Type) bool {
	method := marshalers.of(t)
	return method != "" && (!isNewer(method) || !isPromoted(t, method))
}

// textOf calls MarshalText, or else AppendText. v has one of them.
func textOf(v reflect.Value) ([]byte, error) {
	if m, ok := reflect.TypeAssert[encoding.TextMarshaler](v); ok {
		return m.MarshalText()
	}
	return v.Interface().(encoding.TextAppender).AppendText(nil)
}

func hasText(t reflect.Type) bool { return slices.ContainsFunc(textMarshalers, t.Implements) }
