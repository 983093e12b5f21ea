// SPDX-License-Identifier: MIT

package leaderboard

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/sleep"
)

// The pause between requests that return errLoading grows from firstPoll to lastPoll.
const firstPoll, lastPoll = 500 * time.Microsecond, 20 * time.Millisecond

func (b Board) ref() troupe.Ref { return troupe.Name(kindName, string(b)) }

func (b Board) handle(from troupe.Caller) troupe.Handle {
	return troupe.HandleNamed(from, kindName, string(b))
}

// call is callKnown for any name.
func call[A, R any](ctx context.Context, from troupe.Caller, b Board, m *troupe.Method[A, R], args A) (reply R, err error) {
	v, err := serviceOf(from)
	if err != nil {
		return reply, err
	}
	if private.Of(v.db).(private.Documents).OnFailedShard(b.ref()) { // the call would hold the caller's turn until its timeout
		return reply, fmt.Errorf("leaderboard: the board %.80q is on a shard of the database that does not respond; try again later", b)
	}
	if err := v.checkExists(ctx, b); err != nil {
		return reply, err
	}
	return callKnown(ctx, from, b, m, args)
}

// callKnown calls a board, and waits while the board loads or deletes.
func callKnown[A, R any](ctx context.Context, from troupe.Caller, b Board, m *troupe.Method[A, R], args A) (reply R, err error) {
	for start, pause := time.Now(), firstPoll; ; pause = min(pause*3/2, lastPoll) {
		reply, err = troupe.Invoke(ctx, b.handle(from), m, args)
		switch {
		case err == nil:
			return reply, nil
		case !errors.Is(err, errLoading) || time.Since(start) > loadTimeout:
			return reply, err
		case !sleep.Unless(ctx.Done(), pause):
			return reply, fmt.Errorf("%w: %w", err, ctx.Err())
		}
	}
}

// checkExists accepts the boards of the Config, and stored boards that an earlier Config had.
func (v *service) checkExists(ctx context.Context, b Board) error {
	name, key, inFamily := strings.Cut(string(b), familyMark)
	if inFamily {
		if err := checkKey(key); err != nil {
			return err
		}
	}
	if v.rulesOf(b) != nil {
		return nil
	}
	if !boardName.MatchString(name) {
		return unknownBoard(b)
	}
	stored, err := v.db.Read(ctx, b.ref(), new(head))
	if err != nil || stored {
		return err
	}
	return unknownBoard(b)
}

func checkKey(key string) error {
	if key == "" || strings.ContainsFunc(key, unicode.IsControl) {
		return fmt.Errorf("%w: the board's key %.80q is empty or has a control character", ErrInvalid, key)
	}
	return checkText("the board's key", key, maxKeyBytes)
}

func unknownBoard(b Board) error {
	list := "Config.Boards"
	if strings.Contains(string(b), familyMark) {
		list = "a family of Config.Families"
	}
	return fmt.Errorf("%w: the board %.80q is not in %s", ErrNotFound, b, list)
}
