// SPDX-License-Identifier: MIT

package mongo_test

import (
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
