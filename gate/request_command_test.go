// SPDX-License-Identifier: MIT

package gate

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestSplitCommandRefusesOtherFields(t *testing.T) {
	const kind, fields = "\x0a\x04duel", "\x10\x02\x1a\x02\x10\x07"
	for sent, want := range map[string]string{fields: fields, fields[:2]: fields[:3] + "\x00"} {
		c, ok := splitCommand([]byte(kind + sent))
		assert.True(t, ok)
		assert.Equal(t, kind+want, string(*c.encode(new(sync.Pool), 0)))
	}
	for _, args := range []string{"", kind, kind[:3], kind + "\x10", kind + fields[:3], kind + fields[:5], kind + fields + "\x08\x01", kind + "\x08\x01" + fields, fields + kind} {
		_, ok := splitCommand([]byte(args))
		assert.False(t, ok, "%q", args)
	}
}
