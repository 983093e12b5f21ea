// SPDX-License-Identifier: MIT

package server

import (
	"bytes"
	"context"
	"flag"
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
	"github.com/troupe-go/troupe/internal/testlevel"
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
	testlevel.Long(t, "it waits in real time for actors to become idle")
	t.Setenv("GOMEMLIMIT", "")
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	cfg := visitorGame(t)
	cfg.MemoryLimit = memoryGuardOff // until the test knows the size of its heap
	s, err := New(t.Context(), cfg)
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	defer func() { require.NoError(t, s.Stop(context.Background())) }()
	var before runtime.MemStats
	debug.FreeOSMemory()
	runtime.ReadMemStats(&before)
	limit := 2*int64(before.Sys-before.HeapReleased) + 128<<20
	s.ownsProcess, s.cfg.MemoryLimit = true, 0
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

func TestMemoryLimitFlag(t *testing.T) {
	const refused = 0
	for text, want := range map[string]int64{
		"512MiB": 512 << 20, "512m": 512 << 20, "512Mi": 512 << 20, " 512 MB ": 512 << 20, `"1.5G"`: 1536 << 20, "536870912": 512 << 20, "OFF": -1,
		"512": refused, "": refused, "0": refused, "-1G": refused, "80%": refused, "1,5G": refused, "99999999999T": refused,
	} {
		var cfg Config
		flags := flag.NewFlagSet("", flag.ContinueOnError)
		cfg.RegisterFlags(flags)
		err := flags.Set("memory-limit", text)
		require.Equal(t, want == refused, err != nil, text)
		require.Equal(t, want, cfg.MemoryLimit, text)
	}
}

func TestStatedMemoryLimit(t *testing.T) {
	for limit, guarded := range map[int64]bool{-1: false, 1 << 40: true} {
		cfg := visitorGame(t)
		cfg.MemoryLimit = limit
		s, err := New(t.Context(), cfg)
		require.NoError(t, err)
		require.NoError(t, s.Start(t.Context()))
		_, hasGuard := troupe.Service[memlimit.Admission](s.node)
		require.NoError(t, s.Stop(t.Context()))
		require.Equal(t, guarded, hasGuard)
	}
	_, err := New(t.Context(), Config{MemoryLimit: 512})
	require.ErrorContains(t, err, "MemoryLimit is 512 bytes")
}
