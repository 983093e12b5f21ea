// SPDX-License-Identifier: MIT

//go:build hotfix

package server

import (
	"context"
	"crypto/ed25519"

	"github.com/troupe-go/troupe/hotfix"
	"github.com/troupe-go/troupe/server"
)

// fixParts lets a node accept hot fixes whose signature matches the public key. Hot fixes make the program
// larger and its build slower, so they need a build tag.
func fixParts(key string) ([]server.Part, error) {
	if key == "" {
		return nil, nil
	}
	public, err := hotfix.ParseKey(key)
	if err != nil {
		return nil, err
	}
	part := hotfix.Part(hotfix.Config{Keys: []ed25519.PublicKey{public}})
	// A development server would only log this, and the example hides its logs.
	part.Start = func(_ context.Context, s *server.Server) error {
		if _, ok := server.Shared[*hotfix.Fixes](s); !ok {
			return hotfix.ErrUnsupported
		}
		return nil
	}
	return []server.Part{part}, nil
}
