// SPDX-License-Identifier: MIT

package userjson_test

import (
	"encoding/json"
	"math/big"
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/userjson"
)

type (
	stamp struct {
		time.Time
		N int `json:"n"`
	}
	optional struct {
		*time.Time
		N int
	}
	outer struct {
		stamp
		M int
	}
	host struct {
		netip.Addr
		Port int `json:",string"`
	}
	amount struct {
		big.Int
		Unit string
	}
	Start struct{ time.Time }
	End   struct{ time.Time }
	span  struct {
		Start
		End
	}
	own struct {
		time.Time
		N int
	}
	Point struct{ X int }
	place struct {
		Point
		Name string
	}
	collision struct {
		Point
		X int
	}
	defaults struct{ Level int }
	hero     struct {
		defaults
		Name string
	}
	tree struct {
		At    stamp   `json:",omitzero"`
		Below []*tree `json:",omitempty"`
	}
	faulty struct{}
	// These have marshal methods with pointer receivers. encoding/json reads the fields of label.
	rank   struct{ Level int }
	label  struct{ Level int }
	ranked struct {
		rank
		N int
	}
)

func (o own) MarshalJSON() ([]byte, error)       { return json.Marshal(o.N) }
func (o *own) UnmarshalJSON(b []byte) error      { return json.Unmarshal(b, &o.N) }
func (p Point) MarshalJSON() ([]byte, error)     { return json.Marshal(struct{ X int }(p)) }
func (p *Point) UnmarshalJSON(b []byte) error    { return json.Unmarshal(b, (*struct{ X int })(p)) }
func (d *defaults) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, (*struct{ Level int })(d)) }
func (r *rank) MarshalJSON() ([]byte, error)     { return json.Marshal(r.Level) }
func (r *rank) UnmarshalJSON(b []byte) error     { return json.Unmarshal(b, &r.Level) }
func (*label) MarshalText() ([]byte, error)      { return []byte("label"), nil }
func (faulty) MarshalText() ([]byte, error)      { panic("faulty") }
func (*faulty) UnmarshalText([]byte) error       { panic("faulty") }

var day = time.Date(2026, 1, 31, 0, 0, 0, 0, time.UTC)

// In the JSON, @ stands for day.
var forms = []struct {
	value any
	json  string
}{
	{stamp{day, 1}, `{"Time":"@","n":1}`},
	{&stamp{day, 1}, `{"Time":"@","n":1}`},
	{stamp{day, 0}, `"@"`},
	{Start{day}, `"@"`},
	{struct{ *time.Time }{&day}, `"@"`},
	{own{N: 1}, `1`},
	{optional{&day, 0}, `"@"`},
	{optional{&day, 1}, `{"Time":"@","N":1}`},
	{optional{nil, 1}, `{"Time":null,"N":1}`},
	{optional{}, `null`},
	{struct{ stamp }{stamp{day, 1}}, `{"Time":"@","n":1}`},
	{outer{stamp{day, 1}, 2}, `{"Time":"@","n":1,"M":2}`},
	{outer{stamp{day, 0}, 2}, `{"stamp":"@","M":2}`},
	{host{netip.IPv6Loopback(), 1}, `{"Addr":"::1","Port":"1"}`},
	{amount{*big.NewInt(7), "g"}, `{"Int":7,"Unit":"g"}`},
	{&amount{*big.NewInt(7), "g"}, `{"Int":7,"Unit":"g"}`},
	{span{Start{day}, End{day}}, `{"Start":"@","End":"@"}`},
	{place{Point{1}, "a"}, `{"X":1,"Name":"a"}`},
	{collision{Point{1}, 0}, `{"X":1}`},
	{collision{Point{1}, 2}, `{"Point":{"X":1},"X":2}`},
	{sale{Price{499}, "Ann"}, `{"Price":499,"Buyer":"Ann"}`},
	{sale{Price{499}, ""}, `499`},
	{struct{ *Price }{&Price{499}}, `499`},
	{coupon{Code{7}, 2}, `{"Code":"7","Uses":2}`},
	{map[coupon]int{{Code{7}, 0}: 1, {Code{7}, 2}: 2}, `{"7":1,"{\"Code\":\"7\",\"Uses\":2}":2}`},
	{bid{"1.5", "Ann"}, `{"Number":1.5,"Buyer":"Ann"}`},
	{quote{day, ""}, `"@"`},
	{quote{day, "1"}, `{"Time":"@","Number":1}`},
	{receipt{Price{499}, "Ann"}, `[499,"Ann"]`},
	{struct{ receipt }{receipt{Price{499}, "Ann"}}, `[499,"Ann"]`},
	{map[endpoint]*endpoint{{netip.IPv4Unspecified(), 1}: {netip.IPv4Unspecified(), 2}}, `{"0.0.0.0:1":"0.0.0.0:2"}`},
	{moment{N: 1}, `1`},
	{graded{Price{5}, Grade{6}, 7}, `{"Price":5,"Cents":6,"N":7}`},
	{graded{Price: Price{5}}, `5`},
	{map[graded]int{{Price: Price{5}}: 1}, `{"{\"Price\":5}":1}`},
	{struct {
		Price
		defaults
	}{Price{5}, defaults{1}}, `{"Price":5,"Level":1}`},
	{counted{Renamed{5}, 0}, `{"Renamed":{"N":5}}`},
	{counted{Renamed{5}, 1}, `{"Renamed":{"N":5},"N":1}`},
	{*big.NewInt(5), `5`},
	{struct{ B big.Int }{*big.NewInt(5)}, `{"B":5}`},
	{struct{ big.Int }{*big.NewInt(5)}, `5`},
	{&map[string][1]big.Int{"a": {*big.NewInt(5)}}, `{"a":[5]}`},
	{amount{*big.NewInt(7), ""}, `{"Int":7,"Unit":""}`},
	{ranked{rank{5}, 1}, `{"rank":5,"N":1}`},
	{struct{ L label }{label{5}}, `{"L":{"Level":5}}`},
	{starred{1, 2, 3}, `{"hp★":1,"it":2,"Other":3}`},
	{hero{defaults{1}, "a"}, `{"Level":1,"Name":"a"}`},
	{map[int][1]stamp{5: {{day, 1}}}, `{"5":[{"Time":"@","n":1}]}`},
	{map[stamp]int{{day, 0}: 1, {day, 1}: 2}, `{"@":1,"{\"Time\":\"@\",\"n\":1}":2}`},
	{tree{Below: []*tree{nil, {At: stamp{N: 1}}}}, `{"Below":[null,{"At":{"Time":"0001-01-01T00:00:00Z","n":1}}]}`},
}

