// SPDX-License-Identifier: MIT

// The erasures that an operator repeats after a restore.

package account

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/orm"
)

const (
	erasedMessage = "account: erased"
	maxListBytes  = 4 << 20
)

// serveErased lists the erased accounts.
func (a *Accounts) serveErased(r *http.Request) (any, error) {
	if _, err := a.server.Admin().Check(r, admin.Act{Right: admin.Read}); err != nil {
		return nil, err
	}
	ids := []int64{}
	query := []orm.FindOption{orm.Where("Erased", orm.Gt, 0), orm.OrderBy("Erased"), orm.Limit(1000)}
	for next := query; ; {
		page, err := orm.Find[record](r.Context(), a.db, next...)
		for _, found := range page.Items {
			ids = append(ids, found.Data.ID)
		}
		if err != nil || page.Next == nil {
			return ids, err
		}
		next = append(slices.Clone(query), orm.After(page.Next))
	}
}

var (
	idList   = regexp.MustCompile(`^[\s\[\],"]*(\d{16}([\s\[\],"]+|$))*$`)
	listedID = regexp.MustCompile(`\d{16}`)
	loggedID = regexp.MustCompile(erasedMessage + `.*\baccount\\?"?[=:] ?(\d{16})\b`)
)

// parseErased reads the result of serveErased, or IDs, or log lines of erasures. It refuses every other
// line, because the log also names accounts that must stay.
func parseErased(text string) (ids []int64, err error) {
	for i, line := range strings.Split(strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n"), "\n") {
		var numbers []string
		if line = typed.Trim(line); idList.MatchString(line) {
			numbers = listedID.FindAllString(line, -1)
		} else if m := loggedID.FindStringSubmatch(line); m != nil {
			numbers = m[1:]
		} else {
			return nil, fmt.Errorf("%w: line %d has neither account IDs of 16 digits nor the log message %q", troupe.ErrBadArguments, i+1, erasedMessage)
		}
		for _, n := range numbers {
			ids = append(ids, accountOf(n))
		}
	}
	// serveErased returns [] if no account is erased. A blank file is what a failed command leaves.
	if len(ids) == 0 && strings.Join(strings.Fields(typed.Trim(text)), "") != "[]" {
		return nil, fmt.Errorf("%w: the list is empty", troupe.ErrBadArguments)
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// serveEraseAgain applies erasures to a restored database. It can be repeated.
func (a *Accounts) serveEraseAgain(r *http.Request) (any, error) {
	act := admin.Act{Right: admin.Operate, Support: true, Do: "erase accounts again"}
	if _, err := a.server.Admin().Check(r, act); err != nil {
		return nil, err
	}
	var body struct {
		List, Why string
		Preview   bool
	}
	if err := admin.ReadJSON(r, maxListBytes, &body); err != nil {
		return nil, err
	}
	ids, err := parseErased(body.List)
	if err != nil {
		return nil, err
	}
	if body.Preview {
		return a.previewErasures(r, ids)
	}
	act.Detail, act.Why = fmt.Sprintf("a list of %d", len(ids)), body.Why
	var result struct {
		Deleted int `json:"deleted"`
		Gone    int `json:"gone"`
	}
	err = a.server.Admin().Do(r, act, func(ctx context.Context) (string, error) {
		for _, id := range ids {
			_, err := a.Get(ctx, id)
			if err == nil { // each account gets its own audit entry
				_, err = a.runOperation(r, &operation{Do: "erase", ID: id, Why: body.Why})
			}
			if errors.Is(err, ErrNotFound) {
				result.Gone++
			} else if err != nil {
				return "", fmt.Errorf("account %d, after %d others; apply the list again: %w", id, result.Deleted+result.Gone, err)
			} else {
				result.Deleted++
			}
		}
		return fmt.Sprintf("%d deleted, %d already gone", result.Deleted, result.Gone), nil
	})
	return result, err
}

// previewErasures returns the listed accounts that exist.
func (a *Accounts) previewErasures(r *http.Request, ids []int64) (any, error) {
	if _, err := a.server.Admin().Check(r, admin.Act{Right: admin.Read}); err != nil {
		return nil, err
	}
	type affected struct {
		ID   int64  `json:"id"`
		Name string `json:"name"`
		// Requested reports that this database has a request to delete the account.
		Requested bool `json:"requested"`
	}
	accounts := []affected{}
	for _, id := range ids {
		account, err := a.Get(r.Context(), id)
		if errors.Is(err, ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		accounts = append(accounts, affected{id, displayName(account), !account.EraseAt.IsZero()})
	}
	return map[string]any{"accounts": accounts, "gone": len(ids) - len(accounts)}, nil
}
