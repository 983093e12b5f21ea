// SPDX-License-Identifier: MIT

package docfield

import "reflect"

// Registry is also implemented by the identity.Database of an orm.DB.
type Registry interface {
	// DocumentTypes returns the Go types of orm.Config.Types.
	DocumentTypes() []reflect.Type
}

// HasOutbox reports whether a document type has an orm.Outbox, directly or in a nested struct.
func HasOutbox(t reflect.Type) bool {
	if t.Kind() != reflect.Struct {
		return false
	}
	if t.PkgPath() == rootPackage+"/orm" && t.Name() == "Outbox" {
		return true
	}
	for f := range t.Fields() {
		if HasOutbox(f.Type) {
			return true
		}
	}
	return false
}
