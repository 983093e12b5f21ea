// SPDX-License-Identifier: MIT

// Package web holds no Go: here are the sources of the pages that other packages embed. It is
// a module so that nobody downloads them with the library. See README.md.
package web
