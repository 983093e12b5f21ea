// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"fmt"
	"io/fs"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/sleep"
)

// A finding outlasts its condition, which can come and go several times a second.
const (
	reportFullFor = 30 * time.Second
	reportLowFor  = 5 * time.Minute
)

// memoryReport logs the results of a memlimit.Guard, and turns them into findings.
type memoryReport struct {
	node    *troupe.Node
	repeats loglimit.Limiter

	mu            sync.Mutex
	last          memlimit.Status
	lowAt, fullAt time.Time // of the last check with that result
}

// guardMemory keeps the server within Config.MemoryLimit and the limits in root, until the node has stopped.
// Without a limit it starts nothing, and returns nil.
func (s *Server) guardMemory(root fs.FS) *memlimit.Guard {
	if s.cfg.Offline || s.cfg.MemoryLimit == memoryGuardOff { // the offline nodes of a test share their process
		return nil
	}
	unloader, _ := troupe.Service[memlimit.Unloader](s.node) // every node has it
	guard := memlimit.NewGuard(root, s.cfg.MemoryLimit, unloader, s.ownsProcess)
	if guard == nil {
		return nil
	}
	troupe.Provide[memlimit.Admission](s.node, guard)
	troupe.Provide(s.node, guard.Pacer())
	report := &memoryReport{node: s.node}
	s.desk.Report(report.findings)
	s.Go(func(ctx context.Context) error {
		for {
			status, pause := guard.Check(ctx)
			report.note(status)
			if !sleep.For(ctx, pause) {
				return nil
			}
		}
	})
	return guard
}

func (r *memoryReport) note(status memlimit.Status) {
	r.mu.Lock()
	becameLow := status.Low && time.Since(r.lowAt) >= reportLowFor
	becameFull := status.Full && time.Since(r.fullAt) >= reportFullFor
	r.last = status
	if status.Low {
		r.lowAt = time.Now()
	}
	if status.Full {
		r.fullAt = time.Now()
	}
	r.mu.Unlock()

	if becameLow {
		r.node.Logger().Warn("server: memory is low, unloading idle actors", "usedMiB", status.Used>>20, "limitMiB", status.Limit>>20)
	}
	if becameFull {
		r.repeats.Warn(r.node.Logger(), "server: memory is nearly exhausted, refusing new logins", "usedMiB", status.Used>>20, "limitMiB", status.Limit>>20,
			"remedy", "add memory, or load large fixed data before the server is ready; -memory-limit off turns this protection off")
	}
}

func (r *memoryReport) findings() []admin.Finding {
	r.mu.Lock()
	defer r.mu.Unlock()
	name, used, limit := r.node.Name(), r.last.Used>>20, r.last.Limit>>20
	switch {
	case time.Since(r.fullAt) < reportFullFor:
		return []admin.Finding{{
			Rule: "memory", Weight: 76,
			What:   fmt.Sprintf("%s refuses new logins, because its memory is nearly exhausted.", name),
			Why:    fmt.Sprintf("%d of %d MiB are in use or reserved. Connected players continue. Raise the memory limit; a heap profile shows what uses the memory.", used, limit),
			WhatZh: fmt.Sprintf("%s 内存即将耗尽，正在拒绝新的登录。", name),
			WhyZh:  fmt.Sprintf("已使用或预留 %d MiB，上限为 %d MiB。在线玩家不受影响。请提高内存上限；堆分析可显示内存的用途。", used, limit),
		}}
	case time.Since(r.lowAt) < reportLowFor:
		return []admin.Finding{{
			Rule: "memory", Weight: 30,
			What:   fmt.Sprintf("%s unloads idle actors early, because its memory is low.", name),
			Why:    fmt.Sprintf("%d of %d MiB are in use or reserved. No saved state is lost, but returning players are loaded again. Raise the memory limit, or lower IdleAfter.", used, limit),
			WhatZh: fmt.Sprintf("%s 内存不足，正在提前卸载空闲的 actor。", name),
			WhyZh:  fmt.Sprintf("已使用或预留 %d MiB，上限为 %d MiB。已保存的状态不会丢失，但回来的玩家需要重新加载。请提高内存上限，或缩短 IdleAfter。", used, limit),
		}}
	}
	return nil
}
