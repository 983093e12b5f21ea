// SPDX-License-Identifier: MIT

// Package dev is the command "troupe dev", which generates, builds and restarts a server when its
// sources change.
package dev

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/cmd/troupe/internal/lockhistory"
)

const usage = `usage: troupe dev [PACKAGE] [flags of the server]

Runs "go generate ./...", builds PACKAGE (default "."), and runs it. When a source file or an embedded
file changes, it does so again. After an error, the old server keeps running, and the page shows the
error. A change of an embedded page only reloads the browser.
The server gets the environment variable TROUPE_DEV=1, which turns on its development mode.
`

const (
	pollEvery = 100 * time.Millisecond
	// While nothing changes, a pause is idleFactor times as long as a scan, so that a large workspace does not keep a CPU busy.
	idleFactor   = 40
	maxPollPause = 500 * time.Millisecond
	// stopTimeout is longer than a server's default shutdown, which saves the actors.
	stopTimeout = time.Minute
	// maxRepeats bounds the further builds that one file causes, for generators whose output differs each time.
	maxRepeats = 2
	// maxEditRepeats bounds the further builds for a file that is being edited, as with an editor that
	// saves automatically. A bound is necessary, because a checkout can also change a generated file.
	maxEditRepeats = 30
)

// Run executes the command until ctx ends or a signal arrives, and returns its exit code. The writers
// must be safe for concurrent use.
func Run(ctx context.Context, dir string, args []string, stdout, stderr io.Writer) int {
	dir, err := filepath.Abs(dir)
	if err != nil {
		fmt.Fprintln(stderr, "troupe dev:", err)
		return 1
	}
	d := &session{pkg: ".", args: args, sources: sources{dir: dir}, stdout: stdout, stderr: stderr}
	if len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		d.pkg, d.args = args[0], args[1:]
	}
	if len(args) == 1 && (args[0] == "-h" || args[0] == "-help" || args[0] == "--help") {
		fmt.Fprint(stderr, usage)
		return 0
	}
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer stop()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watching.Go(func() {
		awaitLauncher(ctx) // a killed go command leaves its tool running
		cancel()
	})
	// With -e, an error in the code does not end the command.
	name, err := d.goCommand(ctx, "list", "-e", "-find", "-f", "{{.Name}}", d.pkg)
	if ctx.Err() != nil {
		return 0
	}
	if err != nil || name != "main" {
		fmt.Fprintf(stderr, "troupe dev: %q is not a main package; run the command in the game's folder, or name the server's package\n", d.pkg)
		if err != nil {
			fmt.Fprintln(stderr, name)
		}
		return 2
	}
	if d.temp, err = os.MkdirTemp("", "troupe-dev-"); err != nil {
		fmt.Fprintln(stderr, "troupe dev:", err)
		return 1
	}
	defer os.RemoveAll(d.temp)
	defer d.stopServer()
	d.placeholder.addr = httpAddress(d.args)
	defer d.placeholder.close()
	d.watch(ctx)
	return 0
}

type session struct {
	pkg            string
	args           []string
	sources        sources
	temp           string
	stdout, stderr io.Writer

	// The sources of the last successful steps. They are nil after a failure, so that the whole step is repeated.
	generated, built snapshot
	// allowsDrafts is true after the first generation, whose entries of lock files may be released.
	allowsDrafts bool

	builds int
	server *exec.Cmd // nil if none runs
	exited chan error
	sum    uint64 // of the server's program

	placeholder placeholder // has the server's port while no server runs
}

func (d *session) say(format string, args ...any) {
	fmt.Fprintf(d.stderr, "troupe dev: "+format+"\n", args...)
}

func (d *session) watch(ctx context.Context) {
	var handled, previous snapshot
	_, _ = d.listPackages(ctx) // update reports the error
	for {
		// Two equal scans in a row, because an editor may save several files, each in several steps.
		began := time.Now()
		now := d.sources.scan()
		pause := pollEvery
		if maps.Equal(now, handled) {
			pause = min(max(pollEvery, idleFactor*time.Since(began)), maxPollPause)
		}
		if maps.Equal(now, previous) && !maps.Equal(now, handled) {
			var edited []string
			if handled != nil {
				edited = changedFiles(handled, now)
			}
			d.reloadAfterFailure(handled, now)
			handled = d.update(ctx, now, edited)
		}
		previous = now
		select {
		case <-ctx.Done():
			return
		case <-d.exited: //nolint:errcheck // ProcessState has the same result
			state := d.server.ProcessState
			if d.forgetServer(); ctx.Err() == nil { // the terminal sends Ctrl-C to the server too
				d.say("the server has stopped (%v); it starts again after the next change", state)
				d.showPlaceholder("The server has stopped", fmt.Sprintf("%v\nThe terminal has the server's output.", state))
			}
		case <-time.After(pause):
		}
	}
}

// reloadAfterFailure shows an edit of the page while the Go code has an error.
func (d *session) reloadAfterFailure(before, now snapshot) {
	hasFailed := d.generated == nil || d.built == nil
	if !hasFailed || d.changeOf(before, now).needsBuild() {
		return
	}
	err := d.publish(now)
	if err != nil {
		d.say("the page cannot be reloaded: %v", err)
	}
}

