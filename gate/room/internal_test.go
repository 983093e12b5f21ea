// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"math/rand/v2"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

func TestParseCode(t *testing.T) {
	for _, typed := range []string{"AB01CDEFGH", "ab01c-defgh", " abOl cdefgh\r\n", "ＡＢｏＩｃ　ＤＥＦＧＨ", "\ufeff“AB01C–DEFGH”.", "`AB01CーDEFGH`", "<AB01C−DEFGH>"} {
		code, valid := parseCode(typed)
		assert.True(t, valid, typed)
		assert.Equal(t, "AB01CDEFGH", code)
	}
	for _, typed := range []string{"", "AB01CDEFG", "AB01CDEFGHJ", "AB01UDEFGH", "AB01é0000", "AB01\xffDEFGH"} {
		_, valid := parseCode(typed)
		assert.False(t, valid, typed)
	}
	code, valid := parseCode(newCode())
	assert.True(t, valid, code)
}

// A period must contain its whole length of available time, however the outages overlap or are joined.
func TestOutagesNeverShortenAPeriod(t *testing.T) {
	base := time.Unix(1e9, 0)
	at := func(second int) time.Time { return base.Add(time.Duration(second) * time.Second) }
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		var list outages
		down, now := map[int]bool{}, 0
		for range random.IntN(2 * maxOutages) {
			now += 1 + random.IntN(300)
			start := max(now-1-random.IntN(100), 0)
			for second := start; second < now; second++ {
				down[second] = true
			}
			list = list.with(at(start), at(now))
		}
		require.LessOrEqual(t, len(list), maxOutages)

		start, length := random.IntN(now+1), 1+random.IntN(3000)
		end := list.end(at(start), time.Duration(length)*time.Second, nil)
		available := 0
		for second := start; at(second).Before(end); second++ {
			if !down[second] {
				available++
			}
		}
		require.GreaterOrEqual(t, available, length, "seed %d", seed)
		if len(list) == 0 {
			require.Equal(t, length, available)
		}
	}
}

func TestOutageOutsideAPeriodDoesNotExtendIt(t *testing.T) {
	start := time.Unix(1e9, 0)
	list := outages{}.with(start.Add(-time.Hour), start).with(start.Add(2*time.Hour), start.Add(3*time.Hour))
	assert.Equal(t, start.Add(time.Hour), list.end(start, time.Hour, nil))
	assert.Equal(t, start.Add(4*time.Hour), list.end(start, 3*time.Hour, nil))
}

func TestClockThatWasAheadDoesNotStopDeadlines(t *testing.T) {
	now := time.Unix(1e9, 0)
	wrong := now.Add(40 * 24 * time.Hour)
	w := watchdog{checked: wrong}
	w.doc.Data.Outages = outages{}.with(now.Add(-time.Minute), wrong)
	d := record{Opened: now.Add(-time.Hour), TimeoutSet: wrong, Members: []member{{Since: wrong}}}

	w.correctTimes(now)
	d.correctTimes(now)
	assert.True(t, w.interrupted && w.checked.Before(now))
	assert.Equal(t, record{Opened: now.Add(-time.Hour), TimeoutSet: now, Members: []member{{Since: now}}}, d)
	assert.Equal(t, now.Add(time.Minute), w.doc.Data.Outages.end(d.TimeoutSet, time.Minute, nil))
}

func TestOverlappingOutagesAndWaitsCountOnce(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(1e9+second, 0) }
	list := outages{}.with(at(10), at(20)).and(outages{}.with(at(5), at(12)).with(at(22), at(24)))
	assert.Equal(t, at(47), list.end(at(0), 30*time.Second, nil))
	assert.Equal(t, at(51), list.end(at(0), 30*time.Second, func(outage) time.Time { return at(26) }))
	assert.Equal(t, at(24).Add(returnTime), list.end(at(0), 30*time.Second, func(outage) time.Time { return at(1000) }))
}

func TestPeriodEndsOnlyByBothClocks(t *testing.T) {
	now := time.Now()
	end, behind := func() time.Time { return now.Add(-time.Minute) }, now.Add(-time.Hour)
	var m monitor
	m.current.Store(&knowledge{report: outageReport{Now: behind, Checked: behind}, asked: now, validUntil: now.Add(time.Hour)})
	assert.False(t, m.reached(end) || m.confirmed(end))
	m.current.Store(&knowledge{report: outageReport{Now: now, Checked: now}, asked: now, validUntil: now.Add(time.Hour)})
	assert.True(t, m.reached(end) && m.confirmed(end))
}

