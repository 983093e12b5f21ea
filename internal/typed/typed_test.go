// SPDX-License-Identifier: MIT

package typed

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

type Base struct{ Level int8 }

type order struct {
	*Base
	ItemID int32 `json:"item"`
	Place  [2]float32
	Parts  []order
	Bag    map[int32]uint8
	For    time.Duration
	At     time.Time
	Note   string `json:",string"`
	Hidden int    `json:"-"`
	Blob   []byte
}

func TestTextAccepts(t *testing.T) {
	day := time.Date(2026, 3, 4, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		want  any
		texts []string
	}{
		{100, []string{"100", " 100\r\n", "\ufeff100", "+100", "１００", "100.0", `"100"`, "100\u00a0"}},
		{int8(-5), []string{"-5", "−5", "－５"}},
		{0.5, []string{".5", "0.5", "5e-1", "０．５"}},
		{true, []string{"true", "True", "TRUE "}},
		{" a b", []string{" a b", " a b\r\n", `" a b"`}},
		{`"a" or "b"`, []string{`"a" or "b"`}},
		{new(7), []string{"7"}},
		{(*int)(nil), []string{"null"}},
		{[]byte("hi"), []string{"text:hi", "hex:6869", "base64:aGk=", "aGk=", `"aGk="`, "[104,105]"}},
		{netip.MustParseAddr("10.0.0.1"), []string{"10.0.0.1 ", `"10.0.0.1"`}},
		{90 * time.Minute, []string{"1h30m", "1h 30m", "1.5H", "90 min", `"90m"`}},
		{-36 * time.Hour, []string{"-1.5d", "-1d 12h"}},
		{day, []string{"2026-03-04", "2026/3/4", "2026.03.04", "2026年3月4日", "4 Mar 2026", "March 4, 2026", "２０２６-０３-０４"}},
		{day.Add(10 * time.Hour), []string{"2026-03-04 10:00", "2026-03-04T10:00:00", "2026-03-04 10:00 UTC", "2026-03-04 18:00 +08:00", "2026/3/4 10:00 am"}},
		{[]int{1, 2}, []string{"[1,2]", "［１，２］"}},
		{order{Base: &Base{3}, ItemID: 7, For: time.Hour, At: day}, []string{`{"level":3,"ItemID":7,"For":"1h","At":"2026-03-04"}`}},
	} {
		for _, text := range c.texts {
			got := reflect.New(reflect.TypeOf(c.want)).Elem()
			require.NoError(t, Text(got, text), text)
			if at, ok := got.Interface().(time.Time); ok {
				got = reflect.ValueOf(at.UTC())
			}
			require.Equal(t, c.want, got.Interface(), text)
		}
	}
}

func TestTextRefuses(t *testing.T) {
	for _, c := range []struct {
		zero  any
		cause string
		texts []string
	}{
		{int8(0), "from -128 to 127", []string{"300", "1.5", "1.000", "1,000", "1 2", "0x10", "", "null"}},
		{uint8(0), "from 0 to 255", []string{"-1"}},
		{float32(0), "a number", []string{"NaN", "Inf", "1e39", "1,5"}},
		{[]byte(nil), "text:hi", []string{"gift", "hex:6"}},
		{time.Second, "1h30m", []string{"5", "1 30m", "1M", "1d-1h", "999999d", "7d 5"}},
		{time.Time{}, "2026-01-31", []string{"03/04/2026", "2026-02-30", "2026-03-04 10:00 CST", "2026-03-04 25:00", "2026-03-041"}},
		{order{}, `unknown member "Hidden"`, []string{`{"Hidden":1}`}},
		{order{}, `Parts: element 2: unknown member "item_id"`, []string{`{"Parts":[{},{"item_id":1}]}`}},
		{order{}, "Place: want 2 elements", []string{`{"Place":[1,2,3]}`, `{"Place":[640.640]}`}},
		{order{}, "given twice", []string{`{"item":1,"Item":2}`, `{"Bag":{"1":1,"01":2}}`}},
		{order{}, `Parts: element 1: member "item" is given twice`, []string{`{"Parts":[{"item":1,"item":2}]}`, `{"Parts":[{"item":1,"ItemID":2}]}`}},
		{order{}, "item: null", []string{`{"item":null}`}},
		{order{}, "incomplete", []string{`{"item":1`}},
		{order{}, "invalid JSON", []string{`{"item":1} {}`, `{item:1}`}},
		{order{}, "UTF-8", []string{"{\"Note\":\"\xb5\"}"}},
	} {
		for _, text := range c.texts {
			require.ErrorContains(t, Text(reflect.New(reflect.TypeOf(c.zero)).Elem(), text), c.cause, text)
		}
	}
}

