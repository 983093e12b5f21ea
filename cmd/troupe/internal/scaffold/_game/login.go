// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// login is a guest login: the page stores a random secret, and its hash is the player's key.
// For accounts, check a password or a platform's ticket here.
func login(_ context.Context, r *http.Request) (gate.Identity, error) {
	var guest struct {
		Secret string `json:"secret"`
	}
	if err := json.NewDecoder(r.Body).Decode(&guest); err != nil || len(guest.Secret) < 20 {
		return gate.Identity{}, &gate.StatusError{Code: gate.CodeDenied, Text: `want {"secret": "20 characters or more"}`}
	}
	hash := sha256.Sum256([]byte(guest.Secret))
	return gate.Identity{Player: troupe.Name("player", hex.EncodeToString(hash[:12]))}, nil
}
