// SPDX-License-Identifier: MIT

//go:build linux && amd64

package main

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestChangedInputFailsTheCheck(t *testing.T) {
	const good = `read -r word <"$1" && [ "$word" = good ]`
	for _, c := range []struct{ name, check, fault string }{
		{"file", `sh good data/word`, `echo evil >data/word`},
		{"file with its old size and time", `sh good data/word`, `touch -r data/word old; echo evil >data/word; touch -r old data/word`},
		{"deleted file", `sh good data/word`, `rm data/word`},
		{"new file", `[ ! -e data/extra ]`, `touch data/extra`},
		{"new entry of a folder", `[ "$(ls data)" = word ]`, `touch data/extra`},
		{"folder in place of a file", `[ -z "$(find data -mindepth 1 -type d)" ]`, `rm data/word; mkdir data/word`},
		{"size of a file", `[ -s data/word ]`, `: >data/word`},
		{"permission", `./good data/word`, `chmod -x good`},
		{"other working directory", `cd data && sh ../good word`, `echo evil >data/word`},
		{"path relative to an open folder", `grep -rq good data`, `echo evil >data/word`},
		{"temporary link", `ln -s "$PWD/data" "$OUTSIDE/link" && sh good "$OUTSIDE/link/../data/word" && rm "$OUTSIDE/link"`, `echo evil >data/word`},
		{"background process", `sh good data/word & wait $!`, `echo evil >data/word`},
		{"installed program", `tmp/installed`, `echo 'exit 1' >>tmp/installed`},
		{"npm package", `sh good web/node_modules/word`, `echo evil >web/node_modules/word`},
		{"program outside the checkout", `"$OUTSIDE/program"`, `echo 'exit 1' >>"$OUTSIDE/program"`},
		{"interpreter", `./script`, `cp /bin/false interpreter`},
		{"earlier program in PATH", `PATH=$PWD/bin:$PATH; env true`, `mkdir bin; cp /bin/false bin/true`},
		{"new program in PATH", `! command -v tool`, `cp /bin/true "$OUTSIDE/path/tool"`},
		{"deleted output", `[ ! -e "$OUTSIDE/fault" ] && echo built >output`, `rm output; touch "$OUTSIDE/fault"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, map[string]string{
				"good": "#!/bin/sh\n" + good, "data/word": "good\n", "tmp/installed": "#!/bin/sh\n", "web/node_modules/word": "good\n",
			})
			outside := t.TempDir()
			p.write(outside+"/program", "#!/bin/sh\n")
			p.write(outside+"/path/other", "")
			p.env = append(p.env, "PATH="+outside+"/path:"+os.Getenv("PATH"))
			p.write("script", "#!"+p.root+"/interpreter\n")
			p.shell("cp /bin/sh interpreter")
			check := []string{"run", "sh", "-c", strings.ReplaceAll(c.check, "$OUTSIDE", outside)}

			p.expect(passed, check...)
			p.write("unrelated/file", "")
			p.expect(reused, check...)
			p.shell(strings.ReplaceAll(c.fault, "$OUTSIDE", outside))
			contains(t, p.expect(failed, check...), "is outdated by")
			p.expect(failed, check...)
		})
	}
}

func TestResultBelongsToOneConfiguration(t *testing.T) {
	t.Parallel()
	p := newProject(t, map[string]string{"word": "good"})
	p.expect(passed, "run", "cat", "word")
	p.shell("rm word; printf good >word; chmod +x word")
	p.env = append(p.env, "SSH_AUTH_SOCK=other")
	p.expect(reused, "run", "cat", "word")

	p.expect(passed, "run", "cat", "-n", "word")
	for _, variable := range []string{"TROUPE_TEST_MONGOD=mongod", "GOFLAGS=-tags=other", "SITE_BASE=/troupe"} {
		p.env = append(p.env, variable)
		p.expect(passed, "run", "cat", "word")
	}

	p.shell(`for record in tmp/cache/commands/*; do echo '{"Inputs":' >"$record"; done`)
	contains(t, p.expect(passed, "run", "cat", "word"), "unreadable")
	p.expect(reused, "run", "cat", "word")
	p.shell("rm -r tmp/cache")
	p.expect(passed, "run", "cat", "word")
}

func TestGitHistory(t *testing.T) {
	t.Parallel()
	const commit = "git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m empty"
	p := newProject(t, nil)
	p.shell("git init -q; " + commit)
	check := []string{"run", "git", "log"}
	p.expect(passed, check...)
	p.expect(reused, check...)
	p.shell(commit)
	p.expect(passed, check...)

	p.env = append(p.env, "TROUPE_GIT_HISTORY=first")
	p.expect(passed, check...)
	p.shell(commit)
	p.expect(reused, check...)
	p.env = append(p.env, "TROUPE_GIT_HISTORY=second")
	p.expect(passed, check...)
}

func TestEditDuringTheRunIsNotRecorded(t *testing.T) {
	for name, edit := range map[string]string{"change": "echo longer >word", "delete": "rm word"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, map[string]string{"word": "good\n"})
			check := []string{"run", "sh", "-c", "grep good word && cat"}
			cmd := p.command(check...)
			input, err := cmd.StdinPipe()
			if err != nil {
				t.Fatal(err)
			}
			output := start(t, cmd, "good\n")
			p.shell(edit)
			input.Close()
			contains(t, output(), "word has changed during the run")
			if err := cmd.Wait(); err != nil {
				t.Fatal(err)
			}
			p.expect(failed, check...)
		})
	}
}

func TestCheckThatRewritesItsInputIsNotRecorded(t *testing.T) {
	t.Parallel()
	p := newProject(t, map[string]string{"word": "good\n"})
	check := []string{"run", "sh", "-c", "grep good word && echo longer >word"}
	p.expect(passed, check...)
	p.expect(failed, check...)
}

func TestOwnFolderInTheCheckoutIsNoChange(t *testing.T) {
	t.Parallel()
	p := newProject(t, nil)
	check := []string{"run", "sh", "-c", "mkdir work && echo text >work/file && cat work/* && rm -r work"}
	p.expect(passed, check...)
	p.expect(reused, check...)
}

func TestSignalAndExitStatusArePassedOn(t *testing.T) {
	t.Parallel()
	cmd := newProject(t, nil).command("run", "sh", "-c", `trap 'exit 7' TERM; echo ready; while sleep 0.05; do :; done`)
	output := start(t, cmd, "ready\n")
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	text := output()
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 7 {
		t.Fatalf("got %v, want exit status 7:\n%s", err, text)
	}
}

func TestInterruptedCheckIsNotRecorded(t *testing.T) {
	t.Parallel()
	cmd := newProject(t, nil).command("run", "sh", "-c", `trap 'exit 0' TERM; echo ready; while sleep 0.05; do :; done`)
	output := start(t, cmd, "ready\n")
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	contains(t, output(), "will run again: interrupted")
	if err := cmd.Wait(); err != nil {
		t.Fatal(err)
	}
}

func TestIgnoredSignalStaysIgnored(t *testing.T) {
	t.Parallel()
	cmd := newProject(t, nil).command("run", "sh", "-c", `kill -HUP $PPID $$`)
	nohup := exec.Command("nohup", cmd.Args...)
	nohup.Dir, nohup.Env = cmd.Dir, cmd.Env
	if out, err := nohup.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// A process has only one tracer, so the inner call is like one on a kernel that cannot trace.
func TestWithoutTracingEverythingRuns(t *testing.T) {
	t.Parallel()
	p := newProject(t, nil)
	self, err := filepath.Abs(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	out := p.expect(passed, "run", "sh", "-c", `"$0" run echo inner$$ && "$0" run echo inner$$`, self)
	contains(t, out, "cannot reuse results")
	if runs := strings.Count(out, "\ninner"); runs != 2 {
		t.Errorf("the command ran %d times, want 2:\n%s", runs, out)
	}
}

// start returns when the command has printed a line. The returned function waits for the rest of the output.
func start(t *testing.T, cmd *exec.Cmd, line string) func() string {
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	output := bufio.NewReader(pipe)
	for got := ""; got != line; {
		if got, err = output.ReadString('\n'); err != nil {
			t.Fatalf("the command has not printed %q: %v", line, err)
		}
	}
	return func() string {
		rest, err := io.ReadAll(output)
		if err != nil {
			t.Fatal(err)
		}
		return string(rest)
	}
}
