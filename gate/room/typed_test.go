// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/docfield"
)

// The console and "troupe edit" address the documents by these names.
func TestDocumentsOfARoomKeepTheirNames(t *testing.T) {
	var names []string
	for _, f := range docfield.Of(reflect.TypeFor[untagged]()) {
		assert.False(t, f.Indirect(), f.Name)
		names = append(names, f.Name)
	}
	assert.Equal(t, []string{"Doc", "record", "listing", "place"}, names)
}

func TestPlainRulesCopyEachRule(t *testing.T) {
	isTyped := map[string]bool{"Open": true, "Join": true, "Result": true}
	for f := range reflect.TypeFor[Rules[int, int]]().Fields() {
		if isTyped[f.Name] {
			continue
		}
		var rules Rules[int, int]
		switch v := reflect.ValueOf(&rules).Elem().FieldByIndex(f.Index); v.Kind() {
		case reflect.Func:
			v.Set(reflect.MakeFunc(f.Type, nil))
		case reflect.Slice:
			v.Set(reflect.MakeSlice(f.Type, 1, 1))
		case reflect.Bool:
			v.SetBool(true)
		default:
			v.SetInt(1)
		}
		copied := reflect.ValueOf(rules.plain()).FieldByName(f.Name)
		assert.True(t, copied.IsValid() && !copied.IsZero(), f.Name)
	}
}

// Before Start, the pointers of a core are nil.
func TestMethodsDoNotPanicBeforeStart(t *testing.T) {
	ofActor := reflect.TypeFor[*troupe.Actor]()
	for _, actor := range []any{new(Room[struct{}, int, int]), new(Player[struct{}, int, int])} {
		for method, fn := range reflect.ValueOf(actor).Methods() {
			if _, isPromoted := ofActor.MethodByName(method.Name); isPromoted {
				continue
			}
			var args []reflect.Value
			for parameter := range fn.Type().Ins() {
				arg := reflect.Zero(parameter)
				if parameter == reflect.TypeFor[context.Context]() {
					arg = reflect.ValueOf(t.Context())
				}
				args = append(args, arg)
			}
			assert.NotPanics(t, func() { fn.Call(args) }, "%T.%s", actor, method.Name)
		}
	}
}
