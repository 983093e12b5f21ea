// SPDX-License-Identifier: MIT

package server_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/server"
)

func TestDevelopmentModeIsExplicit(t *testing.T) {
	for _, c := range []struct {
		variable, args string
		want           bool
	}{
		{"", "", false},
		{"0", "", false},
		{"false", "", false},
		{"1", "", true},
		{"", "-dev", true},
		{"", "-dev -url http://localhost:5173", true},
	} {
		t.Setenv("TROUPE_DEV", c.variable)
		require.Equal(t, c.want, start(t, parse(t, game(t.TempDir()), c.args)).Dev(), "%+v", c)
	}
}

func TestDevelopmentModeIsNotDeployed(t *testing.T) {
	member := "-name n1 -peers n1=127.0.0.1:1 -certs " + writeCerts(t, newCA(t, "game"), t.TempDir(), "n1", "n1")
	for setting, args := range map[string]string{
		"-plain-text": "-plain-text", "-proxies": "-proxies 127.0.0.1", "-url": "-url https://game.example",
		"-tls-cert": "-tls-cert a -tls-key b", "-http": "-http :0", "-admin": "-admin :0", "-certs": member,
	} {
		setEnvironment(t, nil)
		_, err := server.New(t.Context(), parse(t, game(t.TempDir()), "-dev "+args))
		require.ErrorIs(t, err, server.ErrConfig)
		require.Regexp(t, "combined with "+setting+".*-dev=false", err)

		setEnvironment(t, map[string]string{"TROUPE_DEV": "1", "TROUPE_DEV_DIR": filepath.Join(t.TempDir(), "of another machine")})
		_, err = server.New(t.Context(), parse(t, game(t.TempDir()), args))
		require.Regexp(t, "combined with "+setting+".*unset", err)
	}

	setEnvironment(t, map[string]string{"PORT": "3000"})
	_, err := server.New(t.Context(), parse(t, server.WithEnvironment(game(t.TempDir())), "-dev"))
	require.ErrorContains(t, err, "combined with the environment variable PORT")

	setEnvironment(t, map[string]string{"TROUPE_DEV": "1", "TROUPE_DEV_DIR": t.TempDir()})
	require.True(t, start(t, parse(t, game(t.TempDir()), "-plain-text -url https://tunnel.example")).Dev(), "under troupe dev")
}
