// SPDX-License-Identifier: MIT

package troupe_test

import (
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
)

// Snowflake IDs are unique without coordination. An ID consists of the time, a worker number
// that no other generator has, and a counter. While the clock is a few seconds behind, Next
// returns an error instead of a duplicate.
func ExampleSnowflakes() {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	ids, err := troupe.NewSnowflakes(troupe.SnowflakeConfig{
		Worker: 7,
		Clock:  func() time.Time { return now },
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	id, err := ids.Next()
	parts, _ := ids.Decompose(id)
	fmt.Println(id, err, parts.Time.UTC(), parts.Worker, parts.Sequence)

	many := make([]int64, 3) // for little more than the cost of one
	fmt.Println(ids.NextN(many), many[2]-id)

	now = now.Add(-10 * time.Second)
	_, err = ids.Next()
	fmt.Println(errors.Is(err, troupe.ErrClockBackwards), err)

	now = now.Add(-time.Hour) // the clock was wrong: nobody waits for an hour
	next, err := ids.Next()
	fmt.Println(next-many[2], err)
	// Output:
	// 2006515713438674944 <nil> 2026-01-01 00:00:00 +0000 UTC 7 0
	// <nil> 3
	// true troupe: clock stepped backwards: 10s behind, at most 1s tolerated
	// 1 <nil>
}

// FormatSnowflake turns an ID into a short code for players. A typing mistake in the code gives
// an error instead of another player's ID.
func ExampleFormatSnowflake() {
	code, err := troupe.FormatSnowflake(2006515713438674944)
	fmt.Println(code, err)
	fmt.Println(troupe.ParseSnowflake("BZSRU PR8HY HYYS"))
	fmt.Println(troupe.ParseSnowflake("bzsru-pr8hy-yhys"))
	// Output:
	// bzsru-pr8hy-hyys <nil>
	// 2006515713438674944 <nil>
	// 0 troupe: invalid snowflake code: the check character does not match; look for a typing mistake
}
