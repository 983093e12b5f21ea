// SPDX-License-Identifier: MIT

package game

import "encoding/json"

// The events that are pushed to clients. They are rare, so they use JSON. Package live synchronizes the state
// of players and creatures.
const (
	EventZone   int32 = 3 // ZoneEvent: the player has entered a zone
	EventChat   int32 = 4 // ChatEvent
	EventMail   int32 = 5 // MailEvent
	EventPlace  int32 = 6 // PlaceEvent: the server has corrected the player's position
	EventNotice int32 = 7 // NoticeEvent
)

// EventHit is emitted for a Creature that was hit. Its data is the attacker's handle and the damage, each in
// 4 bytes, big-endian.
const EventHit int32 = 1

// ZoneEvent describes the zone that a player has entered. IDs are strings, because they exceed the precision
// of JavaScript's numbers.
type ZoneEvent struct {
	Zone       int64    `json:"zone"`
	Name       string   `json:"name"`
	Look       uint8    `json:"look"`
	Node       string   `json:"node"`
	Player     int64    `json:"player,string"`
	X          float32  `json:"x"`
	Y          float32  `json:"y"`
	TownX      float32  `json:"townX"`
	TownY      float32  `json:"townY"`
	Neighbours [4]int64 `json:"neighbours"`
	Tick       int      `json:"tickMillis"`
}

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

// PlaceEvent sets a player's position.
type PlaceEvent struct {
	X   float32 `json:"x"`
	Y   float32 `json:"y"`
	Why string  `json:"why,omitempty"`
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
