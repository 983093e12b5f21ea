// SPDX-License-Identifier: MIT

// Package web holds the sources of the pages that other packages embed; games do not import it. It has
// no Go code. It is a separate module so that users do not download the sources with the library.
// See README.md.
package web
