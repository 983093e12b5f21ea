// SPDX-License-Identifier: MIT

package main

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"time"
)

// An input is one aspect of one path.
type input struct {
	Path   string
	Aspect aspect
}

type aspect string

const (
	existence aspect = "existence"
	content   aspect = "content"
	metadata  aspect = "size and time" // replaces content for installed software, which is large
	entries   aspect = "entries"       // the names and types in a folder
)

// state returns a text that changes with the input.
func (in input) state() string {
	info, err := os.Stat(in.Path)
	switch {
	case err != nil:
		return "missing"
	case in.Aspect == entries:
		return listing(in.Path)
	case in.Aspect == existence || !info.Mode().IsRegular():
		return info.Mode().Type().String()
	case in.Aspect == metadata:
		return fmt.Sprint(info.Mode(), info.Size(), info.ModTime().UnixNano())
	}
	sum, err := hashFile(in.Path)
	if err != nil {
		return err.Error()
	}
	return info.Mode().String() + sum
}

func listing(dir string) string {
	list, err := os.ReadDir(dir)
	if err != nil {
		return err.Error()
	}
	names := make([]string, len(list))
	for i, entry := range list {
		names[i] = entry.Type().String() + entry.Name()
	}
	return digest(names...)
}

func hashFile(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	hash := sha256.New()
	if _, err := io.Copy(hash, file); err != nil {
		return "", err
	}
	return fmt.Sprintf("%x", hash.Sum(nil)[:16]), nil
}

// An access is one system call of a traced process.
type access struct {
	operation operation
	path      string // absolute; can contain symbolic links and ".."
	program   string // the file name of the calling program
}

type operation int

const (
	stat operation = iota
	read
	write
	makeFolder
	list
	execute
)

// A collector turns the accesses of one run into its inputs.
type collector struct {
	*checkout
	began  time.Time
	seen   map[access]bool
	inputs map[input]bool
	// isOutput is true for a path that the run has created or overwritten without reading it first.
	isOutput map[string]bool
	// first has the states of inputs at their first access. The run must not be recorded if
	// another process has changed one of them since.
	first map[input]string
}

func newCollector(c *checkout) *collector {
	return &collector{
		checkout: c, began: time.Now(),
		seen: map[access]bool{}, inputs: map[input]bool{}, isOutput: map[string]bool{}, first: map[input]string{},
	}
}

// observe is called before the system call runs, while a temporary symbolic link still exists.
func (c *collector) observe(a access) {
	path := filepath.Clean(a.path)
	if c.seen[a] || c.locate(path) == irrelevant {
		return
	}
	c.seen[a] = true
	if a.operation == makeFolder {
		a.operation = write
		if exists(path) {
			a.operation = stat // the call will fail
		}
	}
	c.add(a, path)
	if target := resolve(a.path); target != path {
		c.add(a, target)
	}
}

// resolve follows the symbolic links in a path, even if its last element does not exist.
func resolve(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	dir, name := filepath.Split(path)
	if target, err := filepath.EvalSymlinks(dir); err == nil {
		return filepath.Join(target, name)
	}
	return filepath.Clean(path)
}

func (c *collector) add(a access, path string) {
	where := c.locate(path)
	if !c.matters(a.operation, path, where) {
		return
	}
	in := input{path, c.aspectOf(a, path)}
	c.inputs[in] = true
	if _, opened := c.isOutput[path]; !opened && a.operation != stat {
		c.isOutput[path] = a.operation == write
	}
	isProgramInBin := a.operation == execute && within(path, c.root+"/bin")
	if where != source && where != system && !isProgramInBin {
		return // the check itself may install or build the other files
	}
	if in.Aspect == content {
		in.Aspect = metadata // the process is waiting, so the file is not read now
	}
	if _, known := c.first[in]; !known {
		c.first[in] = in.state()
	}
}

// matters reports whether an access can change a later result. An output in the checkout does:
// the command must run again if its output is deleted.
func (c *collector) matters(op operation, path string, where location) bool {
	switch where {
	case source:
		return true
	case build:
		isScratch := within(path, c.root+"/tmp")
		return !isScratch || (op != write && op != list)
	case system:
		return op != write
	case state:
		return op == execute
	case temporary:
		info, err := os.Stat(path)
		return err == nil && op != write && info.Mode().IsRegular() && info.ModTime().Before(c.began)
	}
	return false
}

func (c *collector) aspectOf(a access, path string) aspect {
	// The go command gets the status of every file beside a package's sources, such as README.md.
	// It opens the files that it needs, except for Go files whose imports it has cached.
	onlyScanned := a.operation == stat && a.program == "go" && filepath.Ext(path) != ".go"
	switch {
	case a.operation == list:
		return entries
	case onlyScanned:
		return existence
	case within(path, c.root, "/etc") && !within(path, c.root+"/tmp"):
		return content
	}
	return metadata
}

// finish returns the inputs with their states. It fails if one has changed during the run.
func (c *collector) finish() ([]entry, error) {
	var list []entry
	for in := range c.inputs {
		// A file that is gone was the run's own, such as the test binary or a copy with an old time.
		if c.locate(in.Path) == temporary && !c.isLasting(in.Path) {
			continue
		}
		list = append(list, entry{in, in.state()})
	}
	for in, first := range c.first {
		if !c.isOutput[in.Path] && in.state() != first {
			return nil, fmt.Errorf("%s has changed during the run", c.relative(in.Path))
		}
	}
	return list, nil
}

// isLasting reports whether a file in a temporary folder can outlast the run. The go command deletes its
// work folder, go-build and a number, only after the test has ended.
func (c *collector) isLasting(path string) bool {
	return exists(path) && !goWorkFolder.MatchString(path)
}

var goWorkFolder = regexp.MustCompile(`/go-build\d+/`)
