// SPDX-License-Identifier: MIT

package troupe

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/typed"
)

// namedArgs reads the arguments of a durable message from a JSON object that has a member for each
// parameter, in any letter case. Missing parameters are zero. If the only parameter is a struct, the
// object may be that struct. Errors name the member and contain no values.
func namedArgs(m erased, data []byte) (envelope, error) {
	values := reflect.New(m.ArgsType()).Elem()
	if err := readNamedArgs(values, m.Info().ArgNames, bytes.TrimPrefix(data, []byte("\ufeff"))); err != nil {
		return envelope{}, fmt.Errorf("%w: %s: %w", ErrBadArguments, m.Info().Name, err)
	}
	args := make([]any, values.NumField())
	for i := range args {
		args[i] = values.Field(i).Interface()
	}
	return m.setArgs(args)
}

func readNamedArgs(dst reflect.Value, names []string, data []byte) error {
	members, err := typed.Members(data)
	if err != nil || len(members) == 0 {
		return err
	}
	names = names[:min(len(names), dst.NumField())]
	parameter := func(m typed.Member) int {
		if i := slices.Index(names, m.Name); i >= 0 {
			return i
		}
		return slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, m.Name) })
	}
	named := slices.ContainsFunc(members, func(m typed.Member) bool { return parameter(m) >= 0 })
	if !named && dst.NumField() == 1 && dst.Field(0).Kind() == reflect.Struct {
		return typed.JSON(dst.Field(0), data)
	}
	seen := make([]bool, len(names))
	for _, m := range members {
		i := parameter(m)
		switch {
		case i < 0:
			return fmt.Errorf("unknown member %.64q; the parameters are %q", m.Name, names)
		case seen[i]:
			return fmt.Errorf("member %q is given twice", names[i])
		}
		seen[i] = true
		if dst.Field(i).Kind() == reflect.String && m.Value[0] != '"' && string(m.Value) != "null" {
			dst.Field(i).SetString(string(m.Value)) // such as an order number without quotes
		} else if err := typed.JSON(dst.Field(i), m.Value); err != nil {
			return fmt.Errorf("%s: %w", names[i], err)
		}
	}
	return nil
}
