// SPDX-License-Identifier: MIT

// How the watchdog continues the ticking places of a node that has crashed. It reads their small documents once after
// its own start and after each change of the members, and makes no query otherwise.

package room

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/due"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// A placeWatch is a troupe.Attachment of the watchdog.
type placeWatch struct {
	service   *service
	scheduler due.Scheduler
	unwatch   func()
	mustRead  atomic.Bool
	// inactive has the ticking places that no node runs. Only find uses it.
	inactive []troupe.Ref
}

func (w *watchdog) watchPlaces() {
	p := &placeWatch{service: w.service}
	p.scheduler = due.Scheduler{
		Name: "places", Every: time.Hour, Timeout: callTimeout, AtOnce: 256, Retry: backoff.Backoff{Min: time.Second / 2, Max: time.Minute},
		Find: p.find, Wake: w.service.wake,
	}
	p.unwatch = w.Node().WatchMembers(func(troupe.MemberEvent) { p.readSoon() })
	w.Attach(p)
	p.readSoon()
	p.scheduler.Start(&w.Actor)
}

func (*placeWatch) TurnEnd() {}

func (*placeWatch) Deactivate(context.Context) error { return nil }

func (p *placeWatch) InstanceEnded() { p.unwatch() }

func (p *placeWatch) readSoon() {
	p.mustRead.Store(true)
	p.scheduler.Within(0)
}

func (p *placeWatch) find(ctx context.Context, round *due.Round) (err error) {
	if p.mustRead.Swap(false) {
		p.inactive, err = p.readTicking(ctx)
	}
	if err != nil {
		p.readSoon()
	}
	p.inactive = slices.DeleteFunc(p.inactive, func(place troupe.Ref) bool {
		_, isActive := p.service.node.Inspect().Where(p.service.addressOf(place))
		return isActive
	})
	for _, place := range p.inactive {
		round.Wake(place, time.Time{})
	}
	if len(p.inactive) > 0 {
		p.scheduler.Within(time.Second)
	}
	return err
}

// readTicking returns the places that it has read before an error too. Those of a failed shard continue by their record.Due.
func (p *placeWatch) readTicking(ctx context.Context) (places []troupe.Ref, err error) {
	ctx, cancel := context.WithTimeout(private.AllowPartial(ctx), reloadTimeout)
	defer cancel()
	var page orm.Page[storedPlace]
	for more := true; more; more = page.Next != nil {
		page, err = orm.Find[storedPlace](ctx, p.service.db, orm.Limit(reloadPage), orm.After(page.Next))
		if page.Items == nil { // a damaged document must not stop the other places
			return places, err
		}
		for _, found := range page.Items {
			if found.Data.Ticks {
				places = append(places, found.Ref)
			}
		}
	}
	return places, nil
}
