// SPDX-License-Identifier: MIT

// Command soak logs new players in to a cluster of real processes, while it scales the cluster,
// restarts its nodes and kills them.
//
//	go -C bench run ./soak -nodes 20 -logins 500000
//
// The nodes run a game like that of "troupe new", with PostgreSQL and mutual TLS, each in its own
// network namespace. The run checks that the database has every acknowledged save, and that heap,
// goroutines and open files level off on the nodes that are never restarted.
//
// The exit status is 1 if a check fails, and 2 if the run could not start. A failed run keeps its
// directory, with the nodes' logs and profiles. SIGINT ends the run, and checks what it has done.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// options are the command line.
type options struct {
	nodes, logins, rounds, clients, rate int
	delay, ttl, rest, duration           time.Duration
	seed                                 uint64
	broken, keep                         bool
}

// nodeCommand is the first argument with which the run starts this program as a node.
const nodeCommand = "node"

// errFailed means that a check has failed.
var errFailed = errors.New("FAILED")

var errNoNamespaces = errors.New("network namespaces need root, or a kernel that allows user namespaces")

func main() {
	if len(os.Args) > 1 && os.Args[1] == nodeCommand {
		os.Args = os.Args[1:]
		runNode()
		return
	}
	var o options
	flag.IntVar(&o.nodes, "nodes", 20, "number of nodes, including three voters")
	flag.IntVar(&o.logins, "logins", 500_000, "minimum number of new players")
	flag.IntVar(&o.rounds, "rounds", 4, "number of rounds; each has all operations, and ends with a measurement")
	flag.IntVar(&o.clients, "clients", 256, "players who log in at the same time")
	flag.IntVar(&o.rate, "rate", 2000, "maximum number of new players per second")
	flag.DurationVar(&o.delay, "delay", 2*time.Millisecond, "one-way delay between nodes")
	flag.DurationVar(&o.ttl, "ttl", 5*time.Second, "node lease; raise it on a machine that has other work")
	flag.DurationVar(&o.rest, "rest", defaultRest, "time without players before a measurement")
	flag.DurationVar(&o.duration, "duration", 2*time.Hour, "time for the logins, divided among the rounds; the run fails if it is too short")
	flag.Uint64Var(&o.seed, "seed", 1, "seed for the choice of nodes and players")
	flag.BoolVar(&o.broken, "break", false, "make the game leak resources and skip saves, so that all checks fail")
	flag.BoolVar(&o.keep, "keep", false, "keep the directory with logs and profiles after a successful run")
	flag.Parse()
	err := o.validate()
	if err == nil {
		err = reduceWakeups()
	}
	if err == nil {
		testbed.Enter()
		err = run(o)
	}
	if err == nil {
		return
	}
	fmt.Fprintln(os.Stderr, "soak:", err)
	if errors.Is(err, errFailed) {
		os.Exit(1)
	}
	os.Exit(2)
}

func (o options) validate() error {
	switch {
	case flag.NArg() > 0:
		return fmt.Errorf("unexpected argument %q", flag.Arg(0))
	case o.nodes < minNodes || o.nodes > maxNodes:
		return fmt.Errorf("-nodes must be from %d to %d", minNodes, maxNodes)
	case o.rounds < 2:
		return errors.New("-rounds must be 2 or more")
	case min(o.logins, o.clients, o.rate) < 1 || min(o.delay, o.ttl, o.rest, o.duration) <= 0:
		return errors.New("all counts and durations must be positive")
	}
	return nil
}

// reduceWakeups changes the scheduling of the processes that this thread starts: their timers may be
// 1 ms late, and they do not preempt each other. Context switches otherwise dominate the CPU time.
func reduceWakeups() error {
	runtime.LockOSThread()
	attr, err := unix.SchedGetAttr(0, 0)
	if err != nil {
		return err
	}
	attr.Policy = unix.SCHED_BATCH
	return errors.Join(unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(time.Millisecond), 0, 0, 0),
		unix.SchedSetAttr(0, attr, 0),
		os.Setenv("GOGC", "400"))
}

func run(o options) (err error) {
	if !testbed.Isolated() {
		return errNoNamespaces
	}
	dir, err := testbed.TempDir("soak")
	if err != nil {
		return err
	}
	defer func() {
		if err == nil && !o.keep {
			err = os.RemoveAll(dir)
		} else {
			fmt.Println("logs and profiles are in", dir)
		}
	}()
	// The cluster outlives ctx, because an interrupted run still reads the database.
	c, err := newCluster(context.Background(), o, dir)
	if err != nil {
		return err
	}
	defer c.bed.Close()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := c.start(ctx); err != nil {
		return err
	}
	return soak(ctx, o, c)
}

// soak runs the rounds and then all checks.
func soak(ctx context.Context, o options, c *cluster) error {
	begin := time.Now()
	players := newPlayers(o, c)
	samples, failure := []sample(nil), error(nil)
	for round := 1; round <= o.rounds && failure == nil; round++ {
		var s sample
		if failure = players.playDuring(ctx, o.logins*round/o.rounds, c.operate); failure == nil {
			s, failure = c.measure(ctx, round, players.joined())
		}
		if failure == nil {
			samples = append(samples, s)
			fmt.Printf("round %d, %v: %v\n", round, time.Since(begin).Round(time.Second), s)
		}
	}
	c.killAll()
	if failure == nil && players.joined() < o.logins {
		failure = fmt.Errorf("only %d of %d players have logged in within -duration", players.joined(), o.logins)
	}
	failure = errors.Join(failure, c.problems, levelOff(samples), players.ledger.audit(context.WithoutCancel(ctx)))
	fmt.Printf("players: %v\noperations: %v\n", players, c.count)
	fmt.Printf("%v; CPU per login, with the database and the clients: %v\n", time.Since(begin).Round(time.Second),
		(c.stopDatabase() / time.Duration(max(players.joined(), 1))).Round(10*time.Microsecond))
	if failure != nil {
		return fmt.Errorf("%w\n%w", errFailed, failure)
	}
	return nil
}
