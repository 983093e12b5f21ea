// SPDX-License-Identifier: MIT

// Package terminal lets commands show their progress to a person, but not in a log file.
package terminal

import (
	"io"
	"os"
)

// Is reports whether out is a terminal.
func Is(out io.Writer) bool {
	f, ok := out.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	null, _ := os.Stat(os.DevNull) // also a character device
	return err == nil && info.Mode()&os.ModeCharDevice != 0 && !os.SameFile(info, null)
}
