// SPDX-License-Identifier: MIT

package audit

import (
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// Without Run, the log behaves as if its database did not respond.
func TestDroppedEntriesAreLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var logged strings.Builder
		node, err := troupe.New(troupe.Config{Logger: slog.New(slog.NewTextHandler(&logged, nil))})
		require.NoError(t, err)
		defer node.Abort()
		db, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Types: []*orm.Type{orm.Document[struct{ Gold int }]("player")}})
		require.NoError(t, err)
		defer func() { require.NoError(t, db.Close(t.Context())) }()
		troupe.Provide(node, db)
		l := NewLog(node)
		begin := func(number int) {
			l.BeginAction(t.Context(), admin.Entry{At: time.Now(), Do: strconv.Itoa(number)})
		}
		for number := range maxUnsaved {
			begin(number)
		}
		require.Empty(t, logged.String())
		begin(maxUnsaved)
		require.Regexp(t, "WARN.*dropping the oldest.*dropped_total=1 remedy=", logged.String())
		unsaved := l.Unsaved()
		require.Len(t, unsaved, maxUnsaved)
		require.Equal(t, "1", unsaved[0].Do)
	})
}
