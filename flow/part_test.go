// SPDX-License-Identifier: MIT

package flow_test

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/server"
)

func TestPart(t *testing.T) {
	dir := t.TempDir()
	assemble := func() (*server.Server, error) {
		cfg := server.Config{Offline: true, DataDir: t.TempDir(), Parts: []server.Part{flow.Part(flow.Config{})}}
		fs := flag.NewFlagSet("", flag.ContinueOnError)
		cfg.RegisterFlags(fs)
		require.NoError(t, fs.Parse([]string{"-charts", dir}))
		return server.New(t.Context(), cfg)
	}
	s, err := assemble()
	require.NoError(t, err)
	charts, _ := troupe.Service[*flow.Charts](s.Node())
	require.Equal(t, dir, charts.Dir())
	require.NotNil(t, flow.Applied(s.Node()))
	require.NoError(t, s.Stop(t.Context()))

	require.NoError(t, os.WriteFile(filepath.Join(dir, "broken.json"), []byte("{"), 0o600))
	_, err = assemble()
	require.ErrorContains(t, err, `part "charts"`)
	require.ErrorContains(t, err, "broken")
}
