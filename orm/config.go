// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/troupe-go/troupe"
)

// Config configures a DB. A zero field selects the documented default.
type Config struct {
	// Types are the document types of the program; see Document. Open creates their tables.
	Types []*Type

	// FormerKinds maps renamed kinds to their former names: {"hero": "player"} after the kind
	// player was renamed to hero. The kind name is part of the document keys, which do not change,
	// so keep the entry as long as the documents exist.
	FormerKinds map[string]string
	// FormerNodes maps renamed nodes to their former names. The node name is part of the keys of
	// local actors and pool members.
	FormerNodes map[string]string
	// Retired names stored documents that this build leaves behind on purpose, such as "kind guild" or
	// "type trophies". A node does not start if that looks like a rename, and its error gives the entry.
	// Keep the entry as long as the documents exist.
	Retired []string

	// Import, if set, supplies the documents that are still in the game's former database. Load calls it
	// for a document that has never been stored. doc points to a zero value of the document's type, and key is the
	// document's key, such as "player/42". If Import fills doc and returns true, Load saves the document like a change.
	// An error fails the load. Import is not called for ShortLived types and those of the library.
	// DB.Read and queries see only saved documents.
	//
	// Import may block, and runs concurrently on any goroutine. It can be called again until the document is saved.
	Import func(ctx context.Context, key string, doc any) (found bool, err error)

	// FlushEvery limits how much a crash can lose: a change reaches the database at most this long
	// after the turn that made it, if the database keeps up. Defaults to 1 s.
	FlushEvery time.Duration

	// CommitInterval is the least time between one writer's commits of saves, unless MaxBatchDocs
	// documents wait when a commit ends. Saves then share commits on a fast database too, which uses less
	// CPU. A Save waits up to that much longer, but troupe.Atomically does not.
	// It must not exceed 1/4 of FlushEvery. Defaults to 0.
	CommitInterval time.Duration

	// FenceDelay is how long the fence of a load waits to be written in a batch with other fences,
	// if the store implements FenceLater. A Save that needs the fence ends the wait. Defaults to 2
	// ms.
	FenceDelay time.Duration
	// FenceFirst makes Load wait until its fence is in the database, even if the store implements
	// FenceLater. Every load then costs a write.
	FenceFirst bool

	// MaxDocBytes limits the size of an encoded document. A larger document is refused and stays
	// dirty. Defaults to 1 MiB.
	MaxDocBytes int

	// MaxBatchDocs and MaxBatchBytes limit the size of one transaction. The group of one owner is
	// never split. They default to 500 documents and 4 MiB.
	MaxBatchDocs  int
	MaxBatchBytes int

	// MaxPendingBytes limits the total size of encoded documents that wait for the database. Above
	// the limit, changes stay in their actors and are picked up later. Save ignores the limit, but
	// cannot take 1/4 of it from the other changes. Actors that are checked for changes at the same
	// moment can exceed the limit together. Defaults to 64 MiB.
	MaxPendingBytes int

	// MaxUnsavedAge is the age of the oldest unsaved change above which Load fails with ErrBacklog.
	// It must not be less than FlushEvery, the age that changes reach in normal operation. Defaults
	// to FlushEvery plus 30 s; -1 disables the limit.
	MaxUnsavedAge time.Duration

	// SaveTimeout is the timeout of one transaction. After a timeout the outcome is unknown, and
	// the same transaction is retried. Defaults to 15 s.
	SaveTimeout time.Duration

	// RetryMin and RetryMax are the first and the longest delay before a failed transaction is
	// retried. The delay doubles after each failure. They default to 50 ms and 5 s.
	RetryMin, RetryMax time.Duration

	// Writers is the number of concurrent transactions. Defaults to the store's
	// Capabilities.Writers.
	Writers int

	// OnTrouble, if set, is called for an actor whose documents cannot be saved. err is
	// ErrRefused, ErrSchema, a room's ErrTooLarge or ErrValue, or another error that recurs for these
	// documents only. No document of that actor is saved until the cause is fixed. OnTrouble is
	// called when the problem begins and then once a minute. It is also called with
	// ErrAlmostTooLarge when a document exceeds 3/4 of MaxDocBytes.
	//
	// OnTrouble must not block. It may run on any goroutine, including the actor's turn, so it may
	// send the actor a message but must not call it.
	OnTrouble func(actor troupe.Ref, err error)

	// CheckNoHistory compares the fields tagged history also after handlers that are marked
	// //troupe:nohistory, and logs an error if such a handler has changed one. The servers of package
	// troupetest set it.
	CheckNoHistory bool

	// Logger receives warnings and errors, such as documents that cannot be saved. Defaults to the
	// value of slog.Default() when Open runs.
	Logger *slog.Logger

	// Metrics receives measurements. Defaults to none.
	Metrics Metrics
}

// withDefaults returns c with the defaults filled in, or an error that names
// the invalid field.
func (c Config) withDefaults(can Capabilities) (Config, error) {
	durations := []struct {
		name string
		at   *time.Duration
		def  time.Duration
	}{
		{"FlushEvery", &c.FlushEvery, time.Second},
		{"CommitInterval", &c.CommitInterval, 0},
		{"FenceDelay", &c.FenceDelay, 2 * time.Millisecond},
		{"SaveTimeout", &c.SaveTimeout, 15 * time.Second},
		{"RetryMin", &c.RetryMin, 50 * time.Millisecond},
		{"RetryMax", &c.RetryMax, 5 * time.Second},
	}
	for _, d := range durations {
		if *d.at < 0 {
			return c, fmt.Errorf("%w: Config.%s is negative", ErrConfig, d.name)
		}
		if *d.at == 0 {
			*d.at = d.def
		}
	}
	numbers := []struct {
		name string
		at   *int
		def  int
	}{
		{"MaxDocBytes", &c.MaxDocBytes, 1 << 20},
		{"MaxBatchDocs", &c.MaxBatchDocs, 500},
		{"MaxBatchBytes", &c.MaxBatchBytes, 4 << 20},
		{"MaxPendingBytes", &c.MaxPendingBytes, 64 << 20},
		{"Writers", &c.Writers, max(1, can.Writers)},
	}
	for _, n := range numbers {
		if *n.at < 0 {
			return c, fmt.Errorf("%w: Config.%s is negative", ErrConfig, n.name)
		}
		if *n.at == 0 {
			*n.at = n.def
		}
	}
	if can.MaxBatchBytes > 0 {
		c.MaxBatchBytes = min(c.MaxBatchBytes, can.MaxBatchBytes)
	}
	if c.CommitInterval > c.FlushEvery/4 {
		return c, fmt.Errorf("%w: Config.CommitInterval is %v, more than 1/4 of FlushEvery, %v", ErrConfig, c.CommitInterval, c.FlushEvery)
	}
	if c.MaxUnsavedAge == 0 {
		c.MaxUnsavedAge = c.FlushEvery + 30*time.Second
	}
	if c.MaxUnsavedAge > 0 && c.MaxUnsavedAge < c.FlushEvery {
		return c, fmt.Errorf("%w: Config.MaxUnsavedAge is %v, less than FlushEvery, %v: no document could be loaded",
			ErrConfig, c.MaxUnsavedAge, c.FlushEvery)
	}
	if err := errors.Join(checkFormer("FormerKinds", c.FormerKinds), checkFormer("FormerNodes", c.FormerNodes)); err != nil {
		return c, err
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Metrics == nil {
		c.Metrics = NoMetrics{}
	}
	return c, nil
}
