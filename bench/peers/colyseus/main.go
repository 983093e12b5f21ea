// SPDX-License-Identifier: MIT

// Colyseus measures what runs on Node.js for the cases live/*: @colyseus/schema, and the
// client of this repository. It needs `npm ci` in its folder and, for live/client, in
// clients/ts. game.mjs in this folder is the server that ../game starts.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/troupe-go/troupe/bench/cases"
	"github.com/troupe-go/troupe/bench/compare"
)

func main() {
	child := flag.String("child", "", "CASE,CONTENDER")
	n := flag.Int("n", 0, "operations per run")
	runs := flag.Int("runs", 0, "runs; 0: as many as fit")
	flag.Parse()
	name, who, _ := strings.Cut(*child, ",")
	c := compare.Case{Name: name, Contenders: []compare.Contender{{Name: who, New: func(b *compare.B) func(n int) {
		return onNode(b, name, who)
	}}}}
	if err := compare.RunChild(os.Stdout, []compare.Case{c}, name, who, *n, *runs); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// frameTicks is how many ticks of a zone live/client takes, again and again.
const frameTicks = 200

// onNode starts the script for one contender. Each run is a line to it, with the number of
// operations, and a line back.
func onNode(b *compare.B, name, who string) func(n int) {
	dir := compare.PeerDir("colyseus")
	cmd := exec.CommandContext(b.Context, "node", "work.mjs", name, who)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	in, err := cmd.StdinPipe()
	compare.Must(err)
	out, err := cmd.StdoutPipe()
	compare.Must(err)
	compare.Must(cmd.Start())
	b.Cleanup(func() {
		compare.Must(in.Close())
		compare.Must(cmd.Wait())
	})
	if who == compare.Ours {
		_, err := fmt.Fprintln(in, encoded(cases.ZoneFrames(frameTicks)))
		compare.Must(err)
	}
	answers := bufio.NewScanner(out)
	return func(n int) {
		_, err := fmt.Fprintln(in, n)
		compare.Must(err)
		if !answers.Scan() {
			panic("node has ended: is `npm ci` done in " + dir + "?")
		}
		var answer struct {
			Nanos   float64
			Figures map[string]float64
		}
		compare.Must(json.Unmarshal(answers.Bytes(), &answer))
		b.Elapsed(time.Duration(answer.Nanos))
		for name, value := range answer.Figures {
			b.Report(name, value)
		}
	}
}

func encoded(frames [][]byte) string {
	text, err := json.Marshal(frames) // as base64
	compare.Must(err)
	return string(text)
}
