// SPDX-License-Identifier: MIT

// Reads go to the database, so that a request without valid credentials activates no actor and creates
// no row. Every change is one transaction, which replaces the account's record if its version is the
// one that was read, and moves the claims of its credentials. A new guest has no claims, and is only inserted.
//
//	AC1  A claim names an account if and only if the account's record has that credential.
//	     Release 47e34258 has other keys for a few addresses; see migrateClaims.
//	AC2  No document key has a name or address, because a deleted document leaves its key behind.

package account

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
)

const (
	kindAccount = "troupe_account"
	kindClaim   = "troupe_account_claim"
	// maxAttempts bounds the repetitions of a change that collides with others.
	maxAttempts = 30
)

var (
	errChanged = &troupe.UserError{Code: 1_800_001, Text: "account: the account has changed"}
	errClaimed = &troupe.UserError{Code: 1_800_002, Text: "account: the credential belongs to another account"}
)

func playerKey(player troupe.Ref) string {
	if player.Name != "" {
		return digest("player " + player.Name)
	}
	return "p" + strconv.FormatInt(player.ID, 10)
}

func linkKey(provider, user string) string { return digest("provider " + provider + " " + user) }

// accountActor owns the record of an account.
type accountActor struct {
	troupe.Actor
	doc orm.Doc[record]
}

// OnActivate implements troupe.Activator.
func (a *accountActor) OnActivate(ctx context.Context) error { return a.doc.Load(ctx, a) }

// TroupeMethods implements troupe.Dispatcher.
func (*accountActor) TroupeMethods() []troupe.AnyMethod { return accountMethods }

type replaceArgs struct {
	Next record `troupe:",secret"`
}

var replaceMethod = &troupe.Method[replaceArgs, struct{}]{
	Name: "Replace", Number: 1, Step: true, ArgNames: []string{"next"}, Secret: []string{"next"},
	Invoke: func(_ context.Context, self any, args *replaceArgs, _ *struct{}) error {
		data := &self.(*accountActor).doc.Data
		if args.Next.Version != data.Version+1 {
			return errChanged
		}
		*data = args.Next
		return nil
	},
}

var accountMethods = []troupe.AnyMethod{replaceMethod}

// claim is the document that gives a credential, or a character with a key of its own, to one account.
type claim struct{ Account int64 }

type claimActor struct {
	troupe.Actor
	doc orm.Doc[claim]
}

// OnActivate implements troupe.Activator.
func (c *claimActor) OnActivate(ctx context.Context) error { return c.doc.Load(ctx, c) }

// TroupeMethods implements troupe.Dispatcher.
func (*claimActor) TroupeMethods() []troupe.AnyMethod { return claimMethods }

type moveArgs struct{ From, To int64 }

var moveMethod = &troupe.Method[moveArgs, struct{}]{
	Name: "Move", Number: 1, Step: true, ArgNames: []string{"from", "to"},
	Invoke: func(_ context.Context, self any, args *moveArgs, _ *struct{}) error {
		data := &self.(*claimActor).doc.Data
		if data.Account == args.From {
			data.Account = args.To
		} else if args.To != 0 && data.Account != args.To {
			return errClaimed
		}
		return nil
	},
}

var claimMethods = []troupe.AnyMethod{moveMethod}

// read returns a record, whose Version is 0 if it does not exist.
func (a *Accounts) read(ctx context.Context, id int64) (*record, error) {
	r := new(record)
	_, err := a.db.Read(ctx, troupe.ID(kindAccount, id), r)
	r.clock = a.clock
	if errors.Is(err, orm.ErrData) {
		err = errors.Join(orm.ErrData, errors.New("account "+strconv.FormatInt(id, 10))) // the error may quote a hash
	}
	return r, err
}

// readRecent is read for a sign-in, with the guarantee AC3. The caller must not change the record.
func (a *Accounts) readRecent(ctx context.Context, id int64) (*record, error) {
	return a.recent.get(ctx, id, a.read)
}

// readClaim returns the record of the account that has a claim. It takes as long if there is none.
func (a *Accounts) readClaim(ctx context.Context, key string) (*record, error) {
	var c claim
	ref := troupe.Name(kindClaim, key)
	if _, err := a.db.Read(ctx, ref, &c); err != nil {
		return nil, err
	}
	if c.Account != 0 {
		return a.read(ctx, c.Account)
	}
	_, err := a.db.Read(ctx, ref, &c) // the row of another key could be on a failed shard
	return &record{clock: a.clock}, err
}

// readName returns the record of the account with a name or address.
func (a *Accounts) readName(ctx context.Context, text string) (*record, error) {
	if !isAddress(text) {
		return a.readClaim(ctx, nameKey(text))
	}
	for _, key := range mailKeys(text) {
		r, err := a.readClaim(ctx, key)
		if err != nil || mailKey(r.Email) == mailKey(text) {
			return r, err
		}
	}
	return new(record), nil
}

// migrateClaims must precede the claim of an address. Release 47e34258 has stored weiß@ under the key of
// weiss@. Such a claim moves only when another account needs either key, so a rollback normally finds it.
func (a *Accounts) migrateClaims(ctx context.Context, email string) error {
	for _, key := range mailKeys(email) {
		holder, err := a.readClaim(ctx, key)
		if err != nil {
			return err
		}
		if holder.Version == 0 || slices.Contains(holder.claims(), key) {
			continue
		}
		holder.Version++
		err = a.commit(ctx, holder, []string{key}, holder.claims())
		if err != nil {
			return err
		}
	}
	return nil
}

