// SPDX-License-Identifier: MIT

package load

import (
	"fmt"
	"go/ast"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

const directivePrefix = "//troupe:"

// cutDirective returns the name and the arguments of a directive. The name of any other comment is empty.
func cutDirective(comment string) (name, args string) {
	line, ok := strings.CutPrefix(comment, directivePrefix)
	words := strings.Fields(line)
	if !ok || len(words) == 0 {
		return "", ""
	}
	_, args, _ = strings.Cut(line, words[0])
	return words[0], strings.TrimSpace(args)
}

func hasDirective(name string, groups ...*ast.CommentGroup) bool {
	matches := func(c *ast.Comment) bool {
		found, _ := cutDirective(c.Text)
		return found == name
	}
	return slices.ContainsFunc(groups, func(g *ast.CommentGroup) bool { return g != nil && slices.ContainsFunc(g.List, matches) })
}

// directives are the //troupe: lines of one declaration.
type directives struct {
	kind      string
	form      model.Form
	access    model.Access
	max       int
	level     int32
	ignore    bool
	ask       bool
	durable   bool
	step      bool
	atomic    bool
	existing  bool
	fallback  string // the handler for an actor that is not stored
	noHistory bool
	job       bool
	support   bool
	override  bool
	without   []string // directives of the overridden handler that the method drops on purpose
	secret    []string // parameters
	message   bool
	view      int32  // number of a view, 0: none
	space     bool   // the view is of a space
	liveEvent bool   // the view is a one-time event
	doc       string // the comment without them
}

func parseDirectives(group *ast.CommentGroup, allowed ...string) (d directives, err error) {
	d.form, d.access = model.Virtual, model.Server
	if group == nil {
		return d, nil
	}
	d.doc = strings.TrimSpace(group.Text())
	for _, c := range group.List {
		line, ok := strings.CutPrefix(c.Text, directivePrefix)
		if !ok {
			continue
		}
		words := strings.Fields(line)
		if len(words) == 0 || !slices.Contains(allowed, words[0]) {
			return d, fmt.Errorf("unknown directive //troupe:%s here; valid directives are %s", line, strings.Join(allowed, ", "))
		}
		if err := d.apply(words[0], words[1:]); err != nil {
			return d, err
		}
	}
	if d.noHistory && (d.step || d.durable) {
		return d, fmt.Errorf("//troupe:nohistory cannot be combined with //troupe:step or //troupe:durable, whose changes are always recorded")
	}
	if d.job && !d.step {
		return d, fmt.Errorf("//troupe:job without //troupe:step")
	}
	if d.level > 0 && d.access != model.Client {
		return d, fmt.Errorf("//troupe:level without //troupe:client")
	}
	return d, nil
}

func (d *directives) apply(name string, args []string) (err error) {
	switch name {
	case "ignore":
		d.ignore = true
	case "ask":
		d.ask = true
		if len(args) > 0 {
			return fmt.Errorf("//troupe:ask takes no arguments")
		}
	case "durable":
		if d.durable = true; len(args) > 0 {
			return fmt.Errorf("//troupe:durable takes no arguments")
		}
	case "step":
		if d.step = true; len(args) > 0 {
			return fmt.Errorf("//troupe:step takes no arguments")
		}
	case "atomic":
		d.atomic = true
		if len(args) > 0 {
			return fmt.Errorf("//troupe:atomic takes no arguments")
		}
	case "existing":
		d.existing = true
		if len(args) == 2 && args[0] == "else" {
			d.fallback = args[1]
		} else if len(args) > 0 {
			return fmt.Errorf("//troupe:existing takes no arguments, or the word else followed by the name of a handler")
		}
	case "override":
		d.override = true
		if len(args) == 0 {
			return nil
		}
		d.without = append(d.without, args[1:]...)
		unknown := slices.ContainsFunc(d.without, func(name string) bool { return !slices.Contains(keptDirectives, name) })
		if args[0] != "without" || len(args) == 1 || unknown {
			return fmt.Errorf("//troupe:override takes no arguments, or the word without followed by any of %s", strings.Join(keptDirectives, ", "))
		}
	case "job", "support":
		if len(args) > 0 {
			return fmt.Errorf("//troupe:%s takes no arguments", name)
		}
		d.job, d.support = d.job || name == "job", d.support || name == "support"
	case "nohistory":
		if d.noHistory = true; len(args) > 0 {
			return fmt.Errorf("//troupe:nohistory takes no arguments")
		}
	case "secret":
		if d.secret = append(d.secret, args...); len(args) == 0 {
			return fmt.Errorf("//troupe:secret needs the names of parameters")
		}
	case "message":
		d.message = true
		if len(args) == 1 && args[0] == "client" {
			d.access = model.Client
		} else if len(args) > 0 {
			return fmt.Errorf("//troupe:message takes no arguments, or only the word client")
		}
	case "live":
		var number int64
		d.space = len(args) == 2 && args[1] == "space"
		d.liveEvent = len(args) == 2 && args[1] == "event"
		if len(args) == 1 || d.space || d.liveEvent {
			number, err = strconv.ParseInt(args[0], 10, 29)
		}
		if err != nil || number <= 0 {
			return fmt.Errorf("//troupe:live needs a positive number that identifies the view, optionally followed by the word space or event")
		}
		d.view = int32(number)
	case "client", "system":
		if d.access != model.Server {
			return fmt.Errorf("//troupe:%s after //troupe:%s", name, d.access)
		}
		d.access = model.Access(name)
	case "max":
		if len(args) > 0 {
			d.max, err = strconv.Atoi(args[0])
		}
		if err != nil || d.max <= 0 {
			return fmt.Errorf("//troupe:max needs a positive number of bytes")
		}
	case "level":
		var level int64
		if len(args) > 0 {
			level, err = strconv.ParseInt(args[0], 10, 32)
		}
		if err != nil || level <= 0 {
			return fmt.Errorf("//troupe:level needs a positive number")
		}
		d.level = int32(level)
	case "kind":
		if len(args) == 0 || len(args) > 2 {
			return fmt.Errorf("//troupe:kind needs a name, optionally followed by a form: virtual, stub, singleton, pool or local")
		}
		d.kind = args[0]
		if len(args) == 2 {
			d.form = model.Form(args[1])
		}
		switch d.form {
		case model.Virtual, model.Stub, model.Singleton, model.Pool, model.Local:
		default:
			return fmt.Errorf("unknown form %q in //troupe:kind; valid forms are virtual, stub, singleton, pool and local", d.form)
		}
	}
	return nil
}
