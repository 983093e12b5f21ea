// SPDX-License-Identifier: MIT

package editor_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/flow/editor"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// hero has a quest that waits.
type hero struct {
	troupe.Actor
	states []flow.State
	quests flow.Runs[hero]
}

func (h *hero) OnActivate(context.Context) error {
	if err := h.quests.Start(h, &h.states); err != nil {
		return err
	}
	return h.quests.Begin("quest")
}

func (h *hero) Wake(context.Context) error { return nil }

const quest = `{"chart": "quest", "self": "hero", "root": {"id": "r", "steps": [{"id": "w", "wait": "1d"}, {"id": "s", "do": "say", "with": {"text": "<b>hi</b>"}}]}}`

// page is the editor on the desk of a node.
type page struct {
	t    *testing.T
	node *troupe.Node
	desk *admin.Desk
	dir  string
}

func open(t *testing.T, cfg admin.Config, lists ...flow.List) *page {
	p := &page{t: t, dir: t.TempDir()}
	log := slog.New(slog.DiscardHandler)
	say := flow.Func{Self: "hero", Name: "say", Params: []flow.Param{{Name: "text", Type: flow.String}}, Do: func(any, *flow.Turn) flow.Status { return flow.Done }}
	charts, err := flow.Open(flow.Config{
		Palettes: []flow.Palette{{Funcs: []flow.Func{say}}}, Files: fstest.MapFS{"quest.json": {Data: []byte(quest)}},
		Dir: p.dir, Lists: lists, Logger: log,
	})
	require.NoError(t, err)
	p.node, err = troupe.New(troupe.Config{Logger: log})
	require.NoError(t, err)
	troupe.Provide(p.node, charts)
	require.NoError(t, p.node.Register(troupe.Virtual[hero]("hero")))
	cfg.Logger = log
	p.desk, err = admin.Join(p.node, cfg)
	require.NoError(t, err)
	p.desk.Mount("charts", editor.Handler(p.node, charts))
	_, err = charts.Join(p.node)
	require.NoError(t, err)
	require.NoError(t, p.node.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, p.node.Stop(context.Background())) })
	return p
}

// ask sends a request as a browser at this machine does, and returns the status and the answer.
func (p *page) ask(path, body string, change ...func(*http.Request)) (int, map[string]any) {
	p.t.Helper()
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	r := httptest.NewRequestWithContext(p.t.Context(), method, "http://localhost/charts/"+path, strings.NewReader(body))
	r.RemoteAddr = "127.0.0.1:5000"
	r.Header.Set("Content-Type", "application/json")
	for _, c := range change {
		c(r)
	}
	w := httptest.NewRecorder()
	p.desk.ServeHTTP(w, r)
	var answer map[string]any
	_ = json.Unmarshal(w.Body.Bytes(), &answer) // a file, or a list
	return w.Code, answer
}

func draft(from, to string) string { return strings.Replace(quest, from, to, 1) }

// TestReadOnly: without an Allow, people at the machine may look and try, others nothing.
func TestReadOnly(t *testing.T) {
	p := open(t, admin.Config{})
	for _, path := range []string{"", "screen.js", "screen.css", "charts", "versions", "runs?chart=quest", "applied"} {
		code, _ := p.ask(path, "")
		require.Equal(t, http.StatusOK, code, path)
		code, _ = p.ask(path, "", func(r *http.Request) { r.RemoteAddr = "192.0.2.7:5000" })
		require.Equal(t, http.StatusForbidden, code, path)
	}
	code, answer := p.ask("try", `{"try": {"chart": "quest", "course": [{"wait": "1d"}]}}`)
	require.Equal(t, http.StatusOK, code)
	require.Len(t, answer["scenes"], 2)
	for path, body := range map[string]string{
		"save":    `{"chart": "quest", "text": ` + quest + `, "why": "x"}`,
		"savetry": `{"try": {"chart": "quest", "course": []}, "why": "x"}`,
		"apply":   `{"to": "all", "why": "x"}`,
		"restore": `{"chart": "quest", "why": "x"}`,
		"hold":    `{"chart": "quest", "run": "x", "actor": "hero/1", "paused": true}`,
	} {
		code, _ := p.ask(path, body)
		require.Equal(t, http.StatusForbidden, code, path)
	}
	code, _ = p.ask("watch?actor=hero/1", "")
	require.Equal(t, http.StatusForbidden, code)
	code, _ = p.ask("try", `{}`, func(r *http.Request) { r.Header.Set("Sec-Fetch-Site", "cross-site") })
	require.Equal(t, http.StatusForbidden, code, "another site")
	files, err := os.ReadDir(p.dir)
	require.NoError(t, err)
	require.Empty(t, files)
}

