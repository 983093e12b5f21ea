// SPDX-License-Identifier: MIT

package server

import (
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/server"
)

func Main() { server.Main(server.Config{Parts: []server.Part{gate.Part(gate.PartConfig{})}}) }
