// SPDX-License-Identifier: MIT

package memory_test

import (
	"io"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/transport/memory"
)

// TestPipe: both ends can write before anybody reads, and what was written before the end
// arrives.
func TestPipe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := memory.Pipe()
		for _, end := range []io.Writer{a, b} {
			_, err := end.Write([]byte("hello"))
			require.NoError(t, err)
		}
		require.NoError(t, a.Close())
		got, err := io.ReadAll(b)
		require.NoError(t, err)
		require.Equal(t, "hello", string(got))
		_, err = b.Write([]byte("more"))
		require.Error(t, err)
	})
}
