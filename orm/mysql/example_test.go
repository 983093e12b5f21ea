// SPDX-License-Identifier: MIT

package mysql_test

import (
	"flag"
	"fmt"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/server"
)

// PlayerData is a document. Its actor needs no change for another database.
type PlayerData struct{ Gold int64 }

// The server stores its documents in MySQL or MariaDB. This example needs a database server.
func Example() {
	server.Main(server.Config{
		Documents: []*orm.Type{orm.Document[PlayerData]("player")},
		Parts:     []server.Part{mysql.Part(mysql.Options{})},
		Database:  "mysql://game@localhost:3306/game", // or the flag -db
	})
}

// The part adds its URLs to the flag -db. Without that flag, the same program uses the embedded store.
func ExamplePart() {
	cfg := server.Config{Parts: []server.Part{mysql.Part(mysql.Options{})}}
	flags := flag.NewFlagSet("mygame", flag.ContinueOnError)
	cfg.RegisterFlags(flags) // server.Main does this

	_, usage := flag.UnquoteUsage(flags.Lookup("db"))
	fmt.Println(usage)
	// Output: database: a file, mysql://... (default: a file in -data)
}
