// SPDX-License-Identifier: MIT

package orm

import (
	"fmt"
	"reflect"
	"unsafe"
)

// Decode decodes a stored document as Doc.Load would. data is the stored JSON, and version is the
// version of the type that wrote it. An older document passes through the upgrades, so use Decode
// to test upgrades with documents recorded from earlier releases. The result may share memory with
// data. Decode does not block.
//
// Unlike Load, Decode refuses a member that T has no field for, so such a test detects a field that
// was renamed or removed without an upgrade.
//
// It fails with ErrNewer, ErrUpgrade, ErrData, or the error that Open would report for typ.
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
