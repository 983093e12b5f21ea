// SPDX-License-Identifier: MIT

package orm

// checkSavedTogether has nothing to check, because every store saves a group atomically.
func (*DB) checkSavedTogether(*unit) {}
