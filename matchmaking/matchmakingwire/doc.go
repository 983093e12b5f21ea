// SPDX-License-Identifier: MIT

// Package matchmakingwire has the codecs of the structs of package matchmaking, for the code from
// "troupe gen"; games do not import it.
package matchmakingwire
