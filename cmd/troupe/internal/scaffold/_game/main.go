// SPDX-License-Identifier: MIT

// Command mygame is a game server. README.md describes its files.
package main

import (
	"embed"
	"io/fs"
	"log"
	"net/http"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/cmd/troupe/internal/scaffold/_game/game"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

//go:generate go tool troupe gen -ts page/game.ts -go bots/game.go ./game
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
	server.Main(server.WithEnvironment(cfg)) // reads PORT, DATABASE_URL, PUBLIC_URL, ALLOWED_ORIGINS and ADMIN_TOKEN
}

// assembly returns the game's server. The tests run it too.
func assembly() server.Config {
	cfg := server.Config{
		Name:      "mygame",
		Kinds:     game.Kinds(),
		Documents: game.Documents(),
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}), // serves /login and /gate
			account.Part(account.Config{
				SendConfirm: sendConfirm, SendReset: sendReset, SendNotice: sendNotice,
			}),
			account.MailPart(), // reads SMTP_ADDR; see README.md
			console.Part(console.Config{}),
			postgres.Part(postgres.Options{}), // opens postgres:// in DATABASE_URL or -db
		},
	}
	// Append further parts to cfg.Parts here.
	return cfg
}
