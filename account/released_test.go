// SPDX-License-Identifier: MIT

package account

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// StoreAsReleased creates an account with the claims that release 47e34258 gives it.
func (a *Accounts) StoreAsReleased(t *testing.T, name, email, password string) int64 {
	t.Helper()
	hash, err := a.hasher.hash(t.Context(), password)
	require.NoError(t, err)
	r := &record{Version: 1, ID: newID(0), Name: name, Email: email, Password: hash}
	keys := []string{digest("name " + fold(email))}
	if name != "" {
		keys = append(keys, digest("name "+fold(name)))
	}
	require.NoError(t, a.commit(t.Context(), r, nil, keys))
	return r.ID
}
