// SPDX-License-Identifier: MIT

// The cases mq/spread: how the work for durable messages is spread over nine nodes and their servers.

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

const spreadNodes = 9

// spreadCase has nine separate servers, or three in the voters.
func spreadCase(name string, separate bool) compare.Case {
	c := compare.Case{Name: name, Contenders: []compare.Contender{
		{Name: compare.Ours, New: spread(separate, 8, "")}, {Name: "one", New: spread(separate, 1, "")},
	}}
	if commit := os.Getenv("TROUPE_BENCH_BASELINE"); commit != "" {
		c.Contenders = append(c.Contenders, compare.Contender{Name: commit, New: spread(separate, 1, commit)})
	}
	return c
}

// spread measures the CPU time of all processes for each message.
func spread(separate bool, partitions int, commit string) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		dir, err := os.MkdirTemp("", "mqbench")
		compare.Must(err)
		b.Cleanup(func() { _ = os.RemoveAll(dir) })
		program, ports := programOf(b, commit, dir), freePorts(2*spreadNodes)
		r := role{Nodes: ports[:spreadNodes], Dir: dir, Shared: serveShared(b)}
		var nodes, servers processes
		if separate {
			r.Servers, r.Server = ports[spreadNodes:], true
			for r.Index = range spreadNodes {
				servers = append(servers, startProcess(b, program, r))
			}
			r.Server = false
		}
		for r.Index = range spreadNodes {
			nodes = append(nodes, startProcess(b, program, r))
		}
		nodes.ask(order{Wait: true})
		nodes[:1].ask(order{Partitions: partitions})
		sent := int64(0)
		send := func(n int) int64 {
			each := max(n/spreadNodes, 1)
			sent += int64(each * spreadNodes)
			begin := time.Now()
			for now := nodes.ask(order{Send: each}); sum(now).Taken != sent; now = nodes.ask(order{}) {
				compare.Check("all messages arrive once", sum(now).Taken < sent && time.Since(begin) < time.Minute, true)
				time.Sleep(20 * time.Millisecond)
			}
			b.Report("per_second", float64(each*spreadNodes)/time.Since(begin).Seconds())
			return int64(each * spreadNodes)
		}
		send(min(b.N, spreadActors)) // activates the actors
		return func(n int) {
			nodesBefore, serversBefore := nodes.ask(order{}), servers.ask(order{})
			messages := send(n)
			total := report(b, "node", nodesBefore, nodes.ask(order{}), messages)
			if separate {
				total += report(b, "server", serversBefore, servers.ask(order{}), messages)
			}
			b.Elapsed(total * time.Duration(n) / time.Duration(messages))
		}
	}
}

func sum(all []usage) (total usage) {
	for _, u := range all {
		total.CPU, total.Taken = total.CPU+u.CPU, total.Taken+u.Taken
	}
	return total
}

// report reports the greatest CPU time and count of any process, for each durable message. It returns
// the CPU time of all.
func report(b *compare.B, name string, before, after []usage, messages int64) time.Duration {
	var most usage
	for i, u := range after {
		most.CPU, most.Messages = max(most.CPU, u.CPU-before[i].CPU), max(most.Messages, u.Messages-before[i].Messages)
	}
	b.Report(name+"_us", float64(most.CPU.Microseconds())/float64(messages))
	b.Report(name+"_messages", float64(most.Messages)/float64(messages))
	return sum(after).CPU - sum(before).CPU
}

type process struct {
	in  *json.Encoder
	out *json.Decoder
}

func startProcess(b *compare.B, program string, r role) process {
	cmd := exec.CommandContext(b.Context, program, "-process")
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	compare.Must(err)
	out, err := cmd.StdoutPipe()
	compare.Must(err)
	compare.Must(cmd.Start())
	b.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // it was killed
	})
	p := process{json.NewEncoder(in), json.NewDecoder(out)}
	compare.Must(p.in.Encode(r))
	return p
}

type processes []process

// ask gives all processes an order at once, and waits for them.
func (all processes) ask(o order) []usage {
	for _, p := range all {
		compare.Must(p.in.Encode(o))
	}
	responses := make([]usage, len(all))
	for i, p := range all {
		compare.Must(p.out.Decode(&responses[i]))
	}
	return responses
}

// programOf returns this program, or builds it with the library of a commit.
func programOf(b *compare.B, commit, dir string) string {
	self, err := os.Executable()
	compare.Must(err)
	if commit == "" {
		return self
	}
	run := func(dir string, args ...string) string {
		cmd := exec.CommandContext(b.Context, args[0], args[1:]...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if err != nil {
			panic(fmt.Sprintf("%q: %v: %s", args, err, out))
		}
		return strings.TrimSpace(string(out))
	}
	const source = "bench/peers/mq"
	root, tree, program := run("", "git", "rev-parse", "--show-toplevel"), filepath.Join(dir, "tree"), self+"-"+commit
	run(root, "git", "archive", "--prefix=tree/", "-o", tree+".tar", commit)
	run(dir, "tar", "xf", "tree.tar")
	compare.Must(os.RemoveAll(filepath.Join(tree, source)))
	compare.Must(os.CopyFS(filepath.Join(tree, source), os.DirFS(filepath.Join(root, source))))
	run(filepath.Join(tree, source), "go", "build", "-trimpath", "-o", program)
	return program
}
