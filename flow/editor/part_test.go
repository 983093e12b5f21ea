// SPDX-License-Identifier: MIT

package editor_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/flow/editor"
	"github.com/troupe-go/troupe/server"
)

func TestPart(t *testing.T) {
	_, err := server.New(t.Context(), server.Config{Offline: true, Parts: []server.Part{editor.Part()}})
	require.ErrorContains(t, err, `part "editor" needs part "charts"`)

	s, err := server.New(t.Context(), server.Config{
		Offline: true, DataDir: t.TempDir(), Parts: []server.Part{editor.Part(), flow.Part(flow.Config{Dir: t.TempDir()})},
	})
	require.NoError(t, err)
	require.Equal(t, []string{"charts"}, s.Admin().Pages())
	require.NoError(t, s.Stop(t.Context()))
}
