// SPDX-License-Identifier: MIT

package game

import (
	"net/http"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// The variables that the text of a guide introduces for its statements.
var (
	node                           *troupe.Node
	from                           troupe.Caller
	s                              *server.Server
	db                             *orm.DB
	r                              *http.Request
	e                              gate.SessionEvent
	ann, bob, trade, accountID, id int64
	order, prizeID                 string
	offer                          Offer
	refs                           []troupe.Ref
	score                          leaderboard.Score
)

// WeeklyRules lets the test change the rules of the leaderboard in a deploy.
var WeeklyRules = &weekly
