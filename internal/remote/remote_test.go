// SPDX-License-Identifier: MIT

package remote

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	t.Setenv("TROUPE_TO", "/run/game.sock")
	for words, want := range map[string]options{
		"player/42 Grant 100 -5 -.5 -why=ticket": {to: "/run/game.sock", why: "ticket", rest: []string{"player/42", "Grant", "100", "-5", "-.5"}},
		"-to http://x/admin --json -f n3":        {to: "http://x/admin", json: true, follow: true, rest: []string{"n3"}},
		"player/42 Say -- -why -not":             {to: "/run/game.sock", rest: []string{"player/42", "Say", "-why", "-not"}},
		"-why a -why b -":                        {to: "/run/game.sock", why: "b", rest: []string{"-"}},
	} {
		got, err := parse(strings.Fields(words))
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, %v, want %+v", words, got, err, want)
		}
	}
	for _, words := range []string{"player/42 -wy x", "player/42 -why", "-to"} {
		if _, err := parse(strings.Fields(words)); err == nil {
			t.Errorf("%s: no error", words)
		}
	}
}

// desk answers as package console does.
type desk struct {
	t     *testing.T
	paths []string
	body  map[string]any
	token string
	// enough ends the command that goes on until somebody has seen enough.
	enough context.CancelFunc
}

func (d *desk) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	d.paths = append(d.paths, r.Method+" "+r.URL.EscapedPath())
	if d.token != "" && r.Header.Get("Authorization") != "Bearer "+d.token {
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprint(w, `{"error":"admin: log in first"}`)
		return
	}
	if r.Method == http.MethodPost {
		d.body = nil
		if err := json.NewDecoder(r.Body).Decode(&d.body); err != nil {
			d.t.Error(err)
		}
	}
	switch path := r.URL.Path; {
	case strings.HasSuffix(path, "/api/cluster"):
		fmt.Fprint(w, `{"name":"mmo","at":"2026-12-18T22:48:20Z","findings":[{"what":{"en":"mailbox/7710 is stuck."},"why":{"en":"It has been in one message for 38 s."}}],
			"quorum":{"spare":0,"voters":[{"name":"n1","state":"voting","leader":true},{"name":"n2","state":"down"}]},
			"silent":[{"node":"n4","why":"timeout"}],"nodes":[{"name":"n1","build":"7c1e09a","started":"2026-12-18T21:48:20Z","cpu":0.34,"heap":641728512,"players":418,
			"kinds":[{"active":5120,"rate":11800.4}],"busy":[{"ref":"mailbox/7710","share":1,"load":1,"for":38000000000,"queued":9,"stuck":true}]}]}`)
	case strings.HasSuffix(path, "/api/actor/player/42"):
		fmt.Fprint(w, `{"active":true,"ref":"player/42","node":"n1","state":"active","queued":0,"documents":[{"field":"doc","data":{"Gold":488,"Name":"Ash\u001b[2Jbrook"}}]}`)
	case strings.HasSuffix(path, "/api/actor/player/9"):
		fmt.Fprint(w, `{"active":true,"documents":[{"field":"doc","data":{"Gold":1,"Pos":{"X":2}}},{"field":"old","data":{"Gold":3}}]}`)
	case strings.Contains(path, "/api/messages/player/42") && r.URL.Query().Get("after") == "0":
		fmt.Fprint(w, `[{"number":7,"at":"2026-12-18T22:48:20Z","from":"zone/3","method":"Say","args":[{"name":"text","value":"hi\u001b[2J"},{"name":"2","value":5}],"result":true,"took":210000},
			{"number":8,"at":"2026-12-18T22:48:21Z","method":"Buy","args":[],"error":"too dear \u001b[31m","took":1,"skipped":3}]`)
	case strings.Contains(path, "/api/messages/player/43"):
		w.WriteHeader(http.StatusNotFound)
		fmt.Fprint(w, `{"error":"admin: the actor is not active anywhere"}`)
		if len(d.paths) > 1 {
			d.enough()
		}
	case strings.Contains(path, "/api/messages/player/42"):
		fmt.Fprint(w, `[]`)
		d.enough()
	case strings.HasSuffix(path, "/api/field/player/9") && r.URL.Query().Get("field") == `Flags["a=b"]`:
		fmt.Fprintln(w, `7`)
	case strings.HasSuffix(path, "/api/edit"):
		fmt.Fprint(w, `{}`)
	case strings.HasSuffix(path, "/api/calls"):
		fmt.Fprint(w, `{"silent":[{"node":"n4","why":"timeout"}],"failed":[{"ref":"player/7","method":"Grant","reason":"troupe: timeout","calls":3,"letters":2,"last":"2026-12-18T22:48:20Z","node":"n1"}]}`)
	case strings.HasSuffix(path, "/api/documents"):
		fmt.Fprint(w, `{"nodes":[{"node":"n1","pending":12,"oldest":240000000000,"slow":4000000,"since":"2026-12-18T22:44:20Z"}],
			"actors":[{"ref":"player/9031","node":"n1","since":"2026-12-18T22:48:20Z","error":"value too long for column name"}]}`)
	case strings.HasSuffix(path, "/api/call"):
		fmt.Fprint(w, `{"result":105}`)
	case strings.HasSuffix(path, "/api/methods/player"):
		fmt.Fprint(w, `[{"name":"Grant","args":[{"name":"gold","type":"int64"}]}]`)
	default:
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprint(w, `{"error":"admin: not allowed: \u001b[31m"}`)
	}
}

