// SPDX-License-Identifier: MIT

package editor

import (
	"context"
	"errors"

	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/server"
)

var errNoCharts = errors.New(`the part "charts" is not that of package flow`)

// Part returns the server part "editor", which serves the editor at /admin/charts/. It needs the
// part "charts"; see flow.Part.
func Part() server.Part {
	return server.Part{Name: "editor", Needs: []string{"charts"}, Setup: func(_ context.Context, s *server.Server) error {
		charts, ok := server.Shared[*flow.Charts](s)
		if !ok {
			return errNoCharts
		}
		s.Admin().Mount("charts", Handler(s.Node(), charts))
		if s.AdminURL() != "" {
			s.Announce("Chart editor", s.AdminURL()+"/admin/charts/")
		}
		return nil
	}}
}
