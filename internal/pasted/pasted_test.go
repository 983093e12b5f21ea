// SPDX-License-Identifier: MIT

package pasted

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWithoutLabel(t *testing.T) {
	for _, text := range []string{"Player ID: 7375", " player id:7375\n", "ID #7375", "UID: 7375.", "account_id=7375", "玩家 ID：７３７５", "Player ID: #7375"} {
		require.Equal(t, "7375", WithoutLabel(text), text)
	}
	for _, name := range []string{"David 12", "id42", "Kid: 7", "Player ID: ann", "player/42"} {
		require.Equal(t, name, WithoutLabel(name))
	}
}
