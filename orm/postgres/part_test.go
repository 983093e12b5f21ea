// SPDX-License-Identifier: MIT

package postgres_test

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

func TestPartReportsDatabaseThatIsDown(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			_ = conn.Close()
		}
	}()
	for _, scheme := range []string{"postgres", "postgresql"} {
		err = server.Run(t.Context(), server.Config{
			Offline: true, Database: scheme + "://ann:secret@" + l.Addr().String() + "/game?password=secret",
			Parts:     []server.Part{postgres.Part(postgres.Options{})},
			Documents: []*orm.Type{orm.Document[struct{ N int }]("n")},
		})
		require.ErrorContains(t, err, "failed to connect")
		require.ErrorContains(t, err, "check that the database is running")
		require.NotContains(t, err.Error(), "secret")
	}
}