// update brings the server up to date, and returns the sources that it has used. edited has the files
// that changed while no generator ran.
func (d *session) update(ctx context.Context, before snapshot, edited []string) snapshot {
	if d.needsBuild(before) {
		d.say("building %s", d.pkg)
	}
	var attempted snapshot
	var warnings string // a repeated generation does not print them again
	changes, editRepeats := changeCounts{}, 0
	for repeat := 0; ; repeat++ {
		began := time.Now()
		output, err := d.generate(ctx, before)
		generated := d.sources.scan()
		// A file that has changed during the generation can be its output, or an edit that it has missed.
		changed := slices.DeleteFunc(changedFiles(before, generated), isLockFile)
		if err == nil && len(changed) == 0 {
			d.generated = generated
		}
		if err == nil && output != "" && output != warnings {
			warnings = output
			fmt.Fprintln(d.stderr, warnings)
		}
		editedAgain := slices.ContainsFunc(changed, func(name string) bool { return slices.Contains(edited, name) })
		repeatsForEdit := editedAgain && editRepeats < maxEditRepeats
		switch {
		case err != nil:
			// The correction of a failed generator may be in a package that is new.
			_, _ = d.listPackages(ctx) // the generator's error is reported
		case repeatsForEdit && d.needsBuild(generated): // the generated code may lack that edit
			d.say("building %s", d.pkg)
		case !maps.Equal(generated, attempted):
			attempted = generated
			output, err = d.apply(ctx, generated, began, repeat > 0)
			if err == nil {
				d.publishError("")
			}
		}
		if err != nil && ctx.Err() == nil {
			next := "waiting for a change"
			if d.server != nil {
				next = "the old server keeps running"
			}
			d.say("the build has failed (%v); %s\n%s", err, next, output)
			d.showError(cmp.Or(output, err.Error()))
		}
		if len(changed) == 0 || ctx.Err() != nil {
			return generated
		}
		if repeatsForEdit {
			editRepeats++
			before = generated
			continue
		}
		fewest := changes.add(changed, before, generated)
		if fewest > maxRepeats {
			d.say("files keep changing while go generate runs; if you have edited one of them, change it again to update the generated code:\n\t%s",
				strings.Join(changed, "\n\t"))
			return generated
		}
		before = generated
	}
}

func (d *session) needsBuild(files snapshot) bool {
	return d.server == nil || d.changeOf(d.built, files).needsBuild()
}

// apply reloads the page, or builds and restarts the server. With an error, it returns the output of the go command.
func (d *session) apply(ctx context.Context, files snapshot, began time.Time, repeated bool) (output string, err error) {
	c := d.changeOf(d.built, files)
	if !d.needsBuild(files) {
		if len(c.pages) > 0 {
			d.say("reloading the page")
		}
		d.built = files
		return "", d.publish(files)
	}
	d.built = nil
	d.builds++
	program := filepath.Join(d.temp, fmt.Sprintf("server%d.exe", d.builds)) // Windows needs the suffix
	output, err = d.build(ctx, program, c)
	if err != nil {
		return output, err
	}
	err = d.restart(program, files, began, repeated)
	if err == nil {
		d.built = files
	}
	return "", err
}

// changeCounts has the number of generations during which each file has changed. Created and deleted
// files share the empty name, because a generator may use new names each time.
type changeCounts map[string]int

// add counts one generation, and returns the lowest count of the files that have changed during it.
func (c changeCounts) add(changed []string, before, after snapshot) (fewest int) {
	names := map[string]bool{}
	for _, name := range changed {
		_, existed := before[name]
		_, exists := after[name]
		if !existed || !exists {
			name = ""
		}
		names[name] = true
	}
	fewest = math.MaxInt
	for name := range names {
		c[name]++
		fewest = min(fewest, c[name])
	}
	return fewest
}

// build builds the program. If imports may have changed, it lists the packages meanwhile. The files of a newly
// listed package count as a change at the next scan. With an error, build returns the output of the go command.
func (d *session) build(ctx context.Context, program string, c change) (output string, err error) {
	var listing sync.WaitGroup
	var env []string
	if len(c.others) > 0 {
		listing.Go(func() { output, err = d.listPackages(ctx) })
	} else if os.Getenv("GOGC") == "" && os.Getenv("GOMEMLIMIT") == "" {
		// Few packages are compiled, so the tools can use more memory instead of collecting garbage.
		env = []string{"GOGC=off", "GOMEMLIMIT=2GiB"}
	}
	stdout, stderr, buildErr := d.runGo(ctx, env, "build", "-buildvcs=false", "-ldflags=-s -w", "-o", program, d.pkg)
	listing.Wait()
	if buildErr != nil {
		return strings.TrimSpace(stdout + stderr), buildErr
	}
	return output, err
}

