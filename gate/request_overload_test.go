// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// overloads are errors that load causes, with words of their texts for clients.
var overloads = map[error]string{
	troupe.ErrMailboxFull:        "overloaded: mailbox full",
	troupe.ErrBackpressure:       "overloaded: send queue full",
	troupe.ErrBusy:               "overloaded: admission queue full",
	troupe.ErrOutboxFull:         "overloaded: outbox full",
	troupe.ErrSequenceExhausted:  "overloaded: too many new IDs",
	troupe.ErrTimeout:            "overloaded: timed out",
	context.DeadlineExceeded:     "overloaded: timed out",
	ErrSlow:                      "overloaded: push buffer full",
	orm.ErrBacklog:               "overloaded: database too slow",
	orm.ErrUnsaved:               "overloaded: database too slow",
	orm.ErrLocked:                "overloaded: document locked",
	troupe.ErrUnreachable:        "unavailable: node unreachable",
	troupe.ErrNoQuorum:           "unavailable: no quorum",
	troupe.ErrWorkerLeaseExpired: "unavailable: lease lost",
}

// A handler that returns an overload has run, so its client must not be told to try again.
func TestOverloadInAHandlerIsAnUnknownOutcome(t *testing.T) {
	for overload, words := range overloads {
		nested := &troupe.CallError{To: troupe.ID("guild", 7), Method: "Join", Err: overload}
		for _, returned := range []error{overload, fmt.Errorf("db-1.internal: %w", overload), nested, errors.Join(nested, nested)} {
			for _, cause := range []error{returned, troupe.DecodeError(troupe.EncodeError(returned))} {
				status := new(Gate).statusOf(clientError(&troupe.CallError{To: player7, Method: "Join", Sent: true, Err: cause}))
				require.Equal(t, "server "+words+"; outcome unknown", status.Text, cause)
				require.NotContains(t, []uint32{CodeInternal, CodeBusy, CodeNotDone, 8, 22, 33}, status.Code, cause)
			}
			require.Equal(t, &StatusError{Code: CodeUnknown, Text: "server " + words + "; outcome unknown"}, handlerStatus(returned), "attached")
		}
	}
}

func TestRequestThatAnOverloadRefusesCanBeRepeated(t *testing.T) {
	for refusal, want := range map[error]*StatusError{
		troupe.ErrMailboxFull:  {Code: 8, Text: "server overloaded: mailbox full; not done, try again"},
		troupe.ErrBackpressure: {Code: 22, Text: "server overloaded: send queue full; not done, try again"},
		troupe.ErrBusy:         errBusy,
		fmt.Errorf("%w: %w", troupe.ErrActivation, orm.ErrBacklog): {Code: 10, Text: "server overloaded: database too slow; not done, try again"},
	} {
		require.Equal(t, want, new(Gate).statusOf(clientError(&troupe.CallError{To: player7, Method: "Join", Err: refusal})))
	}
}

func TestOverloadInAHookDeniesNothing(t *testing.T) {
	for overload, words := range overloads {
		err := &troupe.CallError{To: troupe.ID("guild", 7), Method: "IsMember", Sent: true, Err: overload}
		want := &StatusError{Code: CodeBusy, Text: "server " + words + "; busy, try again"}
		require.Equal(t, want, new(Gate).statusOf(denied(err)))

		login, configErr := LoginHandler(LoginConfig{
			Keys: testKeys, Logger: quietLog(), Gates: func(context.Context) ([]Info, error) { return nil, nil },
			Authenticate: func(context.Context, *http.Request) (Identity, error) { return Identity{}, err },
		})
		require.NoError(t, configErr)
		response := httptest.NewRecorder()
		login.ServeHTTP(response, httptest.NewRequest(http.MethodPost, "/login", nil))
		require.Equal(t, http.StatusServiceUnavailable, response.Code)
		require.Contains(t, response.Body.String(), "try again")
		require.NotContains(t, response.Body.String(), "guild")
	}
}
