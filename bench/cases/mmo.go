// SPDX-License-Identifier: MIT

package cases

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

const (
	// mmoLoad is the program that runs the example's server and bots in two processes.
	mmoLoad = "examples/mmo/internal/load"
	// mmoBaseline is the environment variable that names a commit to compare with.
	mmoBaseline = "TROUPE_BENCH_BASELINE"
	// mmoNoHistory, in place of a commit, is the working tree without the game's history tags.
	mmoNoHistory = "nohistory"
	// mmoSmokeBots is the size of a smoke run, which also measures for a shorter time.
	mmoSmokeBots = 20
	// mmoFewBots is the second number of players, which separates the fixed cost from that of moves.
	mmoFewBots = 10
	// mmoNodes is the number of nodes in the server's process.
	mmoNodes = 3
	// mmoLatency is the limit for the p99 of the time until another player sees a move, in ms.
	mmoLatency = 150
)

// mmoCases measure the server of examples/mmo on one core, with its bots on another.
func mmoCases() (all []compare.Case) {
	for _, transport := range []string{"tcp", "tls"} {
		for _, c := range []struct {
			name, about string
			work        func(b *compare.B, g mmoGame, bots int)
		}{
			{"move", "CPU time of three nodes, their gateways, queue and database for each move of 1,000 players", mmoMove},
			{"players", "the most players whose moves others see within 150 ms (p99), on one core: a second divided by their number", mmoPlayers},
		} {
			contender := func(name, commit string) compare.Contender {
				return compare.Contender{Name: name, New: func(b *compare.B) func(n int) {
					g := mmoGame{program: buildMMO(b, commit), tls: transport == "tls"}
					return func(n int) { c.work(b, g, n) }
				}}
			}
			who := []compare.Contender{contender(compare.Ours, "")}
			if transport == "tcp" && c.name == "move" {
				who = append(who, contender(mmoNoHistory, mmoNoHistory))
			}
			if commit := os.Getenv(mmoBaseline); commit != "" && transport == "tcp" {
				who = append(who, contender(commit, commit))
			}
			all = append(all, compare.Case{
				Name: "mmo/" + transport + "/" + c.name, About: c.about, Contenders: who,
				N: 1000, SmokeN: mmoSmokeBots, Runs: 1, Long: true, Timeout: 15 * time.Minute,
			})
		}
	}
	return all
}

func mmoMove(b *compare.B, g mmoGame, bots int) {
	r := g.play(b, bots)
	compare.Check("3/4 of the players were admitted", r.Players*4 >= bots*3, true)
	b.Report("players", float64(r.Players)) // a slow machine admits fewer, at a higher cost per move
	b.Report("failed_calls", float64(r.Errors))
	b.Elapsed(time.Duration(r.ServerCPU / float64(r.Moves) * float64(bots) * float64(time.Second)))
	b.Report("by_bots", r.ServerCPU/r.BotsCPU)
	b.Report("p50_ms", r.P50)
	b.Report("p99_ms", r.P99)
	if bots == mmoSmokeBots {
		return // too close to mmoFewBots
	}
	fixed, perMove := mmoCosts(g.play(b, mmoFewBots), r)
	b.Report("fixed_ms_per_node_second", fixed/mmoNodes*1e3)
	b.Report("marginal_us_per_move", perMove*1e6)
}

// mmoCosts fits a line through two runs. It returns the server's CPU seconds per second without
// moves, and its CPU seconds for each additional move.
func mmoCosts(few, many mmoResult) (fixed, perMove float64) {
	busy := func(r mmoResult) float64 { return r.ServerCPU / r.Seconds }
	rate := func(r mmoResult) float64 { return float64(r.Moves) / r.Seconds }
	perMove = (busy(many) - busy(few)) / (rate(many) - rate(few))
	return busy(few) - perMove*rate(few), perMove
}

// mmoPlayers raises the number of bots by half until the server fails, and then bisects to within
// 8 %. Each step has a new server.
func mmoPlayers(b *compare.B, g mmoGame, first int) {
	held, failed := 0, 0
	for bots := first; failed == 0 || failed-held > max(held*8/100, mmoSmokeBots); {
		r := g.play(b, bots)
		// A bot moves 10 times a second, unless the bots' own core is too slow.
		if r.Players == bots && r.Errors == 0 && r.P99 < mmoLatency && float64(r.Moves) > 9.5*r.Seconds*float64(bots) {
			held = bots
			b.Report("server_busy", r.ServerCPU/r.Seconds)
			b.Report("bots_busy", r.BotsCPU/r.Seconds)
		} else {
			failed = bots
		}
		if first == mmoSmokeBots {
			held = r.Players // a smoke run does not judge speed
			break
		}
		if bots = (held + failed) / 2; failed == 0 {
			bots = held * 3 / 2
		}
	}
	compare.Check("some number of players was served", held > 0, true)
	b.Report("players", float64(held))
	b.Elapsed(time.Duration(first) * time.Second / time.Duration(held))
}

