// SPDX-License-Identifier: MIT

package shards

import (
	"encoding/json"
	"regexp"
	"strings"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/internal/mongotest"
	"github.com/troupe-go/troupe/orm"
)

// An operation is a query, or the write of one row, as a shard has logged it.
type operation struct {
	shard   int
	isWrite bool
	// command is the request as JSON.
	command string
	// examined is the number of rows that the shard has read.
	examined int64
}

var (
	namePattern  = regexp.MustCompile(`^\{"(\w+)"`)
	idPattern    = regexp.MustCompile(`"_id":"([^"]+)"`)
	tablePattern = regexp.MustCompile(`"t":"(\w+)"`)
	orderPattern = regexp.MustCompile(`"sort":\{"(\w+)"`)
)

func (o operation) find(pattern *regexp.Regexp) string {
	if match := pattern.FindStringSubmatch(o.command); match != nil {
		return match[1]
	}
	return ""
}

// row returns "table/key", or "" for a query.
func (o operation) row() string { return o.find(idPattern) }

// query names the table and the order of a query.
func (o operation) query() string { return o.find(tablePattern) + " by " + o.find(orderPattern) }

// asksAllShards reports whether the operation lacks the shard key.
func (o operation) asksAllShards() bool { return !strings.Contains(o.command, `"h":`) }

// isPeriodic reports whether the operation is for one of the library's own rows, or is the ping of a shard.
func (o operation) isPeriodic() bool {
	return strings.Contains(o.command, `"h":"troupe"`) || strings.Contains(o.command, `"_id":""`)
}

// profile returns the operations on the game's rows during an action. It reads the shards' logs, because
// MongoDB's profiler omits some operations of transactions.
func (g *game) profile(action func()) (all []operation) {
	logSlowerThan := func(ms int) (logs []string) {
		for _, shard := range g.mongo.Shards {
			g.mongo.Run(shard.Members[0], bson.D{{Key: "profile", Value: 0}, {Key: "slowms", Value: ms}})
			logs = append(logs, g.mongo.Log(shard.Members[0]))
		}
		return logs
	}
	before := logSlowerThan(-1)
	action()
	for shard, log := range logSlowerThan(100) {
		for line := range strings.Lines(log[len(before[shard]):]) {
			if o, ok := parseOperation(line); ok {
				o.shard = shard
				all = append(all, o)
			}
		}
	}
	return all
}

// parseOperation reports false for any other line, and for an incomplete one.
func parseOperation(line string) (o operation, ok bool) {
	var entry struct {
		Msg  string
		Attr struct {
			Type, NS     string
			Command      json.RawMessage
			DocsExamined int64
		}
	}
	if json.Unmarshal([]byte(line), &entry) != nil || entry.Msg != "Slow query" || entry.Attr.NS != database+"."+collection {
		return o, false
	}
	o = operation{command: string(entry.Attr.Command), examined: entry.Attr.DocsExamined}
	switch name := o.find(namePattern); {
	case entry.Attr.Type == "update", entry.Attr.Type == "remove", name == "findAndModify":
		o.isWrite = true
	case name == "insert": // the log omits the row, which has the shard key
		o.isWrite, o.command = true, `"h":""`
	case name != "find":
		return o, false
	}
	return o, true
}

// holds reports whether a shard has a document of an actor.
func (g *game) holds(shard mongotest.ReplicaSet, ref troupe.Ref) bool {
	key, err := orm.Key(ref)
	require.NoError(g.t, err)
	rows := g.mongo.Client(g.mongo.Primary(shard)).Database(database).Collection(collection)
	count, err := rows.CountDocuments(g.t.Context(), bson.M{"_id": bson.Regex{Pattern: "^[^/]+/" + regexp.QuoteMeta(key) + "$"}})
	require.NoError(g.t, err)
	return count > 0
}
