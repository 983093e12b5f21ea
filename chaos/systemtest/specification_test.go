// SPDX-License-Identifier: MIT

// Checks the HTTP examples of gate/PROTOCOL.md against a server.

package systemtest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate/client"
)

// specified returns the matches of a pattern in the specification.
func specified(t *testing.T, pattern string) [][]string {
	t.Helper()
	text, err := os.ReadFile("../../gate/PROTOCOL.md")
	require.NoError(t, err)
	matches := regexp.MustCompile(pattern).FindAllStringSubmatch(strings.ReplaceAll(string(text), "\r\n", "\n"), -1)
	require.NotEmpty(t, matches, pattern)
	return matches
}

// postWithOrigin sends a request to the test's server, under the host name of the examples.
func (g *game) postWithOrigin(origin, path, body string) (status int, text string) {
	request, err := http.NewRequestWithContext(g.t.Context(), http.MethodPost, g.URL()+path, strings.NewReader(body))
	require.NoError(g.t, err)
	if origin != "" {
		request.Host = "game.example"
		request.Header.Set("Origin", origin)
	}
	response, err := http.DefaultClient.Do(request)
	require.NoError(g.t, err)
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	require.NoError(g.t, err)
	return response.StatusCode, string(data)
}

// shapeOf empties the texts and numbers that are members of JSON objects.
func shapeOf(text string) string {
	text = regexp.MustCompile(`": ?"[^"]*"`).ReplaceAllString(text, `":""`)
	return regexp.MustCompile(`": ?\d+`).ReplaceAllString(text, `":0`)
}

func TestSpecifiedGuest(t *testing.T) {
	g := start(t, account.Config{}, nil)
	requests, responses := specified(t, "```http\nPOST (.*)\n\n(.*)\n"), specified(t, "```json\n([^`]*)")
	require.Len(t, requests, 2)
	require.Len(t, responses, 2)
	guestPath, guestBody, guestResponse := requests[0][1], requests[0][2], responses[1][1]
	loginPath, loginBody, loginResponse := requests[1][1], requests[1][2], responses[0][1]

	status, text := g.postWithOrigin("", guestPath, guestBody)
	require.Equal(t, http.StatusOK, status, text)
	require.JSONEq(t, shapeOf(guestResponse), shapeOf(text))
	var guest struct {
		Token   string
		Account client.AccountInfo
	}
	require.NoError(t, json.Unmarshal([]byte(text), &guest))

	login := func(playerFormat string) (int, string) {
		player := fmt.Sprintf(playerFormat, guest.Account.Characters[0].Player)
		return g.postWithOrigin("", loginPath, strings.NewReplacer("DEVICE_TOKEN", guest.Token, "4654451332599791", player).Replace(loginBody))
	}
	status, text = login("%d")
	require.Equal(t, http.StatusOK, status, text)
	withoutTCP := strings.Replace(shapeOf(loginResponse), `"tcp":"",`, "", 1) // this server has no TCP listener
	require.JSONEq(t, withoutTCP, shapeOf(text))
	for _, refused := range []string{"%d.0", "%de0", `"%d"`, `%d, "unknown": 1`} {
		status, _ = login(refused)
		require.Equal(t, http.StatusForbidden, status, refused)
	}
}

func TestSpecifiedOrigins(t *testing.T) {
	g := start(t, account.Config{}, nil)
	statuses := map[string]int{"accepted": http.StatusOK, "refused": http.StatusForbidden}
	for _, row := range specified(t, "\\| `(.*)` \\| (accepted|refused) \\|") {
		origin, result := row[1], row[2]
		status, text := g.postWithOrigin(origin, "/account/guest", "{}")
		require.Equal(t, statuses[result], status, origin)
		require.Equal(t, result == "refused", strings.HasPrefix(text, "origin not allowed"), text)
	}
}
