// SPDX-License-Identifier: MIT

// Package gatewire has the codecs of the structs of package gate.
// The code from "troupe gen" calls it. Games do not use it directly.
package gatewire