func TestErrorsHaveThePathButNoValue(t *testing.T) {
	for text, want := range map[string]string{
		`{"a":[],"4809":[{},{"item":48090000000}]}`: "entry 2: element 2: item: want int32",
		`{"4809":[{"Bag":{"1":1,"2":4809}}]}`:       "entry 1: element 1: Bag: entry 2: want uint8",
		`{"4809":[{"Bag":{"4809x":1}}]}`:            "entry 1: element 1: Bag: entry 1: key: want int32",
		`{"4809":[{"Place":[4809]}]}`:               "entry 1: element 1: Place: want 2 elements",
		`{"4809":[{"Blob":[1,4809]}]}`:              "entry 1: element 1: Blob: element 2: want uint8",
		`{"4809":[[4809]]}`:                         "entry 1: element 1: want typed.order: a JSON object",
		`{"4809":{"4809":1}}`:                       "entry 1: want []typed.order: a JSON array",
		`{"4809":[],"4809":[]}`:                     "a key is given twice",
		`{"4809":[` + strings.Repeat(`{"Parts":[`, 60) + strings.Repeat("]}", 61): "nested more than 100 levels",
		`{"4809":4809x}`: "invalid JSON at byte 13",
	} {
		_, err := typeIn[map[string][]order](text)
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), "4809")
	}
}

func TestFileDoesNotChangeSharedDefaults(t *testing.T) {
	parts, bag := []order{{ItemID: 1}}, map[int32]uint8{1: 1}
	got := order{Parts: parts, Bag: bag}
	_, err := File(reflect.ValueOf(&got).Elem(), []byte(`{"Parts":[{"item":2}],"Bag":{"2":2}}`))
	require.NoError(t, err)
	require.Equal(t, order{Parts: []order{{ItemID: 2}}, Bag: map[int32]uint8{2: 2}}, got)
	require.Equal(t, []order{{ItemID: 1}}, parts)
	require.Len(t, bag, 1)
}

// cents has only the method of json/v2.
type cents struct{ n int64 }

func (c *cents) UnmarshalJSONFrom(d *jsontext.Decoder) error { return jsonv2.UnmarshalDecode(d, &c.n) }

func TestEmbeddedUnmarshalerFrom(t *testing.T) {
	type sale struct {
		cents
		Buyer string
	}
	got, err := typeIn[[]sale](`[499,{"cents":5,"Buyer":"Ann"}]`)
	require.NoError(t, err)
	require.Equal(t, []sale{{cents{499}, ""}, {cents{5}, "Ann"}}, got)
}

func TestDistance(t *testing.T) {
	for names, want := range map[[2]string]int{{"kitten", "sitting"}: 3, {"", "ab"}: 2, {"价格", "价值"}: 1, {"a", "a"}: 0} {
		require.Equal(t, want, Distance([]rune(names[0]), []rune(names[1])), names)
	}
}

func TestJSONReadsWhatEncodingJSONWrites(t *testing.T) {
	want := order{
		Base: &Base{-3}, ItemID: 7, Place: [2]float32{0.1, 1e30}, Parts: []order{{Parts: []order{}}}, Bag: map[int32]uint8{-1: 2},
		For: time.Minute, At: time.Date(2026, 3, 4, 0, 0, 0, 5, time.UTC), Note: `<"é">`, Blob: []byte{0, 255},
	}
	data, err := json.Marshal(want)
	require.NoError(t, err)
	var got order
	require.NoError(t, JSON(reflect.ValueOf(&got).Elem(), data))
	require.Equal(t, want, got)
}

func FuzzText(f *testing.F) {
	f.Add(`{"level":3,"Place":[1,2],"Parts":[{"Bag":{"1":2}}],"For":"1d","At":"2026-03-04","Blob":"aGk="}`)
	f.Fuzz(func(t *testing.T, text string) {
		var got order
		if Text(reflect.ValueOf(&got).Elem(), text) != nil {
			require.Zero(t, got)
		}
	})
}
