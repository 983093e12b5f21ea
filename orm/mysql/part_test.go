// SPDX-License-Identifier: MIT

package mysql

import (
	"context"
	"net"
	"testing"
	"testing/synctest"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/orm"
	assembly "github.com/troupe-go/troupe/server"
)

func TestDSNOfURL(t *testing.T) {
	for url, want := range map[string]string{
		"mysql://ann:p@ss/word@db:3306/game?tls=true": "ann:p@ss/word@tcp(db:3306)/game?tls=true",
		"mysql://ann:p%40%2F+@db/game":                "ann:p@/+@tcp(db)/game",
		"mysql://ann:100%@db/game":                    "ann:100%@tcp(db)/game",
		"mysql://ann:p%40@tcp(db)/game":               "ann:p%40@tcp(db)/game",
		"mysql://db/game":                             "tcp(db)/game",
		"mysql://ann@tcp(db:3306)/game":               "ann@tcp(db:3306)/game",
		"mysql://ann@unix(/run/mysql.sock)/game":      "ann@unix(/run/mysql.sock)/game",
		"mysql://ann@/game":                           "ann@/game",
	} {
		require.Equal(t, want, dsnOf(url))
	}
}

func TestPartGivesUpOnSilentServer(t *testing.T) {
	mysql.RegisterDialContext("silent", func(context.Context, string) (net.Conn, error) {
		near, _ := net.Pipe()
		return near, nil
	})
	defer mysql.DeregisterDialContext("silent")
	synctest.Test(t, func(t *testing.T) {
		err := assembly.Run(t.Context(), assembly.Config{
			Offline: true, Database: "mysql://ann:secret@silent(db)/game", Parts: []assembly.Part{Part(Options{})},
			Documents: []*orm.Type{orm.Document[struct{ N int }]("n")},
		})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorContains(t, err, "check that the database is running")
		require.NotContains(t, err.Error(), "secret")
	})
}
