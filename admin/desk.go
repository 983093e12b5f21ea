// SPDX-License-Identifier: MIT

package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"log/slog"
	"mime"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

// Config configures a Desk. With the zero Config, only requests from the local machine are
// allowed, with the permission Look.
type Config struct {
	// Allow authenticates the user of a request and authorizes act. It returns the user's name for
	// the audit log. Connect it to your own login, or use Token. It is called for each request and
	// each action, from any goroutine, except for requests over the socket of ServeUnix.
	//
	// Return ErrLogin to make browsers prompt for a password. Any other error becomes an ErrDenied
	// with the error's text. If Allow is nil, only the local machine has access; see Dev.
	Allow func(r *http.Request, act Act) (user string, err error)
	// Audit receives an Entry before each action and another after it. It must store the entry
	// before it returns. If it fails for the first entry, the action does not run. By default
	// entries go to Logger, at level Info or at the lowest level above it that Logger writes.
	Audit func(ctx context.Context, e Entry) error
	// Label is shown on all pages so that operators do not confuse clusters, for example
	// "production". It has at most 40 bytes and no control characters.
	Label string
	// Dev is for a developer's own machine. Actions need no reason, and if Allow is nil, requests
	// from the local machine have all permissions.
	Dev bool
	// Logger defaults to the node's logger.
	Logger *slog.Logger
}

// Desk is the admin server of a node. It serves the pages that are mounted on it. Its methods
// are safe for concurrent use.
type Desk struct {
	privateHolder

	node   *troupe.Node
	cfg    Config
	log    *slog.Logger
	origin *http.CrossOriginProtection
	acts   atomic.Uint64

	mu      sync.RWMutex
	pages   map[string]http.Handler
	answers map[string]*answerer
	sources []func() []Finding

	sharing sharing
}

// Join creates the admin server of a node. Call it before Node.Start. It registers a pool named
// "admin", which handles the queries of all nodes.
func Join(node *troupe.Node, cfg Config) (*Desk, error) {
	if node == nil {
		return nil, fmt.Errorf("%w: node is nil", ErrConfig)
	}
	if len(cfg.Label) > 40 || strings.ContainsFunc(cfg.Label, isControl) {
		return nil, fmt.Errorf("%w: Label %.60q: want at most 40 bytes and no control characters", ErrConfig, cfg.Label)
	}
	d := &Desk{
		node: node, cfg: cfg, log: cfg.Logger, origin: http.NewCrossOriginProtection(),
		pages: make(map[string]http.Handler), answers: make(map[string]*answerer),
	}
	d.privateHolder = private.Hold[private.Desk](privateDesk{d})
	if d.log == nil {
		d.log = node.Logger()
	}
	if d.cfg.Audit == nil {
		d.cfg.Audit = logged(d.log)
	}
	if err := node.Register(troupe.Pool[teller](kindName, troupe.Size(tellers))); err != nil {
		return nil, fmt.Errorf("admin: join: %w", err)
	}
	d.serveErrors()
	troupe.Provide(node, d)
	return d, nil
}

func isControl(r rune) bool { return r < ' ' || r == 0x7f }

// Of returns the admin server of a node or of an actor's node, or nil if the node has none.
func Of(from troupe.Caller) *Desk {
	d, _ := troupe.Service[*Desk](from)
	return d
}

// Node returns the node that the admin server belongs to.
func (d *Desk) Node() *troupe.Node { return d.node }

