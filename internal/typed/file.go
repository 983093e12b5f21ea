// SPDX-License-Identifier: MIT

package typed

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
)

// File is JSON for the UTF-8 text of a file that a person has edited. With an error, it returns the line, counted from 1.
func File(dst reflect.Value, data []byte) (line int, err error) {
	if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(data, new(json.RawMessage))); ok {
		return lineAt(data, syntax.Offset), fmt.Errorf("invalid JSON: %w", syntax)
	}
	d := &decoder{json.NewDecoder(bytes.NewReader(data)), data, true, true}
	if err := d.value(dst, 0); err != nil {
		return lineAt(data, d.InputOffset()), err
	}
	return 0, nil
}

// lineAt returns the line of the byte before offset. Lines end with LF, CRLF or CR.
func lineAt(data []byte, offset int64) int {
	before := data[:max(offset-1, 0)]
	return 1 + max(bytes.Count(before, []byte("\n")), bytes.Count(before, []byte("\r")))
}
