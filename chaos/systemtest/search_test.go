// SPDX-License-Identifier: MIT

package systemtest

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

var population = flag.Int("accounts", 2000, "the number of accounts in TestSearchOnPostgres")

// populate stores accounts such as "wolf17" with "m17@mail.test". The first 1,000 lack their rows in the
// index, like those of an older version.
const populate = `
CREATE TEMP VIEW people AS SELECT n, 4503599627370496 + 2 * n AS id, 'm' || n || '@mail.test' AS email,
	(ARRAY['dragon', 'wolf', 'knight', 'farmer'])[1 + mod(n, 4)] || n AS name FROM generate_series(1, %d) n;
INSERT INTO doc_troupe_account (doc_key, generation, epoch, seq, schema_version, data)
	SELECT 'troupe_account/' || id, 0, 0, 1, 1, json_build_object('Version', 1, 'ID', id, 'Name', name, 'Email', email) FROM people;
INSERT INTO doc_troupe_account_search (doc_key, generation, epoch, seq, schema_version, data, ix_account)
	SELECT CASE i WHEN 0 THEN '0' || email WHEN 1 THEN '0' || name ELSE '1' || substr(name, i) END || ' ' || id, 0, 0, 0, 0, '{}', id
	FROM people, generate_series(0, length(name) - 2) i WHERE n > 1000;
ANALYZE;
SELECT count(*), pg_size_pretty(pg_total_relation_size('doc_troupe_account_search')) FROM doc_troupe_account_search;`

func TestSearchOnPostgres(t *testing.T) {
	database, dir := newDatabase(t), t.TempDir()
	configure := func(cfg *server.Config) {
		cfg.Database, cfg.DataDir = database, dir
		cfg.Parts = append(cfg.Parts, postgres.Part(postgres.Options{}), console.Part(console.Config{}))
	}
	start(t, account.Config{}, configure).stop() // creates the tables
	t.Log("rows and size of the index:", psql(t, database, fmt.Sprintf(populate, *population)))
	g := start(t, account.Config{}, configure)
	find := func(text string) string { return g.admin("POST", "api/find", fields{"text": text}) }
	until(t, "the scan", func() bool { return strings.Contains(find("m1000@"), "dragon1000") })
	for text, want := range map[string]int{"d": 20, "RAGO": 20, "night1": 20, "m1234@": 1, "4503599627370498": 1, "unicorn": 0} {
		var times []time.Duration
		for range 21 {
			began := time.Now()
			require.Equal(t, want, strings.Count(find(text), `"name"`), text)
			times = append(times, time.Since(began))
		}
		slices.Sort(times)
		t.Logf("%q: median %v, slowest %v", text, times[len(times)/2], slices.Max(times))
	}
}
