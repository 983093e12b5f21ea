// SPDX-License-Identifier: MIT

package jobs

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/txn"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// Part returns the server part "jobs": the singleton that runs jobs, their admin page and their
// findings. The part shares its *Jobs; see server.Shared.
func Part(cfg Config) server.Part {
	return server.Part{Name: "jobs", Documents: Documents(), Before: []string{"metrics"}, Setup: func(_ context.Context, s *server.Server) error {
		j, err := Join(s.Node(), cfg)
		if err != nil {
			return err
		}
		s.Share(j)
		s.Admin().Mount("jobs", j.Handler())
		s.Admin().Report(j.Findings)
		return nil
	}}
}

// Documents returns the document types of this package, for orm.Config.Types. Part adds them.
func Documents() []*orm.Type {
	return []*orm.Type{orm.Document[index]("troupe_jobs"), orm.Document[job]("troupe_job"), orm.Document[list]("troupe_job_list")}
}

// Jobs is the part of one node in running jobs. Its methods may be called from any goroutine.
type Jobs struct {
	node     *troupe.Node
	cfg      Config
	db       *orm.DB
	selector txn.Selector[troupe.KindInfo, orm.FindOption]
	visitor  txn.Visitor[troupe.Ref, troupe.Step]
	reserver txn.Reserver[troupe.Ref] // nil on a standalone node
	// open has the open jobs while this node hosts the singleton.
	open   atomic.Pointer[[]Status]
	visits [numOutcomes]atomic.Int64
}

// Join adds jobs to a node that is assembled without package server. Call it before Node.Start, after
// troupe.Provide of an *orm.DB with the types of Documents.
func Join(node *troupe.Node, cfg Config) (*Jobs, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	db, ok := troupe.Service[*orm.DB](node)
	if !ok {
		return nil, fmt.Errorf("%w: jobs need an *orm.DB: use troupe.Provide before jobs.Join", troupe.ErrBadConfig)
	}
	if err := node.Register(troupe.Singleton[runner](kindName)); err != nil {
		return nil, err
	}
	j := &Jobs{node: node, cfg: cfg, db: db, selector: private.Of(db).Selector()}
	j.visitor, _ = troupe.Service[txn.Visitor[troupe.Ref, troupe.Step]](node) // every node has it
	if reserver, ok := troupe.Service[txn.Reserver[troupe.Ref]](node); ok {
		reserver.Announce(j.selector.Versions())
		j.reserver = reserver
	}
	troupe.Provide(node, j)
	return j, nil
}

func of(from troupe.Caller) (*Jobs, error) {
	if j, ok := troupe.Service[*Jobs](from); ok {
		return j, nil
	}
	return nil, fmt.Errorf("%w: the node has no jobs: add jobs.Part to server.Config.Parts", troupe.ErrBadConfig)
}

// openJobs returns the open jobs on the node that runs them, and nil on other nodes.
func (j *Jobs) openJobs() []Status {
	if open := j.open.Load(); open != nil {
		return *open
	}
	return nil
}

// JobStats returns this node's metrics; prom.Jobs exports them. visits counts the visits since the start
// of the node by outcome. open counts the open jobs by state, and remaining their actors that are not
// visited yet. Both are zero on nodes that do not host the singleton.
func (j *Jobs) JobStats() (visits, open map[string]int64, remaining int64) {
	visits = map[string]int64{
		"done": j.visits[done].Load(), "skipped": j.visits[skipped].Load(), "failed": j.visits[failed].Load(),
		"repeated": j.visits[unknown].Load() + j.visits[outdated].Load(),
	}
	open = make(map[string]int64)
	for _, state := range []State{Queued, Running, Waiting, Paused, Incomplete} {
		open[string(state)] = 0
	}
	for _, s := range j.openJobs() {
		if s.IsOpen() {
			open[string(s.State)]++
			remaining += max(0, s.Total-s.Done-s.Skipped-s.Failed)
		}
	}
	return visits, open, remaining
}

// Findings returns the jobs that are paused, waiting or have failures; see admin.Desk.Report.
func (j *Jobs) Findings() (found []admin.Finding) {
	for _, s := range j.openJobs() {
		f := admin.Finding{Rule: "jobs", Weight: 45, Why: s.Detail, WhyZh: s.DetailZh}
		switch {
		case s.State == Paused:
			f.What, f.WhatZh = "Job "+s.Name+" is paused.", "任务 "+s.Name+" 已暂停。"
		case s.State == Waiting:
			f.What, f.WhatZh = "Job "+s.Name+" is waiting.", "任务 "+s.Name+" 正在等待。"
		case s.IsOpen() && s.Failed > 0:
			f.What, f.WhatZh = "Job "+s.Name+" has failures.", "任务 "+s.Name+" 有失败项。"
			f.Why = fmt.Sprintf("Failed actors: %d. The page Jobs lists them. Retry the job, or cancel it.", s.Failed)
			f.WhyZh = fmt.Sprintf("失败的 actor：%d 个，详见“任务”页面。请重试或取消任务。", s.Failed)
		default:
			continue
		}
		if s.Cause == CauseOperator {
			f.Weight = 10
		}
		found = append(found, f)
	}
	return found
}
