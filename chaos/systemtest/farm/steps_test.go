// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

// The steps of TestEveryPart for each part.

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/fixfile"
	"github.com/troupe-go/troupe/internal/proctest"
)

func (o *operator) playerURL() string { return "http://" + o.Addr("n1", proctest.PlayerPort) }

// awaitField waits until a field of an active actor has a value.
func (o *operator) awaitField(actor, field string, value int) {
	o.t.Helper()
	o.get("/api/field/" + actor + "?field=" + field).eventually(fmt.Sprintf(`^%d\n`, value))
}

// enterContest returns the running room of ann and bob. The named ones search with troupe's client, and then disconnect.
func (o *operator) enterContest(names ...string) string {
	for _, name := range names {
		token := o.request(http.MethodGet, o.playerURL()+"/exhibitors/"+name, "").gives(`.+`)
		session, err := client.Dial(o.t.Context(), client.Config{OnPush: func(client.Push) {}, Login: func(context.Context) (client.Ticket, error) {
			return client.Ticket{Addr: "ws://" + o.Addr("n1", proctest.PlayerPort) + "/gate", Token: token}, nil
		}})
		require.NoError(o.t, err)
		defer session.Close()
		o.troupe("call exhibitor/" + name + " Compete").succeeds()
	}
	contest := "contest/" + o.get("/api/field/exhibitor/ann?field=At.Room").eventually(`"(\w+)"`)
	o.get("/live/views?actor=" + contest).eventually(`Ring`)
	o.post("/troupe-rooms/list", `{"text": "exhibitor/bob"}`).eventually(contest + `.*pumpkins.*running`)
	o.get("/troupe-rooms/show?ref=exhibitor/ann").eventually(contest + `.*exhibitor/bob`)
	return contest
}

// attachBob returns a function that waits for a message to that attached client.
func (o *operator) attachBob(request string) (await func(text string)) {
	conn, err := net.Dial("tcp", o.Addr("n1", proctest.SparePort))
	require.NoError(o.t, err)
	o.t.Cleanup(func() { conn.Close() })
	require.NoError(o.t, conn.SetDeadline(time.Now().Add(patience)))
	_, err = fmt.Fprintln(conn, request)
	require.NoError(o.t, err)
	messages := json.NewDecoder(conn)
	return func(text string) {
		for got := ""; got != text; {
			require.NoError(o.t, messages.Decode(&got), "instead of %q", text)
		}
	}
}

// playContest seats one client of each kind.
func (o *operator) playContest() {
	bobReceives := o.attachBob("fair.compete")
	contest := o.enterContest("ann")
	bobReceives("pumpkins")
	o.troupe("call " + contest + " Judge").succeeds()
	bobReceives("judged")
	o.awaitField("exhibitor/ann", "Ribbons", 3)
	o.post("/troupe-rooms/abort", `{"ref": "`+contest+`", "why": "too late"}`).gives(`the room has already ended`)
	o.get("/troupe-rooms/show?ref=" + contest).gives(`"state":"ended"`)
	o.troupe("audit " + contest).eventually(`AbortRoom.*too late`)
	o.post("/troupe-rooms/remove", `{"ref": "`+contest+`", "player": "exhibitor/eve"}`).fails(`exhibitor/eve is not in`)
	o.get("/troupe-rooms/house").gives(`^\[`)
}

func (o *operator) inspectActors() {
	o.troupe("call exhibitor/1").gives(`Accept.*Promise`)
	o.troupe("call exhibitor/1 Accept 5").succeeds()
	o.troupe("restart exhibitor/1").succeeds()
	o.troupe("actor exhibitor/1").eventually(`not in memory.*Ribbons\W+5`)
	o.troupe("edit exhibitor/1 Ribbons=41 -why ticket-5512").gives(`Ribbons was 5`)
	o.troupe("call exhibitor/1 Accept 1").succeeds()
	o.troupe("actor exhibitor/1").gives(`n1.*Ribbons\W+42`)
	o.troupe("audit exhibitor/1").eventually(`edit.*ticket-5512`)
	o.troupe("top").gives(`n1`)
	o.troupe("unsaved").gives(`pending.*n1`)
	o.troupe("profile n1 goroutine").gives(`^\x1f.{100}`)
	o.get("/api/stack/exhibitor/1").gives(`"stack"`)
	o.get("/api/constants/exhibitor").gives(`"arguments":\{"Accept"`)

	_, err := o.Start(o.prepare("tap exhibitor/1", o.toolCommand), "tap")
	require.NoError(o.t, err)
	step{o.t, "tap", func() (string, error) {
		_, err := o.troupe("call exhibitor/1 Accept 0").run()
		return o.Log("tap"), err
	}}.eventually(`Accept`)
	require.NoError(o.t, o.Stop(os.Interrupt, "tap"))
}

