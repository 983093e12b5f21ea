// SPDX-License-Identifier: MIT

// The index for the search by a part of a name. It has a row for each place at which a match can begin, so a
// search reads two ranges of the primary key in every store.
//
//	0darkknight <id>   the beginning of a name, an address or one of their words
//	1arkknight <id>    another place in a name
//
// The index is derived from the records, and a search checks each hit against its record. Its rows are
// removed with their keys, so AC2 holds. search_pending.go repairs the index after a crash.

package account

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	wordTerm, innerTerm = "0", "1"
	// minInnerBytes is three Latin letters or one Chinese character.
	minInnerBytes = 3
	maxTermBytes  = 48
	accountColumn = "ix_account"
	// scanPage is the number of accounts that a scan compares at a time.
	scanPage = 200
	// scanDelay lets nodes that start together see each other, so that only one of them scans.
	scanDelay = 2 * time.Second
	scanRetry = time.Minute
)

// The tables are never changed.
var (
	recordTable = &orm.Table{Name: kindAccount}
	searchTable = &orm.Table{
		Name:    "troupe_account_search",
		Columns: []orm.Column{{Name: accountColumn, Path: "account", Kind: orm.ColumnInt}},
		Extract: func(int, []byte) ([]any, error) { return nil, nil },
	}
)

// searchable has the fields of a record that the index depends on.
type searchable struct{ Name, Email, PendingEmail string }

func (r *record) searchable() searchable { return searchable{r.Name, r.Email, r.pending().Email} }

// parseSearchable reads a stored record, also one of a newer version.
func parseSearchable(data []byte) (searchable, error) {
	var stored struct {
		Name, Email string
		Resets      []struct{ Email string }
	}
	err := json.Unmarshal(data, &stored)
	s := searchable{Name: stored.Name, Email: stored.Email}
	for _, t := range stored.Resets {
		s.PendingEmail = cmp.Or(s.PendingEmail, t.Email)
	}
	return s, err
}

// searchForm removes case, accents and spaces.
func searchForm(text string) string {
	return norm.NFC.String(strings.Map(func(r rune) rune {
		if r <= ' ' || r >= '\u0300' && r <= '\u036f' || unicode.Is(unicode.Variation_Selector, r) {
			return -1
		}
		return baseLetter(r)
	}, norm.NFD.String(fold(text))))
}

// baseLetter maps the case-folded characters that Unicode does not decompose to those that an operator would type.
func baseLetter(r rune) rune {
	switch r {
	case 'đ', 'ð':
		return 'd'
	case 'ħ':
		return 'h'
	case 'ı':
		return 'i'
	case 'ł':
		return 'l'
	case 'ø':
		return 'o'
	case '‘', '’': // phones insert these for an apostrophe
		return '\''
	}
	return r
}

func (s searchable) contains(form string) bool {
	return slices.ContainsFunc([]string{s.Name, s.Email, s.PendingEmail}, func(text string) bool { return strings.Contains(searchForm(text), form) })
}

func cutTerm(form string) string { return strings.ToValidUTF8(form[:min(len(form), maxTermBytes)], "") }

func (s searchable) terms() (terms []string) {
	for i, text := range []string{s.Name, s.Email, s.PendingEmail} {
		form, startsWord := searchForm(text), true
		for at, r := range form {
			if r == '@' {
				break
			}
			if startsWord {
				terms = append(terms, wordTerm+cutTerm(form[at:]))
			} else if i == 0 && len(form)-at >= minInnerBytes {
				terms = append(terms, innerTerm+cutTerm(form[at:]))
			}
			startsWord = unicode.IsPunct(r) || r == '+'
		}
	}
	return terms
}

// searchIndex reads and maintains the index. Any goroutine may call its methods.
type searchIndex struct {
	node  *troupe.Node
	store orm.Store
	// stale is set while the periodic check fails, and building while a scan adds or removes rows.
	stale, building atomic.Bool
	// hasPending asks the next check to call repairPending.
	hasPending atomic.Bool
}

func (x *searchIndex) open(ctx context.Context, node *troupe.Node, db *orm.DB) error {
	x.node, x.store = node, private.Of(db).Store()
	return x.store.Migrate(ctx, []*orm.Table{searchTable})
}

// candidates returns accounts that may contain a result of searchForm, those with a word that begins with it first.
func (x *searchIndex) candidates(ctx context.Context, form string, limit int) (ids []int64, err error) {
	if form == "" {
		return nil, nil
	}
	for _, class := range []string{wordTerm, innerTerm} {
		prefix := class + cutTerm(form)
		rows, err := x.store.Find(ctx, searchTable, orm.Query{After: &orm.Position{Key: prefix}, Limit: limit})
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			term, number, _ := strings.Cut(row.Key, " ")
			if id := accountOf(number); strings.HasPrefix(term, prefix) && !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
	}
	return ids, nil
}

// repair makes the index match the next accounts, and returns the ID up to which it does. It compares again
// after each write, because a record may have changed meanwhile.
func (x *searchIndex) repair(ctx context.Context, after int64, accounts int) (last int64, changed bool, err error) {
	for attempt := range maxAttempts {
		wanted, last, err := x.wanted(ctx, after, accounts)
		if err != nil {
			return 0, false, err
		}
		writes, err := x.difference(ctx, wanted, after, last)
		if err != nil || len(writes) == 0 {
			return last, attempt > 0, err
		}
		if _, err := x.store.Save(ctx, []orm.Group{writes}); err != nil {
			return 0, false, err
		}
	}
	return 0, false, errors.New("the accounts keep changing")
}

