// SPDX-License-Identifier: MIT

package admin

import (
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/typed"
)

// Right is a permission. The constants are in ascending order. A permission usually includes
// the lower ones, and with Token it always does.
type Right uint8

const (
	// Look allows viewing statistics, errors and the names of actors and nodes, but no personal data.
	Look Right = iota + 1
	// Read allows reading personal data, such as documents and messages.
	Read
	// Change allows changing the state of actors, by calling handlers or editing documents.
	Change
	// Operate allows moving and restarting actors, stopping nodes, profiling and rolling out
	// new versions.
	Operate
)

var rightNames = [...]string{"nothing", "look", "read", "change", "operate"}

// String returns "look", "read", "change", "operate" or "support".
func (r Right) String() string {
	if r == SupportRole {
		return "support"
	}
	if int(r) < len(rightNames) {
		return rightNames[r]
	}
	return fmt.Sprintf("right %d", r)
}

// MarshalText returns the name of the permission, as String does.
func (r Right) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText parses the name of a permission.
func (r *Right) UnmarshalText(text []byte) error {
	for i, name := range rightNames {
		if i > 0 && name == string(text) {
			*r = Right(i)
			return nil
		}
	}
	return fmt.Errorf("unknown permission %q: want look, read, change or operate", text)
}

// Act describes an action, for the permission check and the audit log.
type Act struct {
	// Right is the permission that the action requires.
	Right Right `json:"right"`
	// Do names the action in a word or two, such as "call". It is empty for viewing a page.
	Do string `json:"do,omitempty"`
	// Ref is the target actor, or zero if there is none.
	Ref troupe.Ref `json:"ref,omitzero"`
	// Method is the handler that is called.
	Method string `json:"method,omitempty"`
	// Detail is a readable description of the other inputs, such as the arguments of a call or
	// the old and new value of a field. It must not contain secrets.
	Detail string `json:"detail,omitempty"`
	// Why is the reason that the user gave.
	Why string `json:"why,omitempty"`
	// Support marks an everyday action on players, which the support role may do without having Right:
	// the actions on accounts, and calls of handlers with //troupe:support.
	Support bool `json:"support,omitempty"`
}

// The errors of this package. WriteError maps them to HTTP status codes.
var (
	// ErrLogin means that the user is not authenticated. Config.Allow returns it to make browsers
	// prompt for a name and a password. Token reads the password as the token.
	ErrLogin = errors.New("admin: log in first")
	// ErrDenied means that the user lacks the permission.
	ErrDenied = errors.New("admin: not allowed")
	// ErrReason means that the action needs a reason and has none.
	ErrReason = errors.New("admin: a reason is needed: it goes into the audit")
	// ErrAudit means that the action did not run because its audit entry could not be written.
	ErrAudit = errors.New("admin: nothing was done, the audit could not be written")
	// ErrConfig means that the arguments of Join are invalid.
	ErrConfig = errors.New("admin: bad configuration")
)

// Holder is a user with a token.
type Holder struct {
	// User is the user's name in the audit log.
	User string
	// Token is the secret. Spaces and line ends around it are ignored. A token shorter than 16
	// bytes is never accepted.
	Token string
	// Most is the user's highest permission, which includes all lower ones, or SupportRole.
	Most Right
}

// SupportRole, as Holder.Most, allows Read and the actions with Act.Support. It is outside of the
// order of the other permissions, and no Act requires it.
const SupportRole Right = 128

func (h *Holder) allows(act Act) bool {
	if h.Most == SupportRole {
		return act.Right <= Read || act.Support
	}
	return act.Right <= h.Most
}

// leastToken is the minimum length of a token, so that an empty setting grants no access.
const leastToken = 16

// Token returns a Config.Allow that authenticates users by secret tokens. The CLI sends the
// token as a bearer token, and browsers prompt for it as the password. Use it only over TLS or
// on loopback.
func Token(holders ...Holder) func(*http.Request, Act) (string, error) {
	type known struct {
		Holder
		sum [sha256.Size]byte
	}
	var all []known
	for _, h := range holders {
		if h.Token = typed.Trim(h.Token); len(h.Token) >= leastToken {
			all = append(all, known{h, sha256.Sum256([]byte(h.Token))})
		}
	}
	return func(r *http.Request, act Act) (string, error) {
		sent, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
		if !ok {
			_, sent, ok = r.BasicAuth()
		}
		if !ok {
			return "", ErrLogin
		}
		sum := sha256.Sum256([]byte(typed.Trim(sent)))
		for i := range all {
			if subtle.ConstantTimeCompare(sum[:], all[i].sum[:]) == 0 {
				continue
			}
			if !all[i].allows(act) {
				return all[i].User, fmt.Errorf("%w: %s has the permission %s, but needs %s", ErrDenied, all[i].User, all[i].Most, act.Right)
			}
			return all[i].User, nil
		}
		return "", fmt.Errorf("%w: unknown token", ErrLogin)
	}
}

// byDefault applies without Config.Allow. Local users have the permission Look, or all permissions with dev. A
// request through a proxy is not local, although the proxy may be. Neither is a request for another host name,
// because that name may have been rebound to this machine.
func byDefault(r *http.Request, right Right, dev bool) error {
	why := ""
	switch {
	case !isLocalAddr(r.RemoteAddr):
		why = "the request comes from another machine"
	case !isLocalHost(r.Host):
		why = fmt.Sprintf("the request is for %q, not for localhost", r.Host)
	case forwardedBy(r.Header) != "":
		why = "the request was forwarded by a proxy (" + forwardedBy(r.Header) + ")"
	case right > Look && !dev:
		why = "local requests have only the permission look, except in development mode (troupe dev, or admin.Config.Dev)"
	default:
		return nil
	}
	return fmt.Errorf("%w: %s; set admin.Config.Allow to grant permissions", ErrDenied, why)
}

func isLocalAddr(remote string) bool {
	addr, err := netip.ParseAddrPort(remote)
	return err == nil && addr.Addr().Unmap().IsLoopback()
}

func isLocalHost(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	if strings.EqualFold(host, "localhost") {
		return true
	}
	addr, err := netip.ParseAddr(strings.TrimSuffix(strings.TrimPrefix(host, "["), "]"))
	return err == nil && addr.Unmap().IsLoopback()
}

// Proxies set these headers, and those that begin with X-Forwarded or X-Real.
var forwardingHeaders = []string{
	"Forwarded", "Via", "X-Client-Ip", "X-Cluster-Client-Ip", "X-Original-Host", "True-Client-Ip", "Cf-Connecting-Ip", "Fastly-Client-Ip",
}

// forwardedBy returns a header that a proxy has set, or "".
func forwardedBy(h http.Header) string {
	for _, name := range forwardingHeaders {
		if _, ok := h[name]; ok {
			return name
		}
	}
	for name := range h {
		if strings.HasPrefix(name, "X-Forwarded") || strings.HasPrefix(name, "X-Real") {
			return name
		}
	}
	return ""
}
