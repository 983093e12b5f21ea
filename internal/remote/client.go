// SPDX-License-Identifier: MIT

// Package remote has the commands that talk to the console of a running cluster.
package remote

import (
	"context"
	"errors"
	"flag"
	"os"

	"github.com/troupe-go/troupe/internal/adminclient"
	cmdline "github.com/troupe-go/troupe/internal/commands"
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

// define adds the flag to fs. Its value goes into given.
func (f ownFlag) define(fs *flag.FlagSet, given map[string]string) {
	set := func(value string) error {
		if _, repeated := given[f.name]; repeated {
			return errors.New("the flag is given twice")
		}
		given[f.name] = value
		return nil
	}
	if f.example != "" {
		fs.Func(f.name, f.help, set)
		return
	}
	fs.BoolFunc(f.name, f.help, func(value string) error {
		if value != "true" {
			return errors.New("the flag takes no value")
		}
		return set("")
	})
}

func parse(args []string, own ...ownFlag) (o options, err error) {
	fs := new(flag.FlagSet)
	fs.StringVar(&o.to, "to", os.Getenv("TROUPE_TO"), "")
	fs.StringVar(&o.why, "why", "", "")
	fs.BoolVar(&o.json, "json", false, "")
	fs.BoolVar(&o.follow, "f", false, "")
	if len(own) > 0 {
		o.own = make(map[string]string)
	}
	for _, f := range own {
		f.define(fs, o.own)
	}
	o.rest, err = cmdline.Parse(fs, args, cmdline.Values)
	return o, err
}
