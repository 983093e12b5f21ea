// SPDX-License-Identifier: MIT

package show

import (
	"encoding/json"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

type inner struct {
	Name   string
	Secret string `troupe:",secret"`
}

// loud would tell its secret by its own form.
type loud struct {
	Token string `troupe:"3,secret"`
}

func (l loud) MarshalText() ([]byte, error) { return []byte(l.Token), nil }

type sheet struct {
	Gold   int64
	Big    int64
	Share  float64
	At     time.Time
	For    time.Duration
	Bag    map[int32]inner
	List   []inner
	One    *inner
	None   *inner
	Loud   loud
	Raw    []byte
	Bytes  []byte
	Any    any
	hidden string
	Self   *sheet
}

func TestNoSecrets(t *testing.T) {
	const secret = "marked text"
	in := inner{"a<b", secret}
	s := sheet{
		Gold: 5, Big: math.MaxInt64, Share: math.NaN(), At: time.Unix(0, 0), For: time.Minute,
		Bag: map[int32]inner{10: in, 9: in}, List: []inner{in}, One: &in, Loud: loud{secret}, Raw: []byte("text"), Bytes: []byte{0, 1},
		Any: in, hidden: secret,
	}
	s.Self = &s
	b := JSON(&s, 4<<10)
	require.True(t, json.Valid(b), "%s", b)
	require.NotContains(t, string(b), secret)
	var got map[string]any
	require.NoError(t, json.Unmarshal(b, &got))
	require.Equal(t, "9223372036854775807", got["Big"])
	require.Equal(t, "1m0s", got["For"])
	require.Equal(t, "NaN", got["Share"])
	require.Equal(t, "text", got["Raw"])
	require.Equal(t, "2 bytes", got["Bytes"])
	require.Nil(t, got["None"])
	require.Less(t, strings.Index(string(b), `"9":`), strings.Index(string(b), `"10":`), "keys in the order of numbers")
}

// TestRoom: however large a value is, what comes out is small, valid, and says that it was cut.
func TestRoom(t *testing.T) {
	long := make([]string, 10_000)
	for i := range long {
		long[i] = strings.Repeat("ä", 2000)
	}
	many := make(map[string]int)
	for _, a := range "abcdefghij" {
		for _, b := range "abcdefghij" {
			many[string(a)+string(b)] = 1
		}
	}
	for _, v := range []any{long, many, &struct{ A, B, C []string }{long, long, long}} {
		b := JSON(v, 300)
		require.True(t, json.Valid(b), "%s", b)
		require.Less(t, len(b), 5000)
		require.Contains(t, string(b), "more")
	}
}

func TestLargeCollectionsLeaveRoomForOtherFields(t *testing.T) {
	var v struct {
		Bag   map[uint32]int
		Log   []string
		Small []int
		Gold  int
	}
	v.Bag, v.Log, v.Small, v.Gold = make(map[uint32]int), make([]string, 9000), []int{1, 2, 3}, 7
	for i := range uint32(2000) {
		v.Bag[i] = 1
	}
	b := JSON(&v, 4<<10)
	require.True(t, json.Valid(b), "%s", b)
	require.Less(t, len(b), 4<<10)
	require.Greater(t, len(b), 2<<10, "the room is used")
	require.Contains(t, string(b), `"8":1,"9":1,"10":1`)
	require.Contains(t, string(b), ` more"],"Small":[1,2,3],"Gold":7}`)
}

func TestCostFollowsWhatIsShown(t *testing.T) {
	cost := func(n int) float64 {
		m := make(map[string]int, n)
		for i := range n {
			m[strconv.Itoa(1e6+i)] = 1
		}
		return testing.AllocsPerRun(1, func() { JSON(m, 1<<10) })
	}
	require.Less(t, cost(100_000), 2*cost(1000))
}
