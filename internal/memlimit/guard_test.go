// SPDX-License-Identifier: MIT

package memlimit

import (
	"context"
	"fmt"
	"math"
	"runtime"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

const (
	mib = 1 << 20
	// container is the limit in most tests, and budget is what it leaves to the runtime.
	container = 256 * mib
	budget    = container - container/10 - 16*mib
)

func filesOf(texts map[string]string) fstest.MapFS {
	root := fstest.MapFS{}
	for name, text := range texts {
		root[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return root
}

// process simulates a runtime and its node. As in the real runtime, only a collection measures the live heap.
type process struct {
	reading
	idle, online int64 // the memory of actors that can be unloaded, and of the others
	fixed        int64 // the memory of no actor
	small        int   // actors whose memory is negligible
	environment  bool
	searches     int
	guard        *Guard
	status       Status
}

func (p *process) read() reading            { return p.reading }
func (p *process) limitInEnvironment() bool { return p.environment }
func (p *process) setLimit(bytes int64)     { p.limit = bytes }

func (p *process) collect() {
	p.live = p.idle + p.online + p.fixed
	p.free += p.objects - p.live
	p.objects = p.live
	p.collections++
}

func (p *process) release() {
	p.collect()
	p.resident -= p.free
	p.free = 0
}

// allocate adds objects, and collects as the runtime does with GOGC=100.
func (p *process) allocate(bytes int64) {
	p.objects += bytes
	p.free = max(p.free-bytes, 0)
	p.resident = p.overhead + p.objects + p.free
	if p.objects > 2*p.live || p.overhead+p.objects > p.limit {
		p.collect()
	}
}

func (p *process) Unload(_ context.Context, share float64) int {
	p.searches++
	bytes := min(int64(share*float64(p.idle+p.online)), p.idle)
	p.idle -= bytes
	return int((bytes + mib - 1) / mib)
}

func (p *process) Holders() int { return p.small + int((p.idle+p.online)/mib) }

// inContainer runs test in virtual time, while a Guard watches the process.
func inContainer(t *testing.T, p *process, ownsProcess bool, test func(t *testing.T, run func(time.Duration))) {
	synctest.Test(t, func(t *testing.T) {
		p.overhead, p.resident = 10*mib, 10*mib
		if p.limit == 0 {
			p.limit = math.MaxInt64
		}
		root := filesOf(map[string]string{"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": fmt.Sprintln(container)})
		p.guard = newGuard(root, 0, p, ownsProcess, p)
		next := time.Now()
		test(t, func(d time.Duration) {
			end := time.Now().Add(d)
			for !next.After(end) {
				time.Sleep(time.Until(next))
				var pause time.Duration
				p.status, pause = p.guard.Check(t.Context())
				next = time.Now().Add(pause)
			}
			time.Sleep(time.Until(end))
		})
	})
}

// arrive lets players with 1 MiB each, and three times as much garbage, try to log in for 20 s.
func (p *process) arrive(t *testing.T, run func(time.Duration), into *int64) (refused int) {
	for range 2000 {
		run(10 * time.Millisecond)
		if p.guard.Full() {
			refused++
			continue
		}
		*into += mib
		p.allocate(4 * mib)
		require.Less(t, p.resident, int64(container))
	}
	return refused
}

func TestVisitorsAreUnloaded(t *testing.T) {
	for _, ownsProcess := range []bool{true, false} {
		p := new(process)
		inContainer(t, p, ownsProcess, func(t *testing.T, run func(time.Duration)) {
			require.Less(t, p.arrive(t, run, &p.idle), 100)
			require.Greater(t, p.idle, (budget-p.overhead)/2, "it unloads no more than necessary")
			require.Equal(t, ownsProcess, p.limit != math.MaxInt64)
		})
	}
}

func TestLoginsAreRefusedUntilPlayersLeave(t *testing.T) {
	p := new(process)
	inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
		p.arrive(t, run, &p.online)
		require.True(t, p.status.Full)
		require.Greater(t, p.online, int64(budget*3/4))

		collections, searches := p.collections, p.searches
		run(time.Minute)
		require.LessOrEqual(t, p.collections-collections, uint64(time.Minute/maxCollectPause))
		require.LessOrEqual(t, p.searches-searches, 120)

		p.online = 0 // and nothing is allocated, so the runtime does not collect
		run(maxCollectPause + time.Second)
		require.Equal(t, Status{Limit: container, Used: container - budget + p.overhead}, p.status)
	})
}

func TestLimitLeavesRoomForGarbage(t *testing.T) {
	p := &process{online: budget}
	inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
		p.allocate(budget)
		run(time.Second)
		require.Greater(t, p.limit, p.needed()+budget/16)
		p.online = 0
		run(10 * time.Second)
		require.EqualValues(t, budget, p.limit)
	})
}

func TestLimitOfTheUserStays(t *testing.T) {
	for name, p := range map[string]*process{
		"off":    {environment: true, reading: reading{limit: math.MaxInt64}},
		"higher": {reading: reading{limit: 1 << 30}},
		"lower":  {reading: reading{limit: 100 * mib}},
	} {
		t.Run(name, func(t *testing.T) {
			want := p.limit
			inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
				p.arrive(t, run, &p.idle)
				require.Equal(t, want, p.limit)
				require.Less(t, p.idle, want)
			})
		})
	}
	p := new(process)
	inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
		run(time.Second)
		p.setLimit(1 << 30)
		run(time.Minute)
		require.EqualValues(t, 1<<30, p.limit, "it was set after the start")
	})
}

