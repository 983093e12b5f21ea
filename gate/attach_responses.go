// SPDX-License-Identifier: MIT

package gate

import "slices"

// A responseFilter passes only the first response to a request. If a call times out or its connection breaks, both
// the gate and the player can respond, in either order.
type responseFilter struct {
	answered uint64   // the highest request to which the player has responded
	failed   uint64   // the highest request to which the gate has responded
	inDoubt  []uint64 // the last requests for which the gate has reported an unknown outcome
}

// maxInDoubt limits responseFilter.inDoubt.
const maxInDoubt = 256

func (f *responseFilter) admit(e envelope) bool {
	request, isFromPlayer := e.request(), e.position().session != 0
	switch {
	case request == 0:
		return true
	case isFromPlayer:
		f.answered = max(f.answered, request)
		return !slices.Contains(f.inDoubt, request)
	case request == f.answered: // the gate responds before it begins the next request
		return false
	}
	f.failed = request
	if _, status := e.failure(0); status.Code == CodeUnknown {
		f.inDoubt = append(f.inDoubt, request)
		f.inDoubt = f.inDoubt[max(0, len(f.inDoubt)-maxInDoubt):]
	}
	return true
}

// isOvertaken reports whether e responds to an earlier request than the gate has, as a large reply in transit can.
func (f *responseFilter) isOvertaken(e envelope) bool {
	return e.request() != 0 && e.request() < f.failed
}
