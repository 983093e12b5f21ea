// SPDX-License-Identifier: MIT

// The lock files of releases that did not record protobuf messages.

package lock

import (
	"bytes"
	"maps"
	"slices"

	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

// AddsOnlyProtobuf reports whether the lock file existing differs from f only in protobuf enums, and in events and
// payloads whose protobuf messages it does not record.
func (f *File) AddsOnlyProtobuf(existing []byte) (bool, error) {
	old, invalid := Parse(FileName, existing)
	isFromRelease := invalid == nil && !old.hasProtobuf() && f.hasProtobuf()
	if !isFromRelease {
		return false, nil
	}
	earlier, err := f.Clone()
	if err != nil {
		return false, err
	}
	for name, e := range f.Events {
		if old.Events[name] != nil && eventHasProtobuf(e) {
			earlier.Events[name] = old.Events[name]
		}
	}
	for name, shapes := range f.Payloads {
		if hasProtobuf(shapes) {
			earlier.Payloads[name] = old.Payloads[name]
		}
	}
	for key, e := range f.Constants {
		if e.isProto {
			earlier.Constants[key] = old.Constants[key]
		}
	}
	maps.DeleteFunc(earlier.Constants, func(_ string, e *Enum) bool { return e == nil })
	for _, format := range []func() ([]byte, error){earlier.Bytes, earlier.BytesWithoutLists, earlier.EarlierBytes} {
		content, err := format()
		if err != nil || bytes.Equal(content, existing) {
			return err == nil, err
		}
	}
	return false, nil
}

func (f *File) hasProtobuf() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(f.Events)), eventHasProtobuf) ||
		slices.ContainsFunc(slices.Collect(maps.Values(f.Payloads)), hasProtobuf)
}

func eventHasProtobuf(e *stored.Event) bool { return hasProtobuf(e.Published) || hasProtobuf(e.Read) }

func hasProtobuf(shapes []*stored.Shape) bool {
	return slices.ContainsFunc(shapes, func(s *stored.Shape) bool { return len(s.Messages) > 0 })
}
