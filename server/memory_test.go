// SPDX-License-Identifier: MIT

package server

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"math"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
)

type visitorData struct{ Visits int64 }

// A visitor has a small document, and takes 4 MiB while it is active.
type visitor struct {
	troupe.Actor
	doc    orm.Doc[visitorData]
	cache  []byte
	online troupe.Timer
}

func (v *visitor) OnActivate(ctx context.Context) error {
	v.cache = bytes.Repeat([]byte{1}, 4<<20)
	return v.doc.Load(ctx, v)
}

// Join keeps the actor in memory with a timer, as a session does.
func (v *visitor) Join(context.Context) error {
	v.doc.Data.Visits++
	v.online = v.After(time.Hour, func(context.Context) {})
	return nil
}

func (v *visitor) Leave(context.Context) (visits int64, err error) {
	v.online.Stop()
	return v.doc.Data.Visits, nil
}

func visitorGame(t *testing.T) Config {
	return Config{
		Kinds: []troupe.Kind{troupe.Virtual[visitor]("visitor")}, Documents: []*orm.Type{orm.Document[visitorData]("visitor")},
		Store: storetest.New(), HTTP: Off, AdminHTTP: Off, DataDir: t.TempDir(), Output: io.Discard,
		Node: troupe.Config{Logger: slog.New(slog.DiscardHandler)},
	}
}

// TestMemoryLimit uses the real heap, so it must not run in parallel with other tests.
func TestMemoryLimit(t *testing.T) {
	if testing.Short() {
		t.Skip("it waits in real time for actors to become idle")
	}
	t.Setenv("GOMEMLIMIT", "")
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	s, err := New(t.Context(), visitorGame(t))
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	defer func() { require.NoError(t, s.Stop(context.Background())) }()
	var before runtime.MemStats
	debug.FreeOSMemory()
	runtime.ReadMemStats(&before)
	limit := 2*int64(before.Sys-before.HeapReleased) + 128<<20
	s.ownsProcess = true
	s.guardMemory(fstest.MapFS{"proc/self/cgroup": {Data: []byte("0::/\n")}, "sys/fs/cgroup/memory.max": {Data: fmt.Appendln(nil, limit)}})
	await := func(condition func() bool) {
		t.Helper()
		require.Eventually(t, condition, time.Minute, 10*time.Millisecond)
	}
	await(func() bool { return debug.SetMemoryLimit(-1) < limit })

	visitors := limit >> 22
	for id := range visitors {
		require.NoError(t, s.node.Call(t.Context(), troupe.ID("visitor", id), "Join", nil))
	}
	runtime.GC()
	memory, _ := troupe.Service[memlimit.Admission](s.node)
	await(memory.Full)
	await(func() bool {
		return slices.ContainsFunc(s.desk.Findings(), func(f admin.Finding) bool { return f.Rule == "memory" && f.Weight == 76 })
	})
	require.EqualValues(t, visitors, s.node.Active("visitor"))

	for range 2 { // the second round loads the unloaded actors again
		for id := range visitors {
			var visits int64
			require.NoError(t, s.node.Call(t.Context(), troupe.ID("visitor", id), "Leave", &visits))
			require.EqualValues(t, 1, visits)
		}
		await(func() bool { return !memory.Full() })
	}
	require.Positive(t, s.node.Count("visitor", troupe.CountPassivations))
}
