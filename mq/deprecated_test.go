// SPDX-License-Identifier: MIT

package mq

import "github.com/troupe-go/troupe"

// The deprecated Raise must remain the element type of ReaderData.Raises.
var _ = ReaderData{Raises: []Raise{{To: 2, Ends: []troupe.Mark{{}}, At: 1}}}
