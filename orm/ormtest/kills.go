// SPDX-License-Identifier: MIT

package ormtest

import (
	"bufio"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// killEnv tells a test that it is the process to be killed.
const killEnv = "TROUPE_ORMTEST_KILL"

// RunKills tests crash safety of an in-process store. It runs the calling test again in a child
// process that saves as fast as it can, and kills that process with SIGKILL at a random point,
// rounds times. After each kill it checks that every acknowledged save is present, that counters
// never decrease, and that documents saved together are consistent.
//
// path is where the store keeps its files, and is the same in every process. open opens the store.
// Call RunKills at the start of a top-level test.
func RunKills(t *testing.T, path string, rounds int, open func(path string) (orm.Store, error)) {
	k := &kills{t: t, open: open, faults: newFaults(t, "kill")}
	if child := os.Getenv(killEnv); child != "" {
		k.serve(child)
		return
	}
	for round := range rounds {
		acks := k.runAndKill(path)
		store, err := open(path)
		if err != nil {
			t.Fatalf("round %d: open: %v", round, err)
		}
		k.check(store) // closes it
		t.Logf("round %d: killed after %d acknowledged saves", round, acks)
	}
}

type kills struct {
	*faults
	t    *testing.T
	open func(path string) (orm.Store, error)
}

// serve is the process that is killed. It prints every acknowledged save.
func (k *kills) serve(path string) {
	store, err := k.open(path)
	if err != nil {
		k.t.Fatal(err)
	}
	k.start(store)
	var out sync.Mutex
	var wg sync.WaitGroup
	for id := range int64(faultClerks) {
		wg.Go(func() {
			for {
				var count int64
				err := k.node.Call(context.Background(), troupe.ID("clerk", id), "Add", &count)
				out.Lock()
				if err != nil {
					_, _ = fmt.Fprintln(os.Stdout, "error", err)
				} else {
					_, _ = fmt.Fprintln(os.Stdout, "ack", id, count)
				}
				out.Unlock()
			}
		})
	}
	wg.Wait()
}

// runAndKill runs the child until some time after a number of saves.
func (k *kills) runAndKill(path string) (acks int) {
	cmd := exec.Command(os.Args[0], "-test.run=^"+k.t.Name()+"$")
	cmd.Env = append(os.Environ(), killEnv+"="+path)
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		k.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		k.t.Fatal(err)
	}
	enough := 1 + rand.IntN(80)
	lines := bufio.NewScanner(pipe)
	for lines.Scan() { // to the end: an acknowledgement counts even after the kill
		var id, count int64
		if strings.HasPrefix(lines.Text(), "error") {
			k.t.Error(lines.Text())
		}
		if n, _ := fmt.Sscanf(lines.Text(), "ack %d %d", &id, &count); n != 2 {
			continue
		}
		if count <= k.acked[id] {
			k.t.Errorf("clerk %d: %d acknowledged after %d", id, count, k.acked[id])
		}
		k.acked[id] = count
		if acks++; acks == enough {
			time.AfterFunc(rand.N(10*time.Millisecond), func() { _ = cmd.Process.Kill() })
		}
	}
	if err := cmd.Wait(); err == nil || acks < enough {
		k.t.Errorf("the process ended by itself after %d saves: %v", acks, err)
	}
	k.acks += acks
	return acks
}
