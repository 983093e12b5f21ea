// SPDX-License-Identifier: MIT

// The audited actions of operators on one account.

package account

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

const blockReason = "blocked by an operator"

// BlockPlayer is the default of console.Config.Block: a ban without an end. The player does not see the
// operator's reason, which is meant for the audit log.
func (a *Accounts) BlockPlayer(ctx context.Context, player troupe.Ref, _ string) error {
	if player.Kind != a.cfg.Kind {
		return fmt.Errorf("%w: only a %s can be banned, not a %s", ErrNotFound, a.cfg.Kind, player.Kind)
	}
	account, err := a.ByPlayer(ctx, player)
	if err != nil {
		return err
	}
	return a.Ban(ctx, account.ID, Ban{Reason: blockReason})
}

// operation is the body of POST act.
type operation struct {
	Do, Why string
	ID      int64
	// For "ban".
	Reason string
	Until  time.Time
	// For "signout". Empty means all devices.
	Device string
	// For "repair". Password removes the password, and issues a reset token.
	Name, Email    *string
	Unlink, Relink []string
	Password       bool
}

// operationResult is the response to POST act. The audit log does not get it.
type operationResult struct {
	// Text is an export. It is a text because JavaScript would round large numbers.
	Text  string `json:"text,omitempty"`
	Token string `json:"token,omitempty"`
	// Unchanged says why the action had no effect.
	Unchanged string `json:"unchanged,omitempty"`
}

// operationRights are the permissions of users without the support role. A reset or a repair can give an
// account to another person.
var operationRights = map[string]admin.Right{
	"export": admin.Read,
	"ban":    admin.Change, "unban": admin.Change, "signout": admin.Change, "undelete": admin.Change,
	"reset": admin.Operate, "repair": admin.Operate, "delete": admin.Operate, "erase": admin.Operate,
}

func (a *Accounts) serveAct(r *http.Request) (any, error) {
	var o operation
	if err := admin.ReadJSON(r, 16<<10, &o); err != nil {
		return nil, err
	}
	return a.runOperation(r, &o)
}

func (a *Accounts) runOperation(r *http.Request, o *operation) (result operationResult, err error) {
	right, ok := operationRights[o.Do]
	if !ok {
		return result, fmt.Errorf("%w: unknown action %.20q: want ban, unban, signout, reset, repair, export, delete, undelete or erase", troupe.ErrBadArguments, o.Do)
	}
	act := admin.Act{Right: right, Support: true, Do: o.Do + " account", Ref: a.subject(o.ID), Detail: fmt.Sprint("account ", o.ID), Why: o.Why}
	if o.Do == "ban" && !o.Until.IsZero() {
		act.Detail += " until " + o.Until.UTC().Format(time.RFC3339)
	}
	err = a.server.Admin().Do(r, act, func(ctx context.Context) (string, error) {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		result.Unchanged = a.whyUnchanged(ctx, o)
		outcome, err := a.operate(ctx, o, &result)
		return cmp.Or(outcome, result.Unchanged), err
	})
	return result, err
}

// whyUnchanged returns why an operation will have no effect, or "".
func (a *Accounts) whyUnchanged(ctx context.Context, o *operation) string {
	account, err := a.Get(ctx, o.ID)
	switch {
	case err != nil: // the operation reports it
	case o.Do == "unban" && account.Ban == nil:
		return "the account is not banned"
	case o.Do == "signout" && len(account.Devices) == 0:
		return "no device is signed in"
	case o.Do == "delete" && !account.EraseAt.IsZero():
		return "the deletion is already requested"
	case o.Do == "undelete" && account.EraseAt.IsZero():
		return "no deletion is requested"
	}
	return ""
}

func (a *Accounts) operate(ctx context.Context, o *operation, result *operationResult) (outcome string, err error) {
	switch o.Do {
	case "ban":
		ban := Ban{o.Reason, o.Until}
		return banOutcome(&ban), a.Ban(ctx, o.ID, ban)
	case "unban":
		err = a.Unban(ctx, o.ID)
	case "signout":
		err = a.SignOut(ctx, o.ID, o.Device)
	case "reset":
		result.Token, err = a.IssueReset(ctx, o.ID)
	case "repair":
		return a.repairLogins(ctx, o, result)
	case "export":
		var data []byte
		data, err = a.Export(ctx, o.ID)
		result.Text = string(data)
	case "delete":
		err = a.Delete(ctx, o.ID, a.cfg.Grace)
	case "undelete":
		err = a.Undelete(ctx, o.ID)
	case "erase":
		err = a.Delete(ctx, o.ID, 0)
	}
	return "", err
}

// banOutcome identifies a ban in the audit log without its reason, which may name the player.
func banOutcome(ban *Ban) string {
	return "ban " + digest(fmt.Sprint(strings.TrimSpace(ban.Reason), ban.Until.Unix()))[:8]
}

// repairLogins closes the ways in before it opens one. After a failure, the same request can be repeated.
func (a *Accounts) repairLogins(ctx context.Context, o *operation, result *operationResult) (outcome string, err error) {
	account, err := a.Get(ctx, o.ID)
	if err != nil {
		return "", err
	}
	var done []string
	step := func(needed bool, what string, run func() error) {
		if !needed || err != nil {
			return
		}
		err = run()
		if err == nil {
			done = append(done, what)
		}
	}
	step(o.Name != nil, "name changed", func() error { return a.SetName(ctx, o.ID, *o.Name) })
	step(o.Email != nil, "address changed", func() error { return a.SetEmail(ctx, o.ID, *o.Email) })
	for _, provider := range o.Unlink {
		removed := !slices.Contains(account.Providers, provider) && slices.ContainsFunc(account.Unlinked, func(u Unlinked) bool { return u.Provider == provider })
		step(!removed, provider+" removed", func() error { return a.Unlink(ctx, o.ID, provider) })
	}
	step(o.Password, "password removed", func() error { return a.lockOut(ctx, o.ID) })
	for _, link := range o.Relink {
		step(true, "provider restored", func() error { return a.Relink(ctx, o.ID, link) })
	}
	step(o.Password, "reset issued", func() (err error) {
		result.Token, err = a.IssueReset(ctx, o.ID)
		return err
	})
	outcome = strings.Join(done, ", ")
	switch {
	case err != nil && outcome != "":
		return "", fmt.Errorf("%w; done so far: %s", err, outcome)
	case err == nil && outcome == "":
		return "", fmt.Errorf("%w: the repair changes nothing; choose a way to log in", troupe.ErrBadArguments)
	}
	return outcome, err
}

// lockOut is RemovePassword for any account. It also signs a guest out, because the user of that device could
// otherwise set a password, which revokes the owner's reset token.
func (a *Accounts) lockOut(ctx context.Context, id int64) error {
	_, err := a.update(ctx, id, func(r *record) error {
		r.Password = ""
		r.revokeTokens()
		return nil
	})
	return err
}
