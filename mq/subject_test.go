// SPDX-License-Identifier: MIT

package mq

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"pgregory.net/rapid"
)

// TestSubjects: each actor has a distinct subject, which parses back to the actor. This is no fuzz target, because
// fuzzing would compile the NATS server again.
func TestSubjects(t *testing.T) {
	check := func(t require.TestingT, kind, name string, id int64, method string) {
		ref := troupe.Ref{Kind: kind, Name: name}
		if name == "" {
			ref.ID = id
		}
		subject := messageSubject("game", address(troupe.ID("sender", 1)), ref, method)
		require.False(t, strings.ContainsAny(subject, " *>\t\r\n") || strings.Count(subject, ".") != 6 || strings.Contains(subject+".", ".."),
			"%q is no subject", subject)
		from, to, got, err := parseMessageSubject(subject)
		require.NoError(t, err)
		require.Equal(t, []any{"sender/1", ref, method}, []any{from, to, got}, subject)
	}
	check(t, "player", "", -42, "Deliver")
	check(t, "guild", "The Reds. *>=2E\tä", 0, "Join")
	check(t, "a.b", "=", 1, "X")
	check(t, "", "@", 1, "X")
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.OneOf(rapid.String(), rapid.StringOfN(rapid.SampledFrom([]rune(" .*>=@2E\t\r\n\x00ä")), 0, 8, -1))
		check(t, text.Draw(t, "kind"), text.Draw(t, "name"), rapid.Int64().Draw(t, "id"), rapid.StringMatching("[A-Z][A-Za-z0-9_]*").Draw(t, "method"))
	})
}

// TestStrangeSubjects: a malformed subject from another program is an error with a reason.
func TestStrangeSubjects(t *testing.T) {
	for subject, want := range map[string]string{
		"game.shop.eu1.to.player.42":          "want NAME.kind.key.to.kind.key.Handler",
		"game.shop.eu1.for.player.42.Grant":   "want NAME.kind.key.to.kind.key.Handler",
		"game.shop.eu1.to.player.bob.Grant":   `"bob" is no key`,
		"game.shop.eu1.to.player.@.Grant":     `"@" is no key`,
		"game.shop.eu1.to.player.@a=2.Grant":  "ends within",
		"game.shop.eu1.to.player.@a=XY.Grant": "hexadecimal",
	} {
		if _, _, _, err := parseMessageSubject(subject); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", subject, err, want)
		}
	}
}
