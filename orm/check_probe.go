// SPDX-License-Identifier: MIT

// Probing an upgrade function: running it with other values in one field shows whether it uses that field.

package orm

import (
	"bytes"
	"hash/maphash"
	"maps"
	"math/big"
	"slices"

	"github.com/troupe-go/troupe/orm/internal/codec"
)

// variationRuns is how often an upgrade is repeated to find the parts of its result that are not deterministic,
// because of a clock, random numbers or the order of a map.
const variationRuns = 32

// dependsOn reports whether the upgrade's result changes when spans, which are subslices of data, get other
// values. A run that fails is ignored, because a function may validate a field and then drop it. If all runs fail,
// the field counts as used.
func (u upgrade) dependsOn(data, result []byte, spans [][]byte, zero []byte) bool {
	accepted := false
	// Zero comes last, because a function is most likely to fail on it.
	for _, change := range []func([]byte) []byte{nextValue, doubledValue, func([]byte) []byte { return zero }} {
		changed := replaceSpans(data, spans, change)
		if bytes.Equal(changed, data) {
			continue
		}
		other, err := u.run(changed)
		if err != nil {
			continue
		}
		if u.differs(data, result, other) {
			return true
		}
		accepted = true
	}
	return !accepted
}

// nextValue adds 1 to an integer, or a character to a string. It returns other values unchanged.
func nextValue(value []byte) []byte {
	if n, ok := new(big.Int).SetString(string(value), 10); ok {
		return n.Add(n, big.NewInt(1)).Append(nil, 10)
	}
	if value[0] == '"' {
		return slices.Concat([]byte(`"x`), value[1:])
	}
	return value
}

func doubledValue(value []byte) []byte {
	if n, ok := new(big.Float).SetString(string(value)); ok {
		return n.Add(n, n).Append(nil, 'f', -1)
	}
	return value
}

func replaceSpans(data []byte, spans [][]byte, change func([]byte) []byte) []byte {
	out, next := make([]byte, 0, len(data)), 0
	for _, span := range spans {
		start := cap(data) - cap(span)
		out = append(append(out, data[next:start]...), change(span)...)
		next = start + len(span)
	}
	return append(out, data[next:]...)
}

// differs reports whether other differs from result in a deterministic part. result is the upgrade of data.
func (u upgrade) differs(data, result, other []byte) bool {
	if bytes.Equal(result, other) {
		return false
	}
	seed := maphash.MakeSeed()
	changed, otherSums := checksums(seed, result), checksums(seed, other)
	maps.DeleteFunc(changed, func(path string, sum uint64) bool { return otherSums[path] == sum })
	for run := 0; run < variationRuns && len(changed) > 0; run++ {
		again, err := u.run(bytes.Clone(data))
		if err == nil && !bytes.Equal(again, result) {
			sums := checksums(seed, again)
			maps.DeleteFunc(changed, func(path string, sum uint64) bool { return sums[path] != sum })
		}
	}
	return len(changed) > 0
}

// checksums returns a checksum for each path of a document. It ignores the order of list elements.
func checksums(seed maphash.Seed, data []byte) map[string]uint64 {
	sums := make(map[string]uint64)
	var add func(path string, value []byte)
	add = func(path string, value []byte) {
		parts := codec.Split(value)
		if len(parts) == 0 {
			sums[path] += maphash.Bytes(seed, value)
		}
		for _, part := range parts {
			sums[path]++
			add(path+"."+part.Name, part.Value)
		}
	}
	add("", data)
	return sums
}
