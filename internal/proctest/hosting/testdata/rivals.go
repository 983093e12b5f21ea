// SPDX-License-Identifier: MIT

// BuildStarter adds this file to the starter's package main. It has the transactions, the matchmaking
// and the leaderboard of TestUpgrade.

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const points leaderboard.Board = "points"

// rivalData lists every effect, so that a doubled one is visible.
type rivalData struct {
	Trades []string
	Seats  []seat
	Search matchmaking.State
}

type seat struct {
	Match string
	Index int32
}

type rival struct {
	troupe.Actor
	doc    orm.Doc[rivalData]
	seeker matchmaking.Seeker[struct{}]
}

func (r *rival) OnActivate(ctx context.Context) error {
	err := r.doc.Load(ctx, r)
	if err != nil {
		return err
	}
	return r.seeker.Start(r, matchmaking.Options{State: &r.doc.Data.Search, Save: r.doc.Save, Present: func() bool { return true }, Changed: r.recordSeat})
}

func (r *rival) recordSeat() {
	if d := &r.doc.Data; d.Search.Match != "" {
		d.Seats = append(d.Seats, seat{d.Search.Match, d.Search.Seat})
	}
}

func (r *rival) Matchmaking(ctx context.Context, e matchmaking.Event) error {
	return r.seeker.Handle(ctx, e)
}

func (*rival) TroupeMethods() []troupe.AnyMethod { return rivalMethods }

var rivalMethods = []troupe.AnyMethod{handleEvent, recordTrade, searchAgain}

type (
	eventArgs   struct{ E matchmaking.Event }
	tradeArgs   struct{ ID string }
	searchReply struct{ Seats int }
)

var handleEvent = &troupe.Method[eventArgs, struct{}]{
	MethodInfo: troupe.MethodInfo{Name: "Matchmaking", Number: 1},
	Invoke: func(ctx context.Context, self any, args *eventArgs, _ *struct{}) error {
		return self.(*rival).Matchmaking(ctx, args.E)
	},
}

var recordTrade = &troupe.Method[tradeArgs, struct{}]{
	MethodInfo: troupe.MethodInfo{Name: "RecordTrade", Number: 2, Step: true},
	Invoke: func(_ context.Context, self any, args *tradeArgs, _ *struct{}) error {
		d := &self.(*rival).doc.Data
		d.Trades = append(d.Trades, args.ID)
		return nil
	},
}

// searchAgain leaves the current match, if there is one, and searches.
var searchAgain = &troupe.Method[struct{}, searchReply]{
	MethodInfo: troupe.MethodInfo{Name: "SearchAgain", Number: 3},
	Invoke: func(ctx context.Context, self any, _ *struct{}, reply *searchReply) error {
		r := self.(*rival)
		err := r.seeker.Leave(ctx, r.doc.Data.Search.Match)
		if err != nil {
			return err
		}
		reply.Seats = len(r.doc.Data.Seats)
		return r.seeker.Search(ctx, "duel", struct{}{})
	},
}

func withRivals(cfg server.Config) server.Config {
	cfg.Kinds = append(cfg.Kinds, troupe.Virtual[rival]("rival"))
	cfg.Documents = append(cfg.Documents, orm.Document[rivalData]("rival"))
	cfg.Parts = append(cfg.Parts,
		leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{points: {Scoring: leaderboard.Sum}}}),
		matchmaking.Part(matchmaking.Config[struct{}]{
			Rule:  matchmaking.ByRating[struct{}](nil, matchmaking.RatingRule{Size: 2}),
			Begin: func(context.Context, *troupe.Node, matchmaking.Match[struct{}]) error { return nil },
		}),
		server.Route("POST /rivals/{name}/{action}", http.HandlerFunc(serveRival)),
	)
	return cfg
}

func serveRival(w http.ResponseWriter, r *http.Request) {
	result, err := act(r)
	if err == nil {
		err = json.NewEncoder(w).Encode(result)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func act(r *http.Request) (result any, err error) {
	ctx, id := r.Context(), r.FormValue("id")
	s, self := server.FromContext(ctx), troupe.Name("rival", r.PathValue("name"))
	node := s.Node()
	switch action := r.PathValue("action"); action {
	case "trade":
		return nil, troupe.Atomically(ctx, node,
			troupe.StepOf(troupe.HandleOf(node, self), recordTrade, tradeArgs{id}),
			troupe.StepOf(troupe.HandleOf(node, troupe.Name("rival", r.FormValue("with"))), recordTrade, tradeArgs{id}))
	case "search":
		return troupe.Invoke(ctx, troupe.HandleOf(node, self), searchAgain, struct{}{})
	case "score":
		return points.Submit(ctx, node, leaderboard.Score{Player: self, ID: id, Value: 1})
	case "stored": // the documents of all rivals, from the database
		page, err := orm.Find[rivalData](ctx, s.DB(), orm.Limit(100))
		return page.Items, err
	default:
		return nil, fmt.Errorf("unknown action %q", action)
	}
}