func TestForms(t *testing.T) {
	for _, c := range forms {
		data, err := userjson.Marshal(c.value)
		require.NoError(t, err)
		assert.Equal(t, strings.ReplaceAll(c.json, "@", day.Format(time.RFC3339)), string(data))
		for _, unmarshal := range []func([]byte, any) error{userjson.Unmarshal, userjson.UnmarshalStrictly} {
			got := reflect.New(reflect.TypeOf(c.value))
			assert.NoError(t, unmarshal(data, got.Interface()), "%T", c.value)
			assert.Equal(t, c.value, got.Elem().Interface())
		}
		event, _, err := userjson.MarshalSeparately(c.value)
		require.NoError(t, err)
		assert.Equal(t, string(data), string(event))
		inInterface, err := userjson.Marshal(map[string]any{"a": c.value})
		require.NoError(t, err)
		assert.Equal(t, `{"a":`+string(data)+`}`, string(inInterface))
	}
}

func TestUnknownMembers(t *testing.T) {
	data := []byte(`{"time":"2026-01-31T00:00:00Z","added":1}`)
	var got stamp
	require.NoError(t, userjson.Unmarshal(data, &got))
	assert.Equal(t, stamp{day, 0}, got)
	assert.Error(t, userjson.UnmarshalStrictly(data, new(stamp)))
}

func TestFailures(t *testing.T) {
	_, err := userjson.Marshal(faulty{})
	assert.EqualError(t, err, "panic: faulty")
	assert.EqualError(t, userjson.Unmarshal([]byte(`[""]`), new([]faulty)), "panic: faulty")
	assert.EqualError(t, userjson.UnmarshalKey("", new(faulty)), "panic: faulty")
	assert.Error(t, userjson.Unmarshal([]byte(`{"Time":"soon","n":1}`), new(stamp)))
	cycle := new(tree)
	cycle.Below = []*tree{cycle}
	_, err = userjson.Marshal(cycle)
	assert.ErrorContains(t, err, "cyclic")
}

func FuzzUnmarshal(f *testing.F) {
	for _, c := range forms {
		f.Add(strings.ReplaceAll(c.json, "@", day.Format(time.RFC3339)))
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, c := range forms {
			err := userjson.Unmarshal([]byte(text), reflect.New(reflect.TypeOf(c.value)).Interface())
			if err != nil && strings.HasPrefix(err.Error(), "panic") {
				t.Errorf("%T: %v", c.value, err)
			}
		}
	})
}
