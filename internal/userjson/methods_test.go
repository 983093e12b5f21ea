// SPDX-License-Identifier: MIT

package userjson_test

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"net/netip"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/troupe-go/troupe/internal/userjson"
)

// These types have the methods that encoding/json calls since Go 1.27.
type (
	Price struct{ Cents int }
	Code  struct{ n int }
	sale  struct {
		Price
		Buyer string
	}
	coupon struct {
		Code
		Uses int
	}
	bid struct {
		json.Number
		Buyer string
	}
	quote struct {
		time.Time
		json.Number
	}
	// These declare older methods, and inherit newer ones.
	receipt struct {
		Price
		Buyer string
	}
	endpoint struct {
		netip.Addr
		Port uint16
	}
	// moment declares newer methods, and inherits older ones.
	moment struct {
		time.Time
		N int
	}
	// Grade has exported fields, unlike Code.
	Grade struct{ Cents int }
	// graded has its marshal method from Price, and its older unmarshal method from Grade.
	graded struct {
		Price
		Grade
		N int
	}
	// Renamed writes a member that is not the name of its field.
	Renamed struct{ V int }
	counted struct {
		Renamed
		N int
	}
	starred struct {
		HP    int `json:"hp★"`
		Quote int `json:"it's"` //nolint:staticcheck // Go 1.26 ignored this name
		Other int `json:"'a'"`
	}
)

func (p Price) MarshalJSONTo(e *jsontext.Encoder) error { return jsonv2.MarshalEncode(e, p.Cents) }

func (p *Price) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	return jsonv2.UnmarshalDecode(d, &p.Cents)
}

func (c Code) AppendText(b []byte) ([]byte, error) { return strconv.AppendInt(b, int64(c.n), 10), nil }

func (c *Code) UnmarshalText(b []byte) (err error) {
	c.n, err = strconv.Atoi(string(b))
	return err
}

func (g Grade) AppendText(b []byte) ([]byte, error) { return fmt.Append(b, g.Cents), nil }

func (g *Grade) UnmarshalText(b []byte) error { return json.Unmarshal(b, &g.Cents) }

func (r Renamed) MarshalJSONTo(e *jsontext.Encoder) error {
	return jsonv2.MarshalEncode(e, struct{ N int }{r.V})
}

func (r *Renamed) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	return jsonv2.UnmarshalDecode(d, &struct{ N *int }{&r.V})
}

func (r receipt) MarshalJSON() ([]byte, error) { return json.Marshal([]any{r.Cents, r.Buyer}) }

func (r *receipt) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, &[]any{&r.Cents, &r.Buyer}) }

func (e endpoint) MarshalText() ([]byte, error) {
	return fmt.Appendf(nil, "%v:%d", e.Addr, e.Port), nil
}

func (e *endpoint) UnmarshalText(b []byte) error {
	both, err := netip.ParseAddrPort(string(b))
	*e = endpoint{both.Addr(), both.Port()}
	return err
}

func (m moment) MarshalJSONTo(e *jsontext.Encoder) error { return jsonv2.MarshalEncode(e, m.N) }

func (m *moment) UnmarshalJSONFrom(d *jsontext.Decoder) error { return jsonv2.UnmarshalDecode(d, &m.N) }

func TestFormsOfEarlierReleases(t *testing.T) {
	for _, c := range []struct {
		want any
		json string
	}{
		{sale{Price{499}, ""}, `499`},
		{sale{Price{499}, "Ann"}, `{"Cents":499,"Buyer":"Ann"}`},
		{bid{"1.5", ""}, `{"Number":1.5,"Buyer":""}`},
		{struct{ json.Number }{"1.5"}, `{"Number":1.5}`},
		{receipt{Price{499}, ""}, `499`},
		{moment{day, 1}, `{"Time":"@","N":1}`},
		{moment{day, 0}, `"@"`},
		{graded{Grade: Grade{6}}, `"6"`},
		{struct {
			Price
			defaults
		}{Price{499}, defaults{1}}, `{"Cents":499,"Level":1}`},
		{[]starred{{1, 2, 3}}, `[{"HP":1,"Quote":2,"Other":3}]`},
		{struct {
			time.Time
			HP int `json:"（hp）"`
		}{day, 1}, `{"Time":"@","HP":1}`},
	} {
		got := reflect.New(reflect.TypeOf(c.want))
		data := strings.ReplaceAll(c.json, "@", day.Format(time.RFC3339))
		assert.NoError(t, userjson.Unmarshal([]byte(data), got.Interface()), c.json)
		assert.Equal(t, c.want, got.Elem().Interface())
	}
	assert.Error(t, userjson.Unmarshal([]byte(`{"Price":"free","Buyer":"Ann"}`), new(sale)))
}

func TestRenamedTagsHaveTheFormOfEncodingJSON(t *testing.T) {
	want, err := json.Marshal(starred{1, 2, 3})
	assert.NoError(t, err)
	got, err := userjson.Marshal(starred{1, 2, 3})
	assert.NoError(t, err)
	assert.Equal(t, string(want), string(got))
}
