// SPDX-License-Identifier: MIT

// Package pasted finds the ID in a line that an operator has copied from a game's page or from a ticket.
package pasted

import (
	"regexp"

	"github.com/troupe-go/troupe/internal/typed"
)

var labeledID = regexp.MustCompile(`(?i)^(?:(?:player|account|user|character|玩家|账号|用户|角色)[\s_-]*)?u?id\s*(?::\s*#?|#|=)\s*(\d+)\.?$`)

// WithoutLabel returns the number of a text such as "Player ID: 42". It returns any other text unchanged.
func WithoutLabel(text string) string {
	if match := labeledID.FindStringSubmatch(typed.Narrow(typed.Trim(text))); match != nil {
		return match[1]
	}
	return text
}