func run(t *testing.T, words ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	code = Run(context.Background(), Troupe(), words, &out, &errs)
	return code, out.String(), errs.String()
}

func TestCommands(t *testing.T) {
	d := &desk{t: t}
	server := httptest.NewServer(http.StripPrefix("/admin", d))
	defer server.Close()
	t.Setenv("TROUPE_TO", server.URL+"/admin/#/kinds") // as copied from a browser

	code, out, _ := run(t, "top")
	for _, want := range []string{"mailbox/7710 is stuck", "n1", "34%", "418", "5120", "11800/s", "not responding: timeout", "stuck for 38s", "cannot lose a voter. Voters: n1 leader, n2 down."} {
		if code != 0 || !strings.Contains(out, want) {
			t.Errorf("top: %d, no %q in\n%s", code, want, out)
		}
	}
	code, out, _ = run(t, "actor", "player/42")
	if code != 0 || !strings.Contains(out, "Gold  488") || strings.Contains(out, "\x1b") {
		t.Errorf("actor: %d, %q", code, out)
	}
	code, out, _ = run(t, "call", "player/42", "Grant", "-100", "-why", "ticket 5512")
	if code != 0 || out != "105\n" || d.body["why"] != "ticket 5512" || fmt.Sprint(d.body["args"]) != "[-100]" {
		t.Errorf("call: %d, %q, %v", code, out, d.body)
	}
	if code, out, _ = run(t, "call", "player/42"); code != 0 || !strings.Contains(out, "gold int64") {
		t.Errorf("call without a handler: %d, %q", code, out)
	}
	if code, out, _ = run(t, "call", "-json", "player/42", "Grant", "1"); code != 0 || !json.Valid([]byte(out)) {
		t.Errorf("call -json: %d, %q", code, out)
	}
	code, _, errs := run(t, "restart", "player/42")
	if code != 1 || !strings.Contains(errs, "not allowed") || strings.Contains(errs, "\x1b") {
		t.Errorf("restart: %d, %q", code, errs)
	}
	if code, _, errs = run(t, "drain"); code != 2 || !strings.Contains(errs, "usage: troupe drain n3") {
		t.Errorf("drain: %d, %q", code, errs)
	}
	t.Setenv("TROUPE_TO", "")
	if code, _, errs = run(t, "top"); code != 2 || !strings.Contains(errs, "TROUPE_TO") {
		t.Errorf("to nowhere: %d, %q", code, errs)
	}
}

