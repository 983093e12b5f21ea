// SPDX-License-Identifier: MIT

package server

import "context"

// Adopt runs the command "adopt -yes" in this process, so that it can use Config.Store.
func Adopt(ctx context.Context, cfg Config) error {
	return cfg.withStopped(ctx, func(s *Server) error {
		p, err := planAdopt(ctx, s, false)
		if err == nil {
			_, err = p.apply(ctx)
		}
		return err
	})
}
