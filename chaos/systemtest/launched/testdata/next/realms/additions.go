// SPDX-License-Identifier: MIT

package realms

import "context"

var compensation = int64(1000)

// Suffixes returns what the merges have added to the player's name.
func (p *Player) Suffixes(context.Context) (string, error) { return p.Doc.Data.Name, nil }
