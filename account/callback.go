// SPDX-License-Identifier: MIT

// Calls of the game's functions in Config.

package account

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"runtime/debug"
	"strings"
	"time"

	"github.com/troupe-go/troupe/server"
)

// lateReturn is how long a function may take to notice the end of its context.
const lateReturn = time.Second

// callGame runs a function of Config, and turns its panic into an error. It stops waiting for a function
// that ignores its context, as smtp.SendMail does, so that the work for other accounts continues. The
// goroutine then ends with that function. The request has no place in the login queue meanwhile.
func callGame[T any](ctx context.Context, a *Accounts, name string, f func(ctx context.Context) (T, error)) (value T, err error) {
	yieldTurn(ctx, func() { value, err = awaitGame(withTurn(ctx, nil), a, name, f) })
	return value, err
}

func awaitGame[T any](ctx context.Context, a *Accounts, name string, f func(ctx context.Context) (T, error)) (zero T, _ error) {
	var value T
	err, done := errors.New("panic"), make(chan struct{})
	go func() {
		defer close(done)
		defer func() {
			if recover() != nil && a.mayLog("panic "+name) { // the value is not logged, because it may have a secret
				a.log.Error("account: panic in a function of the game", "function", name, "stack", string(debug.Stack()))
			}
		}()
		value, err = f(server.NewContext(ctx, a.server))
	}()
	select {
	case <-done:
	case <-ctx.Done():
		select {
		case <-done:
		case <-time.After(lateReturn):
			return zero, fmt.Errorf("%s has not returned at the end of its context: %w", name, ctx.Err())
		}
	}
	if err != nil {
		return zero, fmt.Errorf("%s: %w", name, err)
	}
	return value, nil
}

// withoutURL returns the text of a game's error without the URL of a failed request, which often has an API key.
func withoutURL(err error) string {
	if request, ok := errors.AsType[*url.Error](err); ok {
		return request.Op + ": " + request.Err.Error()
	}
	return err.Error()
}

// redact is withoutURL, and also removes a secret.
func redact(err error, secret string) string {
	return strings.NewReplacer(secret, "(secret)", url.QueryEscape(secret), "(secret)").Replace(withoutURL(err))
}
