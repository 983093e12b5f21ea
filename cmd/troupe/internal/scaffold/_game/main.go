// SPDX-License-Identifier: MIT

// Command mygame is a game server. README.md describes its files.
package main

import (
	"embed"
	"io/fs"
	"log"
	"net/http"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

//go:generate go tool troupe gen -ts page/game.ts -go bots/game.go
//go:generate go tool esbuild page/game.ts --outfile=page/game.js --log-level=warning

//go:embed page
var files embed.FS

func main() {
	page, err := fs.Sub(files, "page")
	if err != nil {
		log.Fatal(err)
	}
	cfg := assembly()
	cfg.Parts = append(cfg.Parts, server.Route("GET /", http.FileServerFS(page)))
	server.Main(cfg)
}

// assembly returns the game's server. The tests run it too.
func assembly() server.Config {
	return server.Config{
		Name:      "mygame",
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player")},
		Documents: []*orm.Type{orm.Document[PlayerData]("player")},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{Authenticate: login}), // serves /login and /gate
			console.Part(console.Config{}),
		},
	}
}
