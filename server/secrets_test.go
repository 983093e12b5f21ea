// SPDX-License-Identifier: MIT

package server_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/admin"
)

func TestSecretsAsSaved(t *testing.T) {
	const token = "0123456789abcdef0123"
	const clean = "# operators\r\nann operate " + token + " \r\n"
	utf16 := []byte{0xff, 0xfe}
	for _, c := range []byte(clean) {
		utf16 = append(utf16, c, 0)
	}
	request := httptest.NewRequest(http.MethodGet, "/", nil)
	request.Header.Set("Authorization", "Bearer "+token)
	for _, text := range []string{clean, "\ufeff" + clean, string(utf16)} {
		dir := t.TempDir()
		cfg := game(dir)
		cfg.AdminTokens, cfg.Database = filepath.Join(dir, "tokens"), filepath.Join(dir, "world.db")+"\r\n"
		require.NoError(t, os.WriteFile(cfg.AdminTokens, []byte(text), 0o600))
		user, err := start(t, cfg).Config().Admin.Allow(request, admin.Act{Right: admin.Operate})
		require.NoError(t, err)
		require.Equal(t, "ann", user)
		require.FileExists(t, filepath.Join(dir, "world.db"))
	}
	for _, text := range []string{token + "\n", token + "\r\n", " " + token + " ", "\ufeff" + token} {
		_, err := admin.Token(admin.Holder{Token: text, Most: admin.Look})(request, admin.Act{Right: admin.Look})
		require.NoError(t, err, "%q", text)
	}
	request.Header.Set("Authorization", "Bearer ")
	_, err := admin.Token(admin.Holder{Token: "                \n", Most: admin.Look})(request, admin.Act{Right: admin.Look})
	require.ErrorIs(t, err, admin.ErrLogin, "spaces are no token")
}