func TestNodeThatHasJoinedAgainIsNotLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Nodes: 2, Voters: 1, Kinds: func(int) []troupe.Kind { return nil }})
		m := monitor{node: c.Node(0)}
		m.current.Store(&knowledge{failures: map[string]failure{}})
		for name, lost := range map[string]bool{c.Name(1): false, "another": true} {
			m.memberChanged(troupe.MemberEvent{Member: troupe.Member{Name: name}, Left: true})
			assert.Equal(t, lost, m.current.Load().failures[name].left, name)
		}
	})
}

func TestPastStaysAreBounded(t *testing.T) {
	var s stored
	for pass := range int64(maxOwed) {
		require.Empty(t, s.remember(stay{Pass: pass + 1}))
		require.Empty(t, s.remember(stay{}))
	}
	assert.Len(t, s.Past, maxOwed+keptStays)
	assert.Equal(t, []stay{{Pass: 1}}, s.remember(stay{Pass: -1}))
}

type (
	untagged struct {
		Room[struct{ Room Info }, int, int]
	}
	goodPlayer struct {
		Player[struct {
			At State `live:"owner"`
		}, int, int]
	}
	noState struct {
		Player[struct{ Gold int }, int, int]
	}
	otherResult  struct{ Room[struct{}, int, string] }
	hiddenResult struct {
		Room[struct{}, int, []struct{ gold int }]
	}
)

func TestKindsAreCheckedAtTheStart(t *testing.T) {
	kind := func(class string, actor any) troupe.KindInfo {
		return troupe.KindInfo{Name: "kind", Class: class, Type: reflect.TypeOf(actor)}
	}
	for want, kinds := range map[string][]troupe.KindInfo{
		"needs this field: At room.State": {kind("virtual", &noState{})},
		"need the same ticket and result": {kind("virtual", &goodPlayer{}), kind("virtual", &otherResult{})},
		"add the tag `live:\"all\"`":      {kind("virtual", &untagged{})},
		"export the field gold":           {kind("virtual", &hiddenResult{})},
		"register it with troupe.Virtual": {kind("stub", &goodPlayer{})},
	} {
		err := newService(Config{}, nil).addKinds(kinds)
		require.ErrorIs(t, err, troupe.ErrBadConfig)
		assert.ErrorContains(t, err, want)
	}
}

func TestMissingWiringNamesTheLineToAdd(t *testing.T) {
	var p goodPlayer
	require.ErrorContains(t, p.OnActivate(context.Background()), "p.Start(ctx")
	require.ErrorContains(t, p.Search(context.Background(), "duel"), "p.Start(ctx")
	require.ErrorContains(t, p.Start(context.Background(), Options[int, int]{}), "add room.Part")
	_, err := plainRules{Grace: 30}.withDefaults()
	require.ErrorContains(t, err, "Grace is 30ns, want at least 10s")
}

func TestResultWithEmbeddedTimeStaysWhole(t *testing.T) {
	type finish struct {
		time.Time
		Place int
	}
	want := finish{time.Unix(1e9, 0).UTC(), 2}
	var r Room[struct{}, struct{}, finish]
	require.ErrorIs(t, r.Start(t.Context(), Rules[struct{}, finish]{Result: func(Seat) finish { return want }}), errNoPart)
	r.record.Data.Members = make([]member, 1)
	var got finish
	apply := func(_ context.Context, result Result[finish]) error {
		got = result.Value
		return nil
	}
	var p Player[struct{}, struct{}, finish]
	require.ErrorIs(t, p.Start(t.Context(), Options[struct{}, finish]{Result: apply}), errNoPart)
	require.NoError(t, p.core().callResult(t.Context(), resultOrigin{}, r.core().outcomeOf(0)))
	assert.Equal(t, want, got)
}

func TestMovesConserveStakes(t *testing.T) {
	for seed := range uint64(100) {
		random, each := rand.New(rand.NewPCG(seed, 0)), int64(maxStake>>(seed%50))
		d := record{Members: []member{{Stake: each}, {Stake: each}, {Stake: each}}}
		for range 50 {
			_ = d.move(Pot+Seat(random.IntN(6)), Pot+Seat(random.IntN(6)), random.Int64N(each)-1)
		}
		d.returnPot([]Seat{0, 2})
		a, b, c := d.Members[0].Stake, d.Members[1].Stake, d.Members[2].Stake
		require.Equal(t, 3*each, a+b+c, "seed %d", seed)
		require.GreaterOrEqual(t, min(a, b, c), int64(0), "seed %d", seed)
	}
}
