// SPDX-License-Identifier: MIT

package remote

import (
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/troupe-go/troupe/internal/typed"
)

func (o options) has(flag string) bool {
	_, ok := o.own[flag]
	return ok
}

// time returns the value of a flag that is a time, or a duration before now. It is zero without the flag.
func (o options) time(flag string) (at time.Time, err error) {
	text, ok := o.own[flag]
	var ago time.Duration
	switch {
	case !ok || typed.Text(reflect.ValueOf(&at).Elem(), text) == nil && !at.IsZero():
		return at, nil
	case typed.Text(reflect.ValueOf(&ago).Elem(), text) == nil && ago != 0:
		return time.Now().Add(-ago.Abs()), nil
	}
	return at, fmt.Errorf("-%s %q: want a duration such as 2d or 90m, or a time such as \"2026-12-24 18:00\"", flag, text)
}

func (o options) period() (since, until time.Time, err error) {
	if !o.has("day") {
		if since, err = o.time("since"); err == nil {
			until, err = o.time("until")
		}
		return since, until, err
	}
	if o.has("since") || o.has("until") {
		return since, until, errors.New("give either -day, or -since and -until")
	}
	since, err = o.time("day")
	since = since.Truncate(24 * time.Hour)
	return since, since.Add(24 * time.Hour), err
}