// TestSaveAndApply: a chart with mistakes is not written, a good one is, and is applied.
func TestSaveAndApply(t *testing.T) {
	p := open(t, admin.Config{Dev: true})
	code, answer := p.ask("check", `{"drafts": {"quest": `+draft(`"say"`, `"sey"`)+`}}`)
	require.Equal(t, http.StatusOK, code)
	require.Equal(t, map[string]any{"chart": "quest", "box": "s", "field": "do", "text": `no function "sey" for hero; did you mean "say"?`}, answer["problems"].([]any)[0])
	_, answer = p.ask("check", `{"drafts": {"quest": `+draft(`"do": "say"`, `"on": "x", "times": 0.5`)+`}}`)
	require.Equal(t, "times", answer["problems"].([]any)[0].(map[string]any)["field"], "what cannot be read has its place, too")
	_, answer = p.ask("save", `{"chart": "quest", "text": `+draft(`"say"`, `"sey"`)+`}`)
	require.NotEmpty(t, answer["problems"])

	_, list := p.ask("charts", "")
	file := list["charts"].(map[string]any)["quest"].(map[string]any)
	base, err := json.Marshal(file["text"])
	require.NoError(t, err)
	code, answer = p.ask("save", `{"chart": "quest", "text": `+draft("1d", "2d")+`, "base": `+string(base)+`}`)
	require.Equal(t, http.StatusOK, code, answer)
	text, err := os.ReadFile(filepath.Join(p.dir, "quest.json"))
	require.NoError(t, err)
	require.Equal(t, answer["text"], string(text))
	require.Contains(t, string(text), "<b>hi</b>", "text is text")

	_, now := p.ask("applied", "")
	require.Equal(t, []any{"quest"}, now["differ"])
	code, answer = p.ask("apply", `{"to": "all", "files": "of yesterday"}`)
	require.Equal(t, http.StatusBadRequest, code, answer)
	code, answer = p.ask("apply", `{"to": "all", "files": "`+now["files"].(string)+`"}`)
	require.Equal(t, http.StatusOK, code, answer)
	_, now = p.ask("applied", "")
	require.Equal(t, now["files"], now["active"])
	code, _ = p.ask("apply", `{"undo": true}`)
	require.Equal(t, http.StatusOK, code)
	_, now = p.ask("applied", "")
	require.Empty(t, now["active"])
	require.Empty(t, now["differ"], "the editor shows what runs")
	_, list = p.ask("charts", "")
	require.Equal(t, true, list["pinned"])
	code, answer = p.ask("restore", `{"version": "`+now["acts"].([]any)[0].(map[string]any)["version"].(string)+`"}`)
	require.Equal(t, http.StatusOK, code, answer)
	_, now = p.ask("applied", "")
	require.Equal(t, []any{"quest"}, now["differ"])

	code, _ = p.ask("try", strings.Repeat(" ", 3<<20))
	require.Equal(t, http.StatusRequestEntityTooLarge, code)
	code, _ = p.ask("try", `{"try": `)
	require.Equal(t, http.StatusBadRequest, code)
}

