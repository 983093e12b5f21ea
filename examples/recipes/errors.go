// SPDX-License-Identifier: MIT

package recipes

import "github.com/troupe-go/troupe"

// The errors that players can get. Code 1 is ErrNotEnoughGold, and the guides
// on rooms use 10 to 19. Never change or reuse a released code.
var (
	ErrInvalid   = &troupe.UserError{Code: 2, Text: "invalid request"}
	ErrClaimed   = &troupe.UserError{Code: 3, Text: "already claimed today"}
	ErrNotFound  = &troupe.UserError{Code: 4, Text: "not found"}
	ErrFull      = &troupe.UserError{Code: 5, Text: "the list is full"}
	ErrNotEnough = &troupe.UserError{Code: 6, Text: "not enough items"}
	ErrBadName   = &troupe.UserError{Code: 7, Text: "use 1 to 20 characters"}
	ErrBusy      = &troupe.UserError{Code: 8, Text: "already in progress"}
	ErrDone      = &troupe.UserError{Code: 9, Text: "already done"}
	ErrNoStamina = &troupe.UserError{Code: 20, Text: "not enough stamina"}
	ErrNameTaken = &troupe.UserError{Code: 21, Text: "the name is taken"}
	ErrInGuild   = &troupe.UserError{Code: 22, Text: "leave your guild first"}
	ErrNotLeader = &troupe.UserError{Code: 23, Text: "you are not the leader"}
	ErrLookAlike = &troupe.UserError{Code: 24, Text: "use ordinary letters"}
)
