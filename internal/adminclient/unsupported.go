// SPDX-License-Identifier: MIT

package adminclient

import (
	"net/http"
	"strings"
)

// IsUnknownQuery reports whether a node has refused an admin query because its version lacks that
// query. Errors cross nodes as text.
//
// Mixed clusters: the second text is that of b20e2b3. Release 1.1 may delete that text.
func IsUnknownQuery(err error) bool {
	return err != nil && (strings.Contains(err.Error(), "unknown admin query") || strings.Contains(err.Error(), "does not know the question"))
}

// NoRoute reports whether the server does not serve the request's path. Status 404 can also be a
// handler's response to an unknown kind or actor.
func (r *RefusedError) NoRoute() bool {
	notFound := strings.Contains(r.text, ": 404") || strings.Contains(r.text, ": no page ")
	return r.Status == http.StatusMethodNotAllowed || r.Status == http.StatusNotFound && notFound
}
