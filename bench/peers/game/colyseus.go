// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/troupe-go/troupe/bench/compare"
)

const oldestNode = 22

// colyseusServer runs ../colyseus/game.mjs.
type colyseusServer struct {
	script string
	secret string // signs the tokens, which outlast a restart
}

func newColyseusServer(ctx context.Context) (contender, error) {
	version, err := exec.CommandContext(ctx, "node", "--version").Output()
	if err != nil {
		return nil, compare.Skip(fmt.Sprintf("Colyseus needs Node.js %d or newer: %v", oldestNode, err))
	}
	var major int
	if _, err := fmt.Sscanf(string(version), "v%d", &major); err != nil {
		return nil, fmt.Errorf("the version %q of Node.js: %w", version, err)
	}
	if major < oldestNode {
		return nil, compare.Skip(fmt.Sprintf("Colyseus needs Node.js %d or newer, and PATH has %s", oldestNode, strings.TrimSpace(string(version))))
	}
	dir := compare.PeerDir("colyseus")
	if _, err := os.Stat(filepath.Join(dir, "node_modules", "colyseus")); err != nil {
		return nil, compare.Skip("Colyseus is not installed; run `npm ci` in " + dir)
	}
	return colyseusServer{script: filepath.Join(dir, "game.mjs"), secret: rand.Text()}, nil
}

func (colyseusServer) migrate(context.Context, site) error { return nil }

func (s colyseusServer) command(at site) *exec.Cmd {
	env := []string{"NODE_ENV=production", "JWT_SECRET=" + s.secret, "DATABASE_URL=" + at.database, fmt.Sprint("PORT=", at.playersPort())}
	return serverCommand(env, "node", s.script)
}

func (colyseusServer) queries() (wallets, ledger string) {
	return `SELECT id::text, gold, swords FROM players`, `SELECT count(*) FROM ledger`
}
