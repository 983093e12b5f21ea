// SPDX-License-Identifier: MIT

// Package troupewire has the codecs of the structs of package troupe.
// The code from "troupe gen" calls it. Games do not use it directly.
package troupewire
