// SPDX-License-Identifier: MIT

package main

// A test that takes a reply as proof that another goroutine has run fails only if the operating system happens to
// pause that goroutine, perhaps once in 300 runs. With -delay, an overlay changes Go's scheduler so that it pauses
// goroutines often. A paused goroutine stays runnable, so virtual time does not advance, and every resulting order
// is one that the unchanged scheduler can produce too.

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// delayFunctions is added to package runtime.
const delayFunctions = `
var delaySeed uint64

func init() { delaySeed = rand() }

// chooseDelay delays 1/8 of all goroutines each time, and the others in 1/64 of the cases.
// A delay is at most 2,048 rounds of the scheduler. It also ends after 5 ms, because busy goroutines make rounds long.
func chooseDelay(gp *g) bool {
	if gp == nil || gp.delayRounds > 0 || delaySeed == 0 {
		return false
	}
	hash := uint32((gp.goid*0x9e3779b97f4a7c15 ^ delaySeed) * 0xff51afd7ed558ccd >> 33)
	isSlow := hash%8 == 0
	if !isSlow && cheaprandn(64) != 0 || isSystemGoroutine(gp, true) {
		return false
	}
	if isSlow {
		gp.delayRounds = 2 << (hash / 8 % 11)
	} else {
		gp.delayRounds = 2 << cheaprandn(11)
	}
	gp.delayEnd = nanotime() + 5e6
	return true
}

// delayRunning sometimes preempts the running goroutine at its next function call, and delays it.
func delayRunning() {
	if gp := getg().m.curg; chooseDelay(gp) {
		gp.preempt = true
		gp.stackguard0 = stackPreempt
	}
}

// requeueDelayed puts a delayed goroutine at the end of the global queue, instead of running it.
func requeueDelayed(gp *g) bool {
	chooseDelay(gp)
	if gp.delayRounds <= 1 || nanotime() > gp.delayEnd {
		gp.delayRounds = 0
		return false
	}
	gp.delayRounds--
	lock(&sched.lock)
	globrunqput(gp)
	unlock(&sched.lock)
	return true
}
`

// An insertion puts text before the only occurrence of anchor in a file of package runtime.
type insertion struct{ file, anchor, text string }

var delayInsertions = []insertion{
	{"runtime2.go", "\tgcAssistBytes int64\n", "\tdelayEnd int64\n\tdelayRounds uint32\n"},
	{"proc.go", "\texecute(gp, inheritTime)\n}\n", "\tif requeueDelayed(gp) {\n\t\tgoto top\n\t}\n"},
	{"proc.go", "\trunqput(mp.p.ptr(), gp, next)\n", "\tdelayRunning()\n"}, // after waking a goroutine
	{"proc.go", "\t\trunqput(pp, newg, true)\n", "\t\tdelayRunning()\n"},   // after starting one
	{"proc.go", "\nfunc dropg() {\n", delayFunctions},
}

// writeDelayOverlay writes the changed files of package runtime to dir, and returns the value for -overlay.
func writeDelayOverlay(ctx context.Context, root, dir string) (string, error) {
	env := exec.CommandContext(ctx, "go", "env", "GOROOT")
	env.Dir, env.Stderr = root, os.Stderr
	goroot, err := env.Output()
	if err != nil {
		return "", fmt.Errorf("go env: %w", err)
	}
	replaced := make(map[string]string)
	for _, in := range delayInsertions {
		original := filepath.Join(strings.TrimSpace(string(goroot)), "src", "runtime", in.file)
		source, err := os.ReadFile(cmp.Or(replaced[original], original))
		if err != nil {
			return "", err
		}
		if strings.Count(string(source), in.anchor) != 1 {
			return "", fmt.Errorf("-delay does not support this Go release: %s must contain %q once", original, in.anchor)
		}
		replaced[original] = filepath.Join(dir, in.file+".txt")
		changed := strings.Replace(string(source), in.anchor, in.text+in.anchor, 1)
		if err := os.WriteFile(replaced[original], []byte(changed), 0o600); err != nil {
			return "", err
		}
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "overlay.json")
	return path, os.WriteFile(path, overlay, 0o600)
}
