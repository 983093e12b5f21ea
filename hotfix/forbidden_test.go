// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package hotfix_test

import (
	"bytes"
	"errors"
	"flag"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/troupe-go/troupe/hotfix"
	"github.com/troupe-go/troupe/internal/fixfile"
	"github.com/troupe-go/troupe/rollout"
)

var forbid = flag.String("forbid", "", "what TestForbidden has set up for this process: mdwe or debugger")

// TestForbidden: a node whose system lets no process change its code, or that is being debugged,
// starts as ever, and refuses a fix with the reason.
func TestForbidden(t *testing.T) {
	if *forbid != "" {
		refuses(t)
		return
	}
	for _, how := range []string{"mdwe", "debugger"} {
		t.Run(how, func(t *testing.T) {
			cmd := exec.Command(os.Args[0], "-test.run=^TestForbidden$", "-test.v", "-forbid="+how)
			var out bytes.Buffer
			cmd.Stdout, cmd.Stderr = &out, &out
			ready, err := cmd.StdinPipe()
			if err != nil {
				t.Fatal(err)
			}
			if how == "debugger" {
				err = debug(t, cmd, ready.Close)
			} else if err = cmd.Start(); err == nil {
				err = errors.Join(ready.Close(), cmd.Wait())
			}
			if strings.Contains(out.String(), "--- SKIP") {
				t.Skip(out.String())
			}
			if err != nil || !strings.Contains(out.String(), "--- PASS: TestForbidden") {
				t.Fatal(err, out.String())
			}
		})
	}
}

// debug runs a process as a debugger does that lets it go on.
func debug(t *testing.T, cmd *exec.Cmd, ready func() error) error {
	t.Helper()
	runtime.LockOSThread() // a debugger is a thread
	defer runtime.UnlockOSThread()
	if err := cmd.Start(); err != nil {
		return err
	}
	const seize = 0x4206
	if _, _, err := syscall.RawSyscall6(syscall.SYS_PTRACE, seize, uintptr(cmd.Process.Pid), 0, 0, 0, 0); err != 0 {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		t.Skip("the system lets nobody be debugged:", err)
	}
	if err := ready(); err != nil {
		return err
	}
	for {
		var status syscall.WaitStatus
		// Without reaping it: that is for cmd.
		if _, err := syscall.Wait4(cmd.Process.Pid, &status, syscall.WALL, nil); err != nil {
			return err
		}
		if !status.Stopped() {
			_ = cmd.Wait() // for the output; the process has been waited for
			if status.ExitStatus() != 0 {
				return errors.New("it has failed")
			}
			return nil
		}
		signal := int(status.StopSignal())
		if status>>16 != 0 { // an event, not a signal
			signal = 0
		}
		if err := syscall.PtraceCont(cmd.Process.Pid, signal); err != nil && !errors.Is(err, syscall.ESRCH) {
			return err
		}
	}
}

// refuses is what TestForbidden runs in the process.
func refuses(t *testing.T) {
	_, _ = os.Stdin.Read(make([]byte, 1)) // until it is set up
	want := "debugger"
	if *forbid == "mdwe" {
		const setMDWE, refuseExecGain = 65, 1
		if _, _, err := syscall.RawSyscall6(syscall.SYS_PRCTL, setMDWE, refuseExecGain, 0, 0, 0, 0); err != 0 {
			t.Skip("Linux before 6.3 has no PR_SET_MDWE:", err)
		}
		want = "MemoryDenyWriteExecute"
	}
	_, fixes, key := start(t)
	self, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		t.Fatal(err)
	}
	mine := fixfile.Head{Build: fixfile.Sum(self), Go: runtime.Version(), Functions: map[string]string{"game.F": "changed"}}
	if err := fixes.Apply(t.Context(), file(t, mine, key), ""); !errors.Is(err, rollout.ErrRefused) || !strings.Contains(err.Error(), want) {
		t.Errorf("%v, want %v with %q", err, rollout.ErrRefused, want)
	}
	if now := fixes.Process(); now != (hotfix.Process{}) {
		t.Error("something has changed:", now)
	}
}
