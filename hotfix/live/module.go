// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package live

/*
#cgo LDFLAGS: -ldl
#include <stdlib.h>
#include "text.h"
*/
import "C"

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"plugin"
	"runtime"
	"slices"
	"sync"
	"unsafe"
)

// Code is loaded replacement code for a set of functions. It is never unloaded.
type Code struct {
	module    *module
	functions []string
}

// module is the program or a plugin. All have functions of their own, and the same data.
type module struct {
	handle unsafe.Pointer
	found  map[string]uintptr // 0: it has none of that name
}

var (
	mu      sync.Mutex // guards all that follows, and the code
	program = &module{found: make(map[string]uintptr)}
	loaded  []*Code
)

// find returns where the module has the function, or 0.
func (m *module) find(name string) uintptr {
	at, known := m.found[name]
	if !known {
		text := C.CString(name)
		defer C.free(unsafe.Pointer(text))
		at = uintptr(C.hotfix_find(m.handle, text))
		m.found[name] = at
	}
	return at
}

// closureTable has the addresses of closures in the files of the program and of a plugin. Since Go 1.27, the
// dynamic loader does not know closures, so package fixbuild appends this table to a plugin as its last line.
type closureTable struct{ Program, Plugin map[string]uintptr }

const closureTableMark = "troupe closures "

// learnClosures makes the closures of a plugin's table known to find.
func (m *module) learnClosures(path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	line, ok := bytes.CutPrefix(text[bytes.LastIndexByte(text, '\n')+1:], []byte(closureTableMark))
	if !ok {
		return nil
	}
	var table closureTable
	if err := json.Unmarshal(line, &table); err != nil {
		return fmt.Errorf("the table of closures: %w", err)
	}
	return errors.Join(program.learn(table.Program), m.learn(table.Plugin))
}

func (m *module) learn(closures map[string]uintptr) error {
	base := uintptr(C.hotfix_base(m.handle))
	for name, at := range closures {
		at += base
		if f := runtime.FuncForPC(at); f == nil || f.Entry() != at || f.Name() != name {
			return fmt.Errorf("%s is not at the address that the fix names", name)
		}
		m.found[name] = at
	}
	return nil
}

// Load loads a plugin that has new code for the named functions. The code is not active until Use.
// The file may be removed after Load returns.
func Load(path string, functions []string) (*Code, error) {
	mu.Lock()
	defer mu.Unlock()
	if len(loaded) >= MaxLoaded {
		return nil, fmt.Errorf("hotfix: %d fixes are loaded, and fixes cannot be unloaded: restart this process", len(loaded))
	}
	if _, err := plugin.Open(path); err != nil {
		return nil, fmt.Errorf("hotfix: load: %w", err)
	}
	text := C.CString(path)
	defer C.free(unsafe.Pointer(text))
	c := &Code{&module{C.hotfix_module(text), make(map[string]uintptr)}, slices.Clone(functions)}
	if c.module.handle == nil {
		return nil, errors.New("hotfix: load: cannot find the plugin after loading it")
	}
	if err := c.module.learnClosures(path); err != nil {
		return nil, fmt.Errorf("hotfix: load: %w", err)
	}
	for _, name := range functions {
		if c.module.find(name) == 0 {
			return nil, fmt.Errorf("hotfix: load: the fix does not contain %s", name)
		}
	}
	loaded = append(loaded, c)
	for _, m := range modules() { // now: see HF7, and a fix that is in force has to go again
		for _, other := range loaded {
			for _, name := range other.functions {
				if at := m.find(name); at != 0 {
					if _, err := placeAt(at); err != nil {
						loaded = loaded[:len(loaded)-1]
						return nil, fmt.Errorf("hotfix: load: %s: %w", name, err)
					}
				}
			}
		}
	}
	return c, nil
}

func modules() []*module {
	all := []*module{program}
	for _, c := range loaded {
		all = append(all, c.module)
	}
	return all
}

// Use activates c, or the program's own code if c is nil (HF3). It calls hold just before the switch,
// and calls the function that hold returns as soon as every new call runs the new code. left is
// the number of functions whose calls go through the signal handler until Settle returns 0.
func Use(c *Code, hold func() (open func())) (left int, err error) {
	mu.Lock()
	defer mu.Unlock()
	active := make(map[string]*module)
	for _, other := range loaded {
		for _, name := range other.functions {
			if c != nil && slices.Contains(c.functions, name) {
				active[name] = c.module
			} else {
				active[name] = program
			}
		}
	}
	var own []*place
	jumps := make(map[*place]uintptr)
	for name, m := range active {
		to := m.find(name)
		if to == 0 {
			continue // new in a fix that is not active
		}
		if p := places[to]; p != nil && p.state != untouched {
			own = append(own, p)
		}
		for _, other := range modules() {
			if at := other.find(name); at != 0 && at != to {
				p, err := placeAt(at)
				if err != nil {
					return 0, fmt.Errorf("hotfix: %s: %w", name, err)
				}
				jumps[p] = to
			}
		}
	}
	if err := begin(); err != nil {
		return 0, err
	}
	open := sync.OnceFunc(hold())
	defer open()
	if err := restore(own); err != nil { // first: there is no circle at any time
		return 0, err
	}
	if err := lead(jumps); err != nil {
		return 0, err
	}
	open()
	return settle()
}

// Settle replaces the traps that Use had to leave because a goroutine was executing the function.
// It returns the number of functions that still have a trap.
func Settle() (left int, err error) {
	mu.Lock()
	defer mu.Unlock()
	return settle()
}

// Traps returns the number of calls that have gone through the signal handler.
func Traps() uint64 { return uint64(C.hotfix_traps) }
