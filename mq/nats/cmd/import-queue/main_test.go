// SPDX-License-Identifier: MIT

package main

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm/bolt"
)

func TestArguments(t *testing.T) {
	a, err := parse(strings.Fields("-db game.db -data n1 -data n2 -former-kinds hero=player,clan=guild"))
	require.NoError(t, err)
	require.Equal(t, []string{"n1", "n2"}, a.Dirs)
	require.Equal(t, map[string]string{"hero": "player", "clan": "guild"}, a.FormerKinds)
}

func TestRefusals(t *testing.T) {
	empty, missing := filepath.Join(t.TempDir(), "empty.db"), filepath.Join(t.TempDir(), "missing.db")
	store, err := bolt.Open(empty, bolt.Options{})
	require.NoError(t, err)
	require.NoError(t, store.Close())
	for want, args := range map[string][]string{
		"-former-kinds are required": {"-db", empty},
		"current and former name":    {"-db", empty, "-former-kinds", "KIND=FORMER,... or none"},
		"neither an existing file":   {"-db", missing, "-former-kinds", "none"},
		"check -db and -prefix":      {"-db", empty, "-former-kinds", "none"},
		"not in both":                {"-db", empty, "-former-kinds", "none", "-data", "n1", "-nats", "127.0.0.1:1"},
	} {
		require.ErrorContains(t, run(t.Context(), args, io.Discard), want)
	}
	require.NoFileExists(t, missing)
}
