// SPDX-License-Identifier: MIT

// Package live replaces functions of the running program. Package hotfix decides what and when;
// nobody else should need this one.
//
// The code comes from a plugin, which has functions of its own and shares all data with the
// program. The first five bytes of an old function become a jump to the new one, while other
// threads run it, without stopping anybody:
//
//  1. The first byte becomes a trap. Who calls the function from now on is sent on to the new
//     code by a signal handler: right at once, some microseconds slower.
//  2. A profile of all goroutines shows who stands in the bytes behind it. Nobody can come there
//     any more, so once nobody is there, that stays so.
//  3. The other four bytes are written, then the first one: the trap is a jump.
//
// Rules, whose numbers the code has:
//
//   - HF1: what decides is one byte, and between two steps every processor core takes notice.
//   - HF2: bytes behind a trap change only when a profile taken after it has nobody there. If a
//     function begins with a look at its stack, "there" is up to the end of that. Otherwise it
//     calls nobody, but may jump back to its first bytes: then it is the whole function. Who does
//     jump back ends in new code, with what the loop has made of the arguments.
//   - HF3: each function has one active version, and its copies in the program and in all fixes
//     lead there: closures that an older fix has made follow, too.
//   - HF6: a jump leads to code by way of an address nearby, never to a closure, which the garbage
//     collector would free. A trap leads straight to the new code: on the way between, the
//     runtime could not stop a goroutine.
//   - HF7: while messages wait, nothing gives up its processor: system calls are raw, and names
//     are looked up before.
//
// All of it is one for the process, as its code is.
package live

import "errors"

// ErrUnsupported: this program cannot change its code: it runs on another system than Linux on
// amd64, or was built without cgo.
var ErrUnsupported = errors.New("hotfix: only programs for linux/amd64 that are built with cgo can change their code")

// MaxLoaded is how many fixes a process takes: each stays in memory until it ends.
const MaxLoaded = 16
