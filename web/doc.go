// SPDX-License-Identifier: MIT

// Package web contains no Go code. It holds the sources of the pages that other packages embed.
// It is a separate module so that users do not download them with the library. See README.md.
package web
