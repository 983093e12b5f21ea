// SPDX-License-Identifier: MIT

// Package hosting imitates a hosting platform: it runs processes of a game behind a reverse proxy, and
// delays their link to the database. The tests in chaos/deploys and the programs in bench/standalone use it.
package hosting

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/troupe-go/troupe/internal/proctest"
)

// AllParts is the environment variable that adds history, matchmaking and a leaderboard to the program of BuildStarter.
const AllParts = "DEPLOYS_ALL_PARTS=1"

// BuildStarter compiles the starter's own files in dir, and returns the program. The files in testdata
// add durable messages, reminders, an ID source and the MySQL store. The working directory must be
// inside the workspace.
func BuildStarter(ctx context.Context, dir string) (program string, err error) {
	listed, err := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}", "github.com/troupe-go/troupe").Output()
	if err != nil {
		return "", fmt.Errorf("find the repository: %w", err)
	}
	root := strings.TrimSpace(string(listed))
	return BuildStarterOf(ctx, dir, root, root)
}

// BuildStarterOf is BuildStarter for the starter and the library in root, which may be those of another commit.
// The files in testdata are those of repository.
func BuildStarterOf(ctx context.Context, dir, root, repository string) (program string, err error) {
	added := filepath.Join(repository, "internal/proctest/hosting/testdata")
	starter := filepath.Join(root, "cmd/troupe/internal/scaffold/_game")
	replace := map[string]string{
		filepath.Join(starter, "parts.go"):       filepath.Join(added, "parts.go"),
		filepath.Join(starter, "rivals.go"):      filepath.Join(added, "rivals.go"),
		filepath.Join(starter, "game/ledger.go"): filepath.Join(added, "ledger.go"),
	}
	for _, edit := range []struct{ file, old, new string }{
		{"main.go", "cfg := assembly()", "cfg := withAdditions(assembly())"},
		{"game/player.go", "type PlayerData struct {", "type PlayerData struct {\nLedger Ledger"},
		{"game/game_troupe.go", "{ return playerMethods }", "{ return append(playerMethods, addedMethods...) }"},
	} {
		original, edited := filepath.Join(starter, edit.file), filepath.Join(dir, filepath.Base(edit.file))
		text, err := os.ReadFile(original)
		if err != nil {
			return "", err
		}
		if strings.Count(string(text), edit.old) != 1 {
			return "", fmt.Errorf("%s must contain %q exactly once; update the edit", original, edit.old)
		}
		err = os.WriteFile(edited, []byte(strings.Replace(string(text), edit.old, edit.new, 1)), 0o600)
		if err != nil {
			return "", err
		}
		replace[original] = edited
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	overlayFile := filepath.Join(dir, "overlay.json")
	err = os.WriteFile(overlayFile, overlay, 0o600)
	if err != nil {
		return "", err
	}
	program = filepath.Join(dir, "mygame")
	return program, proctest.Build(ctx, program, ".", "-C", starter, "-overlay", overlayFile)
}

// Stored is the content of the game's database.
type Stored struct {
	Players     []StoredPlayer
	DeadLetters []json.RawMessage
}

// StoredPlayer is a player's document; see testdata/ledger.go.
type StoredPlayer struct {
	Key                      string
	Gold                     int64
	Orders, Mails, Reminders []Entry
}

// Entry names an order by its player and number. ID is set only in StoredPlayer.Orders.
type Entry struct{ Player, Number, ID int64 }
