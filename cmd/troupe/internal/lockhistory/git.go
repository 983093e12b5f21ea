// SPDX-License-Identifier: MIT

package lockhistory

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
)

func isInRepository(dir string) bool {
	if _, err := os.Stat(filepath.Join(dir, ".git")); err == nil {
		return true
	}
	return filepath.Dir(dir) != dir && isInRepository(filepath.Dir(dir))
}

func git(ctx context.Context, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir = dir
	// A git hook gets variables that are valid only in its own working directory.
	isOfHook := func(v string) bool { return strings.HasPrefix(v, "GIT_DIR=") || strings.HasPrefix(v, "GIT_WORK_TREE=") }
	cmd.Env = append(slices.DeleteFunc(cmd.Environ(), isOfHook), "GIT_NO_LAZY_FETCH=1") // a partial clone would download each version
	return cmd
}

func output(cmd *exec.Cmd) (string, error) {
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		cause, _, _ := strings.Cut(string(exit.Stderr), "\n")
		return "", fmt.Errorf("git: %s: %w", cause, err)
	}
	return string(out), err
}

var rawChange = regexp.MustCompile(`:\d+ \d+ (\w+) (\w+) \w\x00([^\x00]+)\x00`)

// committedChanges returns the changes of the lock files below root in all ancestors of HEAD, each before its ancestors.
// If root may have moved, it includes the rest of the repository, which is slower to search.
func committedChanges(ctx context.Context, root string) ([]change, error) {
	const below, anywhere = ":(glob)**/" + lock.FileName, ":(top,glob)**/" + lock.FileName
	prefix, err := output(git(ctx, root, "rev-parse", "--show-prefix"))
	if err != nil {
		return nil, err
	}
	prefix = strings.TrimSuffix(prefix, "\n")
	changes, err := logChanges(ctx, root, prefix, below)
	if err != nil || prefix == "" {
		return changes, err
	}
	arrival := []string{"diff-index", "HEAD"}
	if len(changes) > 0 {
		arrival = []string{"diff-tree", "-r", changes[len(changes)-1].commit}
	} else {
		head, err := output(git(ctx, root, "rev-list", "-1", "--ignore-missing", "HEAD", "--"))
		if head == "" {
			return nil, err
		}
	}
	deleted, err := output(git(ctx, root, append(arrival, "--diff-filter=D", "--name-only", "--", anywhere)...))
	if err != nil || deleted == "" {
		return changes, err
	}
	return logChanges(ctx, root, prefix, anywhere)
}

// logChanges returns the changes of the files in pathspec. prefix is the path of root in its repository.
func logChanges(ctx context.Context, root, prefix, pathspec string) (changes []change, err error) {
	text, err := output(git(ctx, root, "-c", "log.follow=false", "-c", "diff.relative=false", "log", "--no-show-signature", "--no-color",
		"--full-history", "--topo-order", "--no-merges", "--root", "--raw", "--no-abbrev", "--no-renames", "-z",
		"--format=%x01%H%x02", "--ignore-missing", "HEAD", "--", pathspec))
	for entry := range strings.SplitSeq(text, "\x01") {
		commit, files, _ := strings.Cut(entry, "\x02")
		for _, match := range rawChange.FindAllStringSubmatch(files, -1) {
			name, err := filepath.Rel(prefix, match[3])
			if err != nil {
				return nil, err
			}
			changes = append(changes, change{
				commit: fmt.Sprintf("%.12s", commit),
				dir:    filepath.Dir(filepath.Join(root, name)), before: match[1], after: match[2],
			})
		}
	}
	return changes, err
}

// markShrinking sets change.shrinks.
func markShrinking(ctx context.Context, root string, changes []change) error {
	var objects strings.Builder
	for _, c := range changes {
		fmt.Fprintf(&objects, "%s\n%s\n", c.before, c.after)
	}
	cmd := git(ctx, root, "cat-file", "--batch-check=%(objectsize)")
	cmd.Stdin = strings.NewReader(objects.String())
	text, err := output(cmd)
	sizes := strings.Split(text, "\n")
	for i := range min(len(changes), len(sizes)/2) {
		before, _ := strconv.Atoi(sizes[2*i]) // 0 for a missing object
		after, _ := strconv.Atoi(sizes[2*i+1])
		changes[i].shrinks = after < before
	}
	return err
}

// An objectReader reads files from one "git cat-file" process.
type objectReader struct {
	cmd *exec.Cmd
	in  io.WriteCloser
	out *bufio.Reader
}

func startObjectReader(ctx context.Context, dir string) (*objectReader, error) {
	cmd := git(ctx, dir, "cat-file", "--batch=%(objectsize)")
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	err = cmd.Start()
	if err != nil {
		return nil, err
	}
	return &objectReader{cmd, in, bufio.NewReader(out)}, nil
}

// read returns nil for an object that does not exist.
func (r *objectReader) read(name string) ([]byte, error) {
	_, err := fmt.Fprintln(r.in, name)
	if err != nil {
		return nil, err
	}
	header, err := r.out.ReadString('\n')
	if err != nil || strings.HasSuffix(header, " missing\n") {
		return nil, err
	}
	size, err := strconv.Atoi(strings.TrimSpace(header))
	if err != nil {
		return nil, err
	}
	data := make([]byte, size+1) // a newline follows
	_, err = io.ReadFull(r.out, data)
	return data[:size], err
}

func (r *objectReader) close() error { return errors.Join(r.in.Close(), r.cmd.Wait()) }
