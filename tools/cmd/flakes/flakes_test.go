// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"
)

// sample fails in another way for each of the seeds 2 to 5.
const sample = `package sample

import (
	"flag"
	"os"
	"testing"
	"testing/synctest"
)

func seed() string { return flag.Lookup("test.shuffle").Value.String() }

func TestMain(m *testing.M) {
	code := m.Run()
	if seed() == "5" {
		code = 1
	}
	os.Exit(code)
}

func inBubble(t *testing.T, test func(*testing.T)) { synctest.Test(t, test) }

func TestStable(t *testing.T) { t.Parallel() }

func TestUnstable(t *testing.T) {
	t.Run("part", func(t *testing.T) {
		inBubble(t, func(t *testing.T) {
			if seed() == "2" || seed() == "3" {
				t.Error("unlucky order")
			}
		})
	})
}

func TestCrash(t *testing.T) {
	if seed() == "4" {
		go panic("crash in another goroutine")
		select {}
	}
}
`

func sampleOptions(t *testing.T, source string) options {
	t.Setenv("GOWORK", "off")
	root := t.TempDir()
	for name, content := range map[string]string{"go.mod": "module sample\ngo 1.27\n", "sample_test.go": source} {
		if err := os.WriteFile(filepath.Join(root, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return options{root: root, logs: t.TempDir(), count: 5, seed: 1, jobs: 2, timeout: time.Minute, run: regexp.MustCompile("")}
}

func reportOf(t *testing.T, o options) string {
	suites, err := prepare(t.Context(), o, []string{"./..."}, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	results := newTally()
	if err := repeat(t.Context(), o, suites, results); err != nil {
		t.Fatal(err)
	}
	return results.report()
}

func TestReportHasRatesAndSeeds(t *testing.T) {
	o := sampleOptions(t, sample)
	const want = `. (suite): failed in 1 of 5 runs (20.0 %), seeds [5]
. TestCrash: failed in 1 of 5 runs (20.0 %), seeds [4]
. TestUnstable: failed in 2 of 5 runs (40.0 %), seeds [2 3]
4 of 5 runs failed
`
	if got := reportOf(t, o); got != want {
		t.Errorf("report:\n%s\nwant:\n%s", got, want)
	}
	log, err := os.ReadFile(filepath.Join(o.logs, "3.log"))
	if err != nil || !strings.Contains(string(log), "unlucky order") {
		t.Errorf("log: %s, %v", log, err)
	}
}

func TestOnlyVirtualTime(t *testing.T) {
	o := sampleOptions(t, sample)
	o.virtual, o.count = true, 4
	const want = ". TestUnstable: failed in 2 of 4 runs (50.0 %), seeds [2 3]\n2 of 4 runs failed\n"
	if got := reportOf(t, o); got != want {
		t.Errorf("report:\n%s\nwant:\n%s", got, want)
	}
}

const failsOnOneProcessor = `package sample

import (
	"runtime"
	"testing"
)

func TestQuick(t *testing.T) {
	if runtime.GOMAXPROCS(0) == 1 {
		t.Error("one processor")
	}
}

func TestLanding(t *testing.T) {
	if runtime.GOMAXPROCS(0) == 8 && !testing.Short() {
		t.Error("eight processors")
	}
}
`

func TestSeedsSelectProcessors(t *testing.T) {
	o := sampleOptions(t, failsOnOneProcessor)
	o.count, o.landing = 3, true
	const want = `. TestLanding: failed in 1 of 3 runs (33.3 %), seeds [2]
. TestQuick: failed in 1 of 3 runs (33.3 %), seeds [3]
2 of 3 runs failed
`
	if got := reportOf(t, o); got != want {
		t.Errorf("report:\n%s\nwant:\n%s", got, want)
	}
}

// assumesOrder nearly always passes on one processor, where the goroutine ends before the test continues.
const assumesOrder = `package sample

import (
	"sync/atomic"
	"testing"
)

func TestReplyIsNoProof(t *testing.T) {
	for range 1000 {
		var counted atomic.Bool
		count, reply := make(chan bool), make(chan bool, 1)
		go func() {
			reply <- true
			close(count)
			counted.Store(true)
		}()
		<-reply
		if !counted.Load() {
			t.Fatal("not counted yet")
		}
	}
}
`

func TestDelayFindsAnAssumedOrder(t *testing.T) {
	if os.Getenv("TROUPE_TEST_LONG") != "1" {
		t.Skip("compiles a part of the standard library: run it with TROUPE_TEST_LONG=1")
	}
	o := sampleOptions(t, assumesOrder)
	o.delay, o.seed, o.count = true, 3, 1
	const want = ". TestReplyIsNoProof: failed in 1 of 1 runs (100.0 %), seeds [3]\n1 of 1 runs failed\n"
	if got := reportOf(t, o); got != want {
		t.Errorf("report:\n%s\nwant:\n%s", got, want)
	}
}

func TestEmptySelectionIsAnError(t *testing.T) {
	o := sampleOptions(t, sample)
	o.run = regexp.MustCompile("TestMissing")
	if _, err := prepare(t.Context(), o, []string{"./..."}, t.TempDir()); err == nil {
		t.Error("a selection without tests was accepted")
	}
}

// interruptible connects when it is ready for an interrupt, and then sends the signal's name.
const interruptible = `package sample

import (
	"fmt"
	"net"
	"os"
	"os/signal"
	"testing"
)

func TestInterrupt(t *testing.T) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	conn, err := net.Dial("tcp", os.Getenv("SAMPLE_ADDRESS"))
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprint(conn, <-signals)
}
`

func TestCanceledRunCanCleanUp(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows cannot send an interrupt to a process")
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	t.Setenv("SAMPLE_ADDRESS", listener.Addr().String())
	o := sampleOptions(t, interruptible)
	o.count = 1
	suites, err := prepare(t.Context(), o, []string{"./..."}, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() {
		defer listener.Close() // ends Accept if the run fails before it connects
		ended <- repeat(ctx, o, suites, newTally())
	}()
	conn, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	cancel()
	received, err := io.ReadAll(conn)
	if err != nil || string(received) != "interrupt" {
		t.Errorf("the run reported the signal %q (error %v), want an interrupt", received, err)
	}
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("repeat returned %v, want context.Canceled", err)
	}
}
