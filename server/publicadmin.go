// SPDX-License-Identifier: MIT

// The admin server on the players' port. It shares its origin with the game's pages, and a browser adds the
// operator's login to the requests of their scripts too. A browser's request therefore also needs a key in its
// path, /admin/~KEY/, which the relative addresses of the admin pages keep.
//
// Only a navigation of a whole window is forwarded to that path. Scripts cannot read the address of that
// window: the headers of the admin server hide it from the opener, the history and the next page.

package server

import (
	"cmp"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/troupe-go/troupe/admin"
)

// keyMark begins the path segment with the key. No admin page has such a name.
const keyMark = "~"

// publicAdmin serves the paths below /admin/.
type publicAdmin struct {
	desk   *admin.Desk
	secret []byte
}

// newPublicAdmin derives the keys from the operators' tokens, so that they are the same on all nodes and after
// a deploy. Without tokens, the keys last as long as the process.
func newPublicAdmin(desk *admin.Desk, tokens string) publicAdmin {
	return publicAdmin{desk: desk, secret: []byte(cmp.Or(tokens, rand.Text()))}
}

// keyOf differs by user, so that no operator can write a script that acts as another.
func (p publicAdmin) keyOf(user string) string {
	mac := hmac.New(sha256.New, p.secret)
	mac.Write([]byte("troupe admin path\x00" + user))
	return keyMark + hex.EncodeToString(mac.Sum(nil)[:16])
}

var errNotFromConsole = fmt.Errorf("%w: this request is not from a signed-in admin page; open /admin/ over HTTPS, or reload it with Shift", admin.ErrDenied)

func (p publicAdmin) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	prefix, key, page := "/admin", "", strings.TrimPrefix(r.URL.Path, "/admin/")
	if strings.HasPrefix(page, keyMark) {
		key, page, _ = strings.Cut(page, "/")
		prefix += "/" + key
	}
	desk := http.StripPrefix(prefix, p.desk)
	if !isFromBrowser(r) {
		desk.ServeHTTP(w, r)
		return
	}
	user, err := p.desk.Check(r, admin.Act{Right: admin.Look})
	if err != nil {
		admin.WriteError(w, err)
		return
	}
	ownKey := p.keyOf(user)
	switch {
	case hmac.Equal([]byte(key), []byte(ownKey)):
		desk.ServeHTTP(w, r)
	case opensPage(r):
		forwardToKey(w, r, ownKey+"/"+page)
	default:
		admin.WriteError(w, errNotFromConsole)
	}
}

// isFromBrowser relies on a header that scripts cannot change. Browsers omit that header without TLS, where only their name remains.
func isFromBrowser(r *http.Request) bool {
	return r.Header.Get("Sec-Fetch-Site") != "" || strings.HasPrefix(r.UserAgent(), "Mozilla/")
}

// opensPage reports whether a window navigates to an admin page. A script can navigate too, so
// other paths do not count: some of them start an action, such as a profile.
func opensPage(r *http.Request) bool {
	isNavigation := r.Method == http.MethodGet && r.Header.Get("Sec-Fetch-Dest") == "document"
	return isNavigation && strings.HasSuffix(r.URL.Path, "/") && !strings.Contains(r.URL.Path, "/api/")
}

// forwardToKey responds with a page that opens a path below /admin/. A redirect would reveal that path to the
// previous page, in its event pageswap. The sandbox gives this page another origin, so that its opener cannot read it.
func forwardToKey(w http.ResponseWriter, r *http.Request, path string) {
	// The address is relative, because a proxy may have removed a prefix.
	depth := strings.Count(strings.TrimPrefix(r.URL.Path, "/admin/"), "/")
	target := url.URL{Path: strings.Repeat("../", depth) + path, RawQuery: r.URL.RawQuery}
	literal, _ := json.Marshal(target.String()) // a string; it escapes the characters of HTML
	h := w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Security-Policy", "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; frame-ancestors 'none'")
	h.Set("Cross-Origin-Opener-Policy", "unsafe-none") // browsers refuse a sandbox with the policy that a middleware may have set
	fmt.Fprintf(w, "<!doctype html><script>location.replace(%s + location.hash)</script>\n", literal)
}
