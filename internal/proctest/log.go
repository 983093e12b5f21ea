// SPDX-License-Identifier: MIT

package proctest

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// LogPath returns the file of the log of name.
func (g *Group) LogPath(name string) string { return filepath.Join(g.Dir, name+".log") }

// Log returns the output of all processes of name so far. If the file is unreadable, Log returns the error's text.
func (g *Group) Log(name string) string {
	text, err := os.ReadFile(g.LogPath(name))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err.Error()
	}
	return string(text)
}

// Tail returns the last lines of Log.
func (g *Group) Tail(name string, lines int) string {
	all := strings.Split(strings.TrimSpace(g.Log(name)), "\n")
	return strings.Join(all[max(len(all)-lines, 0):], "\n")
}

// Grep returns the lines of the named logs that match a regular expression, each after its log's name and a space.
func (g *Group) Grep(pattern string, names ...string) (lines []string) {
	wanted := regexp.MustCompile(pattern)
	for _, name := range names {
		for line := range strings.Lines(g.Log(name)) {
			if wanted.MatchString(line) {
				lines = append(lines, name+" "+strings.TrimSuffix(line, "\n"))
			}
		}
	}
	return lines
}

// TakeLines returns the complete lines of the named logs that it has not returned before, in the form of Grep.
func (g *Group) TakeLines(names ...string) (lines []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, name := range names {
		for line := range strings.Lines(g.Log(name)[g.taken[name]:]) {
			if text, complete := strings.CutSuffix(line, "\n"); complete {
				lines = append(lines, name+" "+text)
				g.taken[name] += len(line)
			}
		}
	}
	return lines
}
