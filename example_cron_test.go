// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/troupe-go/troupe"
)

// Cron and daylight saving time: a time that is skipped fires at the end of the gap, and a time
// that occurs twice fires once. Actor.Cron runs a function on an actor's turn by such a
// schedule.
func ExampleParseCron() {
	reset, err := troupe.ParseCron("CRON_TZ=Europe/Berlin 30 2 * * *", nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	at := time.Date(2026, 3, 28, 12, 0, 0, 0, time.UTC)
	for range 2 { // in the night to 29 March, clocks skip 02:30
		at, _ = reset.Next(at)
		fmt.Println(at)
	}
	_, err = troupe.ParseCron("0 25 * * *", nil)
	fmt.Println(err)
	// Output:
	// 2026-03-29 03:00:00 +0200 CEST
	// 2026-03-30 02:30:00 +0200 CEST
	// troupe: bad cron specification "0 25 * * *": column 3: hour: 25 is not in 0-23
}

// Quests are a player's tasks of the day.
type Quests struct {
	troupe.Actor
	schedule troupe.CronSchedule
	state    *QuestState
}

// QuestState is the persistent state, stored for example by package orm.
type QuestState struct {
	Done      int
	LastReset time.Time
}

// OnActivate sets the timer before it checks for a missed reset, so that no reset falls between
// the two.
func (q *Quests) OnActivate(ctx context.Context) error {
	const daily = "0 4 * * *"
	var err error
	if q.schedule, err = troupe.ParseCron(daily, time.UTC); err != nil {
		return err
	}
	q.state, _ = troupe.Service[*QuestState](q) // loaded
	if _, err = q.Cron(daily, time.UTC, q.resetIfDue); err != nil {
		return err
	}
	q.resetIfDue(ctx)
	return nil
}

func (q *Quests) resetIfDue(context.Context) {
	if due, ok := q.schedule.Next(q.state.LastReset); ok && !due.After(time.Now()) {
		q.state.Done, q.state.LastReset = 0, time.Now()
	}
}

// Done returns how many tasks are done today.
func (q *Quests) Done(context.Context) (int, error) { return q.state.Done, nil }

// A daily reset that is never missed. Cron fires only for active actors, so a player who is
// offline at 04:00 would miss it. Keep the time of the last reset in the actor's state, and
// check at each activation whether a reset is due.
func ExampleActor_Cron() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Quests]("quests")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)
	stored := &QuestState{Done: 3, LastReset: time.Now().Add(-48 * time.Hour)}
	troupe.Provide(node, stored)

	var done int
	err = node.Call(ctx, troupe.ID("quests", 42), "Done", &done)
	fmt.Println(done, err)
	fmt.Println("reset just now:", time.Since(stored.LastReset) < time.Hour)
	// Output:
	// 0 <nil>
	// reset just now: true
}
