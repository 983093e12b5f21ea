// SPDX-License-Identifier: MIT

package mongo_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/querytest"
	"github.com/troupe-go/troupe/orm/mongo"
)

func TestLoadsPassQueries(t *testing.T) {
	for _, conns := range []int{2, 100} {
		d := newDeployment(t, 1, "--setParameter", "enableTestCommands=1") // a fail point cannot change while it blocks
		database := randomName()
		s := open(t, withPath(t, d.url(), database, fmt.Sprint("maxPoolSize=", conns)), mongo.Options{Database: database})
		querytest.Crowd(t, s, conns >= 3, func(table *orm.Table) {
			stall := bson.M{"failCommands": bson.A{"find"}, "namespace": database + ".doc_" + table.Name, "blockConnection": true, "blockTimeMS": 60_000}
			command := bson.D{{Key: "configureFailPoint", Value: "failCommand"}, {Key: "mode", Value: "alwaysOn"}, {Key: "data", Value: stall}}
			require.NoError(t, d.command(d.hosts[0], command).Err())
		})
	}
}
