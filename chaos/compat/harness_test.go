// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"log/slog"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"
)

// site is the location of a world's files and tables.
type site struct {
	database
	dir, address, tables string
}

// waitLimit bounds each wait for a condition. Only a failing test reaches it.
const waitLimit = 90 * time.Second

// harness has the context and the log of one run of a program. Its methods fail the test on errors.
type harness struct {
	t      *testing.T
	ctx    context.Context
	cancel context.CancelFunc
	log    logBuffer
}

func newHarness(t *testing.T) *harness {
	ctx, cancel := context.WithTimeout(t.Context(), 3*waitLimit)
	return &harness{t: t, ctx: ctx, cancel: cancel}
}

func (w *harness) logger() *slog.Logger { return slog.New(slog.NewTextHandler(&w.log, nil)) }

// finish takes the result of the program's shutdown, and prints the log if the test failed.
func (w *harness) finish(err error) {
	w.cancel()
	if err != nil {
		w.t.Error(err)
	}
	if w.t.Failed() {
		w.t.Logf("log of the node:\n%s", &w.log)
	}
}

func (w *harness) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *harness) equal(what string, got, want any) {
	w.t.Helper()
	if !reflect.DeepEqual(got, want) {
		w.t.Fatalf("%s:\n got %+v\nwant %+v", what, got, want)
	}
}

// poll reports whether the condition became true within waitLimit.
func (w *harness) poll(done func() bool) bool {
	for end := time.Now().Add(waitLimit); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			return false
		}
	}
	return true
}

func (w *harness) await(what string, done func() bool) {
	w.t.Helper()
	if !w.poll(done) {
		w.t.Fatalf("timed out waiting for %s", what)
	}
}

// logBuffer collects a log. It is safe for concurrent use.
type logBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (b *logBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *logBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}
