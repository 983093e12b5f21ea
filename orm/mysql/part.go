// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"errors"
	"fmt"
	neturl "net/url"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/troupe-go/troupe/orm"
	assembly "github.com/troupe-go/troupe/server"
)

// probeTimeout bounds the first connection of a server.
const probeTimeout = 15 * time.Second

// Part returns the server part "mysql". The server uses it if its database (-db) is a URL such as
// "mysql://user:password@host:3306/database". Any DSN of Open may follow "mysql://".
func Part(opts Options) assembly.Part {
	return assembly.StorePart("mysql", func(ctx context.Context, url string) (orm.Store, error) {
		dsn := dsnOf(url)
		if err := probe(ctx, dsn); err != nil {
			return nil, fmt.Errorf("orm/mysql: %w", err)
		}
		return Open(dsn, opts)
	})
}

// dsnOf removes the scheme of a URL, and puts a plain host into the driver's form tcp(host). With
// a plain host, it also decodes the percent-encoded user and password, which the driver does not.
func dsnOf(url string) string {
	dsn := strings.TrimPrefix(url, "mysql://")
	end := strings.LastIndex(dsn, "/")
	if end < 0 {
		return dsn
	}
	begin := strings.LastIndex(dsn[:end], "@") + 1
	if host := dsn[begin:end]; host != "" && host != "tcp" && host != "unix" && !strings.HasSuffix(host, ")") {
		user, err := neturl.PathUnescape(dsn[:begin])
		if err != nil { // a plain percent sign
			user = dsn[:begin]
		}
		return user + "tcp(" + host + ")" + dsn[end:]
	}
	return dsn
}

// probe connects once. Migrate has no time limit, because an index may take long, so it would wait
// forever for a server that accepts connections but does not respond.
func probe(ctx context.Context, dsn string) error {
	cfg, err := configOf(dsn)
	if err != nil {
		return err
	}
	c, err := mysql.NewConnector(cfg)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	db := pool(c, 1)
	return errors.Join(db.PingContext(ctx), db.Close())
}
