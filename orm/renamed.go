// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
)

// keyOf returns the document key of the actor ref. The key uses the former name
// of a renamed kind or node.
func (db *DB) keyOf(ref troupe.Ref) (string, error) {
	if db == nil { // typeOf reports the missing DB
		return Key(ref)
	}
	if was, ok := db.cfg.FormerKinds[ref.Kind]; ok {
		ref.Kind = was
	} else if now, taken := formerOf(db.cfg.FormerKinds, ref.Kind); taken {
		return "", fmt.Errorf("%w: documents stored under the name %q belong to kind %q, see Config.FormerKinds: map the kind %q to another name",
			ErrConfig, ref.Kind, now, ref.Kind)
	}
	if was, ok := db.cfg.FormerNodes[ref.Node]; ok {
		ref.Node = was
	} else if now, taken := formerOf(db.cfg.FormerNodes, ref.Node); taken {
		return "", fmt.Errorf("%w: documents stored under the name %q belong to node %q, see Config.FormerNodes: map the node %q to another name",
			ErrConfig, ref.Node, now, ref.Node)
	}
	return Key(ref)
}

// KindNames returns the current and the former name of a kind that is given by either, according to
// Config.FormerKinds. The two are equal if the kind was not renamed, or if another kind now has
// its former name.
//
// Used by packages mq and troupetest for durable messages; applications do not need it.
func (db *DB) KindNames(kind string) (current, former string) {
	if was, ok := db.cfg.FormerKinds[kind]; ok {
		if _, reused := db.cfg.FormerKinds[was]; reused {
			return kind, kind
		}
		return kind, was
	}
	if now, ok := formerOf(db.cfg.FormerKinds, kind); ok {
		return now, kind
	}
	return kind, kind
}

// formerOf returns the current name whose former name is was.
func formerOf(former map[string]string, was string) (now string, ok bool) {
	for now, name := range former {
		if name == was {
			return now, true
		}
	}
	return "", false
}

// checkFormer refuses an empty former name, and two current names with the same
// former name.
func checkFormer(field string, former map[string]string) error {
	seen := make(map[string]bool, len(former))
	for now, was := range former {
		if was == "" || seen[was] {
			return fmt.Errorf("%w: Config.%s maps %q to %q: want one former name for each", ErrConfig, field, now, was)
		}
		seen[was] = true
	}
	return nil
}

// renames detects kinds that were renamed without an entry in
// Config.FormerKinds. All actors of such a kind start without their data,
// because the name is part of the document keys.
//
// The symptom is an actor without a document, while a document with the same id
// exists under a kind that no node knows. That is only a warning, because it
// also occurs if two programs keep different kinds in one table, or if one kind
// was retired and another was added. Neither the database nor the cluster can
// distinguish these cases from a rename.
type renames struct {
	mu     sync.Mutex
	next   map[rowKey]time.Time // time of the next check, by table and kind
	warned map[string]bool      // kinds that have been logged
	busy   bool                 // a check is running
}

// The delays between checks. A check is repeated because the old kind
// disappears only with the last node of the previous release, and because the
// checked actor may be a new player who never had a document.
const (
	recheckIfAllKnown = time.Minute
	recheckIfSomeGone = time.Second
)

// begin reports whether a check should start now. If so, the caller must call
// end.
func (r *renames) begin(pair rowKey, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.busy || r.warned[pair.key] || now.Before(r.next[pair]) {
		return false
	}
	r.busy = true
	return true
}

func (r *renames) end(pair rowKey, next time.Time, warned bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.next == nil {
		r.next, r.warned = make(map[rowKey]time.Time), make(map[string]bool)
	}
	r.next[pair], r.busy = next, false
	r.warned[pair.key] = warned
}

// watchRenamed is called when an actor has no document yet. It does not wait for the database.
func (db *DB) watchRenamed(typ *Type, owner Owner) {
	ref := owner.Ref()
	hosted, ok := owner.(interface{ Node() *troupe.Node })
	if _, declared := db.cfg.FormerKinds[ref.Kind]; !ok || declared || ref.Node != "" {
		return
	}
	if db.shortLived[typ] { // the check would pass over all its rows without a document, and its keys are rarely used twice
		return
	}
	pair := rowKey{typ.table.Name, ref.Kind}
	if !db.renames.begin(pair, time.Now()) {
		return
	}
	look := func() {
		ctx, cancel := context.WithTimeout(db.ctx, db.cfg.SaveTimeout)
		defer cancel()
		pause, warned := recheckIfAllKnown, false
		gone, err := db.goneKinds(ctx, typ.table, hosted.Node())
		if err == nil && len(gone) > 0 {
			pause = recheckIfSomeGone
			warned, err = db.warnIfRenamed(ctx, typ, ref, gone)
		}
		if err != nil {
			db.log.Debug("orm: check for renamed kinds failed", "type", typ.name, "err", err)
		}
		db.renames.end(pair, time.Now().Add(pause), warned)
	}
	if !db.goUnlessClosed(look) {
		db.renames.end(pair, time.Time{}, false)
	}
}

