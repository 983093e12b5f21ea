// SPDX-License-Identifier: MIT

//go:build !linux

package mq

import "testing"

// smallDisk needs Linux.
func smallDisk(t *testing.T) string {
	t.Skip("there is no small volume")
	return ""
}