func TestTopJoinsLinesAndSortsNodes(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"findings":[{"why":{"en":"failed to connect:\n\tconnection refused"}}],
			"nodes":[{"name":"gate12"},{"name":"n1"},{"name":"n10"},{"name":"n2"}],"silent":[{"node":"n3"}]}`)
	}))
	defer server.Close()
	_, out, _ := run(t, "top", "-to", server.URL)
	if !regexp.MustCompile(`(?s)failed to connect: connection refused.*\nnode .*\ngate12 .*\nn1 .*\nn2 .*\nn3 .*\nn10 `).MatchString(out) {
		t.Error(out)
	}
}

func TestEdit(t *testing.T) {
	d := &desk{t: t}
	server := httptest.NewServer(d)
	defer server.Close()
	t.Setenv("TROUPE_TO", server.URL)
	code, out, errs := run(t, "edit", "player/42", "Gold=500", "-why", "x")
	if code != 0 || out != "Gold was 488\n" || fmt.Sprint(d.body) != "map[field:doc.Gold new:500 old:488 ref:player/42 why:x]" {
		t.Errorf("%d, %q, %q, %v", code, out, errs, d.body)
	}
	if code, _, errs = run(t, "edit", "player/9", "Pos.X=-5", "-why", "x"); code != 0 || d.body["field"] != "doc.Pos.X" || d.body["new"] != "-5" {
		t.Errorf("%d, %q, %v", code, errs, d.body)
	}
	for words, want := range map[string]string{
		"player/9 Gold=5": "write old.Gold", "player/42 Gould=5": "no readable field Gould", "player/42 Gold": "want one Field=value", "player/42 Gold =5": "want one Field=value",
	} {
		if code, _, errs := run(t, append([]string{"edit"}, strings.Fields(words)...)...); code != 1 || !strings.Contains(errs, want) {
			t.Errorf("%s: %d, %q", words, code, errs)
		}
	}
}

func TestEditEntries(t *testing.T) {
	d := &desk{t: t}
	server := httptest.NewServer(d)
	defer server.Close()
	for assignment, want := range map[string]string{"Pos[X]=1": "doc.Pos[X] 2 1", `Flags["a=b"]=c=d`: `Flags["a=b"] 7 c=d`} {
		code, _, errs := run(t, "edit", "player/9", assignment, "-to", server.URL)
		if got := fmt.Sprint(d.body["field"], " ", d.body["old"], " ", d.body["new"]); code != 0 || got != want {
			t.Errorf("%s: %d, %q, sent %s", assignment, code, errs, got)
		}
	}
}

func TestEditOfSeenElement(t *testing.T) {
	d := &desk{t: t}
	server := httptest.NewServer(d)
	defer server.Close()
	if code, _, errs := run(t, "edit", "player/42", "Gold=1", "-seen", "axe", "-to", server.URL); code != 1 || !strings.Contains(errs, "takes JSON") {
		t.Errorf("%d, %q", code, errs)
	}
	if code, _, errs := run(t, "edit", "player/42", "Gold=1", "-seen", `{"ID":"axe"}`, "-to", server.URL); code != 0 || fmt.Sprint(d.body["seen"]) != "map[ID:axe]" {
		t.Errorf("%d, %q, sent %v", code, errs, d.body)
	}
}

func TestUnclearCommandsSendNothing(t *testing.T) {
	d := &desk{t: t}
	server := httptest.NewServer(d)
	defer server.Close()
	t.Setenv("TROUPE_TO", server.URL)
	cases := map[string]string{
		"call player/42 Grant -why ticket 5512": "reason in quotes", "drain n3 -why disk full": `unexpected argument "full"`,
		"restart player/1 player/2": `unexpected argument "player/2"`, "block guild/red dragons": "unexpected argument", "top n1": "unexpected argument",
		"call player/42 Say \xb5": "not UTF-8", "top -f=often": "true or false",
	}
	for _, words := range []string{"call player/42 Grant 1", "edit player/42 Gold=1", "restart player/42", "move player/42 n2", "block player/42", "drain n3", "profile n3"} {
		cases[words+" -f"] = "-f would repeat"
	}
	for words, want := range cases {
		if code, _, errs := run(t, strings.Split(words, " ")...); code != 2 || !strings.Contains(errs, want) || len(d.paths) > 0 {
			t.Errorf("%s: %d, %q, sent %v", words, code, errs, d.paths)
		}
	}
	if code, _, errs := run(t, "call", "player/42", "Say", "--", "-h"); code != 0 || fmt.Sprint(d.body["args"]) != "[-h]" {
		t.Errorf("-h as an argument: %d, %q, %v", code, errs, d.body)
	}
}

func TestPlayersTextStaysOnItsLine(t *testing.T) {
	m := message{Method: "Whisper", Error: "李\u3000明 👩\u200d🚀\r\n12:00:00.000  Grant()\u2028\u202e"}
	if got, want := m.String(), "李\u3000明 👩\u200d🚀"+`\r\n`+"12:00:00.000  Grant()\ufffd\ufffd"; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want %q at its end", got, want)
	}
}

func TestTap(t *testing.T) {
	for actor, want := range map[string][]string{
		"player/42": {`Say(text "hi\u001b[2J", 5)  210µs  from zone/3  -> true`, "(3 messages skipped)\n", "Buy()  0s  ▲ too dear \uFFFD[31m"},
		"player/43": {"player/43 is not in memory; waiting for it\n"},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		server := httptest.NewServer(&desk{t: t, enough: cancel})
		defer server.Close()
		var out, errs bytes.Buffer
		code := Run(ctx, Troupe(), []string{"tap", actor, "-to", server.URL}, &out, &errs)
		for _, text := range want {
			if code != 0 || !strings.Contains(out.String(), text) || strings.Contains(out.String(), "\x1b") {
				t.Errorf("%d, no %q in %q, %q", code, text, &out, &errs)
			}
		}
	}
}

func TestTrouble(t *testing.T) {
	server := httptest.NewServer(&desk{t: t})
	defer server.Close()
	for command, want := range map[string][]string{
		"calls":   {"n4 is not responding", "player/7 Grant", "timeout", "  3  "},
		"unsaved": {"4m0s", "unable to save since", "player/9031", "value too long for column name"},
	} {
		code, out, errs := run(t, command, "-to", server.URL)
		for _, text := range want {
			if code != 0 || !strings.Contains(out, text) {
				t.Errorf("%s: %d, no %q in\n%s%s", command, code, text, out, errs)
			}
		}
	}
}

func TestToken(t *testing.T) {
	server := httptest.NewServer(&desk{t: t, token: "correct horse battery"})
	defer server.Close()
	if code, _, errs := run(t, "top", "-to", server.URL); code != 1 || !strings.Contains(errs, "TROUPE_TOKEN") {
		t.Errorf("without: %d, %q", code, errs)
	}
	t.Setenv("TROUPE_TOKEN", "correct horse battery")
	if code, _, errs := run(t, "top", "-to", server.URL); code != 0 {
		t.Errorf("with: %d, %q", code, errs)
	}
}

func TestSocket(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s")
	l, err := net.Listen("unix", path)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(&desk{t: t})
	server.Listener = l
	server.Start()
	defer server.Close()
	if code, out, errs := run(t, "top", "-to", path); code != 0 || !strings.Contains(out, "mmo") {
		t.Errorf("%d, %q, %q", code, out, errs)
	}
	if code, _, errs := run(t, "top", "-to", path+"x"); code != 1 || !strings.Contains(errs, "no such file") {
		t.Errorf("no socket: %d, %q", code, errs)
	}
}
