// SPDX-License-Identifier: MIT

package docfield

import "reflect"

// Declares reports whether the type of an actor, a pointer, leads to an orm.Doc. Unlike Of, it also searches maps,
// slices and the interfaces of modules. It misses a document that is only in another interface or in a closure.
func Declares(actor reflect.Type) bool {
	return len(PersistentTypes(Of(actor))) > 0 || fieldsLeadToDoc(actor.Elem())
}

// fieldsLeadToDoc also enters the embedded actors and the structs with a mutex, because it reads no value.
func fieldsLeadToDoc(t reflect.Type) bool {
	for sf := range t.Fields() {
		isNested := sf.Type.Kind() == reflect.Struct && sf.Type.PkgPath() != rootPackage
		if leadsToDoc(sf.Type, map[reflect.Type]bool{}) || isNested && fieldsLeadToDoc(sf.Type) {
			return true
		}
	}
	return false
}
