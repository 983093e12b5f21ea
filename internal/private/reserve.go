// SPDX-License-Identifier: MIT

package private

// Reserve follows the size of a room's state; see Documents.OpenReserve. Call its methods on the actor's turn.
type Reserve interface {
	// Usage returns the size of the last write, as a multiple of orm.Config.MaxDocBytes.
	Usage() float64
	// Refusal returns why the last write of the state has failed even with the reserve, or nil.
	Refusal() error
	// Watch encodes the state to note its size. Until Unwatch, a save fails as Check does.
	Watch()
	Unwatch()
	// Check encodes the state. It returns orm.ErrTooLarge if the state exceeds MaxDocBytes and has grown since Watch.
	Check() error
}
