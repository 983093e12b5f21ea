// SPDX-License-Identifier: MIT

package mongo_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mongo"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestBackupAndRestore runs the commands of the manual. Their programs are in the directory of mongod.
func TestBackupAndRestore(t *testing.T) {
	guide, err := os.ReadFile("../../docs/operate/mongodb.md")
	require.NoError(t, err)
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(string(guide), -1)
	require.Len(t, blocks, 3)
	t.Run("replica set", func(t *testing.T) { backUpAndRestore(t, startReplicaSet(t, 1), blocks[0][1], blocks[2][1]) })
	t.Run("standalone", func(t *testing.T) {
		backUpAndRestore(t, startStandalone(t), blocks[1][1], strings.Replace(blocks[2][1], "--oplogReplay", "", 1))
	})
}

func backUpAndRestore(t *testing.T, d *deployment, backUp, restore string) {
	run := func(command string) {
		cmd := exec.Command("bash", "-c", command)
		cmd.Dir = d.procs.Dir
		cmd.Env = append(os.Environ(), "SERVER="+d.url(), "PATH="+filepath.Dir(os.Getenv("TROUPE_TEST_MONGOD"))+":"+os.Getenv("PATH"))
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	s, table := open(t, d.url()+"/game", mongo.Options{}), ormtest.Table()
	require.NoError(t, s.Migrate(t.Context(), []*orm.Table{table}))
	save := func(key, data string) {
		row, err := s.LoadFence(t.Context(), table, key, orm.FirstToken(orm.Fence{}, 1))
		require.NoError(t, err)
		row.Token.Seq++
		outcomes, err := s.Save(t.Context(), []orm.Group{{{Table: table, Key: key, Token: row.Token, Data: []byte(data), Index: table.ZeroIndex()}}})
		require.NoError(t, err)
		require.Equal(t, []orm.Outcome{orm.Saved}, outcomes)
	}
	save("a/1", "monday")
	run(backUp)
	save("a/1", "tuesday")
	save("a/2", "tuesday")
	run(restore)
	rows, err := s.Find(t.Context(), table, orm.Query{Limit: 10})
	require.NoError(t, err)
	require.Len(t, rows, 1)
	require.Equal(t, "monday", string(rows[0].Data))
}
