// SPDX-License-Identifier: MIT

package live_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
)

type part struct {
	Text string
	More map[int8]string
	Key  string `troupe:",secret"`
	Off  string `live:"-"`
}

// vault has a field of every sort for its owner, for single players, and for nobody.
type vault struct {
	Name  string             `live:"all"`
	Place [2]float32         `live:"all,step=1/32,pack=16"`
	Note  string             // no tag
	Own   string             `live:"owner"`
	Raw   []byte             `live:"owner"`
	List  []string           `live:"owner"`
	Keys  map[string]int32   `live:"owner"`
	Parts map[int32]part     `live:"owner"`
	Best  *part              `live:"owner"`
	Token string             `live:"owner,reveal" troupe:",secret"`
	Log   string             `live:"audit"`
	Hands map[int64][]string `live:"each"`
	Roles map[string]part    `live:"each"`
	Deep  struct {
		Open string
		Pin  string `live:"owner"`
		Off  string `live:"-"`
	} `live:"all"`
}

func (*vault) LiveView() int32 { return 9 }

// fill puts a marked text into each field, with who may see it: "owner", "id 2", "name zoe".
func (v *vault) fill(round int) {
	mark := func(who, field string) string { return fmt.Sprintf("<%s|%s %d>", who, field, round) }
	owner := func(field string) string { return mark("owner", field) }
	v.Name, v.Deep.Open = mark("all", "Name"), mark("all", "Open")
	v.Note, v.Log, v.Deep.Off = mark("nobody", "Note"), mark("nobody", "Log"), mark("nobody", "Off")
	v.Own, v.Raw, v.List, v.Token, v.Deep.Pin = owner("Own"), []byte(owner("Raw")), []string{"", owner("List")}, owner("Token"), owner("Pin")
	v.Keys = map[string]int32{owner("Keys"): 1}
	v.Parts = map[int32]part{3: {Text: owner("Parts"), More: map[int8]string{1: owner("More")}}}
	v.Best = &part{Text: owner("Best"), Key: mark("nobody", "Key"), Off: mark("nobody", "Off")}
	v.Hands, v.Roles = map[int64][]string{}, map[string]part{}
	for id := range int64(4) {
		who := fmt.Sprintf("id %d", id)
		v.Hands[id] = []string{mark(who, "Hands")}
	}
	for _, name := range []string{"zoe", "nobody"} {
		v.Roles[name] = part{Text: mark("name "+name, "Roles"), Key: mark("nobody", "Key")}
	}
}

// keeper is the actor of a player who has a vault.
type keeper struct {
	troupe.Actor
	state  live.Value[vault]
	client gate.Presence
	view   live.View
}

func (k *keeper) OnActivate(context.Context) error {
	return k.view.Show(k, &k.state, live.Owner(&k.client), live.MaxBytes(5000))
}

func (k *keeper) Session(_ context.Context, e gate.SessionEvent) error { return k.client.Handle(k, e) }

func (k *keeper) Edit(_ context.Context, fn func(k *keeper)) error {
	fn(k)
	return nil
}

// journal is a log that a test reads.
type journal struct {
	mu   sync.Mutex
	text strings.Builder
}

func (j *journal) Write(b []byte) (int, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.text.Write(b)
}

func (j *journal) String() string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.text.String()
}