var pageName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,39}$`)

// Mount serves page under name + "/". The page receives paths without this prefix. The page
// with the empty name receives all paths that belong to no other page.
//
// A request with another method than GET or HEAD needs the permission Operate, unless page is a Guarded.
//
// A name has up to 40 lower-case letters, digits and '-', and starts with a letter. "api" is
// reserved for the page with the empty name. Like http.ServeMux, Mount panics if the name is
// invalid or already in use.
func (d *Desk) Mount(name string, page http.Handler) {
	if name != "" && !pageName.MatchString(name) || name == "api" {
		panic(fmt.Sprintf("admin: invalid page name %q", name))
	}
	d.mount(name, page)
}

// Guarded is a page that checks the permission of each request itself, with Desk.Do or Desk.Check. Mount passes it the
// POST requests of all users with the permission Look, so that it can offer actions below Operate. Pass it directly to
// Mount, because a wrapper hides it. The pages of the library are of this type.
type Guarded struct{ http.Handler }

type privateHolder = private.Holder[private.Desk]

// privateDesk implements private.Desk.
type privateDesk struct{ desk *Desk }

func (p privateDesk) MountAPI(name string, api http.Handler) {
	if !pageName.MatchString(name) {
		panic(fmt.Sprintf("admin: invalid API name %q", name))
	}
	p.desk.mount("_"+name, Guarded{api})
}

func (d *Desk) mount(name string, page http.Handler) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.pages[name] != nil {
		panic(fmt.Sprintf("admin: page %q is already mounted", name))
	}
	d.pages[name] = page
}

// Pages returns the sorted names of the mounted pages, without the empty name.
func (d *Desk) Pages() []string {
	d.mu.RLock()
	defer d.mu.RUnlock()
	names := make([]string, 0, len(d.pages))
	for name := range d.pages {
		if name != "" && name[0] != '_' {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// policy lets pages load what the desk itself serves, and nothing else.
const policy = "default-src 'self'; img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// visit notes whether a page has declared what a request does: an action with Do, or a read with Check.
type visit struct{ declared atomic.Bool }

func declare(r *http.Request) {
	if v, ok := r.Context().Value(visited{}).(*visit); ok {
		v.declared.Store(true)
	}
}

// statusWriter notes the status of a response.
type statusWriter struct {
	http.ResponseWriter
	status int
}

func (w *statusWriter) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

// Flush implements http.Flusher, which has no way to report an error.
func (w *statusWriter) Flush() { _ = http.NewResponseController(w.ResponseWriter).Flush() }

// Unwrap is for http.ResponseController.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

type visited struct{} // key of *visit in contexts

// ServeHTTP implements http.Handler.
func (d *Desk) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", policy)
	h.Set("X-Frame-Options", "DENY")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cache-Control", "no-cache")
	if err := d.origin.Check(r); err != nil {
		WriteError(w, fmt.Errorf("%w: cross-origin request", ErrDenied))
		return
	}
	looks := r.Method == http.MethodGet || r.Method == http.MethodHead
	if !looks && isForm(r.Header.Get("Content-Type")) {
		// Any site can make a browser send these without asking, if the browser is old.
		WriteError(w, fmt.Errorf("%w: send JSON with Content-Type: application/json", errForm))
		return
	}
	if _, err := d.Check(r, Act{Right: Look}); err != nil {
		WriteError(w, err)
		return
	}
	name, rest, page := d.find(r.URL.Path)
	switch {
	case name == "desk.json":
		WriteJSON(w, d.about(r))
		return
	case page == nil:
		d.list(w, r)
		return
	case rest == "" && name != "":
		h.Set("Location", name+"/") // relative: the desk does not know its own path
		w.WriteHeader(http.StatusFound)
		return
	}
	v := new(visit)
	inner := r.WithContext(context.WithValue(r.Context(), visited{}, v))
	at := *r.URL
	at.Path = rest
	if name != "" {
		at.RawPath = strings.TrimPrefix(r.URL.EscapedPath(), "/"+name)
	}
	inner.URL = &at
	if looks {
		page.ServeHTTP(w, inner)
		return
	}
	if _, isGuarded := page.(Guarded); !isGuarded {
		if _, err := d.Check(r, Act{Right: Operate}); err != nil {
			WriteError(w, err)
			return
		}
	}
	answer := &statusWriter{ResponseWriter: w}
	page.ServeHTTP(answer, inner)
	if !v.declared.Load() && answer.status < http.StatusBadRequest { // a request that was refused has done nothing
		d.log.Error("admin: page accepted a write request without Desk.Do, so it was not audited", "page", name, "path", rest)
	}
}

// find returns the page for a path, its name, and the path that it sees: "" if a slash is
// missing.
func (d *Desk) find(path string) (name, rest string, page http.Handler) {
	path = strings.TrimPrefix(path, "/")
	if path == "desk.json" {
		return path, "", nil
	}
	name, rest, slash := strings.Cut(path, "/")
	d.mu.RLock()
	defer d.mu.RUnlock()
	if page = d.pages[name]; page != nil && name != "" {
		if slash {
			rest = "/" + rest
		}
		return name, rest, page
	}
	return "", "/" + path, d.pages[""]
}

// About describes the admin server and the current user to pages. It is the response to
// GET desk.json.
type About struct {
	Node  string   `json:"node"`
	Label string   `json:"label"`
	User  string   `json:"user"`
	May   []Right  `json:"may"` // the user's permissions
	Why   bool     `json:"why"` // actions need a reason
	Pages []string `json:"pages"`
	// Console reports whether a page is mounted with the empty name.
	Console bool `json:"console"`
	// Support reports whether the user may do all actions with Act.Support.
	Support bool `json:"support,omitempty"`
}

func (d *Desk) about(r *http.Request) About {
	a := About{Node: d.node.Name(), Label: d.cfg.Label, Why: !d.cfg.Dev, Pages: d.Pages()}
	for right := Look; right <= Operate; right++ {
		if user, err := d.Check(r, Act{Right: right}); err == nil {
			a.User, a.May = user, append(a.May, right)
		}
	}
	_, denied := d.Check(r, Act{Right: Operate, Support: true})
	a.Support = denied == nil
	d.mu.RLock()
	defer d.mu.RUnlock()
	a.Console = d.pages[""] != nil
	return a
}

// list is the first page while nothing else is.
func (d *Desk) list(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path != "/" && r.URL.Path != "" {
		WriteError(w, fmt.Errorf("%w: no page %q", errNotFound, r.URL.Path))
		return
	}
	var b strings.Builder
	b.WriteString("<!doctype html><meta charset=utf-8><meta name=viewport content='width=device-width'><title>" +
		html.EscapeString(d.node.Name()+" "+d.cfg.Label) + "</title><h1>" + html.EscapeString(d.node.Name()+" "+d.cfg.Label) + "</h1><ul>")
	for _, name := range d.Pages() {
		b.WriteString("<li><a href='" + name + "/'>" + name + "</a>")
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	fmt.Fprint(w, b.String()+"</ul>")
}

var (
	errForm     = errors.New("admin: form posts are not accepted")
	errNotFound = errors.New("admin: not found")
)

// isForm reports whether browsers send this type to other sites without asking them.
func isForm(contentType string) bool {
	t, _, err := mime.ParseMediaType(contentType)
	return err != nil || t == "text/plain" || t == "multipart/form-data" || t == "application/x-www-form-urlencoded"
}

// WriteJSON writes v as a JSON response.
func WriteJSON(w http.ResponseWriter, v any) {
	b, err := json.Marshal(v)
	if err != nil {
		WriteError(w, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(append(b, '\n')) // the client has gone
}

// statuses are tried in order.
var statuses = []struct {
	err    error
	status int
}{
	{ErrLogin, http.StatusUnauthorized},
	{ErrDenied, http.StatusForbidden},
	{troupe.ErrAccess, http.StatusForbidden},
	{ErrReason, http.StatusBadRequest},
	{ErrAudit, http.StatusServiceUnavailable},
	{errForm, http.StatusUnsupportedMediaType},
	{errNotFound, http.StatusNotFound},
	{ErrNowhere, http.StatusNotFound},
	{troupe.ErrNoActor, http.StatusNotFound},
	{troupe.ErrUnknownKind, http.StatusNotFound},
	{troupe.ErrUnknownMethod, http.StatusNotFound},
	{troupe.ErrBadArguments, http.StatusBadRequest},
	{troupe.ErrTooLarge, http.StatusRequestEntityTooLarge},
	{troupe.ErrMailboxFull, http.StatusServiceUnavailable},
	{troupe.ErrBusy, http.StatusServiceUnavailable},
	{troupe.ErrStopped, http.StatusServiceUnavailable},
	{troupe.ErrUnreachable, http.StatusBadGateway},
	{troupe.ErrTimeout, http.StatusGatewayTimeout},
	{context.DeadlineExceeded, http.StatusGatewayTimeout},
}

// Refusal is the JSON body of an error response.
type Refusal struct {
	Error string `json:"error"`
}

// WriteError writes a Refusal with the HTTP status that matches err. The status is 422 for
// errors that the package does not know, such as those of a game's handlers.
func WriteError(w http.ResponseWriter, err error) {
	status := http.StatusUnprocessableEntity
	for _, s := range statuses {
		if errors.Is(err, s.err) {
			status = s.status
			break
		}
	}
	if status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", `Basic realm="admin", charset="UTF-8"`)
	}
	text := err.Error()
	if errors.Is(err, ErrReason) { // its own text is released, and does not name the remedy
		text = "admin: a reason is needed for the audit log; on the command line, add -why"
	}
	b, _ := json.Marshal(Refusal{text}) // a string
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(append(b, '\n'))
}
