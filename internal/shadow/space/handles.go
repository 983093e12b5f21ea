// SPDX-License-Identifier: MIT

package space

// A handleSet is a bit set of handles.
type handleSet []uint64

// grow makes room for all handles up to last.
func (s *handleSet) grow(last int) {
	if missing := last/64 + 1 - len(*s); missing > 0 {
		*s = append(*s, make([]uint64, missing)...)
	}
}

func (s handleSet) has(handle int32) bool { return s[handle>>6]&(1<<(handle&63)) != 0 }

func (s handleSet) add(handle int32) { s[handle>>6] |= 1 << (handle & 63) }

func (s handleSet) remove(handle int32) { s[handle>>6] &^= 1 << (handle & 63) }
