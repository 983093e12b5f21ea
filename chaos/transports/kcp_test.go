// SPDX-License-Identifier: MIT

package transports

import (
	"context"

	"github.com/xtaci/kcp-go/v5"

	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/server"
)

func kcpPart(addr string) server.Part {
	start := func(_ context.Context, s *server.Server) error {
		l, err := kcp.Listen(addr)
		if err != nil {
			return err
		}
		s.Announce("KCP", l.Addr().String())
		g, _ := server.Shared[*gate.Gate](s)
		return g.AttachListener(l, dialog)
	}
	return server.Part{Name: "kcp", Needs: []string{"gate"}, Start: start}
}
