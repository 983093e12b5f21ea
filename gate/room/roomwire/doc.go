// SPDX-License-Identifier: MIT

// Package roomwire has the inherited handlers and the codecs of package room, for the code from
// "troupe gen"; games do not import it.
package roomwire
