// SPDX-License-Identifier: MIT

// The warning about a float that is out of the range of its step or pack.

package live

import (
	"fmt"
	"log/slog"
	"unsafe"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/loglimit"
)

// rangeCheckMillis is how often a space looks for clamped values. A check in each Tick would slow down every move.
const rangeCheckMillis = 1000

func (s *Space[T]) checkRanges() {
	for value := range s.area.All {
		if warnIfClamped(s.cast.actor, s.cast.typ, unsafe.Pointer(value)) {
			return
		}
	}
}

// warnIfClamped reports whether the struct at value has a clamped field. actor may be nil.
func warnIfClamped(actor Actor, typ *shown, value unsafe.Pointer) bool {
	clamp, found := typ.sight.Clamped(value)
	if !found || actor == nil || actor.Node() == nil {
		return found
	}
	if limiter, ok := troupe.Service[*loglimit.Limiter](actor); ok {
		key := fmt.Sprint("clamped ", typ.number, clamp.Path)
		limiter.Log(actor.Node().Logger(), slog.LevelWarn, key, "live: value out of range, clients receive it clamped",
			"actor", actor.Ref(), "field", clamp.Path, "value", fmt.Sprint(clamp.Value), "min", clamp.Min, "max", clamp.Max,
			"remedy", "use a larger step in the field's live tag, or remove pack=16")
	}
	return true
}
