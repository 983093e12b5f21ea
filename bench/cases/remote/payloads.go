// SPDX-License-Identifier: MIT

package remote

// Payload is the content of a stream's messages in addition to their number. A receiver counts the number
// only if the payload has arrived intact.
type Payload int

// The payloads.
const (
	OnlyNumber Payload = iota
	WithState
	WithBlob
)

// State is a player as a room sees it. Protobuf encodes it in about 300 bytes.
type State struct {
	Value     int64
	ID        int64
	Name      string
	Guild     string
	Level     int32
	Gold      int64
	X, Y, Z   float32
	Online    bool
	Items     []Item
	Cooldowns []int64
}

// Item is a part of State.
type Item struct {
	ID    int64
	Kind  int32
	Count int32
	Name  string
}

// NewState returns the payload WithState. Senders copy it, set Value, and share the slices.
func NewState() State {
	s := State{
		ID: 7_301_554_982_113_280, Name: "Aurelia the Unbroken", Guild: "Wardens of the North", Level: 57,
		Gold: 1_250_400, X: 1032.5, Y: -88.25, Z: 12, Online: true, Cooldowns: []int64{1500, 0, 32_000, 250, 0, 900_000},
	}
	for i, name := range []string{"iron sword", "oak shield", "health potion", "mana potion", "silver ring", "town scroll", "wolf pelt"} {
		s.Items = append(s.Items, Item{ID: 7_301_554_982_200_000 + int64(i), Kind: int32(1000 + i), Count: int32(1 + 3*i), Name: name})
	}
	return s
}

// Checked returns Value if s is intact, and 0 otherwise.
func (s *State) Checked() int64 { return CheckedState(s.Value, s.Gold, s.Items[6].Name) }

// CheckedState returns value if the other arguments are those of NewState, and 0 otherwise.
func CheckedState(value, gold int64, lastItem string) int64 {
	if gold != 1_250_400 || lastItem != "wolf pelt" {
		return 0
	}
	return value
}

const blobBytes = 64 << 10

// NewBlob returns the payload WithBlob. All messages share it.
func NewBlob() []byte {
	b := make([]byte, blobBytes)
	for i := range b {
		b[i] = byte(i % 251)
	}
	return b
}

// CheckedBlob returns value if b has the length, the middle and the end of NewBlob's result, and 0 otherwise.
func CheckedBlob(value int64, b []byte) int64 {
	const middle, end = blobBytes / 2, blobBytes - 1
	if len(b) != blobBytes || b[middle] != middle%251 || b[end] != end%251 {
		return 0
	}
	return value
}

// Event is a published message.
type Event struct {
	Value int64
	Asked int64 // the first of the publisher's subscribers that acknowledges the event
	Text  string
}

// Line is the text of an event.
const Line = "Aurelia: the raid begins at the north gate in five minutes"

// Checked returns Value if e is intact, and 0 otherwise.
func (e Event) Checked() int64 {
	if len(e.Text) != len(Line) {
		return 0
	}
	return e.Value
}
