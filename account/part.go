// SPDX-License-Identifier: MIT

// No actor waits for a password hash. Due deletions are found by an indexed column instead of a
// reminder, so accounts need no queue. The player's own handler deletes its documents, because only
// their owner may write them.

package account

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/internal/wakeup"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// Accounts are the accounts of a game. Actors get them with troupe.Service[*account.Accounts], and other
// code with server.Shared. Any goroutine may call the methods, which block on the database.
type Accounts struct {
	cfg        Config
	server     *server.Server
	node       *troupe.Node
	db         *orm.DB
	clock      *clustertime.Clock
	gates      *gate.Cluster
	claimer    wakeup.Claimer[troupe.Ref] // nil on a standalone node
	log        *slog.Logger
	providers  map[string]provider
	hasher     hasher
	deliveries deliveryQueue
	common     string // see readCommonPasswords
	index      searchIndex
	signUps    signUps
	recent     recentRecords
	findings   atomic.Pointer[[]admin.Finding]
	// lastDue is when a sweep was last due, in nanoseconds since 1970.
	lastDue atomic.Int64
	logged  sync.Map         // the time of the last log line, by topic; see mayLog
	limits  loglimit.Limiter // of the queues; it counts the lines that it omits
}

// Part returns the server part "account". It needs the part "gate".
func Part(cfg Config) server.Part {
	a := &Accounts{cfg: cfg, deliveries: deliveryQueue{waiting: make(chan func(context.Context), maxWaiting)}}
	a.signUps.changed = make(chan struct{}, 1)
	// Gateway-only nodes serve the login too. An actor is needed only for a change, so it leaves soon.
	open, idle := troupe.Callers("gate"), troupe.IdleAfter(time.Minute)
	return server.Part{
		Name: "account", Needs: []string{"gate"}, Before: []string{"console"}, Setup: a.setup, Start: a.start,
		Kinds: []troupe.Kind{
			troupe.Virtual[accountActor](kindAccount, open, idle),
			troupe.Virtual[claimActor](kindClaim, open, idle),
			troupe.Stub[throttleActor](kindThrottle, open, troupe.Shards(throttleShards)),
		},
		Documents: []*orm.Type{orm.Document[record](kindAccount), orm.Document[claim](kindClaim)},
	}
}

func (a *Accounts) setup(ctx context.Context, s *server.Server) (err error) {
	if a.providers, err = a.cfg.complete(); err != nil {
		return err
	}
	a.server, a.node, a.db, a.log = s, s.Node(), s.DB(), s.Node().Logger()
	a.clock = clustertime.Require(s.Node())
	a.gates, _ = server.Shared[*gate.Cluster](s) // see Needs
	a.claimer, _ = troupe.Service[wakeup.Claimer[troupe.Ref]](a.node)
	a.hasher.cost, a.hasher.slots = cost{a.cfg.HashKiB, a.cfg.HashPasses}, make(chan struct{}, a.cfg.Hashes)
	a.recent.open(a.node, a.db)
	troupe.Provide(a.node, a)
	troupe.Provide[wakeup.IsErased[troupe.Ref]](a.node, a.isErased)
	s.Share(a)
	s.Share(directory{a})
	s.Share(playerVerifier{a})
	s.Share(routePlanner{})
	if err := a.index.open(ctx, a.node, a.db); err != nil {
		return err
	}
	s.Admin().Report(a.index.findings)
	s.Admin().Mount("accounts", a.adminHandler())
	s.Admin().Report(func() []admin.Finding {
		if found := a.findings.Load(); found != nil {
			return *found
		}
		return nil
	})
	if !s.Dev() && !s.Config().Offline {
		s.Admin().Report(a.cfg.findings)
	}
	if a.cfg.Passwords == StrongPasswords {
		a.common, err = readCommonPasswords()
	}
	return cmp.Or(err, a.checkKind())
}

func isGatewayOnly(s *server.Server) bool {
	c := s.Config().Node.Cluster
	return c != nil && slices.Equal(c.Roles, []string{"gate"})
}

