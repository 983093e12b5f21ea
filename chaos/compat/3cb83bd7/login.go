// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// authenticate identifies a player by the hash of a secret.
func authenticate(_ context.Context, r *http.Request) (gate.Identity, error) {
	var who struct{ Secret string }
	if err := json.NewDecoder(r.Body).Decode(&who); err != nil {
		return gate.Identity{}, err
	}
	hash := sha256.Sum256([]byte(who.Secret))
	return gate.Identity{Player: troupe.Name("player", hex.EncodeToString(hash[:12]))}, nil
}
