// SPDX-License-Identifier: MIT

package remote_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	recorded "github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/remote"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
)

func run(t *testing.T, words ...string) (code int, stdout, stderr string) {
	var out, errs strings.Builder
	code = remote.Run(t.Context(), remote.Troupe(), words, &out, &errs)
	return code, out.String(), errs.String()
}

type historyCard struct {
	UID int64 `orm:"item"`
}

type collection struct {
	Gold int64         `orm:"history"`
	Bag  []historyCard `orm:"history"`
}

type collector struct {
	troupe.Actor
	doc orm.Doc[collection]
}

func (c *collector) OnActivate(ctx context.Context) error { return c.doc.Load(ctx, c) }

func (c *collector) Buy(ctx context.Context, reason string) error {
	c.doc.Because(reason)
	c.doc.Data = collection{Gold: -5, Bag: []historyCard{{7}}}
	return c.doc.Save(ctx)
}

func TestHistory(t *testing.T) {
	cfg := server.Config{
		Offline: true, Store: ormtest.NewMemory(), DataDir: t.TempDir(), Parts: []server.Part{recorded.Part(recorded.Config{})},
		Kinds: []troupe.Kind{troupe.Virtual[collector]("player")}, Documents: []*orm.Type{orm.Document[collection]("player")},
	}
	cfg.Node.Logger, cfg.Admin.Dev = slog.New(slog.DiscardHandler), true
	s, err := server.New(t.Context(), cfg)
	if err == nil {
		err = s.Start(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	desk := httptest.NewServer(s.Admin())
	defer func() {
		if desk.Close(); s.Stop(context.Background()) != nil {
			t.Error("the server did not stop")
		}
	}()
	day := time.Now().UTC().Format(time.DateOnly)
	for id := range int64(2) {
		if err := s.Node().Call(t.Context(), troupe.ID("player", id+1), "Buy", nil, "shop\x1b[2J"); err != nil {
			t.Fatal(err)
		}
	}
	for _, test := range [][2]string{
		{"", `^0 history of \["player"\] is kept for 30 days`},
		{"player/1 -since 2d", `^0 time .* Buy shop\x{FFFD}\[2J Gold: 0 → -5 Bag\[#7\]: none → {"UID":7}$`},
		{"player/1 -json -field Gold", `"before":0,"after":-5`},
		{"player/1 -until 1h", `^0 no entries$`},
		{"player/1 -at 2100/1/1", `^0 player.Gold -5 player.Bag \[{"UID":7}\]$`},
		{"player/1 -at 1d", `^1 .*the earliest available time is`},
		{"-item #7", `player/1 in Buy .* duplicated: there are 2 copies player/1 holds it now, in player.Bag player/2 holds`},
		{"-item 8", `^1 no entry names`},
		{"-export -since " + day, `^0 {"actor":"player/1".*} {"actor":"player/2".*}$`},
		{"-export -day 2020-01-01", `^0$`},
		{"player/2 -export -csv", `^0 \x{FEFF}time,actor.*,Gold,0,-5 `},
		{"-export", `^1 .*needs an actor, or the beginning of a period`},
		{"player/1 -erase -since 2d", `^1 -since does not apply to -erase`},
		{"player/1 -erase=false", `^2 .*-erase: the flag takes no value`},
		{"-erase", `^1 -erase needs an actor`},
		{"player/1 -item 7", `^1 -item takes no actor`},
		{"player/1 -since 2", `^1 -since "2": want a duration`},
		{"player/1 -since 1d -since 2d", `^2 .*-since: the flag is given twice`},
		{"player/1 -since 1h -until 2h", `^1 .*before it begins`},
		{"plyer/1", `^1 .*the kinds are .*player$`},
		{"player/1 -erase", `^0 erased 1 entries$`},
		{"-resume", `^0 Nothing was changed`},
		{"-h", `-item 7340032001 show the trail`},
	} {
		code, out, errs := run(t, append([]string{"history", "-to", desk.URL}, strings.Fields(test[0])...)...)
		if got := strings.Join(strings.Fields(fmt.Sprint(code, " ", out, errs)), " "); !regexp.MustCompile(test[1]).MatchString(got) {
			t.Errorf("troupe history %s: got %s, want %s", test[0], got, test[1])
		}
	}
}

func TestHistoryExportIsCut(t *testing.T) {
	desk := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		_ = json.NewEncoder(w).Encode("one entry")
		w.(http.Flusher).Flush()
		panic(http.ErrAbortHandler)
	}))
	defer desk.Close()
	if code, _, errs := run(t, "history", "-export", "-since", "1d", "-to", desk.URL); code != 1 || !strings.Contains(errs, "the export is incomplete") {
		t.Errorf("got %d, %s", code, errs)
	}
}
