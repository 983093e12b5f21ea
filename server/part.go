// SPDX-License-Identifier: MIT

// A part is a struct of optional functions, so that it can gain fields without breaking parts.
// Shutdown is the startup in reverse, and the same stack of cleanups undoes a failed startup. Parts
// find each other by interface, so observe/prom and console import neither gate nor mq.

package server

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// A Part is an optional component of a server, from a package of the library or from the game.
// Only Name is required:
//
//	server.Part{Name: "shop", Setup: func(ctx context.Context, s *server.Server) error {
//		shop, err := openShop(ctx)
//		if err == nil {
//			troupe.Provide(s.Node(), shop)
//			s.OnStop(shop.Close)
//		}
//		return err
//	}}
//
// A server starts in three phases: Configure, Setup and Start. In each phase it calls the parts one
// at a time, in the order of their dependencies and otherwise of their names. The context limits
// the call, not the life of the part. An error or a panic ends the startup, and stops what has been
// started.
//
// Shutdown is the startup in reverse. A part registers its cleanup with Server.OnStop, and the
// phase in which it does so determines when the cleanup runs:
//
//	registered in   runs
//	Start           before the node stops
//	Setup           after the node has stopped, before the database closes
//	Configure       after the database has closed
type Part struct {
	// Name identifies the part in errors and dependencies. It is unique in a server.
	Name string
	// Needs names the parts that this part requires. They run first in each phase.
	Needs []string
	// After and Before order this part relative to parts that may be absent.
	After, Before []string

	// Kinds and Documents are added to those of the game. Several parts may name the same document
	// type.
	Kinds     []troupe.Kind
	Documents []*orm.Type
	// Flags defines the part's flags; see Config.RegisterFlags.
	Flags func(fs *flag.FlagSet)

	// Configure runs before the database and the node exist. It may change Node, DB and Admin of
	// s.Config().
	Configure func(ctx context.Context, s *Server) error
	// Setup runs before the node starts. The database is open, and the Kinds of the game and of
	// all parts are registered. Call troupe.Provide and the Join functions of packages here.
	// Check the game's settings here too: an error then keeps the previous server of a deploy running.
	Setup func(ctx context.Context, s *Server) error
	// Start runs when the node handles messages, before the server serves players. A successor has
	// reported readiness by then, so an error can leave the game without a server; see docs/operate/update.md.
	Start func(ctx context.Context, s *Server) error

	store *driver // see StorePart
}

// Route returns a part that serves handler to players; see Server.Handle. An invalid pattern, or a
// conflict with an earlier route, is an ErrConfig.
func Route(pattern string, handler http.Handler) Part {
	return Part{Name: "route " + pattern, Setup: func(_ context.Context, s *Server) error {
		return catchBadRoute(func() { s.Handle(pattern, handler) })
	}}
}

// catchBadRoute returns the panic of an http.ServeMux, which has no other way to refuse a route.
func catchBadRoute(register func()) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = badConfig(`%s; a route needs a handler and a distinct pattern, such as "GET /shop/"`, registeredAt.ReplaceAllString(fmt.Sprint(v), ""))
		}
	}()
	register()
	return nil
}

// registeredAt matches the source positions in a panic of http.ServeMux. They are all in this package.
var registeredAt = regexp.MustCompile(` \(registered at .*?:\d+\)`)

// orderParts returns the parts in an order that does not depend on the order of the list.
func orderParts(list []Part) ([]Part, error) {
	left := slices.SortedFunc(slices.Values(list), func(a, b Part) int { return cmp.Compare(a.Name, b.Name) })
	for i, p := range left {
		if p.Name == "" {
			return nil, badConfig("a part has no Name")
		}
		if i > 0 && p.Name == left[i-1].Name {
			return nil, badConfig("two parts are named %q", p.Name)
		}
		for _, need := range p.Needs {
			if !slices.ContainsFunc(left, func(q Part) bool { return q.Name == need }) {
				return nil, badConfig("part %q needs part %q; add it to Config.Parts", p.Name, need)
			}
		}
	}
	var ordered []Part
	for len(left) > 0 {
		next := slices.IndexFunc(left, func(p Part) bool { return !slices.ContainsFunc(left, p.follows) })
		if next < 0 {
			var names []string
			for _, p := range left {
				names = append(names, p.Name)
			}
			return nil, badConfig("Needs, After and Before form a cycle among the parts %s", strings.Join(names, ", "))
		}
		ordered = append(ordered, left[next])
		left = slices.Delete(left, next, next+1)
	}
	return ordered, nil
}

func (p *Part) follows(q Part) bool {
	return slices.Contains(p.Needs, q.Name) || slices.Contains(p.After, q.Name) || slices.Contains(q.Before, p.Name)
}

// Share makes v available to other parts and to tests; see Shared.
func (s *Server) Share(v any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shared = append(s.shared, v)
}

// Shared returns the first value from Share that is a T. T may be an interface, so parts can
// cooperate without importing each other. Any goroutine may call it.
func Shared[T any](s *Server) (value T, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range s.shared {
		if value, ok = v.(T); ok {
			break
		}
	}
	return value, ok
}
