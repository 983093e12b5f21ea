// SPDX-License-Identifier: MIT

//go:build unix

package postgres

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestFormerPrimaryIsRefused(t *testing.T) {
	ctx, tables := t.Context(), []*orm.Table{ormtest.Table()}
	old, promoted := newServer(t), newServer(t)
	migrate := func(first, second *server) error {
		s, err := Open(ctx, fmt.Sprintf("postgres://ann@127.0.0.1:%d,127.0.0.1:%d/postgres", first.port, second.port), Options{})
		require.NoError(t, err)
		defer s.Close()
		return s.Migrate(ctx, tables)
	}
	old.start()
	old.exec(ctx, "CREATE ROLE ann LOGIN")
	old.exec(ctx, "GRANT CREATE ON SCHEMA public TO ann")
	require.NoError(t, migrate(old, promoted), "the other host is down")

	data := filepath.Join(promoted.dir, "data")
	require.NoError(t, os.RemoveAll(data))
	require.NoError(t, old.cmd.Process.Signal(os.Interrupt))
	<-old.exited
	out, err := exec.Command("cp", "-pR", filepath.Join(old.dir, "data"), data).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.NoError(t, os.WriteFile(filepath.Join(data, "standby.signal"), nil, 0o644))
	old.start()
	promoted.start()
	require.NoError(t, migrate(old, promoted), "the other host is a standby")

	promoted.exec(ctx, "SELECT pg_promote()")
	err = migrate(old, promoted)
	require.ErrorIs(t, err, orm.ErrConfig)
	require.ErrorContains(t, err, fmt.Sprintf("127.0.0.1:%d is a former primary", old.port))
	require.NoError(t, migrate(promoted, old))
}
