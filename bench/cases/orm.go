// SPDX-License-Identifier: MIT

package cases

import (
	"os"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// The variables that say where the databases of orm/* are. Without them, the
// cases that need a server are not there.
const (
	PostgresVariable = "TROUPE_TEST_POSTGRES"
	MySQLVariable    = "TROUPE_TEST_MYSQL"
)

// ormProgram has the contenders of orm/*: their drivers stay out of this
// module.
const ormProgram = "orm"

// ormCases compare documents in databases. peers/orm has the work.
func ormCases() []compare.Case {
	all := []compare.Case{
		ormCase("orm/save/bolt", "durable saves of 2 KiB documents in the embedded store, 1,000 active actors; "+
			"batch is bbolt's own grouping, DB.Batch, with encoding/json and without actors and fences",
			20_000, compare.Ours, "batch"),
		transferCase("bolt"),
		ormCase("orm/dirty/unchanged", "asking a document of 200 values, a quarter of them in nested structs, slices and maps, "+
			"whether it has changed; deepequal is reflect.DeepEqual with a copy, json compares encodings",
			20_000, compare.Ours, "deepequal", "json"),
		ormCase("orm/dirty/changed", "as unchanged, when the last value has changed: all of it is compared",
			20_000, compare.Ours, "deepequal", "json"),
	}
	if os.Getenv(PostgresVariable) != "" {
		all = append(all, ormServerCases("postgres")...)
		all = append(all, jobCases()...)
		all = append(all, historyCases()...)
		all = append(all, checkCases()...)
		all = append(all, leaderboardCases()...)
	}
	if os.Getenv(MySQLVariable) != "" {
		all = append(all, ormServerCases("mysql")...)
	}
	return all
}

func ormServerCases(server string) []compare.Case {
	save := ormCase("orm/save/"+server, "durable saves of 2 KiB documents with two indexed columns, 1,000 active actors, the same durability; "+
		"gorm saves row by row on one connection, as a loop over all players does, gorm16 on 16 connections at a time; "+
		"upsert is a hand-written multi-row upsert, two writers as ours",
		20_000, compare.Ours, "gorm", "gorm16", "upsert")
	for i, who := range save.Contenders {
		if who.Name == "gorm" || who.Name == "gorm16" {
			save.Contenders[i].Scale = 10
		}
	}
	load := ormCase("orm/load/"+server, "loading one document of 2 KiB, one at a time, by a new owner; ours decodes it, "+
		"aftercrash also installs a fence, as the first load of a document after the crash of a node does, "+
		"baredriver is the driver's SELECT by a prepared statement, decoded also decodes with encoding/json",
		5_000, compare.Ours, "aftercrash", "baredriver", "decoded")
	return []compare.Case{save, load, transferCase(server)}
}

func transferCase(store string) compare.Case {
	return ormCase("orm/transfer/"+store, "durable transfers between 1,000 accounts with 1 KiB documents, 64 clients, one node; "+
		"ours is a transaction, twosaves is two calls in a row that each save, which is not atomic",
		3_000, compare.Ours, "twosaves")
}

func jobCases() []compare.Case {
	const about = "a job without a rate limit pays stored players with 2 KiB documents on PostgreSQL; " +
		"ours is a cluster of three nodes in one process, standalone is one node"
	all := []compare.Case{
		ormCase("orm/job10k/postgres", about, 10_000, compare.Ours, "standalone"),
		ormCase("orm/job100k/postgres", about, 100_000, compare.Ours),
		ormCase("orm/joblatency/postgres", "p99 of 1,000 online players, with 1,000 calls and 100 trades a second, while a job at the default rate "+
			"runs and pauses in turns; three nodes, each a process, and PostgreSQL", 20_000, compare.Ours),
	}
	for i := range all {
		all[i].Long, all[i].Runs, all[i].MaxRounds, all[i].Timeout = true, 1, 3, 20*time.Minute
	}
	return all
}

func historyCases() []compare.Case {
	save := ormCase("orm/history/postgres", "as orm/save/postgres, with one history entry in each save; nohistory is the same game without the tag",
		20_000, compare.Ours, "nohistory")
	read := ormCase("orm/historyread/postgres", "reading the last 100 history entries of one of 4,000 players; ours has 5 million stored entries, "+
		"tenth has 500,000; they are loaded by SQL and need 2 GB of disk", 500, compare.Ours, "tenth")
	read.Long, read.SmokeN, read.MaxRounds, read.Timeout = true, 2, 1, 20*time.Minute
	return []compare.Case{save, read}
}

func checkCases() []compare.Case {
	const about = "check-documents on stored players with 2 KiB documents on PostgreSQL; ours has the stored version, " +
		"upgraded passes each document through an upgrade function"
	all := []compare.Case{
		ormCase("orm/check100k/postgres", about, 100_000, compare.Ours, "upgraded"),
		ormCase("orm/check1m/postgres", about, 1_000_000, compare.Ours),
	}
	for i := range all {
		all[i].Long, all[i].Runs, all[i].MaxRounds, all[i].Timeout = true, 3, 1, 20*time.Minute
	}
	return all
}

func ormCase(name, about string, n int, contenders ...string) compare.Case {
	c := compare.Case{Name: name, About: about, N: n, Timeout: time.Minute}
	for _, who := range contenders {
		c.Contenders = append(c.Contenders, compare.Contender{Name: who, Program: ormProgram})
	}
	return c
}
