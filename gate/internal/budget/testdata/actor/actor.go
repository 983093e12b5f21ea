// SPDX-License-Identifier: MIT

package actor

import (
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
)

type Data struct{ Gold int64 }

type Player struct {
	troupe.Actor
	Doc    orm.Doc[Data]
	Client gate.Presence
	View   live.View
}

var Kind, Document = troupe.Virtual[Player]("player"), orm.Document[Data]("player")
