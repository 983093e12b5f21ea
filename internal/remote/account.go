// SPDX-License-Identifier: MIT

package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/internal/userfile"
)

const accountUsage = `troupe account find TEXT
       troupe account show|ban|unban|signout|reset|repair|export|delete|undelete|erase NAME|ADDRESS|ID [flags]
       troupe account erased > FILE
       troupe account erase-again FILE`

var accountFlags = []ownFlag{
	{"reason", "TEXT", "ban: the reason that the player sees"},
	{"for", "7d", "ban: the duration; the default is no end"},
	{"device", "ID", "signout: only this device"},
	{"password", "", "repair: remove the password, and print a reset token"},
	{"unlink", "steam", "repair: remove providers, separated by commas"},
	{"relink", "ID", "repair: restore removed providers, by the IDs that show prints"},
	{"email", "ADDRESS", `repair: set the address; "" removes it`},
	{"name", "NAME", "repair: set the name"},
	{"yes", "", "delete, erase, erase-again: act, instead of only listing the accounts"},
}

// accountVerb has the flags of a verb, and what it prints after an action.
type accountVerb struct {
	flags []string
	done  string
}

var accountVerbs = map[string]accountVerb{
	"find": {}, "show": {}, "export": {}, "erased": {},
	"ban":         {[]string{"reason", "for"}, "is banned"},
	"unban":       {nil, "is not banned"},
	"signout":     {[]string{"device"}, "is signed out"},
	"reset":       {nil, "can set a new password"},
	"repair":      {[]string{"password", "unlink", "relink", "email", "name"}, "is repaired"},
	"delete":      {[]string{"yes"}, "is erased after the grace period"},
	"undelete":    {nil, "stays"},
	"erase":       {[]string{"yes"}, "is erased within a minute"},
	"erase-again": {[]string{"yes"}, ""},
}

// maxErasedList is the size of a request that package account accepts.
const maxErasedList = 4 << 20

var errUnconfirmed = errors.New("nothing was changed; check the names, and repeat the command with -yes")

// accountCommand is one run of "troupe account".
type accountCommand struct {
	*client
	options
	verb, text string
	out        io.Writer
}

func account(ctx context.Context, c *client, o options, out io.Writer) error {
	a := &accountCommand{c, o, o.rest[1], strings.Join(o.rest[2:], ""), out}
	verb, ok := accountVerbs[a.verb]
	switch {
	case !ok:
		return fmt.Errorf("unknown verb %q; the verbs are %s", a.verb, strings.Join(slices.Sorted(maps.Keys(accountVerbs)), ", "))
	case (a.text == "") != (a.verb == "erased"):
		return errors.New(`wrong number of arguments; see "account -h"`)
	}
	for _, flag := range slices.Sorted(maps.Keys(o.own)) {
		if !slices.Contains(verb.flags, flag) {
			return fmt.Errorf("-%s does not apply to %s", flag, a.verb)
		}
	}
	err := a.run(ctx)
	if err != nil && errors.Is(c.ask(ctx, "/accounts/screen.json", nil, new(any)), errNotFound) {
		return fmt.Errorf("%w; is account.Part among the server's parts?", err)
	}
	return err
}