func (o *operator) handleErrors() {
	o.troupe("call scale/0 Jam").eventually(``) // until the shard has started
	o.troupe("faults").eventually(`the scale is jammed`)
	id := o.farm("errors").eventually(`\b([0-9a-f]{6,})\b.*the scale is jammed`)
	o.farm("errors acknowledge " + id).gives(`Acknowledged`)
	require.NotContains(o.t, o.troupe("errors").gives(`.*`), "jammed")
	o.troupe("call exhibitor/1 Accept -100").fails(`too few ribbons`)
	o.troupe("call exhibitor/1 ReadScale").fails(`timed out`)
	o.troupe("calls").eventually(`Settle.*timed out`)
}

func (o *operator) manageQueue() {
	o.troupe("call exhibitor/1 Promise 2 -5").succeeds()
	number := o.get("/queue/dead").eventually(`"number":"?(\d+).*too few ribbons`)
	o.troupe("call exhibitor/2 Accept 20").succeeds()
	o.post("/queue/again", `{"number":`+number+`}`).gives(`\{\}|"unchanged":false`)
	o.awaitField("exhibitor/2", "Ribbons", 15)

	o.troupe("call exhibitor/1 Promise 3 -5").succeeds()
	number = o.get("/queue/dead").eventually(`"number":"?(\d+).*exhibitor/3`)
	o.post("/queue/away", `{"number":`+number+`}`).gives(`\{\}|"unchanged":false`)
	o.get("/queue/dead").gives(`\[\]`)

	o.farm("queue partitions 4").gives(`Partitions: 4`)
	o.troupe("call exhibitor/1 Promise 2 7").succeeds()
	o.awaitField("exhibitor/2", "Ribbons", 22)
	o.get("/queue/overview").gives(`"dead":0,"partitions":4`)
	o.farm("queue remove-group press prize").eventually(`Removed the subscription`)
}

func (o *operator) editCharts() {
	const try = `{"chart": "sweep", "course": [{"did": ["award"], "runs": ["rest"]}]}`
	o.farm("charts apply").gives(`Applied 1 chart`)
	o.farm("charts add-new").gives(`has all charts`)
	first := o.get("/charts/versions").gives(`"files":"(\w+)"`)
	base := o.get("/charts/charts").gives(`"text":("(?:\\.|[^"])*")`)
	o.post("/charts/check", `{"drafts": {"sweep": `+strings.Replace(sweepChart(1), "award", "steal", 1)+`}}`).gives(`"problems":\[.+steal`)
	o.post("/charts/try", `{"try": `+try+`}`).gives(`"did":\["award`)
	o.post("/charts/savetry", `{"name": "sweep", "try": `+try+`}`).gives(`"file":".*sweep`)
	o.post("/charts/save", `{"chart": "sweep", "text": `+sweepChart(9)+`, "base": `+base+`}`).gives(`ribbons\W+9`)
	second := o.get("/charts/versions").gives(`"files":"(\w+)"`)
	o.post("/charts/apply", `{"files": "`+second+`", "to": "all", "why": "more ribbons"}`).gives(`\{\}`)
	o.get("/charts/applied").gives(`more ribbons`)

	o.troupe("call exhibitor/4 Sweep").succeeds()
	o.awaitField("exhibitor/4", "Ribbons", 9)
	o.get("/charts/runs?chart=sweep").eventually(`"runs":1`)
	run := o.get("/charts/watch?chart=sweep&actor=exhibitor/4").gives(`"run":"([^"]+)"`)
	o.post("/charts/hold", `{"chart": "sweep", "actor": "exhibitor/4", "run": "`+run+`", "paused": true}`).gives(`\{\}`)
	o.post("/charts/restore", `{"version": "`+first+`"}`).gives(`\{\}`)
	o.get("/charts/versions").gives(`"files":"` + first)
}

func (o *operator) applyTables() {
	o.writeFile("Crops.csv", cropTable(12))
	o.troupe("tables check Crops.csv").gives(`is valid; rows: Crops 1`)
	o.troupe("tables diff Crops.csv").gives(`Price.*10.*12`)
	o.troupe("tables apply Crops.csv -why drought").gives(`applied to all actors`)
	o.writeFile("Crops.csv", cropTable(99))
	o.troupe("tables apply Crops.csv -why typo").gives(`12 -> 99`)
	o.get("/tables/rows.json?table=Crops").gives(`wheat.*99`)
	o.get("/tables/download?name=Crops.csv").gives(`wheat.*99`)
	o.troupe("tables undo -why mistake").gives(`99 -> 12.*active again`)
	o.get("/tables/status.json").gives(`drought`)
}

// applyFix sends a fix for another program. Package hotfix tests real fixes, which take minutes to build.
func (o *operator) applyFix() {
	file, err := fixfile.New(fixfile.Head{}, []byte("code"))
	require.NoError(o.t, err)
	o.writeFile("other.fix", file.Bytes())
	o.troupe("fix sign other.fix -key release.key -why test").gives(`is signed`)
	o.troupe("fix apply other.fix -at-once").fails(`n1: the fix is for build`)
	o.troupe("fix status").gives(`no fix is active.*n1`)
	o.troupe("fix check farm").gives(`contains all active fixes`)
	o.troupe("fix undo -why test").fails(`nothing is applied`)
}

