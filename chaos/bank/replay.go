// SPDX-License-Identifier: MIT

package bank

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/orm"
)

// Replayed is an account according to its history alone.
type Replayed struct {
	Closing
	// Problem describes the first entry that does not continue the ones before it.
	Problem string
}

// Replay applies the history of an account to a zero balance.
func Replay(ctx context.Context, db *orm.DB, account int64) (r Replayed, err error) {
	page, err := history.Read(ctx, db, Ref(account), history.Query{Limit: history.MaxLimit})
	if err != nil {
		return r, err
	}
	fields := map[string]*int64{"Gold": &r.Balance.Gold, "Last": &r.Balance.Last}
	for _, e := range slices.Backward(page.Entries) {
		gold, fits := r.Balance.Gold, e.Cause == "step" && len(e.With) > 0
		for _, c := range e.Changes {
			var before int64
			field := fields[c.Path]
			was := *field
			if errors.Join(json.Unmarshal(c.Before, &before), json.Unmarshal(c.After, field)) != nil || before != was {
				fits = false
			}
		}
		if !fits {
			text, err := json.Marshal(e)
			r.Problem = fmt.Sprintf("after a balance of %d comes %s", gold, text)
			return r, err
		}
		r.Entries = append(r.Entries, Entry{r.Balance.Last, r.Balance.Gold - gold})
	}
	return r, nil
}
