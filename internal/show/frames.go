// SPDX-License-Identifier: MIT

package show

// FrameHandler is the name of the handler that receives the messages of attached clients; see gate.Router.
const FrameHandler = "Frame"

// Frames is a service of package gate, with which taps and traces show the message in a gate.Frame. Any goroutine may use it.
type Frames interface {
	// Name returns the name of the message in the argument of a kind's FrameHandler, or "" if it is unknown.
	Name(kind string, frame any) string
	// Message returns the decoded message, or nil.
	Message(kind string, frame any) any
}
