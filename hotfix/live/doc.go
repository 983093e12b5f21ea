// SPDX-License-Identifier: MIT

// Package live replaces functions of the running program for package hotfix; games do not import it.
//
// The new code comes from a plugin, which has its own functions and shares all data with the
// program. The first five bytes of each old function are replaced by a jump to the new function. No
// thread is stopped, even if it is executing the function:
//
//  1. The first byte is replaced by a trap. A signal handler redirects every new call to the new
//     code. Calls are correct immediately, but take a few microseconds longer.
//  2. A profile of all goroutines shows whether any is executing the bytes after the trap. No new
//     call can reach these bytes, so once they are unused, they stay unused.
//  3. The other four bytes are written, and then the first byte, which turns the trap into a jump.
//
// The code refers to these rules by number:
//
//   - HF1: A single byte decides which code runs. All CPU cores are synchronized between steps.
//   - HF2: The bytes after a trap change only if a profile taken after the trap shows no goroutine
//     in the critical range. If the function begins with a stack check, the range extends to the
//     end of that check. Otherwise the function makes no calls but may jump back to its first
//     bytes, so the range is the whole function. A goroutine that jumps back continues in the new
//     code, with the arguments as the loop has modified them.
//   - HF3: Each function has one active version. Its copies in the program and in all fixes
//     redirect to that version, so closures created by an older fix also run it.
//   - HF6: A jump reaches the code through a nearby address. It never targets a closure, which the
//     garbage collector could free. A trap leads directly to the new code, because the runtime
//     could not stop a goroutine at the intermediate address.
//   - HF7: While messages are paused, the patching goroutine never yields its CPU: it uses raw
//     system calls, and resolves symbols in advance.
//
// The state of this package is process-wide, like the code that it changes.
package live

import "errors"

// ErrUnsupported means that this program cannot change its code: it does not run on linux/amd64,
// was built without cgo, or cannot load plugins.
var ErrUnsupported = errors.New("hotfix: only programs for linux/amd64 that are built with cgo can change their code")

// MaxLoaded is the maximum number of fixes that a process can load. Each stays in memory until the
// process ends.
const MaxLoaded = 16
