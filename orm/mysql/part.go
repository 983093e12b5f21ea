// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"strings"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// Part returns the server part "mysql". The server uses it if its database (-db) is "mysql://"
// followed by a DSN of Open: "mysql://user:password@tcp(host:3306)/database".
func Part(opts Options) server.Part {
	return server.StorePart("mysql", func(_ context.Context, url string) (orm.Store, error) {
		return Open(strings.TrimPrefix(url, "mysql://"), opts)
	})
}
