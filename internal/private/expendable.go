// SPDX-License-Identifier: MIT

package private

// Expendable is embedded by an actor of the library whose last changes can be lost without harm. No error reports their loss.
type Expendable struct{}

func (Expendable) isExpendable() {}

// IsExpendable reports whether an actor embeds Expendable.
func IsExpendable(actor any) bool {
	_, ok := actor.(interface{ isExpendable() })
	return ok
}
