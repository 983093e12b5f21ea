// SPDX-License-Identifier: MIT

package mongo

import (
	"context"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// Part returns the server part "mongodb". The server uses it if its database (-db) is a URL such
// as "mongodb://host:27017/game" or "mongodb+srv://host/game".
func Part(opts Options) server.Part {
	return server.StorePart("mongodb", func(_ context.Context, url string) (orm.Store, error) {
		return Open(url, opts)
	}, "mongodb+srv")
}
