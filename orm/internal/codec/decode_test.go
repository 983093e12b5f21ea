// SPDX-License-Identifier: MIT

package codec

import (
	"fmt"
	"math/big"
	"reflect"
	"testing"
)

// narrow has an integer of every width.
type narrow struct {
	I8  int8
	I16 int16
	I32 int32
	I64 int64
	U8  uint8
	U16 uint16
	U32 uint32
	U64 uint64
}

// TestIntegerRanges: the limits of every width are read, and nothing beyond them.
func TestIntegerRanges(t *testing.T) {
	typ := codecOf[narrow](t)
	fields := reflect.TypeFor[narrow]()
	for i := range fields.NumField() {
		name, bits := fields.Field(i).Name, fields.Field(i).Type.Bits()
		least, most := new(big.Int), new(big.Int).Lsh(big.NewInt(1), uint(bits))
		if name[0] == 'I' {
			most.Rsh(most, 1)
			least.Neg(most)
		}
		most.Sub(most, big.NewInt(1))
		for off := int64(-2); off <= 2; off++ {
			for _, limit := range []*big.Int{least, most, big.NewInt(0)} {
				v := new(big.Int).Add(limit, big.NewInt(off))
				fits := v.Cmp(least) >= 0 && v.Cmp(most) <= 0
				for _, form := range []string{`{"%s":%s}`, `{"%s": %s }`} {
					var out narrow
					_, err := typ.decode(fmt.Appendf(nil, form, name, v), &out)
					got := fmt.Sprint(reflect.ValueOf(out).Field(i).Interface())
					if (err == nil) != fits || fits && got != v.String() {
						t.Errorf("%s %s: got %s, %v", name, v, got, err)
					}
				}
			}
		}
	}
}

// TestSliceRoom: a short slice does not keep the room that a long one needed before.
func TestSliceRoom(t *testing.T) {
	type list struct{ List []string }
	typ := codecOf[list](t)
	for _, n := range []int{0, 1, 3, 1000, 20, 20, 1, 0, 500} {
		data, err := typ.encode(&list{make([]string, n)})
		if err != nil {
			t.Fatal(err)
		}
		var read list
		if _, err := typ.decode(data, &read); err != nil {
			t.Fatal(err)
		}
		out := read.List
		if len(out) != n || cap(out) > 2*n+8 {
			t.Errorf("%d elements: got %d, with room for %d", n, len(out), cap(out))
		}
	}
}

// TestBadData: what does not fit the type is refused, never truncated.
func TestBadData(t *testing.T) {
	typ := codecOf[rare](t)
	for _, data := range []string{
		``, `null`, `[]`, `{`, `{}x`, `{"Name":"a",}`, `{"Unknown":1}`, `{"Int":1,"Unknown":[1,]}`, `{"Int":1,"Unknown"}`, `{"Int":1.5}`, `{"Int":9223372036854775808}`,
		`{"Uint":-1}`, `{"Name":1}`, `{"Name":"\ud800"}`, "{\"Name\":\"\xff\"}", "{\"Name\":\"\n\"}", `{"Float":01}`,
		`{"Float":1e999}`, `{"When":"yesterday"}`, `{"Raw":"!"}`, `{"List":[1]}`, `{"Map":{"a":"b"}}`, `{"Name":null}`,
		`{"Self":{"Self":{"Int":"x"}}}`, `{"Float":.5}`, `{"Float":1.}`, `{"Int":01}`, `{"Int":-}`, `{"Int":7x}`, `{"Int":7`,
	} {
		var out rare
		if _, err := typ.decode([]byte(data), &out); err == nil {
			t.Errorf("%s was accepted", data)
		}
	}
	var out rare
	for _, data := range []string{`{}`, ` { "Int" : 5 , "Name" : "\u00e9\ud83d\ude00" } `} {
		if _, err := typ.decode([]byte(data), &out); err != nil {
			t.Errorf("%s: %v", data, err)
		}
	}
	if out.Int != 5 || out.Name != "é\U0001F600" {
		t.Errorf("got %+v", out)
	}
}

// FuzzDecode: whatever decodes can be saved and comes back the same.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"Name":"a","Int":1,"Self":{"List":["x",""],"Map":{"k":1}},"When":"2026-11-22T18:41:09.5+01:00[Europe/Paris]"}`))
	f.Add([]byte(`{"Raw":"AAECAw==","Float":-0}`))
	f.Add([]byte(` {"New":[{"a":null},1e9], "Self":{"":"\n"}}`))
	f.Add([]byte(`{"Name":"\ufffda%25%E4","Float":"-Infinity","When":"+012026-01-01T00:00:00+08:05:43"}`))
	typ := codecOf[rare](f)
	f.Fuzz(func(t *testing.T, data []byte) {
		var in rare
		if _, err := typ.decode(data, &in); err != nil {
			return
		}
		once, err := typ.encode(&in)
		if err != nil {
			t.Fatal(err)
		}
		once = typ.KeepUnknown(typ.plan, data, once)
		var out rare
		if _, err := typ.decode(once, &out); err != nil {
			t.Fatalf("%s: %v", once, err)
		}
		twice, err := typ.encode(&out)
		if err != nil || string(typ.KeepUnknown(typ.plan, once, twice)) != string(once) {
			t.Fatalf("%s became %s, %v", once, twice, err)
		}
	})
}
