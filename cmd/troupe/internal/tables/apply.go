// SPDX-License-Identifier: MIT

package tables

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/remote"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/table/report"
)

// request and response are request and review of table/page.go.
type request struct {
	Files          map[string][]byte
	Complete, Undo bool
	BuiltIn        bool `json:",omitempty"` // released servers refuse it
	Base           string
	Remove         bool
	Only           []string
	Share          *float64
	Why            string
}

type response struct {
	report.Report
	Base string
}

// send returns the problems of invalid tables as its error.
func send(ctx context.Context, o *options, action string, q *request) (*response, error) {
	const timeout = 5 * time.Minute // a large upload may wait for another one
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	r := new(response)
	if err := remote.Ask(ctx, o.to, "/"+url.PathEscape(o.name)+"/"+action, q, r); err != nil {
		return r, err
	}
	if len(r.Problems) > 0 {
		return r, r.Problems
	}
	return r, nil
}

// splitActors splits a list of actors at the commas outside of quoted names.
func splitActors(list string) (actors []string) {
	start, quoteEnd := 0, 0
	for i, r := range list {
		switch {
		case i < quoteEnd:
		case r == '"' && strings.HasSuffix(typed.Trim(list[start:i]), "/"):
			name, _ := strconv.QuotedPrefix(list[i:]) // the server reports a missing quote
			quoteEnd = i + len(name)
		case r == ',' || r == '，':
			actors, start = append(actors, list[start:i]), i+utf8.RuneLen(r)
		}
	}
	return append(actors, list[start:])
}

func apply(ctx context.Context, o *options, out io.Writer) (err error) {
	if o.builtIn && len(o.paths) > 0 {
		return usageError("-built-in and a path exclude each other")
	}
	q, audience := &request{BuiltIn: o.builtIn}, []string(nil)
	if o.only != "" {
		q.Only, audience = splitActors(o.only), append(audience, o.only)
	}
	if o.share != "" {
		text, percent := strings.CutSuffix(typed.Narrow(typed.Trim(o.share)), "%")
		share, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
		if share /= 100; err != nil || !percent || !(share > 0 && share <= 1) {
			return usageError(fmt.Sprintf("-share %s: want a percentage above 0 and up to 100, such as 10%%", o.share))
		}
		q.Share, audience = &share, append(audience, o.share+" of the actors")
	}
	if audience == nil {
		audience = []string{"all actors"}
	}
	if len(o.paths) > 0 {
		if q.Files, q.Complete, err = readPaths(o.paths); err != nil {
			return err
		}
	}
	return change(ctx, o, q, out, "is applied to "+strings.Join(audience, " and "))
}

func undo(ctx context.Context, o *options, out io.Writer) error {
	if len(o.paths) > 0 {
		return usageError(fmt.Sprintf("unexpected argument %q; put a reason with spaces in quotes", o.paths[0]))
	}
	return change(ctx, o, &request{Undo: true}, out, "is active again")
}

// change prints the differences, and then applies exactly those.
func change(ctx context.Context, o *options, q *request, out io.Writer, outcome string) error {
	r, err := send(ctx, o, "check", q)
	if err != nil {
		return err
	}
	if err := printChanges(out, &r.Report, o.json); err != nil {
		return err
	}
	if n := r.Removed(); n > 0 && !o.removeKeys {
		return fmt.Errorf("nothing has changed: players may still own the removed keys (%d); confirm with -remove-keys", n)
	}
	q.Base, q.Remove, q.Why = r.Base, o.removeKeys, o.why
	if r, err = send(ctx, o, "apply", q); err != nil {
		return err
	}
	switch {
	case o.json:
	case r.Base == r.Version+"/" && !q.Undo && !q.BuiltIn, r.Base == "/" && q.BuiltIn: // Base is ACTIVE/CANARY
		printf(out, "nothing was changed: version %s is already active", r.Version)
	default:
		printf(out, "version %s %s", r.Version, outcome)
	}
	return nil
}
