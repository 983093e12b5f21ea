// SPDX-License-Identifier: MIT

// Package roomwire has the handlers that games inherit from package room, and the codecs of its structs.
// The code from "troupe gen" calls it. Games do not use it directly.
package roomwire