// listPackages finds the folders and module files of the build that can change. With an error, it
// returns the output of the go command.
func (d *session) listPackages(ctx context.Context) (output string, err error) {
	output, err = d.goCommand(ctx, "env", "GOMODCACHE", "GOWORK")
	if err != nil {
		return output, err
	}
	cache, workspace, _ := strings.Cut(output, "\n")
	const format = "{{if not .Standard}}{{.Dir}}\n{{with .Module}}{{.GoMod}}{{end}}{{end}}"
	output, err = d.goCommand(ctx, "list", "-e", "-deps", "-buildvcs=false", "-f", format, d.pkg)
	if err != nil {
		return output, err
	}
	paths := slices.DeleteFunc(append(strings.Split(output, "\n"), workspace), func(path string) bool {
		return !filepath.IsAbs(path) || strings.HasPrefix(path, filepath.Clean(cache)+string(filepath.Separator))
	})
	slices.Sort(paths)
	d.sources.listed = slices.Compact(paths)
	return "", nil
}

// generate runs the generators whose inputs may have changed. It returns their warnings, or with an error all of their output.
func (d *session) generate(ctx context.Context, files snapshot) (string, error) {
	args := d.sources.generateArgs(d.changeOf(d.generated, files))
	if args == nil {
		return "", nil
	}
	d.generated = nil
	var env []string
	if d.allowsDrafts {
		env = []string{lockhistory.SessionVariable + "=" + d.temp}
	}
	stdout, stderr, err := d.runGo(ctx, env, args...)
	if err != nil {
		return strings.TrimSpace(stdout + stderr), err
	}
	d.generated, d.allowsDrafts = files, true
	return strings.TrimSpace(stderr), nil
}

// goCommand returns the standard output of the go command, or with an error all of its output.
func (d *session) goCommand(ctx context.Context, args ...string) (string, error) {
	stdout, stderr, err := d.runGo(ctx, nil, args...)
	if err != nil {
		return strings.TrimSpace(stdout + stderr), err
	}
	return strings.TrimSpace(stdout), nil
}

func (d *session) runGo(ctx context.Context, env []string, args ...string) (stdout, stderr string, err error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.WaitDelay = d.sources.dir, time.Second
	cmd.Env = append(cmd.Environ(), env...)
	var output, problems strings.Builder
	cmd.Stdout, cmd.Stderr = &output, &problems
	err = d.runTree(ctx, cmd)
	if err != nil {
		err = fmt.Errorf("go %s: %w", args[0], err)
	}
	return output.String(), problems.String(), err
}

// restart replaces the server, unless its program is the same.
func (d *session) restart(program string, files snapshot, began time.Time, repeated bool) error {
	data, err := os.ReadFile(program)
	if err != nil {
		return err
	}
	sum := hashOf(data)
	if sum == d.sum && d.server != nil {
		if !repeated {
			d.say("the program is unchanged")
		}
		return errors.Join(d.publish(files), os.Remove(program))
	}
	d.stopServer()
	err = d.publish(files) // only now, so that a new client does not call the old server
	if err != nil {
		return err
	}
	server := exec.Command(program, d.args...) //nolint:noctx // stopServer ends it gracefully
	server.Dir, server.Stdout, server.Stderr, server.WaitDelay = d.sources.dir, d.stdout, d.stderr, time.Second
	server.Env = append(server.Environ(), "TROUPE_DEV=1") // the game of "troupe new" then ignores a stray PORT or DATABASE_URL
	server.Env = append(server.Env, "TROUPE_DEV_DIR="+d.temp)
	server.SysProcAttr = serverAttributes()
	d.placeholder.close()
	if err := server.Start(); err != nil {
		return err
	}
	exited := make(chan error, 1)
	cancelWatchdog := d.guard("the server", server.Process.Pid)
	go func() {
		err := server.Wait()
		cancelWatchdog()
		exited <- err
	}()
	d.server, d.exited, d.sum = server, exited, sum
	d.say("started after %.1f s", time.Since(began).Seconds())
	return nil
}

// guard ends a child process if this command is killed before it calls cancel.
func (d *session) guard(name string, pid int) (cancel func()) {
	cancel, err := startWatchdog(pid, d.temp)
	if err != nil {
		d.say("%s will keep running if this command is killed: %v", name, err)
		return func() {}
	}
	return cancel
}

func (d *session) stopServer() {
	if d.server == nil {
		return
	}
	kill := func() { _ = d.server.Process.Kill() } // it fails only if the process has ended
	err := interrupt(d.server.Process)
	if err != nil && !errors.Is(err, os.ErrProcessDone) {
		d.say("the old server cannot be asked to shut down, and is killed: %v", err)
		kill()
	}
	select {
	case err := <-d.exited:
		if err != nil {
			d.say("the old server has stopped with an error: %v", err)
		}
	case <-time.After(stopTimeout):
		d.say("the old server has not stopped within %v, and is killed", stopTimeout)
		kill()
		<-d.exited
	}
	d.forgetServer()
}

func (d *session) forgetServer() {
	_ = os.Remove(d.server.Path)                    // Run removes the whole folder
	_ = os.Remove(filepath.Join(d.temp, pagesFile)) // it may not exist
	d.server, d.exited = nil, nil
}
