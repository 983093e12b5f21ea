// SPDX-License-Identifier: MIT

// Package matchmakingwire has the codecs of the structs of package matchmaking.
// The code from "troupe gen" calls it. Games do not use it directly.
package matchmakingwire
