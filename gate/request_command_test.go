// SPDX-License-Identifier: MIT

package gate

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestSplitCommandRefusesOtherFields(t *testing.T) {
	const kind, fields = "\x0a\x04duel", "\x10\x02\x1a\x02\x10\x07"
	for _, want := range []string{fields, fields[:2]} {
		name, got, ok := splitCommand([]byte(kind + want))
		assert.True(t, ok)
		assert.Equal(t, []string{"duel", want}, []string{string(name), string(got)})
	}
	for _, args := range []string{"", kind, kind[:3], kind + "\x10", kind + fields[:3], kind + fields[:5], kind + fields + "\x08\x01", kind + "\x08\x01" + fields, fields + kind} {
		_, _, ok := splitCommand([]byte(args))
		assert.False(t, ok, "%q", args)
	}
}
