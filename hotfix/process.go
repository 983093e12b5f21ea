// SPDX-License-Identifier: MIT

package hotfix

import (
	"crypto/rand"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe/hotfix/live"
	"github.com/troupe-go/troupe/internal/fixfile"
)

// identity is what this process is.
type identity struct {
	build   string // the SHA-256 of its program
	process string // no other process has this one
}

var identify = sync.OnceValues(func() (identity, error) {
	text, err := os.ReadFile("/proc/self/exe") // also after the file was replaced
	return identity{fixfile.Sum(text), rand.Text()}, err
})

// code is that of the process, which all its nodes share: so it is one, too.
var code process

// process knows which fix is in force.
type process struct {
	mu     sync.Mutex
	loaded map[string]*live.Code
	added  map[string]string // new types and variables of all fixes that are loaded: their hashes
	active string            // the sum of the fix; "": none
	now    Process
}

// Process is the state of a process.
type Process struct {
	// Since is the time of the last code change. Held is how long messages were paused for it, and
	// Busy is the number of handlers that continued in the old code.
	Since time.Time     `json:"since,omitzero"`
	Held  time.Duration `json:"held"`
	Busy  int           `json:"busy"`
	// Slow is the number of functions that are still called through a signal handler, because some
	// goroutine is always executing them.
	Slow int `json:"slow"`
	// Loaded is the number of fixes in the memory of the process, at most live.MaxLoaded.
	Loaded int `json:"loaded"`
}

func (p *process) state() Process {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.now
}

// quiet is how long handlers get to end before code changes without waiting for them.
const quiet = 20 * time.Millisecond

// use puts a fix into force, or none. The nodes of a process all call it.
func (p *process) use(f *fixfile.File, log *slog.Logger) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	sum := ""
	var fix *live.Code
	if f != nil {
		sum = f.Sum
	}
	if sum == p.active {
		return nil
	}
	if err := live.Check(); err != nil {
		return err
	}
	if f != nil {
		var err error
		if fix, err = p.load(f); err != nil {
			return err
		}
	}
	var busy int
	var held time.Duration
	left, err := live.Use(fix, func() func() {
		var open func() time.Duration
		busy, open = hold(quiet)
		return func() { held = open() }
	})
	if err != nil {
		return err
	}
	p.active = sum
	p.now = Process{Since: time.Now(), Held: held, Busy: busy, Slow: left, Loaded: len(p.loaded)}
	p.settleLater()
	log.Info("hotfix: code changed", "fix", sum, "held", held, "handlers in old code", busy, "slow functions", left)
	return nil
}

// load brings the code into memory, if it is not there.
func (p *process) load(f *fixfile.File) (*live.Code, error) {
	if fix := p.loaded[f.Sum]; fix != nil {
		return fix, nil
	}
	for name, hash := range f.New {
		if old, known := p.added[name]; known && old != hash {
			return nil, fmt.Errorf("hotfix: an older fix has defined %s differently, and stays loaded until this process ends: rename the new definition", name)
		}
	}
	plugin, err := f.Plugin()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "fix") // only this user may enter
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, f.Sum+".so")
	if err := os.WriteFile(file, plugin, 0o700); err != nil {
		return nil, err
	}
	names := slices.Sorted(maps.Keys(f.Functions))
	fix, err := live.Load(file, names)
	if err != nil {
		if strings.Contains(err.Error(), "failed to map segment") {
			err = fmt.Errorf("%w: code cannot be executed from %s: set TMPDIR", err, os.TempDir())
		}
		return nil, err
	}
	if p.loaded == nil {
		p.loaded, p.added = make(map[string]*live.Code), make(map[string]string)
	}
	p.loaded[f.Sum] = fix
	maps.Copy(p.added, f.New)
	return fix, nil
}

// settleLater tries again each second while functions are slow.
func (p *process) settleLater() {
	if p.now.Slow == 0 {
		return
	}
	since := p.now.Since
	time.AfterFunc(time.Second, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.now.Since != since {
			return // another fix has its own
		}
		left, err := live.Settle()
		if p.now.Slow = left; err == nil {
			p.settleLater()
		}
	})
}
