// SPDX-License-Identifier: MIT

package codec

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A game may take an offset from its client. A document with it must load again.
func TestEveryOffsetIsLoaded(t *testing.T) {
	var z zones
	for _, year := range []int{-5, 0, 2027, 12345} {
		for _, offset := range []int{0, 30, 3600, 3630, 25 * 3600, 100*3600 + 1, math.MaxInt32} {
			for _, sign := range []int{1, -1} {
				saved := time.Date(year, time.March, 4, 5, 6, 7, 8, time.FixedZone("", sign*offset))
				text := string(z.append(nil, saved))
				loaded, err := z.parse(text)
				require.NoError(t, err)
				_, loadedOffset := loaded.Zone()
				require.True(t, saved.Equal(loaded), text)
				require.Equal(t, sign*offset, loadedOffset, text)
			}
		}
	}
}
