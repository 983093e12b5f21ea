// SPDX-License-Identifier: MIT

package lasting

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
)

const (
	plots     = 4096 // of one region
	buildTime = 8 * time.Hour
	marchTime = time.Minute // through one region
	maxRoute  = 16
)

var buildingPrice = Goods{"wood", 10}

// Building is complete from the time Ready.
type Building struct {
	Owner int64
	Ready time.Time
}

// March is an army on its way. Its position follows from Due.
type March struct {
	Owner  int64
	Troops Goods
	Route  []string  // the regions after this one
	Due    time.Time // when it has crossed this region
}

// RegionData is the stored state of a region.
//
//troupe:live 1
type RegionData struct {
	Buildings map[int32]Building `live:"all,whole"` // by plot
	Marches   []*March
	Outbox    orm.Outbox
}

// Region is a place with one line.
type Region struct {
	room.Room[RegionData, struct{}, struct{}]
}

// OnActivate opens or continues the region.
func (r *Region) OnActivate(ctx context.Context) error {
	return r.Start(ctx, room.Rules[struct{}, struct{}]{
		MaxPlayers: 200, MaxSnapshotBytes: 1 << 20, Every: time.Second, Tick: r.advanceMarches,
	})
}

// Build pays for a building on a free plot.
//
//troupe:client
func (p *Player) Build(ctx context.Context, region string, plot int32) error {
	if !slices.Contains(regions, region) || plot < 0 || plot >= plots {
		return ErrInvalid
	}
	return troupe.Atomically(ctx, p,
		PlayerAt(p, p.Ref()).StepSpend(buildingPrice),
		RegionNamed(p, region).StepErect(p.ID(), plot))
}

// Erect is the region's side of Build.
//
//troupe:step
func (r *Region) Erect(_ context.Context, owner int64, plot int32) error {
	d := &r.Doc.Data
	if _, isTaken := d.Buildings[plot]; isTaken {
		return ErrTaken
	}
	if d.Buildings == nil {
		d.Buildings = map[int32]Building{}
	}
	d.Buildings[plot] = Building{owner, time.Now().Add(buildTime)}
	return nil
}

// SendTroops starts a march through regions, from which the troops return.
//
//troupe:client
//troupe:atomic
func (p *Player) SendTroops(ctx context.Context, request, count int64, route []string) error {
	isUnknown := func(region string) bool { return !slices.Contains(regions, region) }
	if len(route) == 0 || len(route) > maxRoute || slices.ContainsFunc(route, isUnknown) {
		return ErrInvalid
	}
	m := March{Owner: p.ID(), Troops: Goods{"soldier", count}, Route: route}
	if err := p.Once(ctx, request); err != nil {
		return err
	}
	if err := p.Spend(ctx, m.Troops); err != nil {
		return err
	}
	return m.passOn(p)
}

// Admit takes a march over.
//
//troupe:durable
func (r *Region) Admit(_ context.Context, m March) error {
	m.Due = time.Now().Add(marchTime)
	r.Doc.Data.Marches = append(r.Doc.Data.Marches, &m)
	return nil
}

// advanceMarches is Rules.Tick. With a full outbox, a march waits for the next.
func (r *Region) advanceMarches() {
	d := &r.Doc.Data
	d.Marches = slices.DeleteFunc(d.Marches, func(m *March) bool {
		return time.Now().After(m.Due) && m.passOn(r) == nil
	})
}

func (m March) passOn(from troupe.Caller) error {
	if len(m.Route) == 0 {
		return PlayerOf(from, m.Owner).DurableReceive(m.Troops)
	}
	next := RegionNamed(from, m.Route[0])
	m.Route = m.Route[1:]
	return next.DurableAdmit(m)
}
