// SPDX-License-Identifier: MIT

// Package identitytest tests internal/identity with whole nodes. In that package's own folder, these
// tests would make the go command compile a second copy of everything that imports it.
package identitytest
