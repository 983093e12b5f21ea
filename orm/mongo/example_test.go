// SPDX-License-Identifier: MIT

package mongo_test

import (
	"flag"
	"fmt"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mongo"
	"github.com/troupe-go/troupe/server"
)

// PlayerData is a document. Its actor needs no change for another database.
type PlayerData struct{ Gold int64 }

// The server stores its documents in MongoDB. This example needs a database server.
func Example() {
	server.Main(server.Config{
		Documents: []*orm.Type{orm.Document[PlayerData]("player")},
		Parts:     []server.Part{mongo.Part(mongo.Options{})},
		Database:  "mongodb://localhost:27017/game", // or the flag -db
	})
}

// The part adds its URLs to the flag -db. Without that flag, the same program uses the embedded store.
func ExamplePart() {
	cfg := server.Config{Parts: []server.Part{mongo.Part(mongo.Options{})}}
	flags := flag.NewFlagSet("mygame", flag.ContinueOnError)
	cfg.RegisterFlags(flags) // server.Main does this

	_, usage := flag.UnquoteUsage(flags.Lookup("db"))
	fmt.Println(usage)
	// Output: database: a file, mongodb://... (default: a file in -data)
}
