// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/bench/compare"
)

// nakamaVariable names the binary of a Nakama server.
const nakamaVariable = "TROUPE_BENCH_NAKAMA"

// nakamaServer runs the user's binary with the plugin of ../nakama.
type nakamaServer struct {
	program string
	plugins string // a folder
}

func newNakamaServer(ctx context.Context) (contender, error) {
	if os.Getenv(nakamaVariable) == "" {
		return nil, compare.Skip(nakamaVariable + " does not name a Nakama binary")
	}
	program, err := filepath.Abs(os.Getenv(nakamaVariable))
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	s := nakamaServer{program: program, plugins: filepath.Join(filepath.Dir(self), "nakama-plugin")}
	if err := s.buildPlugin(ctx); err != nil {
		return nil, fmt.Errorf("build the plugin for %s: %w", program, err)
	}
	return s, nil
}

// buildPlugin uses the Go version, the flags and the module versions of the binary.
// Go refuses to load a plugin that differs in any of them.
func (s nakamaServer) buildPlugin(ctx context.Context) error {
	info, err := buildinfo.ReadFile(s.program)
	if err != nil {
		return err
	}
	var flags, env []string
	for _, setting := range info.Settings {
		switch key := setting.Key; {
		case slices.Contains([]string{"-trimpath", "-gcflags", "-asmflags", "-tags", "-race"}, key):
			flags = append(flags, key+"="+setting.Value)
		case strings.HasPrefix(key, "GO") || strings.HasPrefix(key, "CGO_"):
			env = append(env, key+"="+setting.Value)
		}
	}
	if !slices.Contains(flags, "-trimpath=true") {
		return errors.New("the binary was built without -trimpath, so only a plugin from its own source folder can match it")
	}
	toolchain, _, _ := strings.Cut(info.GoVersion, " ")
	modFile := filepath.Join(s.plugins, "go.mod")
	if err := writeModFile(modFile, toolchain, info); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-buildmode=plugin", "-buildvcs=false", "-modfile", modFile, "-o", filepath.Join(s.plugins, "game.so"))
	cmd.Args = append(cmd.Args, flags...)
	cmd.Dir = compare.PeerDir("nakama")
	cmd.Env = slices.Concat(os.Environ(), env, []string{"GOTOOLCHAIN=" + toolchain, "GOWORK=off", "GOFLAGS=-mod=mod"})
	return run(cmd)
}

// writeModFile requires the modules that the plugin shares with the binary.
func writeModFile(path, toolchain string, info *buildinfo.BuildInfo) error {
	text := "module game\n\ngo " + strings.TrimPrefix(toolchain, "go") + "\n\n"
	for _, dep := range info.Deps {
		if dep.Path == "github.com/heroiclabs/nakama-common" || dep.Path == "google.golang.org/protobuf" {
			text += "require " + dep.Path + " " + dep.Version + "\n"
		}
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(text), 0o644)
}

// withDatabase returns a command of the binary that sends no telemetry.
func (s nakamaServer) withDatabase(at site, args ...string) *exec.Cmd {
	args = append(args, "--database.address", strings.TrimPrefix(at.database, "postgres://"))
	return serverCommand([]string{"NAKAMA_TELEMETRY=0"}, s.program, args...)
}

func (s nakamaServer) migrate(_ context.Context, at site) error {
	return run(s.withDatabase(at, "migrate", "up"))
}

func (s nakamaServer) command(at site) *exec.Cmd {
	return s.withDatabase(at, "--runtime.path", s.plugins,
		"--socket.address", "127.0.0.1", "--socket.port", strconv.Itoa(at.playersPort()),
		"--console.address", "127.0.0.1", "--console.port", strconv.Itoa(at.consolePort()))
}

func (nakamaServer) queries() (wallets, ledger string) {
	return `SELECT id::text, (wallet->>'gold')::bigint, (wallet->>'sword')::bigint FROM users WHERE wallet <> '{}'`,
		`SELECT count(*) FROM wallet_ledger`
}

// fillBoard restarts the server, which reads its ranks at the start.
func (nakamaServer) fillBoard(ctx context.Context, w *world, count int) error {
	_, err := w.db.conn.Exec(ctx, `INSERT INTO leaderboard_record (leaderboard_id, owner_id, score)
		SELECT 'global', gen_random_uuid(), 2 * i FROM generate_series(1, $1::int) i ORDER BY random()`, count)
	if err != nil {
		return err
	}
	if _, err := w.db.conn.Exec(ctx, "VACUUM ANALYZE leaderboard_record"); err != nil {
		return err
	}
	return w.restartServer(ctx)
}