func (o *operator) runJobs() {
	for id := 1; id <= 30; id++ { // a failing job pauses before it has visited them all
		o.troupe(fmt.Sprintf("call player/%d Begin %[1]d00", id)).succeeds()
	}
	o.get("/jobs/steps").gives(`Compensate`)
	o.troupe("job try player Compensate 5 -all").gives(`120.*125`)
	o.troupe("job start rain player Compensate 5 -all -why rain").gives(`rain`)
	o.troupe("job show rain").eventually(`\ndone.*Done: 30\.`)
	o.awaitField("player/1", "Store.Coins", 125)

	o.troupe("job start hail player Compensate 5000 -all -why hail").gives(`hail`)
	o.troupe("job show hail").eventually(`paused.*1 to 1,000 coins`)
	o.troupe("job pause hail").gives(`paused`)
	o.troupe("job resume hail").gives(`hail`)
	o.troupe("job show hail").eventually(`Failed: [23]\d`)
	o.troupe("job retry hail").gives(`hail`)
	o.troupe("job cancel hail").gives(`hail`)
	o.troupe("job list").eventually(`hail +canceled.*rain +done`)
}

func (o *operator) readHistory() {
	o.troupe("call player/1 Lend 2").succeeds()
	o.troupe("history").gives(`farm.*kept for 30 days`)
	o.troupe("history player/1").eventually(`Lend|RemoveTool`)
	o.troupe("history -item 100").eventually(`player/2`)
	o.troupe("history -at 1s player/1").eventually(`125`)
	o.troupe("history -export player/1").gives(`Golden Hoe`)
	o.troupe("history -resume").gives(`not paused`)
	o.troupe("history -erase player/1").gives(`erased [1-9]`)
	require.NotContains(o.t, o.troupe("history -export player/1").gives(`.*`), "Golden Hoe")
}

func (o *operator) manageBoards() {
	o.troupe("call scale/0 Weigh harvest 5").succeeds()
	o.troupe("call scale/0 Weigh crop:wheat 40").succeeds()
	o.farm("leaderboard list").gives(`crop:wheat.*harvest`)
	o.get("/leaderboards/player?ref=player/4").gives(`crop:wheat.*harvest`)
	o.farm("leaderboard remove harvest 0 player/5").gives(`Removed the entry`)
	o.farm("leaderboard remove-all player/4").gives(`player/4: 2`)
	o.troupe("leaderboard label harvest 0 player/3 Champion").gives(`Changed the label`)
	o.farm("leaderboard end harvest 1").gives(`Ended season 1`)
	o.troupe("history player/3").eventually(`125.*902`)
	o.farm("leaderboard delete crop:wheat -yes").gives(`Deleted all seasons`)
	require.NotContains(o.t, o.troupe("leaderboard list").gives(`.*`), "crop:wheat")
}

func (o *operator) supportAccounts() {
	const credentials = `{"name": "Rosa", "password": "correct horse"}`
	signIn := o.request(http.MethodPost, o.playerURL()+"/account/signin", credentials)
	id := o.request(http.MethodPost, o.playerURL()+"/account/register", credentials).gives(`"id":"?(\d+)`)
	o.troupe("call player/" + id + " Begin 9900").succeeds()
	o.troupe("account find Ros").eventually(id)
	o.get("/accounts/newest").gives(`Rosa`)
	o.get("/api/find?q=Rosa").gives(`player/` + id)
	o.post("/api/find", `{"text": "Rosa"}`).gives(`player/` + id)
	o.post("/api/names", `{"refs": ["player/`+id+`"]}`).gives(`Rosa`)
	o.troupe("account ban Rosa -reason weeds").gives(`is banned`)
	signIn.gives(`weeds`)
	o.troupe("account unban Rosa").gives(`is not banned`)
	signIn.gives(id)
	o.troupe("block player/" + id).succeeds()
	o.troupe("account show Rosa").gives(`banned`)
	o.troupe("account signout Rosa").gives(`is signed out`)
	o.troupe("account reset Rosa").gives(`can set a new password`)
	o.troupe("account repair Rosa -name Iris").gives(`is repaired`)
	o.troupe("account export Iris").gives(`Golden Hoe`)
	o.troupe("account delete Iris -yes").gives(`after the grace period`)
	o.troupe("account undelete Iris").gives(`stays`)
	o.troupe("account erase Iris -yes").gives(`within a minute`)
	o.writeFile("erased.json", []byte(o.troupe("account erased").eventually(`.*`+id+`.*`)))
	o.troupe("account erase-again erased.json -yes").gives(`already gone: 1`)
	o.troupe("account show Iris").fails(`no account has`)
}

func (o *operator) openPages() {
	o.get("/").gives(`<html`)
	for _, page := range captures(`"([a-z-]+)"`, o.get("/desk.json").gives(`"pages":\[(.*?)\]`)) {
		o.get("/" + page + "/").gives(`<html`)
	}
	o.request(http.MethodGet, "http://"+o.Addr("n1", proctest.AdminPort)+"/metrics", "").gives(`troupe_active\{kind="exhibitor"`)
	o.request(http.MethodGet, o.playerURL()+"/can-mail", "").gives(`false`)
}
