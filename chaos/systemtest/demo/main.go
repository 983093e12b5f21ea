// SPDX-License-Identifier: MIT

// Demo serves the page of accounts in the console, for web/test/accounts.mjs.
package main

import (
	"context"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/chaos/systemtest/testgame"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/server"
)

func main() {
	cfg := testgame.Server(account.Config{})
	cfg.Parts = append(cfg.Parts, console.Part(console.Config{}), server.Part{Name: "demo", Start: serveBoth})
	cfg.Dev = true
	server.Main(cfg)
}

// serveBoth adds the players' routes to the admin listener, because the test learns only one address.
func serveBoth(_ context.Context, s *server.Server) error {
	s.HandleAdmin("POST /account/", s.Handler())
	s.HandleAdmin("POST /login", s.Handler())
	return nil
}