func TestLimitInEnvironmentRefusesLogins(t *testing.T) {
	const limit = 100 * mib
	for fixed, isLimit := range map[int64]bool{0: true, limit: false} {
		p := &process{environment: true, fixed: fixed, limit: limit}
		inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
			p.allocate(fixed)
			p.collect()
			p.guard.Started()
			p.arrive(t, run, &p.online)
			require.True(t, p.status.Full)
			require.Greater(t, p.online, int64(limit/2))
			require.Equal(t, isLimit, p.fixed+p.online < limit)
			require.Equal(t, isLimit, p.status.Limit == limit)
		})
	}
}

func TestGuardAtRest(t *testing.T) {
	p := &process{online: 20 * mib}
	inContainer(t, p, true, func(t *testing.T, run func(time.Duration)) {
		p.allocate(p.online)
		run(time.Hour)
		require.EqualValues(t, 1, p.collections)
		require.Zero(t, p.searches)
		require.Greater(t, p.guard.pause(p.reading), 250*time.Millisecond)
	})
}

func TestBudget(t *testing.T) {
	const groups, v1, v2 = "proc/self/cgroup", "sys/fs/cgroup/memory/", "sys/fs/cgroup/"
	size := func(n int64) string { return fmt.Sprintln(n * mib) }
	const resident, none = 50, 0 // in MiB
	for name, test := range map[string]struct {
		available int64
		files     map[string]string
	}{
		"no cgroup":       {none, nil},
		"v2 without":      {none, map[string]string{groups: "0::/\n", v2 + "memory.max": "max\n", v2 + "memory.high": "max\n"}},
		"v1 without":      {none, map[string]string{groups: "4:memory:/\n", v1 + "memory.limit_in_bytes": "9223372036854771712\n"}},
		"above a machine": {200, map[string]string{groups: "0::/\n", v2 + "memory.max": size(256), "proc/meminfo": "MemTotal: 204800 kB\n"}},
		"shared machine":  {250, map[string]string{"proc/meminfo": "MemTotal: 1024000 kB\nMemAvailable: 204800 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\n"}},
		"swap":            {350, map[string]string{"proc/meminfo": "MemTotal: 1024000 kB\nMemAvailable: 204800 kB\nSwapTotal: 204800 kB\nSwapFree: 102400 kB\n"}},
		"memory.high":     {200, map[string]string{groups: "0::/\n", v2 + "memory.max": size(256), v2 + "memory.high": size(200)}},
		"v2 page cache": {256, map[string]string{
			groups: "0::/\n", v2 + "memory.max": size(256), v2 + "memory.current": size(250),
			v2 + "memory.stat": "anon " + size(50) + "inactive_file " + size(120) + "active_file " + size(70) + "slab_reclaimable " + size(10),
		}},
		"v1 page cache and a tmpfs": {226, map[string]string{
			groups: "4:memory:/\n0::/\n", v1 + "memory.limit_in_bytes": size(256), v1 + "memory.usage_in_bytes": size(250),
			v1 + "memory.stat": "total_shmem " + size(30) + "total_inactive_file " + size(170) + "total_active_file 0\n",
		}},
		"a sibling below the limit of a parent": {212, map[string]string{
			groups: "0::/pod/game\n", v2 + "pod/game/memory.max": size(256),
			v2 + "pod/memory.max": size(512), v2 + "pod/memory.current": size(350), v2 + "pod/memory.stat": "anon " + size(350),
		}},
		"v1 with a hidden parent": {300, map[string]string{
			groups: "4:memory:/task/abc\n", v1 + "memory.limit_in_bytes": "9223372036854771712\n", v1 + "memory.stat": "hierarchical_memory_limit " + size(300),
		}},
		"v1 nested in a container": {200, map[string]string{
			groups: "4:memory:/docker/abc/game\n", v1 + "memory.limit_in_bytes": size(512), v1 + "game/memory.limit_in_bytes": size(200),
		}},
		"unknown page cache": {256, map[string]string{groups: "0::/\n", v2 + "memory.max": size(256), v2 + "memory.current": size(250)}},
	} {
		t.Run(name, func(t *testing.T) {
			p := &process{limit: math.MaxInt64, resident: resident * mib}
			guard := newGuard(filesOf(test.files), 0, p, true, p)
			if test.available == none {
				require.Nil(t, guard)
				return
			}
			guard.Check(t.Context())
			require.Equal(t, test.available*mib-test.available*mib/10-16*mib, p.limit)
		})
	}
}

func TestMachineWithoutAvailableMemoryIsFull(t *testing.T) {
	files := filesOf(map[string]string{"proc/meminfo": "MemTotal: 1024000 kB\nMemAvailable: 0 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\n"})
	require.EqualValues(t, 1000*mib, machine{}.usage(files))
}

func TestStatedLimit(t *testing.T) {
	for want, files := range map[int64]map[string]string{
		300 * mib: {"proc/meminfo": "MemTotal: 1024000 kB\nMemAvailable: 1024 kB\n"},
		container: {"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": fmt.Sprintln(container)},
	} {
		p := new(process)
		status, _ := newGuard(filesOf(files), 300*mib, p, true, p).Check(t.Context())
		require.Equal(t, want, status.Limit)
	}
}

func TestReadingOfThisRuntime(t *testing.T) {
	var this thisRuntime
	this.collect()
	before := this.read()
	held := make([]byte, 32*mib)
	require.Greater(t, this.read().objects, before.objects+31*mib)
	this.collect()
	during := this.read()
	runtime.KeepAlive(held)
	require.InDelta(t, 32*mib, during.needed()-before.needed(), 4*mib)
	require.Greater(t, during.collections, before.collections)
	this.release()
	require.Less(t, this.read().resident, during.resident-28*mib)
}

func BenchmarkCheck(b *testing.B) {
	root := filesOf(map[string]string{"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": fmt.Sprintln(container)})
	guard := NewGuard(root, 0, new(process), false)
	for b.Loop() {
		guard.Check(b.Context())
	}
}
