// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// Authenticate checks the device token of a request to /login, and selects the character. The gateway
// uses it unless gate.PartConfig has its own function, which may call this one, for example to set Level.
func (a *Accounts) Authenticate(ctx context.Context, r *http.Request) (gate.Identity, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	q, err := readRequest(r.Body)
	if err != nil {
		return gate.Identity{}, statusOf(err)
	}
	who, err := a.login(ctx, q)
	if err != nil {
		return gate.Identity{}, statusOf(a.refusalOf(ctx, err))
	}
	return who, nil
}

func (a *Accounts) login(ctx context.Context, q *request) (who gate.Identity, err error) {
	r, err := a.readRecent(ctx, accountOf(q.Token))
	if err != nil {
		return who, err
	}
	device := r.device(q.Token)
	if device == nil {
		return who, errToken
	}
	if who.Grant = r.grant(device); r.mayPlay(who.Grant) != nil {
		return gate.Identity{}, r.mayPlay(who.Grant)
	}
	selected := func(c Character) bool {
		return (q.Player == 0 || c.Player == q.Player) && (q.Realm == "" || c.Realm == q.Realm)
	}
	if !slices.ContainsFunc(r.Characters, selected) || r.expired(*device, 24*time.Hour) {
		r, err = a.updateOwn(ctx, q, func(r *record, device *token) error {
			device.Used = r.clock.Now()
			if slices.ContainsFunc(r.Characters, selected) {
				return nil
			} else if q.Player != 0 {
				return invalid("the account has no such character")
			}
			return a.addCharacter(r, q.Realm)
		})
		if err != nil {
			return gate.Identity{}, err
		}
	}
	who.Player = a.Player(r.Characters[slices.IndexFunc(r.Characters, selected)])
	return who, nil
}

func (a *Accounts) addCharacter(r *record, realm string) error {
	limit, used := a.cfg.Realms[realm], 0
	for _, c := range r.Characters {
		if c.Realm == realm {
			used++
		}
	}
	switch {
	case limit == 0:
		return errNoRealm(realm)
	case used >= limit || len(r.Characters) >= maxCharacters:
		return conflict("limit", "the account has the most characters that this realm allows")
	}
	r.Characters = append(r.Characters, Character{Player: a.drawID(1), Realm: realm})
	return nil
}

func errNoRealm(realm string) error { return invalid(fmt.Sprintf("there is no realm %.40q", realm)) }

// Verify implements gate.Authenticator.
func (a *Accounts) Verify(ctx context.Context, who gate.Identity) error {
	r, err := a.readRecent(ctx, accountOf(who.Grant))
	if err == nil {
		err = r.mayPlay(who.Grant)
	}
	return statusOf(err)
}

// statusOf converts a refusal for the gateway.
func statusOf(err error) error {
	var r *refusal
	if !errors.As(err, &r) {
		return err
	}
	if r.retry > 0 {
		return &gate.StatusError{Code: gate.CodeBusy, Text: r.text}
	}
	return &gate.StatusError{Code: gate.CodeDenied, Text: r.text}
}

// endSessions ends the sessions that the record does not allow. It fails if a gateway may have missed that.
func (a *Accounts) endSessions(r *record) error {
	failures := make(chan error, len(r.Characters))
	for _, c := range r.Characters {
		go func() { failures <- a.endSessionsOf(r, a.Player(c)) }()
	}
	var err error
	for range r.Characters {
		if failure := <-failures; failure != nil {
			err = failure
		}
	}
	return err
}

func (a *Accounts) endSessionsOf(r *record, player troupe.Ref) (err error) {
	sessions, complete := a.gates.Sessions(player)
	if !complete {
		err = errors.New("a node does not respond, and may still have a session")
	}
	if len(sessions) == 0 {
		return err
	}
	// A session may be newer than the caller's record.
	ctx, cancel := context.WithTimeout(context.Background(), providerTimeout)
	defer cancel()
	signsOutAll := r.signsOutAll
	r, unread := a.read(ctx, r.ID)
	if unread != nil {
		return unread
	}
	for session, grant := range sessions {
		why := r.mayPlay(grant)
		if why == nil && grant == "" && signsOutAll {
			why = errToken
		}
		if why == nil {
			continue
		}
		if failure := session.Kick(a.node, why.Error()); failure != nil && !errors.Is(failure, gate.ErrNoSession) {
			err = failure
		}
	}
	return err
}

// Ban ends the sessions of an account and refuses its logins. It replaces an earlier ban. The player can
// still sign in to read the reason, and to export or delete the account.
func (a *Accounts) Ban(ctx context.Context, id int64, ban Ban) error {
	if ban.Reason = strings.TrimSpace(ban.Reason); ban.Reason == "" || len(ban.Reason) > 500 {
		return invalid("a ban needs a reason of at most 500 bytes, which the player sees")
	}
	if !ban.Until.IsZero() && (!ban.Until.After(a.clock.Due()) || ban.Until.Year() > 2200) {
		return invalid("the end of a ban must be in the future, and before the year 2200")
	}
	_, err := a.update(ctx, id, func(r *record) error {
		r.Ban = &ban
		r.revoke()
		return nil
	})
	return err
}

// Unban ends the ban of an account, if it has one.
func (a *Accounts) Unban(ctx context.Context, id int64) error {
	_, err := a.update(ctx, id, func(r *record) error {
		r.Ban = nil
		return nil
	})
	return err
}
