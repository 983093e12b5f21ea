// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// quorumLog is what F14 did.
type quorumLog struct {
	mu         sync.Mutex
	without    []stopped // no majority: from the end of the leases to the recovery
	recoveries int
	generation uint64 // the newest
	old        Old
}

// Old is what came of operations on the old majority, when it came back.
type Old struct {
	Ready   int `json:"ready"` // nodes of it that said that they were, of two each time
	Tries   int `json:"tries"`
	Fenced  int `json:"fenced"`  // refused by the database
	Refused int `json:"refused"` // for another reason
}

// loseQuorum is F14: the leader and another voter are lost for good. When the
// leases are over, an operator recovers the cluster from the third one, as
// docs/incidents/recovery.md says, and the others join under new names. Then the old
// majority comes back, which it never should, and must not have any effect.
func (w *workload) loseQuorum(ctx context.Context, rng *rand.Rand) error {
	c := w.c
	leader := w.leader(0) % voters
	survivor := (leader + 1 + rng.IntN(voters-1)) % voters
	var old []*revenant
	for i := range voters {
		if i != survivor {
			<-c.signal(i, syscall.SIGKILL).Done()
		}
	}
	begin := w.now()
	for i := range voters {
		if i != survivor {
			r, err := c.keepOld(ctx, i)
			if err != nil {
				return err
			}
			old = append(old, r)
		}
	}
	testbed.Pause(ctx, 2*w.o.ttl)
	for i := range nodes {
		<-c.signal(i, syscall.SIGKILL).Done()
	}
	w.quorum.mu.Lock()
	w.quorum.without = append(w.quorum.without, stopped{begin: begin + w.o.ttl, end: w.now()})
	w.quorum.mu.Unlock()
	generation, err := c.recoverFrom(ctx, survivor)
	if err != nil {
		return err
	}
	if err := w.restart(ctx, survivor); err != nil {
		return err
	}
	if err := w.inGeneration(ctx, generation); err != nil {
		return err
	}
	w.quorum.mu.Lock()
	w.quorum.recoveries++
	w.quorum.generation = generation
	w.quorum.mu.Unlock()
	return w.comeBack(ctx, old, generation)
}

// recoverFrom is the operator's step. It returns the new generation.
func (c *cluster) recoverFrom(ctx context.Context, i int) (uint64, error) {
	args := c.args(i)
	args[1] = "recover"
	out, err := exec.CommandContext(ctx, c.bin, args...).Output()
	if err != nil {
		return 0, fmt.Errorf("F14: recover %s: %w", c.nameOf(i), err)
	}
	return strconv.ParseUint(strings.TrimSpace(string(out)), 10, 64)
}

// restart starts the recovered voter, and the others one after the other, with
// nothing, under new names and at other addresses, first the voters.
func (w *workload) restart(ctx context.Context, survivor int) error {
	c := w.c
	for i := range nodes {
		c.late[i] = true
		if i == survivor {
			continue
		}
		c.wipe(i)
		c.rename(i)
		c.moved[i].Store(!c.moved[i].Load())
		if !c.o.namespaces {
			continue
		}
		if err := c.issue(i); err != nil {
			return err
		}
	}
	if err := c.up(ctx, survivor); err != nil {
		return err
	}
	for i := range nodes {
		if i == survivor {
			continue
		}
		if i < voters {
			if err := c.waitVote(ctx, i); err != nil {
				return err
			}
		}
		if err := c.up(ctx, i); err != nil {
			return err
		}
	}
	return nil
}

// up starts a node that has ended, again if need be, and waits until it is ready.
func (c *cluster) up(ctx context.Context, i int) error {
	for begin := time.Now(); time.Since(begin) < memberLimit; testbed.Pause(ctx, 100*time.Millisecond) {
		c.revive(ctx, i)
		if _, ready := c.health(i); ready {
			return nil
		}
	}
	return fmt.Errorf("I13: %s is not ready within %v", c.nameOf(i), memberLimit)
}

