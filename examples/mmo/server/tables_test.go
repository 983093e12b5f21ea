// SPDX-License-Identifier: MIT

package server

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/rollout"
)

// operator uses the console of a server whose database and content directory outlive it.
type operator struct {
	*Server
	t   *testing.T
	cfg Config
}

func newOperator(t *testing.T) *operator {
	o := &operator{t: t, cfg: Config{
		HTTP: "127.0.0.1:0", TTL: time.Minute, Database: filepath.Join(t.TempDir(), "world.db"), ContentDir: t.TempDir(),
	}}
	t.Cleanup(func() {
		http.DefaultClient.CloseIdleConnections()
		if o.Server != nil {
			stop(t, o.Server)
		}
	})
	return o
}

// boot starts the server, or restarts it.
func (o *operator) boot() {
	if o.Server != nil {
		stop(o.t, o.Server)
	}
	var err error
	o.Server, err = Start(o.t.Context(), o.cfg)
	require.NoError(o.t, err)
}

type object = map[string]any

// ask posts body to the console, or gets path if body is nil.
func (o *operator) ask(path string, body object, response any) {
	o.t.Helper()
	data, err := json.Marshal(body)
	require.NoError(o.t, err)
	r, err := http.NewRequestWithContext(o.t.Context(), http.MethodPost, o.ConsoleURL()+path, bytes.NewReader(data))
	require.NoError(o.t, err)
	if r.Header.Set("Content-Type", "application/json"); body == nil {
		r.Method = http.MethodGet
	}
	answer, err := http.DefaultClient.Do(r)
	require.NoError(o.t, err)
	defer answer.Body.Close()
	data, err = io.ReadAll(answer.Body)
	require.NoError(o.t, err)
	require.Equal(o.t, http.StatusOK, answer.StatusCode, "%s", data)
	require.NoError(o.t, json.Unmarshal(data, response))
}

// change checks a change of the tables and applies it, as the page does. It returns the problems.
func (o *operator) change(request object) string {
	o.t.Helper()
	var review struct {
		Base     string
		Problems json.RawMessage
	}
	if o.ask("sheets/check", request, &review); review.Problems == nil {
		request["Base"], request["Remove"] = review.Base, true
		o.ask("tables/apply", request, &review) // the path of the commands
	}
	return string(review.Problems)
}

// upload returns a request that has a built-in table with one replacement.
func (o *operator) upload(file, from, to string) object {
	text, err := os.ReadFile("../content/tables/" + file)
	require.NoError(o.t, err)
	require.Contains(o.t, string(text), from)
	return object{"Files": map[string][]byte{file: bytes.Replace(text, []byte(from), []byte(to), 1)}}
}

func (o *operator) player(name string) game.PlayerRef {
	id, err := character(o.t.Context(), o.Instances()[0].Node, credentials{name, "secret"})
	require.NoError(o.t, err)
	return game.PlayerOf(o.Instances()[0].Node, id)
}

// price returns what a player pays for a potion.
func (o *operator) price(name string) int64 {
	receipt, err := o.player(name).Buy(o.t.Context(), 1, 1, time.Now().UnixNano(), 0)
	require.NoError(o.t, err)
	return receipt.Price
}

// TestChartUsesAppliedRow: a designer uploads a new item and chooses it in the editor as the reward
// of a quest. The quest that is already running pays the item, also after a restart.
func TestChartUsesAppliedRow(t *testing.T) {
	o := newOperator(t)
	o.boot()
	for _, name := range []string{"Ann", "Bob"} {
		_, err := o.player(name).Join(t.Context())
		require.NoError(t, err)
	}
	require.Empty(t, o.change(o.upload("Items.csv", "8,Old Bone", "9,Silver Crook,ring,300,,,\n8,Old Bone")))

	var editor struct {
		Charts map[string]struct{ Text string }
		Lists  map[string][]struct{ Value, Name string }
	}
	o.ask("charts/charts", nil, &editor)
	choices := editor.Lists["game.ItemID"]
	crook := choices[len(choices)-1]
	require.Equal(t, "Silver Crook", crook.Name)
	base := editor.Charts["quest/wolves"].Text
	text := strings.Replace(base, `"item": 4`, `"item": `+crook.Value, 1)
	o.ask("charts/save", object{"chart": "quest/wolves", "text": json.RawMessage(text), "base": base}, new(any))
	var saved struct{ Files string }
	o.ask("charts/versions", nil, &saved)
	o.ask("charts/apply", object{"files": saved.Files, "to": "all"}, new(any))

	for _, name := range []string{"Ann", "Bob"} {
		p := o.player(name)
		for range 5 {
			require.NoError(t, p.Slew(t.Context(), 2))
		}
		self, err := p.Sheet(t.Context())
		require.NoError(t, err)
		require.Contains(t, self.Bag, game.Stack{Item: 9, Count: 1}, name)
		o.boot()
	}
	require.Contains(t, o.change(o.upload("Items.csv", "Old Bone", "Bone")), "quest/wolves", "the chart needs item 9")
	require.Contains(t, o.change(o.upload("Monsters.csv", "monster/common", "monster/rare")), `"cell":"C2"`)
}

func TestCanaryReachesOnlyTesters(t *testing.T) {
	o := newOperator(t)
	o.boot()
	request := o.upload("Items.csv", "potion,12", "potion,20")
	request["Only"] = []string{fmt.Sprint("player/", o.player("Ann").Ref().ID)}
	require.Empty(t, o.change(request))
	require.Equal(t, []int64{20, 12}, []int64{o.price("Ann"), o.price("Bob")})
	require.Empty(t, o.change(object{"Undo": true}))
	require.EqualValues(t, 12, o.price("Ann"))
}

// TestStoredJSONVersion: a version that an earlier release has applied stays in effect. An upload
// builds on that version, and a rollback returns to it.
func TestStoredJSONVersion(t *testing.T) {
	o := newOperator(t)
	files := map[string][]byte{}
	for _, name := range []string{"items.json", "monsters.json", "shop.json", "zones.json"} {
		text, err := os.ReadFile("../content/testdata/json/" + name)
		require.NoError(t, err)
		files[name] = bytes.Replace(text, []byte(`"price": 12,`), []byte(`"price": 20,`), 1)
	}
	storeVersion(t, o.cfg.Database, files)

	o.boot()
	require.EqualValues(t, 20, o.price("Ann"))
	require.Empty(t, o.change(o.upload("Monsters.csv", "Slime", "Ooze")))
	o.boot()
	require.Equal(t, "Ooze", o.Tables().Monsters[1].Name)
	require.EqualValues(t, 20, o.price("Ann"))
	require.Empty(t, o.change(object{"Undo": true}))
	require.Equal(t, "Slime", o.Tables().Monsters[1].Name)
	require.EqualValues(t, 20, o.price("Ann"))
}

// storeVersion applies files to the rollout set that earlier releases use.
func storeVersion(t *testing.T, path string, files map[string][]byte) {
	store, err := bolt.Open(path, bolt.Options{})
	require.NoError(t, err)
	db, err := orm.Open(t.Context(), store, orm.Config{Types: rollout.Documents()})
	require.NoError(t, err)
	node, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	troupe.Provide(node, db)
	set, err := rollout.Join(node, "tables")
	require.NoError(t, err)
	require.NoError(t, node.Start(t.Context()))
	require.NoError(t, set.Apply(t.Context(), files, "earlier release", rollout.AtOnce()))
	require.NoError(t, node.Stop(context.Background()))
	require.NoError(t, db.Close(context.Background()))
}
