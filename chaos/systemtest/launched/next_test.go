// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package launched

import (
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// nextSteps has a studio's edits of the recipes, as pairs of an old and a new text. They add what the guides
// suggest. They also turn the constants into variables, so that a test can change them in a deploy.
var nextSteps = map[string][]string{
	"player.go": {"type PlayerData struct {", `type PlayerData struct {
		Kills, Tickets int64
		OrderTimes map[string]time.Time`},
	"daily.go": {
		"const resetAt", "var resetAt",
		"if !now.Before(d.NextReset) {", "if !now.Before(d.NextReset) {\np.grantTickets(now)",
		"d.Claimed = false", "d.Claimed, d.Kills = false, 0",
	},
	"stamina.go": {"const (", "var (", "maxStamina   = 20", "maxStamina = int64(20)"},
	"offline.go": {"const maxOffline", "var maxOffline"},
	"mail.go": {
		"const (", "var (\nmaxText = 1000", "<= 1000", "<= maxText",
		"Attachment Goods\n", "Attachment Goods\nSubject string\n",
	},
	"trade.go":   {"Goods, Price          Goods", "Goods, Price Goods\nNote string"},
	"friends.go": {"const (", "var ("},
	"payment.go": {"= true, g.Count\n", "= true, g.Count\np.recordOrder(order)\n"},
	"guild.go": {
		"const maxMembers", "var maxMembers", "const maxGuildName", "var maxGuildName",
		"type GuildData struct {", "type GuildData struct {\nGold int64\nInvited []int64\nOutbox orm.Outbox",
		"case len(d.Members) >= maxMembers:", "case !found && !g.invites(player):\nreturn ErrInvalid\ncase len(d.Members) >= maxMembers:",
		"d.Members = slices.Delete(d.Members, i, i+1)\n\treturn nil", "d.Members = slices.Delete(d.Members, i, i+1)\nreturn g.payOutIfEnded(member)",
		"strings.Fields(name)", "strings.Fields(foldCase(name))",
	},
	"realms/player.go": {"type PlayerData struct {", "type PlayerData struct {\nName string"},
	"realms/realms.go": {"d.Gold+1000", "d.Gold+compensation\nd.Name += fmt.Sprint(\".\", from)"},
}

// TestRecipesSurviveNextSteps edits a copy of the recipes, and runs the tests of testdata/next on it.
func TestRecipesSurviveNextSteps(t *testing.T) {
	testlevel.Long(t, "builds programs")
	p := newProject(t)
	require.NoError(t, os.CopyFS(filepath.Join(p.dir, "next"), os.DirFS("testdata/next")))
	const recipes = repository + "/examples/recipes"
	for folder, target := range map[string]string{"": "next/recipes/", "realms": "next/realms/"} {
		files, err := os.ReadDir(path.Join(recipes, folder))
		require.NoError(t, err)
		for _, file := range files {
			name := path.Join(folder, file.Name())
			isTest := strings.HasSuffix(name, "_test.go") && name != "world_test.go"
			if !file.IsDir() && !isTest {
				p.write(target+file.Name(), p.replace(p.read(recipes, name), nextSteps[name]...))
			}
		}
		p.run(p.tool(), "gen", "./"+target)
	}
	p.run("go", "test", "-vet=off", "./next/...")
}
