// SPDX-License-Identifier: MIT

package troupe

import (
	"reflect"
	"sync"
)

// InheritedMethod is a handler that an actor inherits from a package of the library. That package has
// the Method, and the game supplies only its number. The Method is created at its first use, so a
// package variable of this type is ready before any initializer of the game runs.
//
// Used by generated code; applications do not need it.
type InheritedMethod struct {
	Number int32
	// New returns a new Method with that number.
	New func(number int32) AnyMethod

	once   sync.Once
	method AnyMethod
}

// Method returns the result of New, which it calls once.
//
// Used by generated code; applications do not need it.
func (m *InheritedMethod) Method() AnyMethod {
	m.once.Do(func() { m.method = m.New(m.Number) })
	return m.method
}

// Info implements AnyMethod.
//
// Used by generated code; applications do not need it.
func (m *InheritedMethod) Info() *MethodInfo { return m.Method().Info() }

// ArgsType implements AnyMethod.
//
// Used by generated code; applications do not need it.
func (m *InheritedMethod) ArgsType() reflect.Type { return m.Method().ArgsType() }

// ReplyType implements AnyMethod.
//
// Used by generated code; applications do not need it.
func (m *InheritedMethod) ReplyType() reflect.Type { return m.Method().ReplyType() }

func (m *InheritedMethod) untyped() erased { return m.Method().untyped() }
