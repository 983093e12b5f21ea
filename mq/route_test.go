// SPDX-License-Identifier: MIT

package mq

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestInDoubtAfterPurge checks the limits of M8.
func TestInDoubtAfterPurge(t *testing.T) {
	for name, c := range map[string]struct {
		sentAt, absentAt, purgedUntil int64
		want                          bool
	}{
		"nothing purged":            {sentAt: 1},
		"sent before the limit":     {sentAt: 99, purgedUntil: 100, want: true},
		"sent at the limit":         {sentAt: 100, purgedUntil: 100, want: true},
		"sent after the limit":      {sentAt: 101, purgedUntil: 100},
		"absent before the limit":   {sentAt: 50, absentAt: 99, purgedUntil: 100, want: true},
		"absent at the limit":       {sentAt: 50, absentAt: 100, purgedUntil: 100, want: true},
		"absent after the limit":    {sentAt: 50, absentAt: 101, purgedUntil: 100},
		"sent after an old refusal": {sentAt: 101, absentAt: 50, purgedUntil: 100},
	} {
		require.Equal(t, c.want, inDoubtAfterPurge(c.sentAt, c.absentAt, c.purgedUntil), name)
	}
}
