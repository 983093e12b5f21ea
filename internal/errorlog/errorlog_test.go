// SPDX-License-Identifier: MIT

package errorlog

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

const lost = "orm: an actor has ended, and its last changes are lost"

func TestErrorsSurviveACrash(t *testing.T) {
	path := filepath.Join(t.TempDir(), "data", "errors.json")
	log := Open(path).Watch(slog.New(slog.DiscardHandler))
	log.Warn("a warning")
	log.Error("orm: save failed, retrying")
	log.With(FromRaft).Error("failed to send snapshot")
	require.NoFileExists(t, path)
	log.With("actor", "shop/1").WithGroup("g").Error("shop: closed", "remedy", "open it", "email", "ann@mail.test")

	restarted := Open(path)
	entries := restarted.Entries()
	require.Len(t, entries, 1)
	require.Equal(t, []string{"shop: closed", "actor: shop/1", "open it"}, []string{entries[0].Message, entries[0].Details, entries[0].Remedy})
	_, err := restarted.Acknowledge(entries[0].ID)
	require.NoError(t, err)
	require.Empty(t, Open(path).Entries())
}

func TestMarksClassifyAnyText(t *testing.T) {
	path := filepath.Join(t.TempDir(), "errors.json")
	log := Open(path).Watch(slog.New(slog.DiscardHandler))
	log.Error("shop: closed")
	log.Error("shop: slow", HasOwnFinding)
	log.Error("shop: orders vanished", DataLoss)
	entries := Open(path).Entries()
	require.Len(t, entries, 2)
	require.Equal(t, "shop: orders vanished", entries[0].Message)
	require.True(t, entries[0].IsLoss())
	require.False(t, entries[1].IsLoss())
}

func TestAFloodDoesNotHideALoss(t *testing.T) {
	path := filepath.Join(t.TempDir(), "errors.json")
	l := Open(path)
	var writers sync.WaitGroup
	for i := range 4 * maxEntries {
		writers.Go(func() { l.Add(fmt.Sprint("no item ", i)) })
	}
	writers.Wait()
	l.Add(lost)
	require.NoError(t, l.Close())
	entries := Open(path).Entries()
	require.Len(t, entries, maxEntries+2)
	require.Equal(t, lost, entries[0].Message)
	require.Equal(t, 3*maxEntries, entries[maxEntries+1].Count)
}

func TestAPanicOutlastsItsOwnFinding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l Log
		for range 5 {
			l.Add("troupe: panic in handler")
			require.Empty(t, l.Entries())
			time.Sleep(time.Minute)
		}
		require.Len(t, l.Entries(), 1)
	})
}

func TestFileFaults(t *testing.T) {
	path := filepath.Join(t.TempDir(), "errors.json")
	require.NoError(t, os.WriteFile(path, []byte(`[{"mess`), 0o600))
	require.Contains(t, Open(path).Entries()[0].Message, "cannot read")

	l := Open(filepath.Join(path, "below a file"))
	l.Add(lost)
	require.Error(t, l.Unsaved())
	removed, err := l.Acknowledge(idOf(lost))
	require.NoError(t, err)
	require.NotNil(t, removed)
}
