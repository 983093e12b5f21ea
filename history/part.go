// SPDX-License-Identifier: MIT

package history

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// Forever, as Config.Keep, turns expiry off.
const Forever time.Duration = -1

// Config configures Part. Give all nodes the same Config.
type Config struct {
	// Keep is how long entries are kept: at least an hour, or Forever. Defaults to 30 days.
	Keep time.Duration

	now func() time.Time // the wall clock, for tests
}

// Part returns the server part "history". It removes expired entries of the server's database, and
// mounts the admin page "history", which the console and "troupe history" use. Entries are recorded
// without this part too, but then they never expire, and At cannot tell when they were not recorded.
func Part(cfg Config) server.Part {
	return server.Part{
		Name:      "history",
		Kinds:     []troupe.Kind{troupe.Singleton[keeper](keeperKind)},
		Documents: []*orm.Type{orm.Document[status]("history_status")},
		Setup: func(_ context.Context, s *server.Server) error {
			cfg := cfg
			if cfg.Keep = cmp.Or(cfg.Keep, 30*oneDay); cfg.Keep < time.Hour && cfg.Keep != Forever {
				return fmt.Errorf("%w: history.Config.Keep is %v; want at least 1h, or history.Forever", server.ErrConfig, cfg.Keep)
			}
			b, err := open(s.DB())
			if err != nil {
				return err
			}
			service := &service{cfg: cfg, book: b, desk: s.Admin()}
			troupe.Provide(s.Node(), service)
			s.Admin().Mount("history", service.handler())
			s.Admin().Report(service.findings)
			return nil
		},
		Start: logRuns,
	}
}

// service is the part on one node.
type service struct {
	cfg  Config
	book *book
	desk *admin.Desk
	// trouble is set on the node that hosts the keeper.
	trouble atomic.Pointer[trouble]
}

// trouble is a finding of the keeper. It lapses, because the keeper may have left the node.
type trouble struct {
	finding admin.Finding
	at      time.Time
}

// now returns the wall clock, without a monotonic reading.
func (s *service) now() time.Time {
	if s.cfg.now != nil {
		return s.cfg.now().UTC()
	}
	return time.Now().UTC()
}

// report notes the outcome of the keeper's turn.
func (s *service) report(d *status, err error) {
	switch {
	case d.Paused:
		const layout = "2006-01-02 15:04 UTC"
		from, to := d.Seen.UTC().Format(layout), s.now().Format(layout)
		s.trouble.Store(&trouble{at: time.Now(), finding: admin.Finding{
			Rule: "history-clock", Weight: findingWeight,
			What:   "History does not expire, because the clock has jumped forward.",
			Why:    fmt.Sprintf("It is %s instead of %s. Correct the clock or, if it is right, run troupe history -resume.", to, from),
			WhatZh: "时钟向前跳变，历史记录已暂停过期。",
			WhyZh:  fmt.Sprintf("当前时间为 %s，预期为 %s。请校正时钟；若时钟正确，请运行 troupe history -resume。", to, from),
		}})
	case err != nil:
		s.trouble.Store(&trouble{at: time.Now(), finding: admin.Finding{
			Rule: "history-expiry", Weight: findingWeight,
			What: "Expired history cannot be removed.", Why: err.Error(), WhatZh: "无法删除过期的历史记录。", WhyZh: err.Error(),
		}})
	default:
		s.trouble.Store(nil)
	}
}

const findingWeight = 30

func (s *service) findings() []admin.Finding {
	if t := s.trouble.Load(); t != nil && time.Since(t.at) < 2*roundEvery {
		return []admin.Finding{t.finding}
	}
	return nil
}
