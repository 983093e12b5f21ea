// SPDX-License-Identifier: MIT

// The home of a row is its shard key in the shared layout. Rows that are written together get the same home, so that
// their commit needs one shard. Homes are stored, so the results of this file's functions must never change.
// TestHomesOfTheLibrarysRows checks the names and key formats here against the packages that own them.

package mongo

import (
	"context"
	"encoding/json"
	"regexp"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

const (
	// libraryHome is the home of the pinned tables.
	libraryHome = "troupe"
	// boardKind is the kind of a leaderboard's actor, and the beginning of the names of its tables.
	boardKind = "troupe_leaderboard"
	// searchTable has the search terms of accounts.
	searchTable = "troupe_account_search"

	// accountDigits is the length of an account's ID, which is also the ID of its player.
	accountDigits = 16
	// matchIDLength is the length of a match's ID, which is also the key of its room. The ID has base 32 digits.
	matchIDLength = 26
)

// isPinned reports whether all rows of the table have libraryHome. Nodes query these small tables all the time.
func (p place) isPinned() bool {
	switch p.table {
	case catalogTable, identity.Table, "troupe_clock", "troupe_queue", private.QueueItemsTable:
		return true
	}
	return false
}

// home returns the shard key of a row.
func (p place) home(key string) string {
	switch {
	case p.isPinned():
		return libraryHome
	case p.table == journal.LinksTable:
		subject, _, _ := strings.Cut(key, " ")
		return subject
	case p.table == private.QueueLogTable:
		return actorHome(private.QueueLogScope(key))
	case p.table == searchTable:
		return searchHome(key)
	case strings.HasSuffix(p.table, "_history"):
		if document, _, ok := journal.SplitKey(key); ok {
			return documentHome(document)
		}
	case strings.HasPrefix(p.table, boardKind):
		if board, ok := boardOf(p.table, key); ok {
			return actorHome(troupe.Name(boardKind, board))
		}
	}
	return documentHome(key)
}

// documentHome is the key, with four exceptions. An account and its player have their ID as their home, and so do
// a match and its room. A shorter number may be the same for all players, as in the key "ann/1". The rows that the
// library adds to a game's table are with the pinned tables, so that a heartbeat needs one shard. So are the
// rows of the queue's actors, because the durable messages of all players depend on them.
func documentHome(key string) string {
	kind, id, hasSlash := strings.Cut(key, "/")
	switch {
	case hasSlash && (kind == "mq" || kind == "mq_partition"):
		return libraryHome
	case isAccountID(id), isMatchName(id):
		return id
	case !hasSlash && strings.HasPrefix(key, "troupe:"):
		return libraryHome
	}
	return key
}

func isAccountID(id string) bool {
	return len(id) == accountDigits && strings.Trim(id, "0123456789") == ""
}

func isMatchName(name string) bool {
	id, isName := strings.CutPrefix(name, "@")
	return isName && len(id) == matchIDLength && strings.Trim(id, "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567") == ""
}

// actorHome returns libraryHome for an actor that can have no document.
func actorHome(actor troupe.Ref) string {
	key, err := orm.Key(actor)
	if err != nil {
		return libraryHome
	}
	return documentHome(key)
}

// searchHome returns the account of a search term or of a pending change, whose keys have the ID as their second word.
func searchHome(key string) string {
	_, rest, _ := strings.Cut(key, " ")
	id, _, _ := strings.Cut(rest, " ")
	if isAccountID(id) {
		return id
	}
	return libraryHome
}

// boardOf returns the name of the leaderboard that has a row. That name can contain slashes.
func boardOf(table, key string) (board string, ok bool) {
	switch table {
	case boardKind + "_page": // BOARD/SEASON/PAGE
		season, _ := cutLastPart(key)
		return cutLastPart(season)
	case boardKind + "_receipts": // BOARD/BATCH
		return cutLastPart(key)
	case boardKind + "_player": // PLAYER/BOARD/SEASON
		_, season, _ := strings.Cut(key, "/")
		return cutLastPart(season)
	}
	return "", false
}

func cutLastPart(key string) (before string, found bool) {
	i := strings.LastIndexByte(key, '/')
	return key[:max(i, 0)], i > 0
}

// linkKey matches the keys of the links that are saved together with a document.
var linkKey = regexp.MustCompile(`^[io](#|\d+:).* `)

// homeOf is home for a write. A link of history has the home of its document. Only the link's data names
// that document, so the home of a removed link is not known.
func (p place) homeOf(w *orm.Write) (home string, known bool) {
	isLink := p.table == journal.LinksTable && w.Mode != orm.Update && linkKey.MatchString(w.Key)
	if !isLink {
		return p.home(w.Key), true
	}
	if w.Mode == orm.Remove {
		return "", false
	}
	var link journal.Link
	if err := json.Unmarshal(w.Data, &link); err != nil {
		return p.home(w.Key), true // a copy of a damaged link
	}
	return documentHome(link.Key), true
}

// queryHome returns the home of all rows that a query needs, or "" if the query must ask all shards.
func (p place) queryHome(ctx context.Context) string {
	scope := private.Scope(ctx)
	switch {
	case !p.shared:
		return ""
	case p.isPinned():
		return libraryHome
	case !scope.IsZero():
		return actorHome(scope)
	}
	return ""
}