// inGeneration waits until every slot's entity has answered in the generation.
func (w *workload) inGeneration(ctx context.Context, generation uint64) error {
	for begin := w.now(); ctx.Err() == nil; testbed.Pause(ctx, 50*time.Millisecond) {
		missing := 0
		for i := range w.slots {
			if uint64(w.slots[i].last().generation) != generation {
				missing++
			}
		}
		if missing == 0 {
			return nil
		}
		if w.now()-begin > settleFor {
			return fmt.Errorf("I13: %d slots have no answer in generation %d %v after it began", missing, generation, settleFor)
		}
	}
	return ctx.Err()
}

// revenant is a node of the old majority.
type revenant struct {
	args       []string
	http       string
	host       int
	data, link string
	process    *testbed.Node
}

// keepOld copies what the node i has, so that it can come back.
func (c *cluster) keepOld(ctx context.Context, i int) (*revenant, error) {
	r := &revenant{http: c.http(i), host: c.host(i), data: c.data(i) + ".old", link: fmt.Sprintf("o%d", i)}
	if err := os.RemoveAll(r.data); err != nil {
		return nil, err
	}
	if err := testbed.Run(ctx, "cp -r %s %s", c.data(i), r.data); err != nil {
		return nil, err
	}
	r.args = c.args(i)
	for n, arg := range r.args {
		switch arg {
		case "-data":
			r.args[n+1] = r.data
		case "-record":
			r.args[n+1] = filepath.Join(c.dir, "handlers."+name(i)+"-old")
		}
	}
	return r, nil
}

// comeBack starts the old majority, while the new cluster works, and asks it for
// what the new one has loaded: I17.
func (w *workload) comeBack(ctx context.Context, old []*revenant, generation uint64) error {
	c := w.c
	for _, r := range old {
		defer func() { _ = os.RemoveAll(r.data) }()
		if err := c.startOld(ctx, r); err != nil {
			return err
		}
		defer r.process.Kill()
	}
	client := http.Client{Timeout: 3 * time.Second}
	defer client.CloseIdleConnections()
	ready := make(map[string]bool)
	var now Old
	for begin, n := w.now(), 0; w.now()-begin < 5*time.Second+2*w.o.ttl && ctx.Err() == nil; n++ {
		r := old[n%len(old)]
		if _, ok := health(&client, r.http); ok {
			ready[r.http] = true
		}
		if len(ready) == 0 {
			testbed.Pause(ctx, 50*time.Millisecond)
			continue
		}
		a := w.slots[n%slots].last()
		now.Tries++
		status, text := ask(ctx, &client, fmt.Sprintf("http://%s/call/Append/%d/%d", r.http, a.entity, revenantOp+int64(n)))
		switch {
		case status == http.StatusOK:
			w.violate(errorf("I17: the old majority accepted an operation on entity %d, which is of generation %d: %s", a.entity, generation, text))
		case strings.Contains(text, "fenced"):
			now.Fenced++
		default:
			now.Refused++
		}
	}
	now.Ready = len(ready)
	w.quorum.mu.Lock()
	defer w.quorum.mu.Unlock()
	o := &w.quorum.old
	o.Ready, o.Tries, o.Fenced, o.Refused = o.Ready+now.Ready, o.Tries+now.Tries, o.Fenced+now.Fenced, o.Refused+now.Refused
	return nil
}

// startOld starts a node of the old majority.
func (c *cluster) startOld(ctx context.Context, r *revenant) (err error) {
	if r.process, err = c.bed.StartNode(exec.Command(c.bin, r.args...), logName); err != nil {
		return err
	}
	return c.bed.Connect(ctx, r.process, r.link, r.host)
}

// revenantOp is the first number of operations for the old majority.
const revenantOp = 1_000_000

// ask posts, and returns 0 if there is no answer.
func ask(ctx context.Context, client *http.Client, url string) (status int, text string) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, nil)
	if err != nil {
		return 0, err.Error()
	}
	resp, err := client.Do(req)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	b := make([]byte, 500)
	n, _ := resp.Body.Read(b)
	return resp.StatusCode, string(b[:n])
}

// withoutQuorum checks that nobody serves for longer than a lease after a
// majority was lost.
func (w *workload) withoutQuorum(all []handled) {
	for _, gap := range w.quorum.without {
		for _, h := range all {
			if at := time.Duration(h.begin - w.begin); at > gap.begin && at < gap.end {
				w.violate(errorf("I4: a handler of entity %d began on %s %v after all leases had ended without a majority", h.entity, name(h.node), at-gap.begin))
				break
			}
		}
	}
}
