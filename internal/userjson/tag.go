// SPDX-License-Identifier: MIT

package userjson

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// tagOf returns the name that encoding/json takes from the tag of a field, or "", and the options.
func tagOf(f reflect.StructField) (name, options string) {
	name, options, _ = strings.Cut(f.Tag.Get("json"), ",")
	if !strings.ContainsAny(name, "\\'\"`") {
		return name, options
	}
	// A name with a reserved character counts only as far as it is an identifier.
	if first, _ := utf8.DecodeRuneInString(name); first != '_' && !unicode.IsLetter(first) {
		return "", options
	}
	end := strings.IndexFunc(name, func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsNumber(r) })
	return name[:end], options
}

// wasValidName reports whether Go 1.26 accepted the name in a tag. It wrote a field with a name such as "hp★" under
// its Go name, so stored values have that name.
func wasValidName(tag string) bool {
	const punctuation = "!#$%&()*+-./:;<=>?@[]^_{|}~ "
	name, _, _ := strings.Cut(tag, ",")
	return !strings.ContainsFunc(name, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(punctuation, r)
	})
}

// withCurrentNames renames the members of an object that Go 1.26 has written. It returns other JSON unchanged.
func withCurrentNames(data []byte, members []member) ([]byte, error) {
	var object rawObject
	if !slices.ContainsFunc(members, func(m member) bool { return m.formerName != "" }) || json.Unmarshal(data, &object) != nil {
		return data, nil
	}
	for _, m := range members {
		isRenamed := m.formerName != "" && object[m.name] == nil && object[m.formerName] != nil
		if isRenamed && !hasMember(members, m.formerName) {
			object[m.name] = object[m.formerName]
			delete(object, m.formerName)
		}
	}
	return json.Marshal(object)
}
