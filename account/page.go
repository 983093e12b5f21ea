// SPDX-License-Identifier: MIT

package account

import (
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/orm"
)

// pageFiles is built in web/accounts.
//
//go:embed page
var pageFiles embed.FS

const (
	erasedMessage = "account: erased"
	maxListBytes  = 4 << 20
)

// adminHandler serves the page. Names and addresses are only in request bodies, and the audit log has
// only IDs, so that neither outlives an erasure.
func (a *Accounts) adminHandler() http.Handler {
	files, _ := fs.Sub(pageFiles, "page") // the folder is embedded
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	for pattern, serve := range map[string]func(*http.Request) (any, error){
		"POST /find": a.serveFind, "POST /act": a.serveAct, "GET /erased": a.serveErased, "POST /erase-again": a.serveEraseAgain,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "no-store")
			if result, err := serve(r); err != nil {
				admin.WriteError(w, err)
			} else {
				admin.WriteJSON(w, result)
			}
		})
	}
	return mux
}

// search returns the accounts that a text can mean: a name, an address, a player or an ID.
func (a *Accounts) search(ctx context.Context, text string) ([]Account, error) {
	found := []Account{}
	add := func(account Account, err error) error {
		if err == nil && !slices.ContainsFunc(found, func(f Account) bool { return f.ID == account.ID }) {
			found = append(found, account)
		}
		if errors.Is(err, ErrNotFound) {
			return nil
		}
		return err
	}
	err := add(a.ByName(ctx, text))
	number := strings.TrimPrefix(fold(text), fold(a.cfg.Kind)+"/")
	if id, bad := strconv.ParseInt(number, 10, 64); bad == nil && err == nil {
		err = add(a.ByPlayer(ctx, troupe.ID(a.cfg.Kind, id))) // an even number is also an account's ID
	}
	return found, err
}

// FindPlayers is the default of console.Config.Find.
func (a *Accounts) FindPlayers(ctx context.Context, text string, found func(player troupe.Ref, name string)) error {
	accounts, err := a.search(ctx, text)
	for _, account := range accounts {
		for _, c := range account.Characters {
			found(troupe.ID(a.cfg.Kind, c.Player), strings.TrimSpace(cmp.Or(account.Name, account.Email)+" "+c.Realm))
		}
	}
	return err
}

// BlockPlayer is the default of console.Config.Block: a ban without an end. The player does not see the
// operator's reason, which is meant for the audit log.
func (a *Accounts) BlockPlayer(ctx context.Context, player troupe.Ref, _ string) error {
	account, err := a.ByPlayer(ctx, player)
	if err != nil {
		return err
	}
	return a.Ban(ctx, account.ID, Ban{Reason: "blocked by an operator"})
}

func (a *Accounts) serveFind(r *http.Request) (any, error) {
	if _, err := a.server.Admin().Check(r, admin.Act{Right: admin.Read}); err != nil {
		return nil, err
	}
	var body struct{ Text string }
	if err := admin.ReadJSON(r, 4<<10, &body); err != nil {
		return nil, err
	}
	found, err := a.search(r.Context(), body.Text)
	return map[string]any{"kind": a.cfg.Kind, "accounts": found}, err
}

func (a *Accounts) serveAct(r *http.Request) (result any, err error) {
	var body struct {
		Do, Reason, Why string
		ID              int64
		Until           time.Time
	}
	if err := admin.ReadJSON(r, 16<<10, &body); err != nil {
		return nil, err
	}
	act := admin.Act{Right: admin.Change, Do: body.Do + " account", Detail: fmt.Sprint("account ", body.ID), Why: body.Why}
	var do func(ctx context.Context, id int64) error
	switch result = (struct{}{}); body.Do {
	case "ban":
		if !body.Until.IsZero() {
			act.Detail += " until " + body.Until.UTC().Format(time.RFC3339)
		}
		do = func(ctx context.Context, id int64) error { return a.Ban(ctx, id, Ban{body.Reason, body.Until}) }
	case "unban":
		do = a.Unban
	case "export":
		act.Right = admin.Read
		do = func(ctx context.Context, id int64) (err error) {
			data, err := a.Export(ctx, id)
			result = map[string]string{"text": string(data)} // JavaScript would round large numbers
			return err
		}
	case "delete":
		act.Right = admin.Operate
		do = func(ctx context.Context, id int64) error { return a.Delete(ctx, id, a.cfg.Grace) }
	case "undelete":
		do = a.Undelete
	default:
		return nil, fmt.Errorf("%w: unknown action %.20q: want ban, unban, export, delete or undelete", troupe.ErrBadArguments, body.Do)
	}
	err = a.server.Admin().Do(r, act, func(ctx context.Context) (string, error) {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		return "", do(ctx, body.ID)
	})
	return result, err
}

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
	if len(ids) == 0 {
		return nil, fmt.Errorf("%w: the list is empty", troupe.ErrBadArguments)
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// serveEraseAgain applies erasures to a restored database. It can be repeated.
func (a *Accounts) serveEraseAgain(r *http.Request) (any, error) {
	act := admin.Act{Right: admin.Operate, Do: "erase accounts again"}
	if _, err := a.server.Admin().Check(r, act); err != nil {
		return nil, err
	}
	var body struct{ List, Why string }
	if err := admin.ReadJSON(r, maxListBytes, &body); err != nil {
		return nil, err
	}
	ids, err := parseErased(body.List)
	if err != nil {
		return nil, err
	}
	act.Detail, act.Why = fmt.Sprintf("a list of %d", len(ids)), body.Why
	var result struct {
		Deleted int `json:"deleted"`
		Gone    int `json:"gone"`
	}
	err = a.server.Admin().Do(r, act, func(ctx context.Context) (string, error) {
		for _, id := range ids {
			if err := a.Delete(ctx, id, 0); errors.Is(err, ErrNotFound) {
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
