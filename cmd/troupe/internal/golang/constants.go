// SPDX-License-Identifier: MIT

package golang

import (
	"fmt"
	"go/constant"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// writeConstantNames writes the names of integer constants, which the console shows beside their values.
func writeConstantNames(w io.Writer, p *model.Package) {
	shown := slices.DeleteFunc(slices.Clone(p.Enums), needsNoNames)
	count := make(map[string]int)
	for _, e := range shown {
		count[reflectName(e)]++
	}
	var entries strings.Builder
	for _, e := range shown {
		if len(e.Constants) == 0 || e.Constants[0].Value.Kind() == constant.String || count[reflectName(e)] > 1 {
			continue
		}
		fmt.Fprintf(&entries, "%q: {\n", reflectName(e))
		named := make(map[string]bool)
		for _, c := range e.Constants {
			if value := c.Value.ExactString(); !named[value] {
				named[value] = true
				fmt.Fprintf(&entries, "%q: %q,\n", value, c.Name)
			}
		}
		entries.WriteString("},\n")
	}
	if entries.Len() == 0 || len(p.Kinds) == 0 {
		return
	}
	fmt.Fprintf(w, "\n// troupeConstants has the names of constants, by type and value.\nvar troupeConstants = map[string]map[string]string{\n%s}\n", &entries)
	for _, k := range p.Kinds {
		fmt.Fprintf(w, "\n// TroupeConstants lets the console show the names of constants.\n"+
			"func (*%s) TroupeConstants() map[string]map[string]string { return troupeConstants }\n", k.Type)
	}
}

// protobufEventPlace matches the place of a numbered field in an event's protobuf message.
var protobufEventPlace = regexp.MustCompile(`^event .*\.\d+$`)

// needsNoNames reports whether only payloads and the protobuf fields of events have e. The console shows both as text.
func needsNoNames(e *model.Enum) bool {
	stored := slices.DeleteFunc(model.OutsidePayloads(e.Stored), protobufEventPlace.MatchString)
	return len(e.Sent)+len(stored) == 0
}

// reflectName returns the name of a type as reflect.Type.String does.
func reflectName(e *model.Enum) string { return e.Type.Obj().Pkg().Name() + "." + e.Type.Obj().Name() }

// writeConstants writes the constants for a client. They are untyped, because its fields have plain types.
func writeConstants(w io.Writer, e *model.Enum) {
	fmt.Fprintf(w, "\n// The values of the server's type %s.\nconst (\n", e.Key)
	for _, c := range e.Constants {
		fmt.Fprintf(w, "%s = %s\n", c.Name, c.Value.ExactString())
	}
	fmt.Fprintln(w, ")")
}
