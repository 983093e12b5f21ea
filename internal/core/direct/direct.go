// SPDX-License-Identifier: MIT

// Package direct calls the handlers that reflection found without reflection.
package direct

import (
	"context"
	"reflect"
	"unsafe"
)

// Call calls a handler without reflection. self points to the actor's
// struct, args and reply to the argument and result structs of its method.
type Call func(ctx context.Context, self, args, reply unsafe.Pointer) error

// Shape is what matters of a type for passing it to a function: all types of one
// shape have the same underlying type but for the sign of numbers and for what
// pointers and slices lead to. Go's calling conventions, in registers as on the
// stack, look at nothing else, and neither does the garbage collector in the
// frame of a function that is about to call another.
//
// So a func(*Player, context.Context, ItemID) (int32, error) can be called as a
// func(unsafe.Pointer, context.Context, uint64) (uint32, error). That holds for
// these shapes, which are one value each. Structs, arrays and interfaces go
// through reflect.Value.Call.
type Shape uint8

const (
	none    Shape = iota // no value
	oneByte              // bool and numbers of 8 bits
	bits32               // integers of 32 bits
	bits64               // integers of 64 bits
	float                // float64
	String
	Pointer // pointers, maps, channels and functions
	Slice
	other // none of these
)

func ShapeOf(t reflect.Type) Shape {
	switch t.Kind() {
	case reflect.Bool, reflect.Int8, reflect.Uint8:
		return oneByte
	case reflect.Int32, reflect.Uint32:
		return bits32
	case reflect.Int64, reflect.Uint64:
		return bits64
	case reflect.Int, reflect.Uint, reflect.Uintptr:
		if t.Size() == 4 {
			return bits32
		}
		return bits64
	case reflect.Float64:
		return float
	case reflect.String:
		return String
	case reflect.Pointer, reflect.Map, reflect.Chan, reflect.Func:
		return Pointer
	case reflect.Slice:
		return Slice
	}
	return other
}

// For returns how to call fn, a method of a pointer type with the parameters
// and results of a handler, without reflection. It is nil for signatures that are
// not worth a function of their own in every program: more than two arguments, two
// of which one is a byte, a float or a slice, more than one result, other shapes.
func For(fn reflect.Value) Call {
	t := fn.Type()
	if t.In(0).Kind() != reflect.Pointer || t.NumIn() > 4 || t.NumOut() > 2 {
		return nil
	}
	variable := reflect.New(t) // of the type of fn
	variable.Elem().Set(fn)
	f, out := variable.UnsafePointer(), none
	if t.NumOut() == 2 {
		out = ShapeOf(t.Out(0))
	}
	switch t.NumIn() {
	case 2:
		return direct0(f, out)
	case 3:
		return direct1(f, ShapeOf(t.In(2)), out)
	}
	return direct2(f, ShapeOf(t.In(2)), ShapeOf(t.In(3)), out)
}

func direct0(f unsafe.Pointer, out Shape) Call {
	switch out {
	case none:
		call := *(*func(unsafe.Pointer, context.Context) error)(f)
		return func(ctx context.Context, self, _, _ unsafe.Pointer) error { return call(self, ctx) }
	case oneByte:
		return call0[uint8](f)
	case bits32:
		return call0[uint32](f)
	case bits64:
		return call0[uint64](f)
	case float:
		return call0[float64](f)
	case String:
		return call0[string](f)
	case Pointer:
		return call0[unsafe.Pointer](f)
	case Slice:
		return call0[[]byte](f)
	}
	return nil
}

func call0[R any](f unsafe.Pointer) Call {
	call := *(*func(unsafe.Pointer, context.Context) (R, error))(f)
	return func(ctx context.Context, self, _, reply unsafe.Pointer) (err error) {
		*(*R)(reply), err = call(self, ctx)
		return err
	}
}

func direct1(f unsafe.Pointer, in, out Shape) Call {
	switch in {
	case oneByte:
		return result1[uint8](f, out)
	case bits32:
		return result1[uint32](f, out)
	case bits64:
		return result1[uint64](f, out)
	case float:
		return result1[float64](f, out)
	case String:
		return result1[string](f, out)
	case Pointer:
		return result1[unsafe.Pointer](f, out)
	case Slice:
		return result1[[]byte](f, out)
	}
	return nil
}

func result1[A any](f unsafe.Pointer, out Shape) Call {
	switch out {
	case none:
		call := *(*func(unsafe.Pointer, context.Context, A) error)(f)
		return func(ctx context.Context, self, args, _ unsafe.Pointer) error {
			return call(self, ctx, *(*A)(args))
		}
	case oneByte:
		return call1[A, uint8](f)
	case bits32:
		return call1[A, uint32](f)
	case bits64:
		return call1[A, uint64](f)
	case float:
		return call1[A, float64](f)
	case String:
		return call1[A, string](f)
	case Pointer:
		return call1[A, unsafe.Pointer](f)
	case Slice:
		return call1[A, []byte](f)
	}
	return nil
}

func call1[A, R any](f unsafe.Pointer) Call {
	call := *(*func(unsafe.Pointer, context.Context, A) (R, error))(f)
	return func(ctx context.Context, self, args, reply unsafe.Pointer) (err error) {
		*(*R)(reply), err = call(self, ctx, *(*A)(args))
		return err
	}
}

func direct2(f unsafe.Pointer, first, second, out Shape) Call {
	switch first {
	case bits32:
		return second2[uint32](f, second, out)
	case bits64:
		return second2[uint64](f, second, out)
	case String:
		return second2[string](f, second, out)
	}
	return nil
}

func second2[A any](f unsafe.Pointer, in, out Shape) Call {
	switch in {
	case bits32:
		return result2[A, uint32](f, out)
	case bits64:
		return result2[A, uint64](f, out)
	case String:
		return result2[A, string](f, out)
	}
	return nil
}

// two is the argument struct of a handler with two arguments.
type two[A, B any] struct {
	a A
	b B
}

func result2[A, B any](f unsafe.Pointer, out Shape) Call {
	switch out {
	case none:
		call := *(*func(unsafe.Pointer, context.Context, A, B) error)(f)
		return func(ctx context.Context, self, args, _ unsafe.Pointer) error {
			p := (*two[A, B])(args)
			return call(self, ctx, p.a, p.b)
		}
	case oneByte:
		return call2[A, B, uint8](f)
	case bits32:
		return call2[A, B, uint32](f)
	case bits64:
		return call2[A, B, uint64](f)
	case String:
		return call2[A, B, string](f)
	}
	return nil
}

func call2[A, B, R any](f unsafe.Pointer) Call {
	call := *(*func(unsafe.Pointer, context.Context, A, B) (R, error))(f)
	return func(ctx context.Context, self, args, reply unsafe.Pointer) (err error) {
		p := (*two[A, B])(args)
		*(*R)(reply), err = call(self, ctx, p.a, p.b)
		return err
	}
}