func (a *Accounts) checkKind() error {
	kinds := a.node.Kinds()
	i := slices.IndexFunc(kinds, func(k troupe.KindInfo) bool { return k.Name == a.cfg.Kind && k.Class == "virtual" })
	if i < 0 {
		return badConfig("the server has no virtual kind %q; set Config.Kind to the kind of the players", a.cfg.Kind)
	}
	if !slices.ContainsFunc(kinds[i].Methods, func(m troupe.AnyMethod) bool {
		return m.Info().Name == wakeup.EraseHandler && m.Info().Access != troupe.AccessClient && m.ArgsType().NumField() == 0
	}) {
		return badConfig("the kind %q needs a handler Erase(context.Context) error that deletes its documents, and that clients "+
			"cannot call; add it, and run troupe gen", a.cfg.Kind)
	}
	return nil
}

// routePlanner tells package server the routes that start adds.
type routePlanner struct{}

func (routePlanner) PlannedRoutes() []string {
	return []string{"POST /account/{action}", "OPTIONS /account/{action}"}
}

func (a *Accounts) start(ctx context.Context, s *server.Server) error {
	a.index.start(s)
	s.Go(a.saveNewestUntilStop)
	if g, ok := server.Shared[*gate.Gate](s); ok {
		handler := g.Guard(routes{a})
		for _, pattern := range (routePlanner{}).PlannedRoutes() {
			s.Handle(pattern, handler)
		}
	}
	if a.cfg.SendReset != nil || a.cfg.SendConfirm != nil || a.cfg.SendNotice != nil {
		a.startDeliveries(s)
	}
	compared := a.watchForRestore()
	if !isGatewayOnly(s) { // such a node may not call Erase
		s.Go(func(ctx context.Context) error {
			select {
			case <-compared:
				a.sweepUntilStop(ctx)
			case <-ctx.Done():
			}
			return nil
		})
	}
	return nil
}

// Get returns an account, or ErrNotFound.
func (a *Accounts) Get(ctx context.Context, id int64) (Account, error) {
	return describe(a.read(ctx, id))
}

// ByName returns the account with a name or e-mail address, or ErrNotFound.
func (a *Accounts) ByName(ctx context.Context, nameOrEmail string) (Account, error) {
	return describe(a.readName(ctx, nameOrEmail))
}

// ByPlayer returns the account of a character, or ErrNotFound.
func (a *Accounts) ByPlayer(ctx context.Context, player troupe.Ref) (Account, error) {
	if player != a.Player(Character{Player: player.ID, Key: player.Name}) {
		return Account{}, ErrNotFound
	}
	return describe(a.readPlayer(ctx, player, a.read))
}

// readPlayer returns the record of a character's account. read is Accounts.read or readRecent.
func (a *Accounts) readPlayer(ctx context.Context, player troupe.Ref, read func(context.Context, int64) (*record, error)) (*record, error) {
	if player.Name == "" && player.ID%2 == 0 { // see newID
		r, err := read(ctx, player.ID)
		if err != nil || r.Version != 0 {
			return r, err
		}
	}
	return a.readClaim(ctx, playerKey(player))
}

// ByProvider returns the account that a provider's user signs in to, or ErrNotFound. The user is the result
// of a TicketFunc, or the OIDC.UserClaim of an ID token.
func (a *Accounts) ByProvider(ctx context.Context, provider, user string) (Account, error) {
	key := linkKey(provider, user)
	r, err := a.readClaim(ctx, key)
	if err == nil && !slices.Contains(r.Links, link{provider, key}) {
		err = ErrNotFound
	}
	return describe(r, err)
}

// Player returns the actor of a character. It does not block.
func (a *Accounts) Player(c Character) troupe.Ref {
	if c.Key != "" {
		return troupe.Name(a.cfg.Kind, c.Key)
	}
	return troupe.ID(a.cfg.Kind, c.Player)
}

func describe(r *record, err error) (Account, error) {
	if err != nil {
		return Account{}, err
	}
	if r.Version == 0 || r.Erased != 0 {
		return Account{}, ErrNotFound
	}
	return r.account(), nil
}
