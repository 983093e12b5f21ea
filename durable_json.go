// SPDX-License-Identifier: MIT

package troupe

import (
	"fmt"
	"reflect"

	"github.com/troupe-go/troupe/internal/typed"
)

// namedArgs reads the arguments of a durable message from a JSON object; see typed.Arguments.
func namedArgs(m erased, data []byte) (envelope, error) {
	values := reflect.New(m.ArgsType()).Elem()
	if err := typed.Arguments(values, m.Info().ArgNames, data); err != nil {
		return envelope{}, fmt.Errorf("%w: %s: %w", ErrBadArguments, m.Info().Name, err)
	}
	args := make([]any, values.NumField())
	for i := range args {
		args[i] = values.Field(i).Interface()
	}
	return m.setArgs(args)
}
