// SPDX-License-Identifier: MIT

package gate

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
)

// TestClientErrors: a client is told what the game says, whichever actor says it, and codes of
// troupe only when they are about its own request.
func TestClientErrors(t *testing.T) {
	room := func(err error) error { return &troupe.CallError{To: troupe.ID("room", 7), Method: "Answer", Err: err} }
	late := &troupe.UserError{Code: 3, Text: "too late"}
	told := &StatusError{Code: uint32(troupe.CodeUser), User: 3, Text: "too late"}
	// As the error of a handler on another node arrives.
	sent := func(err error) error { return troupe.DecodeError(troupe.EncodeError(err)) }
	for name, row := range map[string]struct {
		err  error
		want *StatusError
	}{
		"the game's":                 {late, told},
		"of another actor":           {room(late), told},
		"of a third":                 {room(room(late)), told},
		"with words around it":       {fmt.Errorf("no points: %w", room(late)), &StatusError{Code: 1, User: 3, Text: "no points: too late"}},
		"an actor with an odd name":  {&troupe.CallError{To: troupe.Name("guild", "Knights of: Ni. No"), Method: "Join", Err: late}, told},
		"another actor has panicked": {room(troupe.ErrPanic), errInternal},
		"no code":                    {errors.New("db-1.internal"), errInternal},
		"no code in another actor":   {room(errors.New("db-1.internal")), errInternal},
	} {
		t.Run(name, func(t *testing.T) {
			for where, cause := range map[string]error{"this node": row.err, "another": sent(row.err)} {
				err := clientError(&troupe.CallError{To: player7, Method: "Answer", Sent: true, Err: cause})
				require.Equal(t, row.want, new(Gate).statusOf(err), where)
			}
		})
	}
}

// TestClusterInnerErrors is the same with actors on one and on several nodes.
func TestClusterInnerErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startCluster(t)
		for _, node := range []string{"n0", "n1", "n2"} {
			c, _ := w.client(w.playerOn(node), "n0")
			_, err := c.Call(t.Context(), 7, nil)
			var status *client.StatusError
			require.ErrorAs(t, err, &status)
			require.Equal(t, client.StatusError{Code: 1, User: 7, Text: "not enough gold"}, *status)
		}
	})
}
