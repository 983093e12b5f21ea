// SPDX-License-Identifier: MIT

package conversations

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A player is a client that is told what to do, line by line, and tells what happens. The
// lines are those of clients/ts/test/player.mjs.
type player struct {
	t        *testing.T
	commands io.WriteCloser
	all      sync.WaitGroup

	mu      sync.Mutex
	tickets []string // answers to the next logins; the last one stays
	asked   bool     // a login that has no answer yet
	events  []string
	more    chan struct{} // has something when events has
}

// patience is how long an event may take.
const patience = time.Minute

// play starts a player; run reads its commands and writes its events until the commands
// end.
func play(t *testing.T, run func(commands io.Reader, events io.Writer) error) *player {
	t.Helper()
	in, commands := io.Pipe()
	events, out := io.Pipe()
	p := &player{t: t, commands: commands, more: make(chan struct{}, 1)}
	p.all.Go(func() {
		err := run(in, out)
		_ = in.CloseWithError(io.ErrClosedPipe)
		_ = out.CloseWithError(err)
	})
	p.all.Go(func() {
		lines := bufio.NewScanner(events)
		lines.Buffer(nil, 1<<20)
		for lines.Scan() {
			p.heard(lines.Text())
		}
		if err := lines.Err(); err != nil {
			p.heard("crashed " + err.Error())
		}
	})
	t.Cleanup(func() {
		_ = commands.Close()
		p.all.Wait()
	})
	return p
}

// program returns how to play with a program.
func program(name string, args ...string) func(*testing.T) *player {
	return func(t *testing.T) *player {
		t.Helper()
		return play(t, func(commands io.Reader, events io.Writer) error {
			cmd := exec.Command(name, args...)
			cmd.Stdout, cmd.Stderr = events, os.Stderr
			in, err := cmd.StdinPipe() // not commands itself: Wait would wait for it
			if err != nil {
				return err
			}
			if err := cmd.Start(); err != nil {
				return err
			}
			go func() {
				_, _ = io.Copy(in, commands)
				_ = in.Close()
			}()
			return cmd.Wait()
		})
	}
}

func (p *player) do(words ...string) {
	p.t.Helper()
	_, err := fmt.Fprintln(p.commands, strings.Join(words, " "))
	require.NoError(p.t, err, "%v", words)
}

// login says how to answer the next login that has no answer yet, or all that follow.
func (p *player) login(answer string) {
	p.mu.Lock()
	p.tickets = append(p.tickets, answer)
	p.mu.Unlock()
}

func (p *player) heard(event string) {
	if event == "login" {
		p.mu.Lock()
		next := p.tickets[0]
		if len(p.tickets) > 1 {
			p.tickets = p.tickets[1:]
		}
		p.mu.Unlock()
		p.all.Go(func() { _, _ = fmt.Fprintln(p.commands, next) }) // it may be busy, or have ended meanwhile
		return
	}
	p.mu.Lock()
	p.events = append(p.events, readable(event))
	p.mu.Unlock()
	select {
	case p.more <- struct{}{}:
	default:
	}
}

// see waits for an event. Those of one sort come in order, only that clients differ in how
// often they say that there is no connection.
func (p *player) see(want string) {
	p.t.Helper()
	late := time.After(patience)
	for {
		p.mu.Lock()
		at, ok := find(p.events, want)
		events := slices.Clone(p.events)
		if ok {
			p.events = slices.Delete(p.events, at, at+1)
		}
		p.mu.Unlock()
		switch {
		case ok:
			return
		case at >= 0:
			require.Failf(p.t, "another event", "want %q, got %q of %q", want, events[at], events)
		}
		select {
		case <-p.more:
		case <-late:
			require.Failf(p.t, "nothing happens", "want %q, have %q", want, events)
		}
	}
}

// find returns where the event is, or the one in its place; -1: nowhere yet.
func find(events []string, want string) (at int, ok bool) {
	for i, event := range events {
		why, ended := strings.CutPrefix(event, "state ended ")
		wanted, end := strings.CutPrefix(want, "state ended ")
		switch {
		case event == want, ended && end && strings.Contains(why, wanted): // each words it in its way
			return i, true
		case sortOf(event) == sortOf(want) && event != "state disconnected":
			return i, false
		}
	}
	return -1, false
}

// sortOf returns what an event is about: the state, the pushes, a mirror, or one call.
func sortOf(event string) string {
	words := strings.Fields(event)
	if slices.Contains([]string{"state", "push", "view", "space"}, words[0]) || len(words) < 2 {
		return words[0]
	}
	return words[1]
}
