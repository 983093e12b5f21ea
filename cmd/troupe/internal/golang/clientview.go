// SPDX-License-Identifier: MIT

package golang

import (
	"fmt"
	"io"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// writeView writes the fields of a view that clients see, as a type for the mirrors of package
// gate/live. Nested structs have no names, because one type can show other fields in each place.
func writeView(w io.Writer, im *imports, v *model.View) {
	name, mirror := model.Upper(v.Type)+"State", "Mirror"
	if v.Space {
		mirror = "SpaceMirror"
	}
	if v.Event {
		name, mirror = model.Upper(v.Type)+"Event", "Events"
	}
	fmt.Fprintf(w, "\n// %s is what clients see of %s. Receive it with a live.%s[%[1]s].\ntype %[1]s %[4]s\n", name, v.Type, mirror, viewStruct(im, v.Members, true))
	fmt.Fprintf(w, "\n// LiveView returns the number that identifies the view.\nfunc (*%s) LiveView() int32 { return %d }\n", name, v.Number)
}

// viewStruct writes live tags only if tagged, because they are not allowed inside a collection or pointer.
func viewStruct(im *imports, members []*model.Member, tagged bool) string {
	var b strings.Builder
	b.WriteString("struct {\n")
	for _, m := range members {
		live := ""
		if tagged {
			live = "all"
			if m.Shape.Steps != 0 {
				live += fmt.Sprint(",step=1/", m.Shape.Steps)
			}
			if m.Shape.Kind == model.ShownPack {
				live += ",pack=16"
			}
			live = fmt.Sprintf(" live:%q", live)
		}
		fmt.Fprintf(&b, "%s %s `troupe:\"%d\"%s`\n", m.Name, viewType(im, m.Shape, tagged), m.Num, live)
	}
	return b.String() + "}"
}

func viewType(im *imports, s *model.Shown, tagged bool) string {
	switch s.Kind {
	case model.ShownStruct:
		return viewStruct(im, s.Members, tagged)
	case model.ShownList:
		if s.Len > 0 {
			return fmt.Sprintf("[%d]%s", s.Len, viewType(im, s.Elem, false))
		}
		return "[]" + viewType(im, s.Elem, false)
	case model.ShownMap:
		return "map[" + viewType(im, s.Key, false) + "]" + viewType(im, s.Elem, false)
	case model.ShownPointer:
		return "*" + viewType(im, s.Elem, false)
	case model.ShownPack:
		return fmt.Sprintf("[%d]float32", s.Len)
	case model.ShownTime:
		return im.use("time", "time") + ".Time"
	case model.ShownDuration:
		return im.use("time", "time") + ".Duration"
	case model.ShownBytes:
		return "[]byte"
	case model.ShownDouble, model.ShownSteps:
		return "float64"
	case model.ShownInt, model.ShownUint, model.ShownFloat:
		return string(s.Kind) + "32"
	default: // bool, string, int64 and uint64
		return string(s.Kind)
	}
}
