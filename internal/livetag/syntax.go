// SPDX-License-Identifier: MIT

package livetag

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var (
	ownKeys     = []string{"live", "troupe", "orm"}
	mentionsKey = regexp.MustCompile(`(?i)\b(` + strings.Join(ownKeys, "|") + `)\b`)
	firstPair   = regexp.MustCompile(`^([\pL\pN_][\pL\pN_./-]*):("(?:[^"\\]|\\.)*") *`)
)

// CheckSyntax refuses a malformed struct tag that mentions live, troupe or orm. Package reflect treats
// such a key as absent, which would expose a field that the key hides.
func CheckSyntax(tag reflect.StructTag) error {
	if !mentionsKey.MatchString(string(tag)) || isWellFormed(string(tag)) {
		return nil
	}
	return fmt.Errorf("malformed struct tag %#q: write each key once, in lower case, with no space around its colon, "+
		"and only spaces between the pairs, as in `live:\"-\" troupe:\",secret\"`", tag)
}

func isWellFormed(tag string) bool {
	seen := make(map[string]bool)
	for rest := strings.TrimLeft(tag, " "); rest != ""; {
		pair := firstPair.FindStringSubmatch(rest)
		if pair == nil {
			return false
		}
		key, lower := pair[1], strings.ToLower(pair[1])
		isIgnored := slices.Contains(ownKeys, lower) && (key != lower || seen[key])
		if _, err := strconv.Unquote(pair[2]); err != nil || isIgnored {
			return false
		}
		seen[key], rest = true, rest[len(pair[0]):]
	}
	return true
}