type mmoGame struct {
	program string
	tls     bool
}

// mmoResult is the output of mmoLoad.
type mmoResult struct {
	Players, Moves, Frames, Sightings, Errors int
	Seconds                                   float64
	P50                                       float64 `json:"p50_ms"`
	P99                                       float64 `json:"p99_ms"`
	ServerCPU                                 float64 `json:"server_cpu"`
	BotsCPU                                   float64 `json:"bots_cpu"`
}

func (g mmoGame) play(b *compare.B, bots int) (r mmoResult) {
	args := []string{g.program, "-nodes", strconv.Itoa(mmoNodes), "-bots", strconv.Itoa(bots), "-tls=" + strconv.FormatBool(g.tls)}
	switch bots {
	case mmoSmokeBots:
		args = append(args, "-warm-up", "500ms", "-duration", "2s")
	case mmoFewBots:
		args = append(args, "-duration", "5s")
	default:
		args = append(args, "-duration", "1m") // in a shorter run, a single pause decides the p99
	}
	if _, err := exec.LookPath("taskset"); err == nil && runtime.NumCPU() > 1 {
		args = append(append([]string{"taskset", "-c", "1"}, args...), "-cores", "0")
	}
	compare.Must(json.Unmarshal([]byte(output(b, "", args...)), &r))
	compare.Check("bots have received states and seen moves", r.Frames > 0 && r.Sightings > 0, true)
	return r
}

// buildMMO builds mmoLoad in the working tree, or with the game and the library of a commit.
func buildMMO(b *compare.B, commit string) (program string) {
	root := output(b, "", "git", "rev-parse", "--show-toplevel")
	dir, err := os.MkdirTemp("", "bench-mmo")
	compare.Must(err)
	b.Cleanup(func() { compare.Must(os.RemoveAll(dir)) })
	program = filepath.Join(dir, "load")
	tree, build := root, []string{"go", "build", "-trimpath", "-o", program}
	if commit == mmoNoHistory {
		build = append(build, "-overlay", withoutHistory(filepath.Join(root, "examples/mmo/game/player.go"), dir))
	} else if commit != "" {
		tree = checkOut(b, root, commit, mmoLoad)
	}
	output(b, tree, append(build, "./"+mmoLoad)...)
	return program
}

// withoutHistory writes an overlay for the compiler into dir, in which a file has no history tags.
func withoutHistory(file, dir string) (overlay string) {
	source, err := os.ReadFile(file)
	compare.Must(err)
	plain := strings.ReplaceAll(string(source), ` orm:"history"`, "")
	compare.Check("the game has history tags", plain != string(source), true)
	edited, overlay := filepath.Join(dir, "plain.go"), filepath.Join(dir, "overlay.json")
	list, err := json.Marshal(map[string]any{"Replace": map[string]string{file: edited}})
	compare.Must(err)
	compare.Must(os.WriteFile(edited, []byte(plain), 0o600))
	compare.Must(os.WriteFile(overlay, list, 0o600))
	return overlay
}

// output runs a command in dir and returns what it has printed.
func output(b *compare.B, dir string, args ...string) string {
	cmd := exec.CommandContext(b.Context, args[0], args[1:]...)
	var stderr strings.Builder
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		panic(fmt.Sprintf("%s: %v: %s", strings.Join(args, " "), err, &stderr))
	}
	return strings.TrimSpace(string(out))
}

// checkOut returns a temporary tree of a commit, in which the folders own are those of the working tree.
func checkOut(b *compare.B, root, commit string, own ...string) (tree string) {
	dir, err := os.MkdirTemp("", "bench-commit")
	compare.Must(err)
	b.Cleanup(func() { compare.Must(os.RemoveAll(dir)) })
	tree = filepath.Join(dir, "tree")
	output(b, root, "git", "archive", "--prefix=tree/", "-o", tree+".tar", commit)
	output(b, dir, "tar", "xf", "tree.tar")
	for _, folder := range own {
		compare.Must(os.RemoveAll(filepath.Join(tree, folder)))
		compare.Must(os.CopyFS(filepath.Join(tree, folder), os.DirFS(filepath.Join(root, folder))))
	}
	return tree
}
