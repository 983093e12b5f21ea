// SPDX-License-Identifier: MIT

package stored

import (
	"fmt"
	"strings"
	"testing"
)

// itemWith declares a document that is a message with fields such as "1 id int64=default", or "2 attack int32 sort" in a oneof.
func itemWith(fields string) []*Declaration {
	item := make(Message)
	for text := range strings.SplitSeq(fields, ", ") {
		var number int
		var f MessageField
		fmt.Sscan(text, &number, &f.Name, &f.Type, &f.Oneof)
		f.Type, f.Default, _ = strings.Cut(f.Type, "=")
		item[number] = f
	}
	return []*Declaration{{Name: "item", Shape: &Shape{
		Root: "Item", Structs: map[string]map[string]string{"Item": {}}, Messages: map[string]Message{"Item": item}, HasDefaults: true,
		source: map[string]*sourceStruct{"Item": {}},
	}}}
}

func TestVersionsOfAMessage(t *testing.T) {
	for versions, want := range map[string]string{
		"1 a int32 > 1 b int64, 2 c Item > 1 b []int64, 2 c bytes":      "",
		"1 a map[int32]string > 1 a map[int64]bytes":                    "",
		"1 a bool > 1 a bool x, 2 b bool x > 1 a bool y, 2 b bool y":    "",
		"1 a bool, 2 b Item > 1 a bool > 1 a bool, 2 b Item":            "",
		"1 a bool, 2 b bool > 1 a bool > 1 a bool > 1 a bool, 2 c bool": "was removed, and c would load",
		"1 a bool, 2 b bool > 2 a bool, 1 b bool":                       "has moved to number 2",
		"1 a bool, 2 b bool > 1 a bool x, 2 b bool x":                   "shares a oneof with a",
		"1 a int32=5 > 1 a int64=5":                                     "",
		"1 a bool > 1 a bool=1":                                         `default from "" to "1"`,
		"1 a int32=5 > 1 a []int32":                                     `default from "5" to ""`,
		"1 a int32=5, 2 b bool > 2 b bool > 1 a int32=6, 2 b bool":      `default from "5" to "6"`,
		"1 a int64 > 1 a int32":                                         "from int64 to int32",
		"1 a int32 > 1 a sint32":                                        "from int32 to sint32",
		"1 a float > 1 a double":                                        "from float to double",
		"1 a []bytes > 1 a bytes":                                       "from []bytes to bytes",
		"1 a map[int32]bool > 1 a map[string]bool":                      "to map[string]bool",
	} {
		var lock Lock
		var refusals []Refusal
		for fields := range strings.SplitSeq(versions, " > ") {
			if len(refusals) > 0 {
				t.Errorf("%s: refused early: %v", versions, refusals)
			}
			lock, refusals = lock.Update(itemWith(fields))
		}
		if (want == "") != (len(refusals) == 0) || !strings.Contains(fmt.Sprint(refusals), want) {
			t.Errorf("%s: got %v, want %q", versions, refusals, want)
		}
	}
}

func TestLockWithoutDefaultsAcceptsThePresentOnes(t *testing.T) {
	released := itemWith("1 a bool")
	released[0].Shape.HasDefaults = false
	lock, _ := Lock{}.Update(released)
	if _, refusals := lock.Update(itemWith("1 a bool=1")); len(refusals) > 0 {
		t.Error(refusals)
	}
}
