// SPDX-License-Identifier: MIT

package game

import "github.com/troupe-go/troupe"

// ErrBadName reaches the client with its code and text.
var ErrBadName = &troupe.UserError{Code: 2, Text: "a name has 1 to 16 characters, and begins with a letter or a digit"}
