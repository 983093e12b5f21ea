// SPDX-License-Identifier: MIT

package orm

import (
	"errors"
	"math"
	"math/big"
	"reflect"
	"strings"
	"testing"
	"time"
	"unsafe"
)

// TestUnsupported: mistakes in a type are reported with the field's path.
func TestUnsupported(t *testing.T) {
	type inner struct{ Bad any }
	type indexed struct {
		N int `orm:"index"`
	}
	cases := []struct {
		name string
		typ  *Type
		path string
	}{
		{"interface", Document[struct{ A []inner }]("x"), "x.A[].Bad"},
		{"func", Document[struct{ F func() }]("x"), "x.F"},
		{"chan", Document[struct{ C map[string]chan int }]("x"), "x.C[]"},
		{"unexported", Document[struct{ a int }]("x"), "x.a"},
		{"map key", Document[struct{ M map[float64]int }]("x"), "x.M"},
		{"pointer to slice", Document[struct{ P *[]int }]("x"), "x.P"},
		{"complex", Document[struct{ C complex128 }]("x"), "x.C"},
		{"not a struct", Document[int]("x"), "must be a struct"},
		{"tag", Document[struct {
			A int `orm:"indexed"`
		}]("x"), "x.A"},
		{"two names", Document[struct {
			A int
			B int `orm:"name=A"`
		}]("x"), "x.B"},
		{"index in slice", Document[struct{ L []indexed }]("x"), "x.L[].N"},
		{"index on slice", Document[struct {
			L []int `orm:"index"`
		}]("x"), "x.L"},
		{"table name", Document[struct{}]("Bad Name"), `"Bad Name"`},
		{"version", Document[struct{}]("x", Version(-1)), "version -1"},
		{"upgrade", Document[struct{}]("x", Upgrade(1, nil)), "upgrade from version 1"},
	}
	for _, c := range cases {
		if c.typ.err == nil || !strings.Contains(c.typ.err.Error(), c.path) {
			t.Errorf("%s: got %v, want an error with %q", c.name, c.typ.err, c.path)
		}
	}
}

// TestOddColumns: columns have the closest value that they can hold.
func TestOddColumns(t *testing.T) {
	type odd struct {
		Name  string    `orm:"index"`
		When  time.Time `orm:"index"`
		Ratio float64   `orm:"index"`
		Count uint64    `orm:"index"`
	}
	typ := Document[odd]("odd")
	for _, c := range []struct {
		in   odd
		want []any
	}{
		{
			odd{"李小龙"[:5], time.Unix(1<<63-1, 0), math.Inf(1), math.MaxUint64},
			[]any{"李�", int64(math.MaxInt64), math.MaxFloat64, int64(math.MaxInt64)},
		},
		{
			odd{strings.Repeat("é", 200) + "\x00", time.Unix(-1<<60, 0), math.NaN(), 7},
			[]any{strings.Repeat("é", 126) + "…", int64(math.MinInt64), -math.MaxFloat64, int64(7)},
		},
		{odd{"a\x00b", time.Unix(5, 0), -2, 0}, []any{"a�b", int64(5_000_000), float64(-2), int64(0)}},
	} {
		if got := typ.index(unsafe.Pointer(&c.in)); !reflect.DeepEqual(got, c.want) {
			t.Errorf("got %v, want %v", got, c.want)
		}
	}
}

// TestRefusedValues: what never ends is refused, with a short reason.
func TestRefusedValues(t *testing.T) {
	type link struct{ Self *link }
	cycle := link{}
	cycle.Self = &cycle
	_, err := Document[link]("link").encode(unsafe.Pointer(&cycle))
	if !errors.Is(err, ErrValue) || !strings.Contains(err.Error(), "cycle") || len(err.Error()) > 500 {
		t.Errorf("got %.600v, want ErrValue with the reason", err)
	}
}

func TestBadDataNamesItsField(t *testing.T) {
	typ := Document[heroV3]("hero")
	for data, path := range map[string]string{`{"Purse":{"Coins":"x"}}`: "Purse.Coins", `{"Unknown":1}`: "", `{`: ""} {
		_, err := typ.decode(1, []byte(data), typ.newShadow())
		var bad *FieldError
		if !errors.Is(err, ErrData) || !errors.As(err, &bad) || bad.Type != "hero" || bad.Path != path {
			t.Errorf("%s: got %v, want ErrData at %q", data, err, path)
		}
	}
}

// The versions of a document through time. Stored documents of old versions
// are recorded below and must load for ever.
type heroV1 struct{ Gold int }

type heroV2 struct {
	Coins int64
	Name  string
}

type heroV3 struct {
	Purse struct{ Coins int64 }
	Name  string
}

func heroType(options ...TypeOption) *Type {
	return Document[heroV3]("hero", append([]TypeOption{
		Version(3),
		UpgradeFrom(1, func(old heroV1) (heroV2, error) {
			return heroV2{Coins: int64(old.Gold), Name: "unnamed"}, nil
		}),
		UpgradeFrom(2, func(old heroV2) (heroV3, error) {
			next := heroV3{Name: old.Name}
			next.Purse.Coins = old.Coins
			return next, nil
		}),
	}, options...)...)
}

func TestUpgrade(t *testing.T) {
	recorded := map[int]string{
		1: `{"Gold":7}`,
		2: `{"Coins":7,"Name":"unnamed"}`,
		3: `{"Purse":{"Coins":7},"Name":"unnamed"}`,
	}
	typ := heroType()
	for version, data := range recorded {
		var h heroV3
		_, err := typ.decode(version, []byte(data), unsafe.Pointer(&h))
		if err != nil || h.Purse.Coins != 7 || h.Name != "unnamed" {
			t.Errorf("version %d: got %+v, %v", version, h, err)
		}
	}
	var h heroV3
	if _, err := typ.decode(4, []byte(`{"Future":1}`), unsafe.Pointer(&h)); !errors.Is(err, ErrNewer) {
		t.Errorf("a newer version: got %v, want ErrNewer", err)
	}
	if _, err := typ.decode(1, []byte(`{"Gold":"x"}`), unsafe.Pointer(&h)); !errors.Is(err, ErrUpgrade) {
		t.Errorf("a broken old document: got %v, want ErrUpgrade", err)
	}
	gap := Document[heroV3]("hero", Version(3), Upgrade(2, func(b []byte) ([]byte, error) { return b, nil }))
	if _, err := gap.decode(1, []byte(`{}`), unsafe.Pointer(&h)); !errors.Is(err, ErrUpgrade) {
		t.Errorf("a missing upgrade: got %v, want ErrUpgrade", err)
	}
}

// TestOpaqueTypes: whoever stores a decimal is told what to do instead.
func TestOpaqueTypes(t *testing.T) {
	type purse struct {
		Name  string
		Coins map[string]*big.Int
	}
	err := Document[purse]("purse").err
	if !errors.Is(err, ErrType) || !strings.Contains(err.Error(), "purse.Coins[]: a big.Int has no exported value: store it in a string") {
		t.Errorf("got %v", err)
	}
	type mine struct{ hidden int }
	if err := Document[mine]("mine").err; !errors.Is(err, ErrType) || !strings.Contains(err.Error(), "export it") {
		t.Errorf("a field of one's own: got %v, %v", err, mine{})
	}
}
