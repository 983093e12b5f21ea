// SPDX-License-Identifier: MIT

package server

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestClockRowCreatesAMissingTable(t *testing.T) {
	db, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{})
	require.NoError(t, err)
	defer db.Close(t.Context())
	row := clockRow{db: db, table: orm.Table{Name: "troupe_clock"}}
	stored, err := row.read(t.Context())
	require.NoError(t, err)
	require.Zero(t, stored)

	next := clockReference{Time: time.Unix(1000, 0).UTC(), Revision: 1}
	require.NoError(t, row.write(t.Context(), next))
	require.ErrorIs(t, row.write(t.Context(), clockReference{}), errClockRace)
	stored, err = row.read(t.Context())
	require.NoError(t, err)
	require.Equal(t, next, stored)
}