func (a *accountCommand) run(ctx context.Context) error {
	query := map[string]any{"text": a.text}
	switch a.verb {
	case "erased":
		return raw(ctx, a.client, "/accounts/erased", nil, a.out)
	case "erase-again":
		return a.eraseAgain(ctx)
	case "find":
		query["partial"] = true
	}
	if a.json && (a.verb == "find" || a.verb == "show") {
		return raw(ctx, a.client, "/accounts/find", query, a.out)
	}
	var found struct {
		Kind     string
		Accounts []accountProfile
	}
	switch err := a.ask(ctx, "/accounts/find", query, &found); {
	case err != nil:
		return err
	case len(found.Accounts) == 0 && a.verb == "find":
		return fmt.Errorf("no account matches %q; a guest has no name, and former names and the part after @ are not searched", a.text)
	case len(found.Accounts) == 0:
		return fmt.Errorf(`no account has the whole name, address or ID %q; "account find" takes a part`, a.text)
	case a.verb == "find":
		return listAccounts(a.out, found.Accounts)
	case len(found.Accounts) > 1:
		return cmp.Or(listAccounts(a.out, found.Accounts), fmt.Errorf("%q matches several accounts; write %s/ before the ID", a.text, found.Kind))
	case a.verb == "show":
		return found.Accounts[0].print(a.out)
	case slices.Contains(accountVerbs[a.verb].flags, "yes") && !a.has("yes"):
		return cmp.Or(found.Accounts[0].print(a.out), errUnconfirmed)
	}
	return a.act(ctx, &found.Accounts[0])
}

func (a *accountCommand) act(ctx context.Context, p *accountProfile) error {
	body := map[string]any{"do": a.verb, "id": p.ID, "why": a.why}
	for flag, value := range a.own {
		switch flag {
		case "yes":
		case "password":
			body[flag] = true
		case "unlink", "relink":
			body[flag] = strings.Fields(strings.ReplaceAll(value, ",", " "))
		case "for":
			var d time.Duration
			if err := typed.Text(reflect.ValueOf(&d).Elem(), value); err != nil || d <= 0 {
				return fmt.Errorf("-for %q: want a duration such as 12h or 7d", value)
			}
			body["until"] = time.Now().Add(d)
		default:
			body[flag] = value
		}
	}
	if a.verb == "ban" && !a.has("reason") {
		return errors.New("a ban needs -reason, which the player sees; only operators see -why")
	}
	if a.json && a.verb != "export" {
		return raw(ctx, a.client, "/accounts/act", body, a.out)
	}
	var result struct{ Text, Token string }
	if err := a.ask(ctx, "/accounts/act", body, &result); err != nil {
		return err
	}
	if a.verb == "export" {
		_, err := fmt.Fprintln(a.out, result.Text)
		return err
	}
	if p.isUnchangedBy(a.verb) {
		fmt.Fprint(a.out, "Nothing was changed: ")
	}
	fmt.Fprintln(a.out, clean(named(fmt.Sprint("account ", p.ID), cmp.Or(p.Name, p.Email))), accountVerbs[a.verb].done)
	if result.Token != "" {
		fmt.Fprintln(a.out, "reset token, valid once within an hour:", clean(result.Token))
	}
	return nil
}

func (a *accountCommand) eraseAgain(ctx context.Context) error {
	list, err := userfile.ReadText(a.text, maxErasedList)
	if err != nil {
		return err
	}
	body := map[string]any{"list": string(list), "why": a.why}
	var unconfirmed error
	if !a.has("yes") {
		body["preview"], unconfirmed = true, errUnconfirmed
	}
	if a.json {
		return cmp.Or(raw(ctx, a.client, "/accounts/erase-again", body, a.out), unconfirmed)
	}
	var result struct {
		Deleted, Gone int
		Accounts      []struct {
			ID        int64
			Name      string
			Requested bool
		}
	}
	if err := a.ask(ctx, "/accounts/erase-again", body, &result); err != nil {
		return err
	}
	if len(result.Accounts) == 0 {
		if result.Deleted == 0 {
			fmt.Fprint(a.out, "Nothing was changed: ")
		}
		fmt.Fprintf(a.out, "being erased: %d; already gone: %d\n", result.Deleted, result.Gone)
		return nil
	}
	rows := [][]string{{"account", "name", "deletion requested"}}
	for _, p := range result.Accounts {
		rows = append(rows, []string{fmt.Sprint(p.ID), p.Name, map[bool]string{true: "yes", false: "▲ not in this database"}[p.Requested]})
	}
	return cmp.Or(table(a.out, rows), unconfirmed)
}
