// SPDX-License-Identifier: MIT

package mysql

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm/internal/querytest"
)

func TestConcurrentReads(t *testing.T) {
	db := emptyDatabase(t, 0)
	var requests atomic.Int64
	s, err := Open(countingDSN(t, &requests), Options{Prefix: db.Prefix, MaxConns: 4})
	require.NoError(t, err)
	defer s.Close()
	session, err := db.DB.Conn(t.Context())
	require.NoError(t, err)
	defer session.Close()
	querytest.Reads{
		Store: s,
		Exec: func(statement string) {
			_, err := session.ExecContext(t.Context(), strings.ReplaceAll(statement, "%s", db.Table()))
			require.NoError(t, err)
		},
		Lock: "LOCK TABLES %s WRITE", Unlock: "UNLOCK TABLES", AllowNull: "ALTER TABLE %s MODIFY seq BIGINT NULL",
		Requests: requests.Load,
	}.Run(t)
}
