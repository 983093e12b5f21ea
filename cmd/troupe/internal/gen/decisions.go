// SPDX-License-Identifier: MIT

package gen

import (
	"fmt"
	"strings"
)

const decisionAdvice = "Tag each of these fields `live:\"inherit\"` to send it to the viewers of its element, or `live:\"-\"` to keep it on the server.\n" +
	"To send all present and future fields of an element, add whole to the tag of the field that holds it, as in `live:\"owner,whole\"`."

// checkDecisions refuses the fields of visible elements that neither a tag nor a lock file decides. No flag overrides it.
func checkDecisions(units []*unit) error {
	var problems strings.Builder
	for _, u := range units {
		for _, v := range u.pkg.Views {
			for _, path := range u.old.Undecided(v) {
				fmt.Fprintf(&problems, "%s: %s.%s: a field of a visible element needs a live tag\n", v.Pos, v.Type, path)
			}
		}
	}
	if problems.Len() == 0 {
		return nil
	}
	return fmt.Errorf("%s\n%s", &problems, decisionAdvice)
}
