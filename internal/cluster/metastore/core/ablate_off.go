// SPDX-License-Identifier: MIT

//go:build !troupe_mutants

package core

// Ablations disable one rule each, to prove that the checkers detect the resulting faults. They can
// be set only in builds with the tag troupe_mutants. Here they are constants, so the compiler
// removes the branches.
const (
	ablateExpireCAS     = false // R3 without comparing the renewal seen
	ablateExpireTerm    = false // R3 without comparing the term
	ablateGrace         = false // a leader only knows the renewals of its own terms
	ablateAckDeadline   = false // the holder counts from the answer
	ablateEntityEpoch   = false // epochs count per entity and restart
	ablateGate          = false // the holder always allows dispatch
	ablateTransferEpoch = false // a transfer keeps the epoch
	ablateDedupeSave    = false // snapshots forget the answers given
	ablatePauseHold     = false // the pause detector does nothing
)
