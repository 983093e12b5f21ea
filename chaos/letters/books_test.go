// SPDX-License-Identifier: MIT

package letters

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCheck(t *testing.T) {
	require.NoError(t, Books{Taken: 9, SentBack: 2, Returned: 2, Asked: 1, Reminded: 1}.Check(9))
	for name, books := range map[string]Books{
		"lost payment":     {Taken: 8},
		"doubled payment":  {Taken: 10},
		"out of order":     {Taken: 9, Wrong: 1},
		"gold made":        {Taken: 9, Gold: 1},
		"stuck in outbox":  {Taken: 9, Waiting: 1},
		"lost return":      {Taken: 9, SentBack: 1},
		"doubled reminder": {Taken: 9, Asked: 1, Reminded: 2},
	} {
		require.Error(t, books.Check(9), name)
	}
}
