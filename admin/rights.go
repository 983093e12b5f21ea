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
)

// Right is what somebody may do. The constants are in order: whoever may do one thing may
// usually do those before it, and Token goes by that.
type Right uint8

const (
	// Look: figures, names of actors and nodes, errors. Nothing personal.
	Look Right = iota + 1
	// Read: personal data, such as documents and messages.
	Read
	// Change: the state of actors, by their handlers.
	Change
	// Operate: moving, restarting and stopping, profiles, new versions of anything.
	Operate
)

var rightNames = [...]string{"nothing", "look", "read", "change", "operate"}

// String returns "look", "read", "change" or "operate".
func (r Right) String() string {
	if int(r) < len(rightNames) {
		return rightNames[r]
	}
	return fmt.Sprintf("right %d", r)
}

// MarshalText writes the name, for JSON.
func (r Right) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText reads what MarshalText has written.
func (r *Right) UnmarshalText(text []byte) error {
	for i, name := range rightNames {
		if i > 0 && name == string(text) {
			*r = Right(i)
			return nil
		}
	}
	return fmt.Errorf("%q is no right: look, read, change or operate", text)
}

// Act is what somebody wants to do.
type Act struct {
	Right Right `json:"right"`
	// Do says what, in a word or two: "call", "send again". Empty for looking.
	Do string `json:"do,omitempty"`
	// Ref is the actor that it is done to. Zero: none.
	Ref troupe.Ref `json:"ref,omitzero"`
	// Method is the handler that is called.
	Method string `json:"method,omitempty"`
	// Detail is whatever else it depends on, as one reads it: the arguments of a call, the
	// old and the new value of a field. Without secrets.
	Detail string `json:"detail,omitempty"`
	// Why is the reason that was given.
	Why string `json:"why,omitempty"`
}

// The errors of this package. WriteError knows their HTTP status.
var (
	// ErrLogin: nobody knows yet who it is. An Allow returns it to make browsers ask for a
	// name and a password, which Token understands.
	ErrLogin = errors.New("admin: log in first")
	// ErrDenied: somebody may not do that.
	ErrDenied = errors.New("admin: not allowed")
	// ErrReason: the act needs a reason.
	ErrReason = errors.New("admin: a reason is needed: it goes into the audit")
	// ErrAudit: nothing was done, because the audit could not be written.
	ErrAudit = errors.New("admin: nothing was done, the audit could not be written")
	// ErrConfig: a Config that cannot be.
	ErrConfig = errors.New("admin: bad configuration")
)

// Holder is somebody who has a token.
type Holder struct {
	// User is the name for the audit.
	User string
	// Token is the secret, of at least 16 characters; a shorter one opens nothing.
	Token string
	// Most is the highest right that the holder has, along with those before it.
	Most Right
}

// leastToken is the shortest token that is taken, so that an empty setting is no password.
const leastToken = 16

// Token returns a Config.Allow for those who have a secret token: commands send it as a
// bearer, browsers ask for it as the password. Use it over TLS or on loopback only.
func Token(holders ...Holder) func(*http.Request, Act) (string, error) {
	type known struct {
		Holder
		sum [sha256.Size]byte
	}
	var all []known
	for _, h := range holders {
		if len(h.Token) >= leastToken {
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
		sum := sha256.Sum256([]byte(strings.TrimSpace(sent)))
		for i := range all {
			if subtle.ConstantTimeCompare(sum[:], all[i].sum[:]) == 0 {
				continue
			}
			if act.Right > all[i].Most {
				return all[i].User, fmt.Errorf("%w: %s may %s, not %s", ErrDenied, all[i].User, all[i].Most, act.Right)
			}
			return all[i].User, nil
		}
		return "", fmt.Errorf("%w: nobody has this token", ErrLogin)
	}
}

// byDefault decides without an Allow: whoever sits at the machine may look, and with dev do
// all the rest. A proxy is on the machine as well, so requests that one has passed on do not
// count, nor do those that name another host: a page from elsewhere may have had its name
// point here.
func byDefault(r *http.Request, right Right, dev bool) error {
	why := ""
	switch {
	case !isLocalAddr(r.RemoteAddr):
		why = "the request comes from another machine"
	case !isLocalHost(r.Host):
		why = fmt.Sprintf("the request is for %q, not for localhost", r.Host)
	case forwardedBy(r.Header) != "":
		why = "a proxy has passed the request on (" + forwardedBy(r.Header) + ")"
	case right > Look && !dev:
		why = "from the machine itself one may look, no more"
	default:
		return nil
	}
	return fmt.Errorf("%w: %s; set admin.Config.Allow to say who may do what, or Dev on a machine of your own", ErrDenied, why)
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

// proxies set these, beside all that begin with X-Forwarded or X-Real.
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
