// SPDX-License-Identifier: MIT

// Poker has the commands of the frozen package poker, such as copy-database.
package main

import (
	poker "github.com/troupe-go/troupe/chaos/compat/3ea76194"
	"github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

func main() {
	const prefix = "compat_"
	cfg := poker.Assembly()
	cfg.Parts = append(cfg.Parts, postgres.Part(postgres.Options{Prefix: prefix}), mysql.Part(mysql.Options{Prefix: prefix}))
	server.Main(cfg)
}
