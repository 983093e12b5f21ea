// SPDX-License-Identifier: MIT

package console

import (
	"context"
	"embed"
	"io/fs"
	"net/http"
	"slices"

	"github.com/troupe-go/troupe/server"
)

//go:embed voters
var votersPage embed.FS

// mountVoters adds the page for the server's commands "voters" and "upgrade" in a cluster. It runs
// after all Setup phases, so that a game's own page with this name stays.
func mountVoters(_ context.Context, s *server.Server) error {
	const name = "voters"
	if s.Config().Node.Cluster == nil || slices.Contains(s.Admin().Pages(), name) {
		return nil
	}
	files, err := fs.Sub(votersPage, name)
	if err == nil {
		s.Admin().Mount(name, http.FileServerFS(files))
	}
	return err
}
