// SPDX-License-Identifier: MIT

package gate_test

import (
	"context"
	"net"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/server"
)

// newError returns the error of server.New, which precedes the readiness of a successor.
func newError(t *testing.T, cfg server.Config) error {
	s, err := server.New(t.Context(), cfg)
	if err == nil {
		require.NoError(t, s.Stop(t.Context()))
	}
	return err
}

func TestPartChecksItsConfigInSetup(t *testing.T) {
	shortKey := &gate.Keys{Active: "k", Secrets: map[string][]byte{"k": []byte("short")}}
	for want, part := range map[string]gate.PartConfig{
		"ReadInterval":     {Gate: gate.Config{ReadInterval: -1}},
		"Routes":           {Gate: gate.Config{Routes: map[string]gate.Route{"room": {}}}},
		"shorter than":     {Gate: gate.Config{Keys: shortKey}},
		"want ws://":       {Gate: gate.Config{WebSocketURL: "https://game.example"}},
		"-gate-tcp-addr":   {Gate: gate.Config{TCPAddr: "game.example"}},
		"-gate-udp is":     {UDP: "7070"},
		"-gate-udp needs ": {UDP: ":0"},
	} {
		cfg := partConfig(t, "")
		cfg.Parts = []server.Part{gate.Part(part)}
		require.ErrorContains(t, newError(t, cfg), want)
	}
}

func TestPartAcceptsKeysThatAnEarlierStartFills(t *testing.T) {
	cfg, keys := partConfig(t, ""), new(gate.Keys)
	cfg.Parts = []server.Part{
		gate.Part(gate.PartConfig{Gate: gate.Config{Keys: keys}}),
		{Name: "keys", Before: []string{"gate"}, Start: func(context.Context, *server.Server) error {
			*keys = *gate.NewKeys()
			return nil
		}},
	}
	startServer(t, cfg)
}

func TestPartFindsRouteConflictsBeforeStart(t *testing.T) {
	withRoute := func(args, pattern string) server.Config {
		cfg := partConfig(t, args)
		cfg.Parts = append(cfg.Parts, server.Route(pattern, http.NotFoundHandler()))
		return cfg
	}
	for _, pattern := range []string{"GET /gate", "POST /login", "OPTIONS /login"} {
		err := newError(t, withRoute("", pattern))
		require.ErrorIs(t, err, server.ErrConfig)
		require.ErrorContains(t, err, pattern)
	}
	startServer(t, withRoute("-gate-ws 127.0.0.1:0", "GET /gate"))
	ownLogin := withRoute("", "POST /login")
	ownLogin.Parts[1] = gate.Part(gate.PartConfig{})
	startServer(t, ownLogin)
}

func TestPartWaitsForThePredecessorsUDPPort(t *testing.T) {
	taken, err := net.ListenPacket("udp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	args := "-gate-udp " + taken.LocalAddr().String()
	require.ErrorContains(t, newError(t, partConfig(t, args)), "-gate-udp", "the embedded store has no predecessor")

	successor := func(args string) server.Config {
		cfg := partConfig(t, args)
		cfg.Store = storetest.New().Connect()
		return cfg
	}
	require.ErrorContains(t, newError(t, successor(args+" -gate-udp-addr gate")), "-gate-udp needs")
	s, err := server.New(t.Context(), successor(args))
	require.NoError(t, err)
	require.NoError(t, taken.Close())
	require.NoError(t, s.Start(t.Context()))
	require.Contains(t, s.Addresses(), server.Address{Label: "Gateway (UDP lanes)", Value: taken.LocalAddr().String()})
	require.NoError(t, s.Stop(t.Context()))
}
