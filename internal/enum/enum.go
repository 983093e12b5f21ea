// SPDX-License-Identifier: MIT

// Package enum lists the values of enumerations.
package enum

// Below returns the constants from 0 up to end, without end.
func Below[T ~uint8](end T) []T {
	all := make([]T, end)
	for i := range all {
		all[i] = T(i)
	}
	return all
}
