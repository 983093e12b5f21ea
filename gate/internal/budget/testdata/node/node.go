// SPDX-License-Identifier: MIT

package node

import "github.com/troupe-go/troupe"

func Name(n *troupe.Node) string { return n.Name() }
