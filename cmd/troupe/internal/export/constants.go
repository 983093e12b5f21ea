// SPDX-License-Identifier: MIT

// The constants of the named types that clients see. Fields keep their plain types.

package export

import (
	"encoding/json"
	"fmt"
	"go/constant"
	"go/types"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// Enum has the constants of one type, under a name that is unique in the surface.
type Enum struct {
	Name      string
	Basic     *types.Basic
	Constants []model.Constant // with distinct exported names
}

// globalNames are names of the languages' libraries that generated clients, or their users, refer to.
var globalNames = wordSet(`Action BigInt Boolean Encoding Error Exception Math Number Object Set String Symbol System Troupe Type Views`)

// addEnums takes the enums of the surface's messages and views. The game's own enums choose their names first.
func (s *Surface) addEnums(pkgs []*model.Package, taken map[string]string) {
	var ofGame, ofRoom []*model.Enum
	for _, p := range pkgs {
		ofGame, ofRoom = append(ofGame, p.Enums...), append(ofRoom, p.RoomEnums...)
	}
	s.addUsedEnums(ofGame, taken)
	s.addUsedEnums(ofRoom, taken)
}

func (s *Surface) addUsedEnums(enums []*model.Enum, taken map[string]string) {
	used := s.usedEnums()
	found := make(map[string]Enum)
	for _, e := range enums {
		if id := model.EnumID(e.Type); used[id] && len(e.Constants) > len(found[id].Constants) {
			found[id] = Enum{model.Upper(e.Type.Obj().Name()), e.Type.Underlying().(*types.Basic), e.Constants}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(found)) {
		e := found[id]
		e.Name = freeName(e.Name, func(name string) bool { return taken[name] != "" || runtimeTypes[name] || globalNames[name] })
		taken[e.Name] = id
		e.Constants = renameConstants(e.Constants, make(map[string]bool))
		s.Enums = append(s.Enums, e)
	}
}

// usedEnums returns a set of model.EnumID.
func (s *Surface) usedEnums() map[string]bool {
	used := make(map[string]bool)
	add := func(t types.Type) {
		for _, named := range model.EnumsIn(t) {
			used[model.EnumID(named)] = true
		}
	}
	var addMembers func(members []*model.Member)
	addMembers = func(members []*model.Member) {
		for _, m := range members {
			add(m.Type)
			addMembers(m.Shape.InnerMembers())
		}
	}
	for _, v := range s.Views {
		addMembers(v.Members)
	}
	messages := slices.Clone(s.Messages)
	for _, k := range s.Kinds {
		for _, m := range k.Methods {
			messages = append(messages, m.Args, m.Reply)
		}
	}
	for _, m := range messages {
		for _, f := range m.Fields {
			add(f.Type)
		}
	}
	return used
}

// freeName returns name, with a number if it is taken.
func freeName(name string, isTaken func(string) bool) string {
	for base, n := name, 2; isTaken(name); n++ {
		name = base + strconv.Itoa(n)
	}
	return name
}

// renameConstants returns the constants with exported names that are not in taken, and adds those names.
func renameConstants(constants []model.Constant, taken map[string]bool) []model.Constant {
	constants = slices.Clone(constants)
	for i, c := range constants {
		constants[i].Name = freeName(model.Upper(c.Name), func(name string) bool { return taken[name] })
		taken[constants[i].Name] = true
	}
	return constants
}

func (e Enum) isText() bool { return e.Basic.Info()&types.IsString != 0 }

func (e Enum) is64Bits() bool {
	return slices.Contains([]types.BasicKind{types.Int, types.Int64, types.Uint, types.Uint64}, e.Basic.Kind())
}

// literal returns a value as both TypeScript and C# write it.
func literal(v constant.Value) string {
	if v.Kind() != constant.String {
		return v.ExactString()
	}
	text, _ := json.Marshal(constant.StringVal(v))                 // a string always encodes
	return strings.ReplaceAll(string(text), "\u0085", `\`+"u0085") // C# ends a line there
}

func (p *tsPrinter) enum(e Enum) {
	p.printf("\nexport const %s = {\n", e.Name)
	for _, c := range e.Constants {
		value := literal(c.Value)
		if e.is64Bits() {
			value = fmt.Sprintf("BigInt(%q) as %sn", value, value)
		}
		p.printf("  %s: %s,\n", c.Name, value)
	}
	p.printf("} as const;\n")
}

func (p *csPrinter) enum(e Enum) {
	typ := "int"
	switch {
	case e.isText():
		typ = "string"
	case e.is64Bits():
		typ = "long"
	}
	if e.Basic.Info()&types.IsUnsigned != 0 {
		typ = "u" + typ
	}
	taken := maps.Clone(csObject)
	taken[e.Name] = true
	p.printf("\n    public static class %s\n    {\n", e.Name)
	for _, c := range renameConstants(e.Constants, taken) {
		p.printf("        public const %s %s = %s;\n", typ, c.Name, literal(c.Value))
	}
	p.printf("    }\n")
}

// goEnums returns the enums for a Go client, whose constants share one scope with its types. It omits the
// constants that the package declares in other files.
func (s *Surface) goEnums(declared map[string]bool) (enums []*model.Enum) {
	taken := maps.Clone(declared)
	for _, m := range s.Messages {
		taken[m.Name] = true
	}
	for _, v := range s.Views {
		taken[model.Upper(v.Type)+"State"] = true
		if v.Event {
			taken[model.Upper(v.Type)+"Event"] = true
		}
	}
	for _, k := range s.Kinds {
		taken[k.Type+"Client"], taken["New"+k.Type+"Client"], taken["New"+k.Type+"ClientAt"] = true, true, true
	}
	for _, e := range s.Enums {
		constants := slices.DeleteFunc(slices.Clone(e.Constants), func(c model.Constant) bool { return declared[c.Name] })
		if len(constants) > 0 {
			enums = append(enums, &model.Enum{Key: e.Name, Constants: renameConstants(constants, taken)})
		}
	}
	return enums
}
