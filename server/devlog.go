// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"log/slog"
	"strings"
)

// draftLog is the log of the default database under "troupe dev". Documents keep the members of renamed drafts,
// so the warning about unknown members would follow each restart. draftLog lowers it to the level Debug.
type draftLog struct{ slog.Handler }

func (h draftLog) Handle(ctx context.Context, r slog.Record) error {
	if strings.HasPrefix(r.Message, "orm: preserving document members") {
		r.Level = slog.LevelDebug
	}
	if !h.Enabled(ctx, r.Level) {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}
