// SPDX-License-Identifier: MIT

package adminclient

import (
	"net/http"
	"strings"
)

// NoRoute reports whether the server does not serve the request's path. Status 404 can also be a
// handler's response to an unknown kind or actor.
func (r *RefusedError) NoRoute() bool {
	notFound := strings.Contains(r.text, ": 404") || strings.Contains(r.text, ": no page ")
	return r.Status == http.StatusMethodNotAllowed || r.Status == http.StatusNotFound && notFound
}
