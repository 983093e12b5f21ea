// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// wipe removes what a node has on disk.
func (c *cluster) wipe(i int) {
	list, _ := os.ReadDir(c.data(i))
	for _, e := range list {
		_ = os.RemoveAll(filepath.Join(c.data(i), e.Name()))
	}
}

// wipeWorker kills a worker that comes back without anything (F10).
func (c *cluster) wipeWorker(i int) {
	<-c.signal(i, syscall.SIGKILL).Done()
	c.wipe(i)
}

// memberLimit bounds a change of the voters.
const memberLimit = 20 * time.Second

// replaceVoter loses the disk of a voter for good: it is removed, and a new one
// with a new name is added. It is sent a snapshot, because the log is much
// longer than what the others keep of it (F10, F12).
func (w *workload) replaceVoter(ctx context.Context, i int) error {
	ctx, cancel := context.WithTimeout(ctx, memberLimit)
	defer cancel()
	c := w.c
	<-c.signal(i, syscall.SIGKILL).Done()
	old := c.nameOf(i)
	for n := 0; ; n++ {
		err := c.post((i+1+n%(voters-1))%voters, "/remove/"+old)
		if err == nil {
			break
		}
		if ctx.Err() != nil {
			return fmt.Errorf("I13: %s cannot be removed within %v: %w", old, memberLimit, err)
		}
		testbed.Pause(ctx, 100*time.Millisecond)
	}
	c.wipe(i)
	c.rename(i)
	c.late[i] = true
	if err := c.issue(i); err != nil {
		return err
	}
	if err := c.boot(ctx, i); err != nil {
		return err
	}
	return c.waitVote(ctx, i)
}

// rename gives a node that comes back with nothing a name that was never used.
func (c *cluster) rename(i int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	base, suffix, _ := strings.Cut(c.names[i], "-")
	number := 1
	_, _ = fmt.Sscan(suffix, &number)
	c.names[i] = fmt.Sprintf("%s-%d", base, number+1)
}

// waitVote waits until the node at place i is a voter.
func (c *cluster) waitVote(ctx context.Context, i int) error {
	ctx, cancel := context.WithTimeout(ctx, memberLimit)
	defer cancel()
	for !c.votes(i) {
		if ctx.Err() != nil {
			return fmt.Errorf("I13: %s does not vote within %v", c.nameOf(i), memberLimit)
		}
		c.revive(ctx, i)
		testbed.Pause(ctx, 100*time.Millisecond)
	}
	return nil
}

// votes reports whether the node at place i is a voter in its own eyes.
func (c *cluster) votes(i int) bool {
	resp, err := c.client.Get("http://" + c.http(i) + "/voters")
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	var list []struct {
		Name   string
		Voting bool
	}
	if json.NewDecoder(resp.Body).Decode(&list) != nil {
		return false
	}
	for _, v := range list {
		if v.Name == c.nameOf(i) {
			return v.Voting
		}
	}
	return false
}

// nameOf is the present name of the node at place i.
func (c *cluster) nameOf(i int) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.names[i]
}

// post asks a node to do something.
func (c *cluster) post(i int, path string) error {
	client := http.Client{Timeout: 5 * time.Second, Transport: c.client.Transport}
	resp, err := client.Post("http://"+c.http(i)+path, "", nil)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(resp.Body, 500))
		return fmt.Errorf("%s: status %d: %s", path, resp.StatusCode, text)
	}
	return nil
}
