// SPDX-License-Identifier: MIT

package cards

import "context"

// Resize adds bytes to the state, or removes them. It receives calls and durable messages.
//
//troupe:durable
func (c *Casino) Resize(_ context.Context, bytes int) error {
	c.Doc.Data.Ballast = make([]byte, len(c.Doc.Data.Ballast)+bytes)
	return nil
}
