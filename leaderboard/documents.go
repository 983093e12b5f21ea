// SPDX-License-Identifier: MIT

// The stored documents. A board's actor loads only its head and its archive. It inserts and removes all other
// rows, and never changes them.
//
//	LB1  Every commit changes the head, and an activation has fenced the head before it reads other rows. The
//	     head's fence therefore covers them.
//	LB2  A load applies the pages of a season in the order of their writing, and the head's records last.
//	LB3  While a page has a record of a removed entry, no later page is removed. The record that supersedes it
//	     therefore outlives it.
//	LB4  The index has a row for each player of whom a season has a record, from head.IndexedFrom on, unless head.Unindexed.
//	LB5  A change of the head that needs other rows is made in the turn that sends these rows.

package leaderboard

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// headVersion is the format of a board. Version 1 has its pages in fixed places, and no tombstones.
const headVersion = 2

func documents() []*orm.Type {
	unchanged := func(old []byte) ([]byte, error) { return old, nil } // the new fields begin at zero
	return []*orm.Type{
		orm.Document[head](kindName, orm.Version(headVersion), orm.Upgrade(1, unchanged), orm.ShortLived()),
		orm.Document[archive](kindName+"_seasons", orm.ShortLived()),
		orm.Document[page](kindName+"_page", orm.ShortLived()), // version 1 has left the rows of expired pages
		orm.Document[receiptBatch](kindName + "_receipts"),
		orm.Document[indexRow](kindName + "_player"),
	}
}

// head is the document that each commit writes. The fields that change most come first, because PostgreSQL
// does not log the unchanged end of a row.
type head struct {
	// Sequence numbers the submissions, the commits and the inserted rows.
	Sequence uint64
	// Changes has the records that are in no page yet.
	Changes []byte
	// Receipts has the receipts that are in no receiptBatch yet.
	Receipts []byte
	// NoPages and NoBatches save a small board's activation the queries for its pages and its receipts.
	NoPages   bool `orm:"omitzero"`
	NoBatches bool `orm:"omitzero"`

	Season Season
	// Began and Cleared are Sequence at the start of the season, and at the last deletion of the board.
	Began   uint64 `orm:"omitzero"`
	Cleared uint64 `orm:"omitzero"`
	// Deleted means that the head is deleted after the board's other rows.
	Deleted bool `orm:"omitzero"`
	// IndexedFrom is the oldest season whose players are in the index. It is 0 in version 1.
	IndexedFrom int64
	// Unindexed means that an earlier release has written the board last, on a store without transactions or
	// removals. IndexedFrom then does not apply.
	Unindexed bool `orm:"index,omitzero"`

	// Reset is the schedule from which Season.End was computed.
	Reset     string `orm:"omitzero"`
	LowerWins bool   `orm:"omitzero"`
	// Keep and Pays describe the last rules, for a board that has left the Config. Keep is 0 in version 1.
	Keep time.Duration
	Pays bool `orm:"omitzero"`

	// Due is when the scheduler must wake the board to end or pay a season. It is 0 while the index is incomplete.
	Due moment `orm:"index"`
	// Expires is the reference time at which the board has rows to delete.
	Expires moment `orm:"index"`
	// Planned is when Due was computed. A value in the future reveals a clock that was wrong.
	Planned moment `orm:"index"`

	// Cursor is the page whose turn is next, in version 1.
	Cursor int `orm:"omitzero"`
}

// archive is the document with the past seasons, oldest first.
type archive struct{ Seasons []pastSeason }

type pastSeason struct {
	Season    Season
	LowerWins bool // as at the end of the season
	// Paid means that Rules.SeasonEnded has succeeded, or is not needed.
	Paid bool
	// NextRank to LastRank are the winners whose turn for Rules.Reward has not come. NextRank is 0 if there are none.
	NextRank int64 `orm:"omitzero"`
	LastRank int64 `orm:"omitzero"`
	// Failed has the ranks before NextRank that are not paid.
	Failed  []int64 `orm:"omitzero"`
	RetryAt moment  `orm:"omitzero"`
	// Withdrawn has the entries that were removed between the end of the season and its payment.
	Withdrawn []withdrawnEntry `orm:"omitzero"`
	// Expired means that the rows are being deleted.
	Expired bool

	// Pages bounds the numbers of the stored pages, in version 1.
	Pages int `orm:"omitzero"`
}

type withdrawnEntry struct {
	Player troupe.Ref
	Score  int64
	Order  uint64
}

// find returns a past season that can be read, or nil.
func (a *archive) find(number int64) *pastSeason {
	i := slices.IndexFunc(a.Seasons, func(s pastSeason) bool { return s.Season.Number == number && !s.Expired })
	if i < 0 {
		return nil
	}
	return &a.Seasons[i]
}

// page has records of one season.
type page struct {
	Group   string `orm:"index"` // see Season.group
	Written uint64 // head.Sequence
	Records []byte

	Number int `orm:"omitzero"` // in version 1
}

// receiptBatch has receipts of one board.
type receiptBatch struct {
	Group    string `orm:"index"` // the board
	Written  uint64 // head.Sequence
	Time     time.Time
	Receipts []byte

	Number int `orm:"omitzero"` // in version 1
}

// indexRow states that a season has records of a player. Its key begins with the player's indexPrefix.
type indexRow struct {
	Board  Board
	Season int64
}

// group identifies the pages of the season.
func (s *Season) group() string { return fmt.Sprintf("%s/%d", s.Board, s.Number) }

// writes are the rows of one commit.
type writes struct {
	rows     []private.RowWrite
	sequence *uint64
}

// newKey returns a key that the group has never used, and its place in the order of writing.
func (w *writes) newKey(group string) (key string, written uint64) {
	*w.sequence++
	return fmt.Sprintf("%s/w%d", group, *w.sequence), *w.sequence
}

func (w *writes) insert(key string, doc any) {
	w.rows = append(w.rows, private.RowWrite{Key: key, Doc: doc})
}

func removal[T any](key string) private.RowWrite {
	return private.RowWrite{Key: key, Doc: (*T)(nil), Remove: true}
}

// findLimit is the number of rows in one query.
const findLimit = 256

// scope lets a sharded database ask one shard for the board's rows. The MongoDB store finds the board in the key of a row.
func (b Board) scope(ctx context.Context) context.Context { return private.ScopeTo(ctx, b.ref()) }

func inGroup(group string) []orm.FindOption {
	return []orm.FindOption{orm.Where("Group", orm.Eq, group), orm.OrderBy("Group")}
}

// findEach calls visit for the documents of a query, until it returns false.
func findEach[T any](ctx context.Context, db *orm.DB, options []orm.FindOption, visit func(*orm.Found[T]) bool) error {
	options = append([]orm.FindOption{orm.Limit(findLimit)}, options...)
	for more := options; ; {
		found, err := orm.Find[T](ctx, db, more...)
		if err != nil {
			return err
		}
		for i := range found.Items {
			if !visit(&found.Items[i]) {
				return nil
			}
		}
		if found.Next == nil {
			return nil
		}
		more = append(slices.Clip(options), orm.After(found.Next))
	}
}

func findAll[T any](ctx context.Context, db *orm.DB, options ...orm.FindOption) (all []orm.Found[T], err error) {
	err = findEach(ctx, db, options, func(found *orm.Found[T]) bool {
		all = append(all, *found)
		return true
	})
	return all, err
}
