// SPDX-License-Identifier: MIT

package game

import "encoding/json"

// The events that are pushed to clients, as JSON: they are rare. What players see of
// themselves and of each other is shown by package live.
const (
	EventZone   int32 = 3 // ZoneEvent: you are in this zone now
	EventChat   int32 = 4 // ChatEvent
	EventMail   int32 = 5 // MailEvent
	EventPlace  int32 = 6 // PlaceEvent: you are put here, whatever you thought
	EventNotice int32 = 7 // NoticeEvent
)

// EventHit is what a Creature is shown to suffer: the handle of who struck it, and how many
// hit points it cost, each in 4 bytes, big endian.
const EventHit int32 = 1

// ZoneEvent tells a player where it is. Ids are text: they exceed what
// JavaScript's numbers hold.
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

// MailEvent says that there is a new letter.
type MailEvent struct {
	From    string `json:"from"`
	Subject string `json:"subject"`
}

// PlaceEvent puts a player somewhere.
type PlaceEvent struct {
	X   float32 `json:"x"`
	Y   float32 `json:"y"`
	Why string  `json:"why,omitempty"`
}

// NoticeEvent is a line for the log on the screen.
type NoticeEvent struct {
	Text string `json:"text"`
}

// encodeEvent returns the JSON of one of the events above, which are made of
// types that always encode.
func encodeEvent(e any) []byte {
	data, err := json.Marshal(e)
	if err != nil {
		return []byte("{}")
	}
	return data
}
