// SPDX-License-Identifier: MIT

package matchmaking

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
)

func TestTicketWithEmbeddedTimeStaysWhole(t *testing.T) {
	type datedTicket struct {
		time.Time
		Rating int
	}
	sent := datedTicket{time.Unix(1e9, 0).UTC(), 1500}
	data, err := encodeTicket(sent, new(datedTicket))
	require.NoError(t, err)
	require.Equal(t, &sent, decodeTicket(new(troupe.Actor), troupe.Ref{}, data, new(datedTicket)))
}

// The binary form of a message does not count toward the limit.
func TestTicketThatIsAMessage(t *testing.T) {
	sort := &openpb.Item_Potion{Potion: strings.Repeat("a", 1000)}
	data, err := encodeTicket(&openpb.Item{Sort: sort}, new(*openpb.Item))
	require.NoError(t, err)
	var decoded *openpb.Item
	decodeTicket(new(troupe.Actor), troupe.Ref{}, data, &decoded)
	require.Equal(t, sort, decoded.Sort)
	sort.Potion += "longer"
	_, err = encodeTicket(&openpb.Item{Sort: sort}, new(*openpb.Item))
	require.ErrorIs(t, err, troupe.ErrTooLarge)
}
