// SPDX-License-Identifier: MIT

package cases

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// guildLoad is the program of the cases orm/guild.
const guildLoad = "bench/peers/orm/guildload"

// guildCases measure transactions at one actor that all players share. Their N is milliseconds of load,
// and their result is the time per transaction.
func guildCases() (all []compare.Case) {
	for _, c := range []struct{ name, about, flag string }{
		{"local", "200 players pay one guild with StepsLast, in transactions on PostgreSQL; 1 KiB documents, one node", "-shared=true"},
		{"4ms", "as local, with 4 ms added to each commit", "-delay=4ms"},
		{"uncontended", "as local, but each player pays an account of its own", "-shared=false"},
	} {
		contender := func(name, commit string) compare.Contender {
			return compare.Contender{Name: name, New: func(b *compare.B) func(n int) {
				program := buildGuildLoad(b, name, commit)
				return func(n int) { runGuildLoad(b, program, c.flag, n) }
			}}
		}
		who := []compare.Contender{contender(compare.Ours, "")}
		if commit := os.Getenv(mmoBaseline); commit != "" {
			who = append(who, contender(commit, commit))
		}
		all = append(all, compare.Case{
			Name: "orm/guild/" + c.name, About: c.about, Contenders: who, N: 1500, SmokeN: 50, Runs: 1, Long: true, Timeout: 10 * time.Minute,
		})
	}
	return all
}

func runGuildLoad(b *compare.B, program, flag string, n int) {
	var r struct{ Transactions, Commits, Seconds, CommitSeconds float64 }
	compare.Must(json.Unmarshal([]byte(output(b, "", program, flag, "-duration", (time.Duration(n)*time.Millisecond).String())), &r))
	compare.Check("transactions have committed", r.Transactions > 0, true)
	b.Elapsed(time.Duration(r.Seconds / r.Transactions * float64(n) * float64(time.Second)))
	b.Report("per_second", r.Transactions/r.Seconds)
	b.Report("per_commit", r.Transactions/r.Commits)
	b.Report("commit_ms", 1000*r.CommitSeconds/r.Commits)
}

// buildGuildLoad builds guildLoad in the working tree, or with the library of a commit. The program
// stays in bin, where the go command finds it up to date for the next sample.
func buildGuildLoad(b *compare.B, name, commit string) (program string) {
	tree := output(b, "", "git", "rev-parse", "--show-toplevel")
	program = filepath.Join(tree, "bin", "bench", "guildload-"+name)
	if commit != "" {
		tree = checkOut(b, tree, commit, guildLoad)
	}
	output(b, filepath.Join(tree, guildLoad), "go", "build", "-trimpath", "-buildvcs=false", "-o", program)
	return program
}

// checkOut returns a temporary tree of a commit, in which the folder own is that of the working tree.
func checkOut(b *compare.B, root, commit, own string) (tree string) {
	dir, err := os.MkdirTemp("", "bench-commit")
	compare.Must(err)
	b.Cleanup(func() { compare.Must(os.RemoveAll(dir)) })
	tree = filepath.Join(dir, "tree")
	output(b, root, "git", "archive", "--prefix=tree/", "-o", tree+".tar", commit)
	output(b, dir, "tar", "xf", "tree.tar")
	compare.Must(os.RemoveAll(filepath.Join(tree, own)))
	compare.Must(os.CopyFS(filepath.Join(tree, own), os.DirFS(filepath.Join(root, own))))
	return tree
}
