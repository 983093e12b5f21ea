// SPDX-License-Identifier: MIT

package systemtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/server"
)

func TestRepeatedBlock(t *testing.T) {
	g := start(t, account.Config{}, func(cfg *server.Config) { cfg.Parts = append(cfg.Parts, console.Part(console.Config{})) })
	id := g.do(g.device(), "guest", request{}).ID
	block := func() string {
		return g.admin("POST", "api/act", fields{"do": "block", "ref": fmt.Sprint("player/", id), "why": "test"})
	}
	require.JSONEq(t, "{}", block())
	require.JSONEq(t, `{"unchanged":"the player is already blocked"}`, block())

	accounts, _ := troupe.Service[*account.Accounts](g.Node())
	require.NoError(t, accounts.Ban(t.Context(), id, account.Ban{Reason: "spam", Until: time.Now().Add(time.Hour)}))
	require.JSONEq(t, "{}", block(), "the ban loses its end")
}