// wanted returns the rows that the next accounts need, as the account of each key. All IDs have 16 digits,
// so the records are in their order.
func (x *searchIndex) wanted(ctx context.Context, after int64, accounts int) (keys map[string]int64, last int64, err error) {
	const prefix = kindAccount + "/"
	rows, err := x.store.Find(ctx, recordTable, orm.Query{After: &orm.Position{Key: prefix + strconv.FormatInt(after, 10)}, Limit: accounts})
	keys = make(map[string]int64)
	for _, row := range rows {
		number := strings.TrimPrefix(row.Key, prefix)
		last = accountOf(number)
		s, damaged := parseSearchable(row.Data)
		if damaged != nil {
			continue // every use of a damaged record reports it, and it must not hide the others
		}
		for _, term := range s.terms() {
			keys[term+" "+number] = last
		}
	}
	if len(rows) < accounts || last <= after {
		last = math.MaxInt64
	}
	return keys, last, err
}

// difference returns the writes that give a range of accounts the wanted rows. It consumes wanted.
func (x *searchIndex) difference(ctx context.Context, wanted map[string]int64, after, last int64) (writes orm.Group, err error) {
	q := orm.Query{
		Where:   []orm.Condition{{Column: accountColumn, Op: orm.Gt, Value: after}, {Column: accountColumn, Op: orm.Le, Value: last}},
		OrderBy: accountColumn, Limit: len(wanted) + 1000, // the next attempt removes further rows
	}
	rows, err := x.store.Find(ctx, searchTable, q)
	for _, row := range rows {
		if _, ok := wanted[row.Key]; !ok {
			writes = append(writes, orm.Write{Table: searchTable, Key: row.Key, Mode: orm.Remove})
		}
		delete(wanted, row.Key)
	}
	for key, id := range wanted {
		writes = append(writes, orm.Write{Table: searchTable, Key: key, Data: []byte("{}"), Index: []any{id}, Mode: orm.Insert})
	}
	slices.SortFunc(writes, func(a, b orm.Write) int { return cmp.Compare(a.Key, b.Key) }) // one order of locks
	return writes, err
}

// start must precede the first change of a record.
func (x *searchIndex) start(s *server.Server) {
	s.Go(x.checkUntilStop)
}

// checkUntilStop repairs pending changes, and checks the index whenever the members have changed. Only the youngest
// member checks. At rest, it makes no request.
func (x *searchIndex) checkUntilStop(ctx context.Context) error {
	var checked []uint64
	var pending map[string]bool
	for wait := scanDelay; sleep.For(ctx, wait); wait = scanRetry {
		members, own := x.members()
		isYoungest := own == slices.Max(members)
		mustCheck := isYoungest && !slices.Equal(members, checked)
		hasPending := x.hasPending.Swap(false)
		var err error
		if hasPending || mustCheck {
			pending, err = x.repairPending(ctx, pending)
		}
		if err == nil && mustCheck {
			err = x.check(ctx)
		}
		if ctx.Err() != nil {
			break
		}
		x.stale.Store(err != nil)
		if err != nil {
			x.hasPending.Store(true)
			x.node.Logger().Warn("account: failed to update the search index, will retry", "err", err)
			continue
		}
		checked = members
		if now, _ := x.members(); !slices.Equal(now, members) {
			checked = nil
		}
	}
	return nil
}

// members returns the sorted node leases of the members after a 0, and that of this node.
func (x *searchIndex) members() (sessions []uint64, own uint64) {
	sessions = []uint64{0}
	for _, m := range x.node.Members() {
		sessions = append(sessions, m.Session)
		if m.Name == x.node.Name() {
			own = m.Session
		}
	}
	slices.Sort(sessions)
	return sessions, own
}

// check scans if the index may be incomplete.
func (x *searchIndex) check(ctx context.Context) error {
	rows, err := x.readKeys(ctx, stateAccount)
	if err != nil || slices.ContainsFunc(rows, func(row orm.Row) bool { return row.Key == completeKey }) {
		return err
	}
	hasEnded, err := x.scan(ctx)
	if !hasEnded {
		return err
	}
	return x.writeKeys(ctx, stateAccount, []string{completeKey}, nil)
}

// scan works half of the time. It leaves the work to a node that joins.
func (x *searchIndex) scan(ctx context.Context) (hasEnded bool, err error) {
	defer x.building.Store(false)
	for after := stateAccount; ; {
		began := time.Now()
		page, cancel := context.WithTimeout(ctx, sweepTimeout)
		last, changed, err := x.repair(page, after, scanPage)
		cancel()
		if err != nil {
			return false, fmt.Errorf("table %s: %w", searchTable.Name, err)
		}
		x.building.Store(changed)
		members, own := x.members()
		isRelieved := own != slices.Max(members)
		if last == math.MaxInt64 || isRelieved || !sleep.For(ctx, time.Since(began)+time.Millisecond) {
			return last == math.MaxInt64, nil
		}
		after = last
	}
}

func (x *searchIndex) findings() []admin.Finding {
	f := admin.Finding{Rule: "account-search", Weight: 45, What: "The search for players is incomplete.", WhatZh: "玩家搜索不完整。"}
	switch {
	case x.stale.Load():
		f.Why = "Its index cannot be written, and may still have erased names. It is retried every minute. The log has the cause."
		f.WhyZh = "索引无法写入，可能仍含有已清除的名称。每分钟重试一次，原因见日志。"
	case x.building.Load():
		f.Weight = 10
		f.Why, f.WhyZh = "Its index is being built. Whole names, addresses and IDs are found.", "正在建立索引。完整的名称、邮箱和 ID 仍可搜索。"
	default:
		return nil
	}
	return []admin.Finding{f}
}
