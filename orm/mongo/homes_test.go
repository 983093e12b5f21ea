// SPDX-License-Identifier: MIT

package mongo

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

// libraryRows is the output of chaos/internal/libraryrows, whose game has one account, one match and one leaderboard.
type libraryRows struct {
	Account      int64
	Match, Board string
	Rows         map[string][]orm.Write
}

// TestHomesOfTheLibrarysRows computes the homes of the rows that the library's parts really save. If a part changes
// the name of a table or the format of a key, and homes.go does not follow, those rows get further homes.
func TestHomesOfTheLibrarysRows(t *testing.T) {
	testlevel.Long(t, "builds a program with all parts")
	var log strings.Builder
	cmd := exec.CommandContext(t.Context(), "go", "run", "./internal/libraryrows")
	cmd.Dir, cmd.Stderr = "../../chaos", &log
	output, err := cmd.Output()
	require.NoError(t, err, log.String())
	var game libraryRows
	require.NoError(t, json.Unmarshal(output, &game))

	// The rows of these tables are spread by their keys.
	spread := []string{"troupe_account_claim", "gate_keys"}
	account := fmt.Sprint(game.Account)
	const secondPartition = private.QueueLogTable + "/1"
	want := []string{libraryHome, secondPartition, account, "@" + game.Match, boardKind + "/@" + game.Board}
	var found []string
	for table, rows := range game.Rows {
		if slices.Contains(spread, table) {
			continue
		}
		assert.NotEmpty(t, rows, "the game saves no row in %s", table)
		for _, row := range rows {
			home, known := place{table: table, shared: true}.homeOf(&row)
			if known {
				assert.Contains(t, want, home, "the home of %q in %s", row.Key, table)
				found = append(found, home)
			}
			if table == private.QueueLogTable && strings.HasPrefix(row.Key, "01/") {
				assert.Equal(t, secondPartition, home, "one commit changes several rows of a partition")
			} else if table == private.QueueLogTable || table == private.QueueItemsTable {
				assert.Equal(t, libraryHome, home, "with one partition, the queue needs only the library's shard for %q", row.Key)
			} else if table == searchTable && strings.HasPrefix(row.Key, "4new ") {
				assert.Equal(t, libraryHome, home, "one commit changes several rows of the list of the newest accounts")
			} else if strings.Contains(row.Key, account) {
				assert.Equal(t, account, home, "%q in %s belongs to the account", row.Key, table)
			}
		}
	}
	assert.Subset(t, found, want)
}
