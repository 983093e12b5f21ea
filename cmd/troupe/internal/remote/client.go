// SPDX-License-Identifier: MIT

// Package remote has the commands that talk to the console of a running cluster.
package remote

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/adminclient"
	"github.com/troupe-go/troupe/internal/typed"
)

// client talks to one admin server.
type client struct{ *adminclient.Client }

func dial(to, token string) (*client, error) {
	c, err := adminclient.Dial(to, token)
	return &client{c}, err
}

func (c *client) ask(ctx context.Context, path string, body, v any) error {
	return c.Ask(ctx, path, body, v)
}

var errNotFound = adminclient.ErrNotFound

func clean(s string) string { return adminclient.Clean(s) }

// options are the flags of all commands. They may stand anywhere.
type options struct {
	to, why string
	json    bool
	follow  bool
	own     map[string]string // the command's own flags that were given
	rest    []string          // all else
}

// ownFlag is a flag of one command. It takes a value unless example is empty.
type ownFlag struct{ name, example, help string }

// parse reads flags among words: what begins with a minus and a digit is a word, and
// everything behind "--".
func parse(args []string, own ...ownFlag) (o options, err error) {
	if o.to = os.Getenv("TROUPE_TO"); len(own) > 0 {
		o.own = make(map[string]string)
	}
	if i := slices.IndexFunc(args, func(a string) bool { return !utf8.ValidString(a) }); i >= 0 {
		return o, fmt.Errorf("argument %d is not UTF-8; check the encoding of the terminal or script", i+1)
	}
	afterReason := false
	for len(args) > 0 {
		word := args[0]
		args = args[1:]
		if word == "--" {
			o.rest = append(o.rest, args...)
			break
		}
		if len(word) < 2 || word[0] != '-' || word[1] >= '0' && word[1] <= '9' || word[1] == '.' {
			// In "call player/42 Grant -why ticket 5512", 5512 must not become the amount.
			if afterReason && len(o.rest) >= 2 {
				return o, errors.New("unexpected argument after the reason: put the reason in quotes, and arguments before -why")
			}
			o.rest, afterReason = append(o.rest, word), false
			continue
		}
		name, value, given := strings.Cut(strings.TrimLeft(word, "-"), "=")
		afterReason = name == "why"
		switch name = typed.Trim(name); name {
		case "h", "help":
			return o, flag.ErrHelp
		case "json", "f":
			on := true
			if given {
				if on, err = strconv.ParseBool(value); err != nil {
					return o, fmt.Errorf("%s: want true or false", word)
				}
			}
			if name == "f" {
				o.follow = on
			} else {
				o.json = on
			}
			continue
		case "to", "why":
		default:
			i := slices.IndexFunc(own, func(f ownFlag) bool { return f.name == name })
			switch _, repeated := o.own[name]; {
			case i < 0:
				return o, fmt.Errorf("unknown flag %s; put -- before arguments that begin with a minus sign", word)
			case repeated:
				return o, fmt.Errorf("-%s is given twice", name)
			case own[i].example == "" && given:
				return o, fmt.Errorf("-%s takes no value", name)
			case own[i].example == "":
				o.own[name] = ""
				continue
			}
		}
		if !given {
			if len(args) == 0 {
				return o, fmt.Errorf("%s needs a value", word)
			}
			value, args = args[0], args[1:]
		}
		switch name {
		case "to":
			o.to = value
		case "why":
			o.why = value
		default:
			o.own[name] = value
		}
	}
	return o, nil
}
