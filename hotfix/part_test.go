// SPDX-License-Identifier: MIT

package hotfix_test

import (
	"crypto/ed25519"
	"encoding/base64"
	"flag"
	"io"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/hotfix"
	"github.com/troupe-go/troupe/server"
)

func TestPart(t *testing.T) {
	assemble := func(args ...string) (*server.Server, error) {
		cfg := server.Config{Offline: true, PlainText: true, DataDir: t.TempDir(), Parts: []server.Part{hotfix.Part(hotfix.Config{})}}
		fs := flag.NewFlagSet("", flag.ContinueOnError)
		fs.SetOutput(io.Discard)
		cfg.RegisterFlags(fs)
		if err := fs.Parse(args); err != nil {
			return nil, err
		}
		return server.New(t.Context(), cfg)
	}
	_, err := assemble("-fix-key", "abc")
	require.ErrorContains(t, err, "bad key")

	s, err := assemble()
	require.NoError(t, err)
	require.Empty(t, s.Admin().Pages())
	require.NoError(t, s.Stop(t.Context()))

	public, _, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	if s, err = assemble("-fix-key", base64.StdEncoding.EncodeToString(public)); err != nil {
		require.ErrorIs(t, err, hotfix.ErrUnsupported) // it depends on the platform and on how the test was built
		return
	}
	require.Equal(t, []string{"fixes"}, s.Admin().Pages())
	require.NoError(t, s.Stop(t.Context()))
}