func (j *journal) logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(j, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

// TestSecrets: what a field's tag does not allow occurs in no byte that a client gets, and in
// no line of the log.
func TestSecrets(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		owner := troupe.ID("keeper", 1)
		refs := map[string]troupe.Ref{"id 1": owner, "id 2": troupe.ID("keeper", 2), "id 3": troupe.ID("keeper", 3), "name zoe": troupe.Name("keeper", "zoe")}
		eyes := map[string]*eye{}
		edit := func(ref troupe.Ref, fn func(k *keeper)) {
			require.NoError(t, w.node.Call(t.Context(), ref, "Edit", nil, fn))
		}
		show := func(who string) {
			var viewer gate.Viewer
			edit(refs[who], func(k *keeper) { viewer = k.client.Viewer(k).InSlot(uint8(len(who))) }) // slot 0 holds its own view
			edit(owner, func(k *keeper) { k.view.Add(viewer) })
		}
		for who, ref := range refs {
			eyes[who] = w.dial(ref)
			settle()
			if ref != owner {
				show(who)
			}
		}
		for round := range 3 {
			edit(owner, func(k *keeper) { k.state.Data.fill(round) })
			settle()
		}
		edit(owner, func(k *keeper) { // changes inside of collections
			d := &k.state.Data
			d.Parts[3].More[2] = "<owner|More again>"
			d.Hands[2] = append(d.Hands[2], "<id 2|Hands again>")
			delete(d.Hands, 3)
		})
		settle()
		for _, who := range []string{"id 2", "name zoe"} { // everything again
			show(who)
		}
		eyes["id 1"].cut()
		settle()
		var stats live.Stats
		edit(owner, func(k *keeper) {
			k.state.Data.Place = [2]float32{float32(math.NaN()), 1}
			k.view.Now()
			stats = k.view.Stats()
			k.state.Data.Own = "<owner|Own large>" + strings.Repeat("x", 6000)
		})
		require.Equal(t, 4, stats.Viewers)
		require.EqualValues(t, 1, stats.Clamped)
		settle()
		show("id 2")
		require.NoError(t, eyes["id 1"].Close())
		eyes["id 1 again"] = w.dial(owner) // there is too much to show
		settle()

		require.Equal(t, 1, strings.Count(w.log.String(), "snapshot exceeds MaxBytes"))
		require.Regexp(t, "snapshot exceeds MaxBytes.* limit=5000 largest=Own", w.log.String())
		require.NotRegexp(t, "<(all|owner|nobody|id|name)", w.log.String())
		for who, e := range eyes {
			got := string(bytes.Join(e.all(), nil))
			may := []string{"all", strings.TrimSuffix(who, " again")}
			if strings.HasPrefix(who, "id 1") {
				may = append(may, "owner")
			}
			seen := map[string]bool{}
			for _, text := range strings.Split(got, "<")[1:] {
				if mark, _, ok := strings.Cut(text, "|"); ok {
					seen[mark] = true
				}
			}
			for mark := range seen {
				require.Contains(t, may, mark, "client %s", who)
			}
			if who != "id 1 again" {
				require.Len(t, seen, len(may), "client %s sees all that it may", who)
			}
			require.NoError(t, e.Close())
		}
	})
}

// TestAuditTags: the audit hears of the fields that are tagged for it, and of no other.
func TestAuditTags(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		var heard []string
		edit := func(fn func(k *keeper)) {
			require.NoError(t, w.node.Call(t.Context(), troupe.ID("keeper", 1), "Edit", nil, fn))
		}
		edit(func(k *keeper) {
			k.view.Audit(func(c live.Change) {
				heard = append(heard, fmt.Sprintf("%s %s %s %s", c.Who, c.Path, c.Before, c.After))
			})
			k.state.Data.Log, k.state.Data.Name, k.state.Data.Token = "banned", "ann", "hush"
		})
		synctest.Wait()
		require.Equal(t, []string{`nobody Log "" "banned"`}, heard)
	})
}

// restless has a hook that never comes to rest.
type restless struct {
	troupe.Actor
	state live.Value[hands]
	view  live.View
	calls int
}

func (r *restless) OnActivate(context.Context) error {
	return r.view.Show(r, &r.state, live.On(&r.state.Data.Turn, func(context.Context) {
		r.calls++
		r.state.Data.Turn++
	}))
}

func (r *restless) Calls(context.Context) (int, error) { return r.calls, nil }

// TestRestlessHooks: a hook that changes its own field each time ends after some rounds.
func TestRestlessHooks(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		calls := 0
		for range 3 {
			require.NoError(t, w.node.Call(t.Context(), troupe.ID("restless", 1), "Calls", &calls))
			settle()
		}
		require.Equal(t, 8, calls)
		require.Equal(t, 1, strings.Count(w.log.String(), "keeps changing its own field"))
	})
}
