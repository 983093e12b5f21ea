// SPDX-License-Identifier: MIT

package sqlite

import (
	"context"
	"strings"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// Part returns the server part "sqlite". The server uses it if its database (-db) is "sqlite://"
// followed by a path: "sqlite://game.db" or "sqlite:///var/lib/game.db".
func Part(opts Options) server.Part {
	return server.StorePart("sqlite", func(_ context.Context, url string) (orm.Store, error) {
		return Open(strings.TrimPrefix(url, "sqlite://"), opts)
	})
}
