// SPDX-License-Identifier: MIT

package game

import "encoding/json"

// The events that are pushed to clients. They are rare, so they use JSON. Package live synchronizes the state
// of players and creatures.
const (
	EventChat   int32 = 4 // ChatEvent
	EventMail   int32 = 5 // MailEvent
	EventNotice int32 = 7 // NoticeEvent
)

// EventHit is emitted for a Creature that was hit. Its data is the attacker's Serial and the damage, each in
// 4 bytes, big-endian.
const EventHit int32 = 1

// ChatEvent is a line of chat.
type ChatEvent struct {
	Channel string `json:"channel"`
	From    string `json:"from"`
	Text    string `json:"text"`
	At      int64  `json:"at"` // milliseconds since 1970
}

// MailEvent announces a new letter.
type MailEvent struct {
	From    string `json:"from"`
	Subject string `json:"subject"`
}

// NoticeEvent is a line for the log on the screen.
type NoticeEvent struct {
	Text string `json:"text"`
}

// encodeEvent returns the JSON of one of the events above. Their encoding cannot fail.
func encodeEvent(e any) []byte {
	data, err := json.Marshal(e)
	if err != nil {
		return []byte("{}")
	}
	return data
}