func TestCanaryForTesters(t *testing.T) {
	p := open(t, admin.Config{Dev: true})
	text := func() any {
		_, list := p.ask("charts", "")
		return list["charts"].(map[string]any)["quest"].(map[string]any)["text"]
	}
	before := text()
	base, err := json.Marshal(before)
	require.NoError(t, err)
	code, answer := p.ask("save", `{"chart": "quest", "text": `+draft("1d", "2d")+`, "base": `+string(base)+`}`)
	require.Equal(t, http.StatusOK, code, answer)
	_, now := p.ask("applied", "")
	apply := func(audience string) (int, map[string]any) {
		return p.ask("apply", `{"files": "`+now["files"].(string)+`", `+audience+`}`)
	}
	for audience, cause := range map[string]string{
		`"to": "share", "share": 0`:          "would reach no actor",
		`"to": "share", "share": 1.5`:        "150%",
		`"to": "share", "only": ["heros/1"]`: "no registered kind",
		`"to": "first", "only": ["hero/1"]`:  "no testers",
	} {
		code, answer = apply(audience)
		require.Equal(t, http.StatusBadRequest, code, audience)
		require.Contains(t, answer["error"], cause)
	}
	code, answer = apply(`"to": "share", "share": 0, "only": ["hero/1"]`)
	require.Equal(t, http.StatusOK, code, answer)
	require.Contains(t, text(), "2d", "the canary can still be expanded")

	code, answer = p.ask("apply", `{"undo": true}`)
	require.Equal(t, http.StatusOK, code, answer)
	require.Equal(t, before, text())
	code, answer = p.ask("restore", `{"version": "`+now["files"].(string)+`"}`)
	require.Equal(t, http.StatusOK, code, answer)
	require.Contains(t, text(), "2d")
}

// TestApplyWhileCanaryEnds: the previous version reaches all nodes while the node prepares the next one.
func TestApplyWhileCanaryEnds(t *testing.T) {
	var p *page
	var delayLoad atomic.Bool
	p = open(t, admin.Config{Dev: true}, flow.List{Type: "game.Item", Choices: func() []flow.Choice {
		if delayLoad.Swap(false) {
			assert.Eventually(t, func() bool {
				status, err := flow.Applied(p.node).Status(t.Context())
				return err == nil && status.Trying == ""
			}, time.Minute, 10*time.Millisecond)
		}
		return nil
	}})
	save := func(wait string) (files string) {
		_, list := p.ask("charts", "")
		base, err := json.Marshal(list["charts"].(map[string]any)["quest"].(map[string]any)["text"])
		require.NoError(t, err)
		code, answer := p.ask("save", `{"chart": "quest", "text": `+draft("1d", wait)+`, "base": `+string(base)+`}`)
		require.Equal(t, http.StatusOK, code, answer)
		_, now := p.ask("applied", "")
		return now["files"].(string)
	}
	code, answer := p.ask("apply", `{"to": "first", "files": "`+save("2d")+`"}`)
	require.Equal(t, http.StatusOK, code, answer)

	next := save("3d")
	delayLoad.Store(true)
	code, answer = p.ask("apply", `{"to": "all", "files": "`+next+`"}`)
	require.Equal(t, http.StatusOK, code, answer)
	require.False(t, delayLoad.Load())
	_, now := p.ask("applied", "")
	require.Equal(t, next, now["active"])
}

// TestWatch: a run that waits in an actor's state is counted and found by its actor.
func TestWatch(t *testing.T) {
	p := open(t, admin.Config{Dev: true})
	code, _ := p.ask("watch?actor=hero/1", "")
	require.Equal(t, http.StatusNotFound, code, "not in memory")
	require.NoError(t, p.node.Call(t.Context(), troupe.ID("hero", 1), "Wake", nil))
	_, census := p.ask("runs?chart=quest", "")
	require.Equal(t, map[string]any{"r": 1.0, "w": 1.0}, census["in"])
	run := census["some"].([]any)[0].(map[string]any)
	require.Equal(t, "hero/1", run["of"])
	_, film := p.ask("watch?chart=quest&actor=hero/1&run="+run["run"].(string), "")
	require.Equal(t, true, film["here"])
	require.Equal(t, []any{"r", "w"}, film["is"].(map[string]any)["in"])
	code, answer := p.ask("hold", `{"chart": "quest", "actor": "hero/1", "run": "`+run["run"].(string)+`", "paused": true, "at": "w"}`)
	require.Equal(t, http.StatusOK, code, answer)
	_, film = p.ask("watch?chart=quest&actor=hero/1&run="+run["run"].(string), "")
	require.Equal(t, map[string]any{"paused": true, "at": "w"}, film["hold"])
}
