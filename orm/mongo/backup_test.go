// SPDX-License-Identifier: MIT

package mongo_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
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
	require.Len(t, blocks, 2)
	d, backUp, restore := startReplicaSet(t, 1), blocks[0][1], blocks[1][1]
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
