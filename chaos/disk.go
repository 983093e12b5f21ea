// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// diskBytes is the size of every node's own file system.
const diskBytes = 64 << 20

// logFile finds the node's raft log.
func (c *cluster) logFile(i int) (string, error) {
	var found string
	err := filepath.WalkDir(c.data(i), func(path string, _ os.DirEntry, err error) error {
		if err == nil && filepath.Base(path) == "raft.db" {
			found = path
		}
		return err
	})
	if err == nil && found == "" {
		err = errors.New("no raft.db in " + name(i))
	}
	return found, err
}

// refusesBadLog is F16: a voter whose log is truncated or has a flipped bit must
// refuse to start, and never serve. The log is put back afterwards.
func (c *cluster) refusesBadLog(ctx context.Context, i int, flip bool, rng *rand.Rand) error {
	<-c.signal(i, syscall.SIGKILL).Done()
	path, err := c.logFile(i)
	if err != nil {
		return err
	}
	good, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	bad := bytes.Clone(good)
	if flip { // a bit of both copies of the file's head
		at := 16 + rng.IntN(40)
		bad[at] ^= 1 << rng.IntN(8)
		bad[4096+at] ^= 1 << rng.IntN(8)
	} else {
		bad = bad[:len(bad)/3]
	}
	if err := os.WriteFile(path, bad, 0o600); err != nil {
		return err
	}
	if err := c.boot(ctx, i); err != nil {
		return errors.Join(err, os.WriteFile(path, good, 0o600))
	}
	c.mu.Lock()
	p := c.procs[i]
	c.mu.Unlock()
	p.mayCrash.Store(true)
	served := false
	for begin := time.Now(); time.Since(begin) < 2*c.o.ttl; testbed.Pause(ctx, 50*time.Millisecond) {
		select {
		case <-p.Done():
			return os.WriteFile(path, good, 0o600)
		default:
		}
		if _, ready := c.health(i); ready {
			served = true
			break
		}
	}
	p.Kill()
	if err := os.WriteFile(path, good, 0o600); err != nil {
		return err
	}
	return fmt.Errorf("F16: %s did not refuse to start with a damaged log (flipped %v, served %v)", name(i), flip, served)
}

// disk makes the fsyncs of a running node slow, hang, or fail (F6).
func (w *workload) disk(i int, class string) {
	inject, d := "fsync,fdatasync:delay_enter=200000", 2*w.o.ttl
	switch class {
	case "fsync-hang":
		inject, d = "fsync,fdatasync:delay_enter=6000000", 6*time.Second
	case "fsync-error":
		inject, d = "fsync,fdatasync:error=EIO", w.o.ttl
	}
	w.c.mu.Lock()
	p := w.c.procs[i]
	w.c.mu.Unlock()
	trace := exec.Command("strace", "-f", "-qq", "-o", "/dev/null", "-p", fmt.Sprint(p.PID()),
		"-e", "trace=fsync,fdatasync", "-e", "inject="+inject)
	trace.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := trace.Start(); err != nil {
		return
	}
	select {
	case <-p.Done():
	case <-time.After(d):
	}
	_ = trace.Process.Signal(syscall.SIGINT)
	gone := time.AfterFunc(10*time.Second, func() { _ = trace.Process.Kill() })
	_ = trace.Wait()
	gone.Stop()
	if class != "fsync-error" {
		return
	}
	// A failed fsync must never be continued over.
	if p.Wait(3*time.Second) != nil {
		w.violate(fmt.Errorf("F6: %s goes on after a failed fsync", name(i)))
	}
}

func (c *cluster) disk(i int) testbed.Disk { return testbed.Disk(c.data(i)) }

// powerCut is F7: the disks of nodes lose what was not synced, and the nodes
// die. They find their disks as a machine does that starts again.
func (c *cluster) powerCut(ctx context.Context, list []int) error {
	for _, i := range list {
		// Its log is mapped into memory: what cannot be read any more ends it.
		c.signal(i, 0).mayCrash.Store(true)
		if err := c.disk(i).CutPower(); err != nil {
			return err
		}
	}
	for _, i := range list {
		<-c.signal(i, syscall.SIGKILL).Done()
	}
	for _, i := range list {
		if err := c.disk(i).RestorePower(ctx); err != nil {
			return err
		}
	}
	return nil
}

// powerCutAll is powerCut for all nodes. With -letters the database, which has the queue, crashes at the same time.
func (w *workload) powerCutAll(ctx context.Context, all []int) error {
	if !w.o.letters {
		return w.c.powerCut(ctx, all)
	}
	w.collect()
	w.c.signalDB(syscall.SIGKILL)
	<-w.c.db.Done()
	return errors.Join(w.c.powerCut(ctx, all), w.c.startDB(ctx))
}

// fillDisk is F8: nothing fits for a while, then there is room again.
func (w *workload) fillDisk(i int) {
	path := filepath.Join(w.c.data(i), "filler") // not "ballast", which the node deletes
	f, err := os.Create(path)
	if err != nil {
		return
	}
	block := make([]byte, 64<<10)
	for {
		if _, err := f.Write(block); err != nil {
			break
		}
	}
	_ = f.Close()
	testbed.Pause(context.Background(), 2*w.o.ttl)
	_ = os.Remove(path)
}

// secondProcess is F10: a second process on one data directory must end by
// itself.
func (c *cluster) secondProcess(i int) error {
	p, err := c.bed.Start(exec.Command(c.bin, append(c.args(i), "-second")...), logName)
	if err != nil {
		return err
	}
	if p.Wait(8*time.Second) != nil {
		return fmt.Errorf("F10: a second %s runs on the data directory of the first", name(i))
	}
	if p.State().Success() {
		return fmt.Errorf("F10: a second %s ended without an error", name(i))
	}
	return nil
}
