// SPDX-License-Identifier: MIT

package room

import (
	"encoding/json"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// releasedMessage is the one struct with which nodes of c1eded0f read and write all requests and replies.
type releasedMessage struct {
	Op                                   operation
	From                                 troupe.Ref
	Pass, Attempt, Version               int64
	Seat                                 Seat
	Seated, Flush, Interrupted, Matched  bool
	Remember, Present, Playing           bool
	Polls, Pending, Paused, NotOpened    bool
	Viewer                               gate.Viewer
	Node, Mode, Party, Name, Queue, Code string
	Entries                              []entry
	Refusal                              *troupe.UserError
	Outcome                              *outcome
	Member                               int32
	MaxParty, MaxPlayers                 int
	Members                              []PartyMember
	Players                              []troupe.Ref
	Access                               Access
	Settings                             json.RawMessage
	Wanted                               roomRequest
	Listing                              *storedListing
	Rooms                                []Listing
}

var releasedRequests = map[operation][]message{
	"wake": {wakeRequest{}}, "open": {openRequest{}}, "beat": {roomBeat{}, partyBeat{}}, "watch": {watchRequest{}}, "hide": {hideRequest{}},
	"check": {checkRequest{}, checkPartyRequest{}}, "leave": {leaveRequest{}, leavePartyRequest{}}, "erase": {eraseRequest{}},
	"hold": {holdRequest{}}, "release": {releaseRequest{}}, "sit": {sitRequest{}}, "size": {sizeRequest{}},
	"pick": {pickRequest{}}, "list": {listRequest{}}, "report": {listingReport{}},
	"create": {createPartyRequest{}}, "join": {joinPartyRequest{}}, "remove": {removeMemberRequest{}}, "play": {playRequest{}},
	"search": {searchRequest{}, searchNotice{}}, "cancel": {cancelRequest{}},
	"reserve": {reserveRequest{}}, "seated": {seatedNotice{}}, "unknown": {unknownNotice{}}, "route": {routeRequest{}},
	"reach": {reachRequest{}}, "pause": {pauseNotice{}}, "result": {resultRequest{}}, "party": {memberList{}},
}

var releasedReplies = []any{
	openReply{},
	watchReply{},
	seatReply{},
	leaveReply{},
	holdReply{},
	sizeReply{},
	pickReply{},
	listReply{},
	playersReply{},
	reserveReply{},
	routeReply{},
	reachReply{},
}

// addedFields are those that a node of c1eded0f ignores.
var addedFields = []string{"Settles", "Held", "Settlements"}

func TestMessagesKeepTheirReleasedJSON(t *testing.T) {
	all := slices.Clone(releasedReplies)
	for op, requests := range releasedRequests {
		for _, request := range requests {
			all = append(all, request)
			data, err := encodeMessage(request)
			require.NoError(t, err)
			var read releasedMessage
			require.NoError(t, json.Unmarshal(data, &read))
			assert.Equal(t, releasedMessage{Op: op}, read)
			written, err := json.Marshal(read)
			require.NoError(t, err)
			assert.Equal(t, op, operationOf(written))
		}
	}
	for _, m := range all {
		for _, field := range reflect.VisibleFields(reflect.TypeOf(m)) {
			if field.Anonymous || slices.Contains(addedFields, field.Name) {
				continue
			}
			released, known := reflect.TypeFor[releasedMessage]().FieldByName(field.Name)
			require.True(t, known, "%T.%s", m, field.Name)
			assert.Equal(t, released.Type, field.Type, "%T.%s", m, field.Name)
			assert.Equal(t, ",omitzero", field.Tag.Get("json"), "%T.%s", m, field.Name)
		}
	}
}
