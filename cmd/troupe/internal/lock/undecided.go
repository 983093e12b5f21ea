// SPDX-License-Identifier: MIT

package lock

import (
	"fmt"
	"maps"
	"slices"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// Undecided returns the paths of the fields of elements that have no tag, and that clients did not receive without one.
func (f *File) Undecided(v *model.View) []string {
	return f.recordOf(v).undecided("", v.Members)
}

// recordOf also finds a view whose type was renamed. It returns an empty record for a new view.
func (f *File) recordOf(v *model.View) *View {
	if old := f.Views[v.Type]; old != nil {
		return old
	}
	for _, name := range slices.Sorted(maps.Keys(f.Views)) {
		if f.Views[name].Number == v.Number {
			return f.Views[name]
		}
	}
	return new(View)
}

func (v *View) undecided(prefix string, members []*model.Member) (paths []string) {
	numbers := numbersOf(v.Fields, prefix)
	for _, m := range members {
		number, isRecorded := numbers[m.Name]
		if !isRecorded {
			number = int(m.Num) // a renamed field keeps the decisions of its elements
		}
		recorded := fmt.Sprint(prefix, number)
		hasLostTag := slices.Contains(v.Inherited, recorded)
		if m.IsUntagged && (!isRecorded || hasLostTag) {
			paths = append(paths, m.Path)
		}
		paths = append(paths, v.undecided(recorded+".", m.Shape.InnerMembers())...)
	}
	return paths
}