// create stores a new account that init has filled.
func (a *Accounts) create(ctx context.Context, init func(r *record) error) (*record, error) {
	id := a.drawID(0)
	return a.change(ctx, id, func(r *record) error {
		if r.Version != 0 {
			return errBusy // the ID is taken
		}
		a.begin(r, id)
		return init(r)
	})
}

// drawID is newID for a new player, who must not begin on a failed shard. An ID has the same shard for each kind.
func (a *Accounts) drawID(odd int64) int64 {
	id, _ := private.DrawAvailable(private.Of(a.db).(private.Documents), func() (int64, troupe.Ref) {
		id := newID(odd)
		return id, troupe.ID(kindAccount, id)
	})
	return id
}

// begin fills the fields that every new account has.
func (a *Accounts) begin(r *record, id int64) {
	r.ID, r.Created = id, time.Now().UTC()
	if len(a.cfg.Realms) == 0 {
		r.Characters = []Character{{Player: id}}
	}
}

// createGuest stores a new guest, and returns the token of its device. It needs no actor and no read before
// the write, because an insert replaces nothing. The read after it shows whether the ID was free.
func (a *Accounts) createGuest(ctx context.Context) (r *record, issued string, err error) {
	r = &record{Version: 1, clock: a.clock}
	a.begin(r, a.drawID(0))
	issued = r.addDevice("")
	if a.claimer != nil {
		err = a.insertGuestInCluster(ctx, r, issued)
	} else {
		err = a.insertGuest(ctx, r, issued)
	}
	if err == nil {
		a.signUps.add(r)
	}
	return r, issued, err
}

func (a *Accounts) insertGuest(ctx context.Context, r *record, issued string) error {
	if err := private.Of(a.db).Insert(ctx, troupe.ID(kindAccount, r.ID), r); err != nil {
		return err
	}
	stored, err := a.readRecent(ctx, r.ID)
	if err == nil && stored.device(issued) == nil {
		return errBusy // the ID is taken
	}
	return err
}

// update changes an account that is not being erased. If edit calls revoke, update also ends sessions.
func (a *Accounts) update(ctx context.Context, id int64, edit func(r *record) error) (*record, error) {
	revoked := false
	r, err := a.change(ctx, id, func(r *record) error {
		if !r.live() {
			return ErrNotFound
		}
		before, couldSignIn := r.Recheck, r.canSignIn()
		err := edit(r)
		if !couldSignIn && r.canSignIn() {
			for i := range r.Devices {
				r.Devices[i].Used = r.clock.Now() // from now on, it can expire
			}
		}
		if revoked = !r.Recheck.Equal(before); revoked {
			r.schedule()
		}
		return err
	})
	if err == nil && revoked {
		_ = a.endSessions(r) // the sweep repeats it, and reports a failure
	}
	return r, err
}

// change applies edit to the newest record, and stores the result. It calls edit again after a collision.
func (a *Accounts) change(ctx context.Context, id int64, edit func(r *record) error) (*record, error) {
	defer a.recent.drop(id) // AC3; also after an error, because the outcome can be unknown
	for attempt := range maxAttempts {
		r, err := a.read(ctx, id)
		if err != nil {
			return nil, err
		}
		version, before, characters, email := r.Version, r.claims(), len(r.Characters), r.Email
		indexed := r.searchable()
		if err := edit(r); err != nil {
			return nil, err
		}
		r.ID, r.Version = id, version+1
		after := r.claims()
		for _, c := range r.Characters[characters:] {
			if c.Player != id {
				after = append(after, playerKey(a.Player(c)))
			}
		}
		released := before
		if mailKey(email) != mailKey(r.Email) {
			released = append(except(mailKeys(email), before), before...)
		}
		commit := func() error { return a.commit(ctx, r, except(released, after), except(after, before)) }
		if r.searchable() == indexed {
			err = commit()
		} else {
			err = a.index.update(ctx, id, commit)
		}
		if !errors.Is(err, errChanged) && !errors.Is(err, troupe.ErrConflict) {
			return r, err
		}
		if !sleep.For(ctx, rand.N(time.Duration(attempt+1)*5*time.Millisecond)) {
			return nil, ctx.Err()
		}
	}
	return nil, errBusy
}

// commit stores the next version of a record, and releases and takes claims.
func (a *Accounts) commit(ctx context.Context, r *record, release, take []string) error {
	next := *r
	next.signsOutAll = false // an actor on this node would keep it
	steps := []troupe.Step{troupe.StepOf(troupe.HandleOf(a.node, troupe.ID(kindAccount, r.ID)), replaceMethod, replaceArgs{next})}
	move := func(keys []string, args moveArgs) {
		for _, key := range keys {
			steps = append(steps, troupe.StepOf(troupe.HandleOf(a.node, troupe.Name(kindClaim, key)), moveMethod, args))
		}
	}
	move(release, moveArgs{From: r.ID})
	move(take, moveArgs{To: r.ID})
	return troupe.Atomically(ctx, a.node, steps...)
}

func except(keys, others []string) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return slices.Contains(others, key) })
}