// warnIfRenamed logs a warning if the actor has a document under one of the
// unknown kinds in gone. It reports whether it has logged.
func (db *DB) warnIfRenamed(ctx context.Context, typ *Type, ref troupe.Ref, gone []string) (warned bool, err error) {
	for _, kind := range gone {
		former := ref
		former.Kind = kind
		key, err := Key(former)
		if err != nil {
			continue
		}
		found, err := db.nextKey(ctx, typ.table, &Position{Key: justBefore(key)})
		if err != nil {
			return false, err
		}
		if found != key {
			continue
		}
		db.log.Warn(fmt.Sprintf("orm: kind may have been renamed: %v has no document, but %v has one, and no node knows the kind %q. "+
			"If that is the former name of %q, all its actors start without their data: set orm.Config.FormerKinds to {%q: %q} soon, "+
			"because changes saved until then are not carried over. If not, {%q: %q} turns off this warning",
			ref, former, kind, ref.Kind, ref.Kind, kind, ref.Kind, ref.Kind), "type", typ.name, "unknown_kinds", gone)
		return true, nil
	}
	return false, nil
}

// justBefore returns a key that sorts so closely before key that no realistic
// key lies between them.
func justBefore(key string) string {
	last, size := utf8.DecodeLastRuneInString(key)
	head := key[:len(key)-size]
	if last--; last < 1 {
		return head
	}
	if !utf8.ValidRune(last) {
		last = 0xD7FF // before the surrogates
	}
	return head + string(last) + string(utf8.MaxRune)
}

// maxKindsSeen limits the kinds and custom keys of a table that goneKinds
// examines.
const maxKindsSeen = 30

// goneKinds returns the kinds that have documents in the table and that no node knows.
func (db *DB) goneKinds(ctx context.Context, table *Table, node *troupe.Node) (gone []string, err error) {
	live := liveKinds(node)
	var after *Position
	for range maxKindsSeen {
		key, err := db.nextKey(ctx, table, after)
		if err != nil || key == "" {
			return gone, err
		}
		kind, id, ok := strings.Cut(key, "/")
		if !ok || strings.Contains(kind, "@") {
			after = &Position{Key: key} // a key of LoadKey, or of a local actor
			continue
		}
		_, declared := formerOf(db.cfg.FormerKinds, kind)
		if !live[kind] && !declared && isActorKey(id) {
			gone = append(gone, kind)
		}
		after = &Position{Key: kind + "0"} // skips all keys of the kind, because '0' follows '/'
	}
	return gone, nil
}

// liveKinds returns the names of the kinds that some node has.
func liveKinds(node *troupe.Node) map[string]bool {
	live := make(map[string]bool)
	for _, k := range node.Kinds() {
		live[k.Name] = true
	}
	for _, m := range node.Members() {
		for _, name := range m.Kinds {
			live[name] = true
		}
	}
	return live
}

// isActorKey reports whether id has the form of the part that Key appends after
// the slash.
func isActorKey(id string) bool {
	_, err := strconv.ParseInt(id, 10, 64)
	return err == nil || strings.HasPrefix(id, "@")
}

// checkShared refuses an actor whose key is also a valid key of another kind.
// For example, "player@n1/7" is both player 7 on node n1, and actor 7 of a kind
// named "player@n1". The actor of the kind with the longer name may still load.
func (db *DB) checkShared(owner Owner, key string) error {
	ref := owner.Ref()
	hosted, ok := owner.(interface{ Node() *troupe.Node })
	mayCollide := ref.Node != "" || strings.Contains(ref.Name, "/")
	if !ok || !mayCollide {
		return nil
	}
	for kind := range liveKinds(hosted.Node()) {
		name := kind
		if was, ok := db.cfg.FormerKinds[kind]; ok {
			name = was
		}
		id, ok := strings.CutPrefix(key, name+"/")
		if ok && kind != ref.Kind && isActorKey(id) {
			return fmt.Errorf("%w: the document key of %v collides with %s of the kind %q: choose another key, or use LoadKey",
				ErrKey, ref, strings.TrimPrefix(id, "@"), kind)
		}
	}
	return nil
}

// nextKey returns the first document key that follows after, or "" if there is
// none.
func (db *DB) nextKey(ctx context.Context, table *Table, after *Position) (string, error) {
	rows, err := db.store.Find(ctx, table, Query{Limit: 1, After: after})
	if err != nil || len(rows) == 0 {
		return "", err
	}
	return rows[0].Key, nil
}
