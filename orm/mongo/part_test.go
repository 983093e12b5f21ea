// SPDX-License-Identifier: MIT

package mongo_test

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mongo"
	"github.com/troupe-go/troupe/server"
)

func TestPartReportsBadURL(t *testing.T) {
	err := server.Run(t.Context(), server.Config{
		Offline: true, Database: "mongodb://ann:secret@127.0.0.1:port", Parts: []server.Part{mongo.Part(mongo.Options{})},
		Documents: []*orm.Type{orm.Document[struct{ N int }]("n")},
	})
	require.ErrorContains(t, err, "orm/mongo")
	require.NotContains(t, err.Error(), "secret")
}

func TestPartPrintsTheDatabaseInUse(t *testing.T) {
	uri := startReplicaSet(t, 1).url()
	for _, test := range []struct{ path, option, want string }{
		{"/staging", "", "/staging"}, {"/staging", "game", "/game"}, {"", "", "/troupe"},
	} {
		s, err := server.New(t.Context(), server.Config{
			Database: uri + test.path, Parts: []server.Part{mongo.Part(mongo.Options{Database: test.option})},
			Documents: []*orm.Type{orm.Document[struct{ N int }]("n")},
			DataDir:   t.TempDir(), HTTP: "off", AdminHTTP: "off",
		})
		require.NoError(t, err)
		require.NoError(t, s.Start(t.Context()))
		require.NoError(t, s.Stop(t.Context()))
		require.Contains(t, s.Addresses(), server.Address{Label: "Database", Value: uri + test.want})
	}

	// The last server has left documents in the database troupe.
	err := server.Run(t.Context(), server.Config{
		Database: uri + "/production", Parts: []server.Part{mongo.Part(mongo.Options{})},
		Documents: []*orm.Type{orm.Document[struct{ N int }]("n")}, DataDir: t.TempDir(), HTTP: "off", AdminHTTP: "off",
	})
	require.ErrorIs(t, err, orm.ErrConfig)
	require.ErrorContains(t, err, "newDatabase=true")
}

func TestWrongReplicaSetIsNamed(t *testing.T) {
	onAnyServer(t, func(t *testing.T, uri string) {
		err := server.Run(t.Context(), server.Config{
			Database: withPath(t, replicaSetOption.ReplaceAllString(uri, ""), randomName(), "replicaSet=other"), Parts: []server.Part{mongo.Part(mongo.Options{})},
			Documents: []*orm.Type{orm.Document[struct{ N int }]("n")}, DataDir: t.TempDir(), HTTP: "off", AdminHTTP: "off",
		})
		require.ErrorIs(t, err, orm.ErrConfig)
		require.ErrorContains(t, err, "replicaSet=other")
	})
}

var replicaSetOption = regexp.MustCompile(`replicaSet=[^&]*&?`)
