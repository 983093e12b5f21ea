// SPDX-License-Identifier: MIT

package game

import "github.com/troupe-go/troupe"

// These errors reach the client with their code and text. Never change or reuse a released code.
// The manual's guides use these errors, and add others with the codes 10 to 29.
var (
	ErrNotEnoughGold = &troupe.UserError{Code: 1, Text: "not enough gold"}
	ErrInvalid       = &troupe.UserError{Code: 2, Text: "invalid request"}
	ErrClaimed       = &troupe.UserError{Code: 3, Text: "already claimed today"}
	ErrNotFound      = &troupe.UserError{Code: 4, Text: "not found"}
	ErrFull          = &troupe.UserError{Code: 5, Text: "the list is full"}
	ErrNotEnough     = &troupe.UserError{Code: 6, Text: "not enough items"}
	ErrBadName       = &troupe.UserError{Code: 7, Text: "use 1 to 20 characters"}
	ErrBusy          = &troupe.UserError{Code: 8, Text: "already in progress"}
	ErrDone          = &troupe.UserError{Code: 9, Text: "already done"}
)
