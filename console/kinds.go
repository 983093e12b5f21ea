// SPDX-License-Identifier: MIT

package console

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

func (c *console) kind(name string) (troupe.KindInfo, error) {
	for _, k := range c.node.Kinds() {
		if k.Name == name {
			return k, nil
		}
	}
	return troupe.KindInfo{}, fmt.Errorf("%w: %q", troupe.ErrUnknownKind, name)
}

// gameKind is kind, and refuses the library's own kinds. Their handlers stop nodes and switch
// versions in the name of any user, and their messages carry other users' requests.
func (c *console) gameKind(name string) (troupe.KindInfo, error) {
	k, err := c.kind(name)
	if err == nil && isInternal(k) {
		err = fmt.Errorf("%w: %q is an internal kind of troupe; use the page or command that belongs to it", admin.ErrDenied, name)
	}
	return k, err
}

// isInternal reports whether a kind belongs to the library. It goes by the package of the actor's
// type, so it also covers kinds that other modules of the library add later.
func isInternal(k troupe.KindInfo) bool {
	path, ok := strings.CutPrefix(k.Type.Elem().PkgPath(), reflect.TypeFor[troupe.Ref]().PkgPath()+"/")
	if !ok || strings.HasSuffix(path, "_test") {
		return false
	}
	for part := range strings.SplitSeq(path, "/") {
		if part == "examples" || part == "chaos" || part == "bench" || part == "internal" {
			return false // games of this repository
		}
	}
	return true
}
