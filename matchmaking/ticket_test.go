// SPDX-License-Identifier: MIT

package matchmaking

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

func TestTicketWithEmbeddedTimeStaysWhole(t *testing.T) {
	type datedTicket struct {
		time.Time
		Rating int
	}
	sent := datedTicket{time.Unix(1e9, 0).UTC(), 1500}
	data, err := encodeTicket(sent)
	require.NoError(t, err)
	require.Equal(t, sent, decodeTicket[datedTicket](new(troupe.Actor), troupe.Ref{}, data))
}
