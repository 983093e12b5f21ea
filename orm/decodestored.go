// SPDX-License-Identifier: MIT

package orm

import (
	"fmt"
	"reflect"
	"unsafe"
)

// Decode returns a stored document as Doc.Load would: data is what a database
// holds, version the one of the type that wrote it. An older one goes through the
// upgrades, which is what it is for: tests of upgrades with documents that were
// recorded when they were new. The result may share memory with data. It does not
// block.
//
// Unlike Load, it refuses a member that T has no field for, so that such a test
// finds a field that was renamed or removed without an upgrade.
//
// Errors: ErrNewer, ErrUpgrade, ErrData, and what Open would report about typ.
func Decode[T any](typ *Type, version int, data []byte) (T, error) {
	var doc, none T
	if typ.err != nil {
		return none, typ.err
	}
	if want := reflect.TypeFor[T](); typ.goType != want {
		return none, fmt.Errorf("%w: %q is the type of %v, not of %v", ErrConfig, typ.name, typ.goType, want)
	}
	if err := typ.decodeStrictly(version, data, unsafe.Pointer(&doc)); err != nil {
		return none, err
	}
	return doc, nil
}
