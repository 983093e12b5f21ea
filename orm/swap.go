// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"time"
)

// TokenSwapper is a Store that can compare and swap the token of a row. An actor uses the swap to
// resolve a transaction whose outcome it has not learned (docs/contributing/design/transactions.md).
//
// Transactions need a store with AtomicGroups that either implements TokenSwapper, or implements
// FenceLater and does not have VolatileLoads.
type TokenSwapper interface {
	Store

	// SwapToken sets the token of a row to next if the row carries was or next. It returns the
	// token that the row carries afterward, which is zero for a missing row. The swap is atomic with
	// respect to Save. If SwapToken returns next, the swap is as durable as a Save: no crash may
	// allow a write that the swap has excluded.
	SwapToken(ctx context.Context, table *Table, key string, was, next Token) (Token, error)
}

// Swapper returns the compare-and-swap operation of a store, or false if the store does not support
// transactions. It is for tests and for wrappers of stores.
func Swapper(store Store) (TokenSwapper, bool) {
	can := store.Capabilities()
	if s, ok := store.(TokenSwapper); ok && can.AtomicGroups {
		return s, true
	}
	if later, ok := store.(FenceLater); ok && can.AtomicGroups && !can.VolatileLoads {
		return installSwapper{later}, true
	}
	return nil, false
}

// installSwapper swaps with the durable Install of a store.
type installSwapper struct{ FenceLater }

func (s installSwapper) SwapToken(ctx context.Context, t *Table, key string, was, next Token) (Token, error) {
	if was == (Token{}) {
		was = next // a swap must not create a row; see Capabilities.InstallCreates
	}
	for {
		outcomes, err := s.Install(ctx, []Install{{Table: t, Key: key, Was: was, Token: next}})
		switch {
		case err != nil:
			return Token{}, err
		case len(outcomes) != 1:
			return Token{}, fmt.Errorf("orm: store returned %d outcomes for one fence", len(outcomes))
		case outcomes[0] == Saved:
			return next, nil
		}
		row, err := s.Read(ctx, t, key)
		missing := row.Token == Token{}
		hasOtherToken := row.Token != was && row.Token != next
		if err != nil || missing || hasOtherToken {
			return row.Token, err
		}
		if err := ctx.Err(); err != nil { // the row has changed between the two requests
			return Token{}, err
		}
	}
}

// transactionLockLimit is the LockLimit of transactions across actors.
const transactionLockLimit = 2 * time.Second

type lockLimitKey struct{}

// WithLockLimit returns a context whose LockLimit is limit. It is for tests of stores.
func WithLockLimit(ctx context.Context, limit time.Duration) context.Context {
	return context.WithValue(ctx, lockLimitKey{}, limit)
}

// LockLimit returns the limit on row locks for the Store.Save that got ctx, or 0 if there is none.
// The commit of a transaction has a limit, because it locks the rows of actors on other nodes. A
// store on a server should have the server roll back if the client is silent for that long, or if a
// lock is not granted within that time.
func LockLimit(ctx context.Context) time.Duration {
	limit, _ := ctx.Value(lockLimitKey{}).(time.Duration)
	return limit
}
