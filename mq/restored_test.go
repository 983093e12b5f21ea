// SPDX-License-Identifier: MIT

package mq

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

// reasons returns the receivers and the reasons of the dead letters.
func (p *place) reasons() map[string][]string {
	dead, err := p.queue.DeadLetters(p.t.Context(), 0, 100)
	require.NoError(p.t, err)
	all := make(map[string][]string)
	for _, d := range dead {
		all[d.From+" to "+d.Actor] = append(all[d.From+" to "+d.Actor], d.Reason)
	}
	return all
}

// TestRestoredDatabase: the database is restored from a backup, and the queue is not. Messages that were sent
// after the backup are not processed, because no document has them. Those in flight at the time of the backup are
// processed (M10).
func TestRestoredDatabase(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "world.db")
	p := openPlace(t, Config{}, file)
	p.waiting.Store(true)
	p.write(1, 2, "a")
	p.write(5, 4, "wait")
	p.want(2, "a")
	s := p.ready()
	known := func(subject string) func() bool { // the database knows that the reader has had the last such message
		return func() bool {
			m, err := s.messages.GetLastMsgForSubject(t.Context(), subject)
			require.NoError(t, err)
			at, err := s.loadWitness(t.Context())
			return err == nil && at.Seq >= m.Sequence
		}
	}
	require.True(t, assertSoon(known("game.*.*.to.>")))
	backup, err := os.Create(file + ".backup")
	require.NoError(t, err)
	require.NoError(t, p.store.(*bolt.Store).Backup(backup))
	require.NoError(t, backup.Close())

	p.waiting.Store(false)
	p.want(4, "wait")
	p.write(1, 2, "b")
	p.want(2, "a", "b") // letters of several senders come in any order
	p.write(3, 2, "c")  // actor 3 is new
	p.want(2, "a", "b", "c")
	require.True(t, assertSoon(known("game.box.3.to.>")))
	p.stop()
	require.NoError(t, os.Rename(file+".backup", file))
	p.start()
	require.Equal(t, []string{"a"}, p.texts(2))
	p.write(1, 2, "d")
	p.write(3, 2, "e")
	require.True(t, assertSoon(func() bool { return len(p.texts(2)) == 3 }), "%q", p.texts(2))
	require.ElementsMatch(t, []string{"a", "d", "e"}, p.texts(2))
	p.want(4, "wait")
	dead := p.reasons()
	require.Len(t, dead, 2)
	for _, who := range []string{"box/1 to box/2", "box/3 to box/2"} {
		require.Len(t, dead[who], 1, "%v", dead)
		require.Contains(t, dead[who][0], "rolled back; do not retry")
	}
	p.crash() // no message is processed again
	p.start()
	p.write(1, 2, "f")
	require.True(t, assertSoon(func() bool { return len(p.texts(2)) == 4 }), "%q", p.texts(2))
	require.Len(t, p.reasons(), 2)
}

// TestRestoreAfterQuickStop: the only message since the backup is from the last moment before a stop (M10).
func TestRestoreAfterQuickStop(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "world.db")
	p := openPlace(t, Config{}, file)
	p.write(1, 2, "a")
	p.want(2, "a")
	p.stop()
	backup, err := os.ReadFile(file)
	require.NoError(t, err)

	p.start()
	p.write(3, 2, "rolled back")
	p.want(2, "a", "rolled back")
	p.stop()
	require.NoError(t, os.WriteFile(file, backup, 0o600))

	p.start()
	p.write(1, 2, "b")
	p.want(2, "a", "b")
	require.Equal(t, map[string][]string{"box/3 to box/2": {reasonRolledBack}}, p.reasons())
}

// TestKnown checks which messages the sender's documents have a record of.
func TestKnown(t *testing.T) {
	// Number 5 is known to be stored, 6 is not, and 7 was sent after the database was restored.
	box := &orm.Outbox{Sent: 7, SentAt: 99, Out: []troupe.Letter{{At: 500}, {Number: 6, At: 60}, {Number: 7, At: 99}}}
	for _, c := range []struct {
		l    record
		want bool
	}{
		{record{Number: 5, At: 50}, true},
		{record{Number: 6, At: 60}, true},
		{record{Number: 7, At: 70}, false},
		{record{Number: 8, At: 80}, false},
		{record{Number: 3, At: 200}, false},
		{record{Number: 0, At: 0}, false}, // a program's
	} {
		require.Equal(t, c.want, c.l.isKnownTo(box), "%+v", c.l)
	}
	require.False(t, (&record{Number: 1, At: 10}).isKnownTo(&orm.Outbox{}))
}

// TestRestoredQueue: the queue's files are restored from a backup, and the database is not. No message is
// processed twice. A message that was in flight during the backup, and may still be pending, is dead-lettered
// (M9).
func TestRestoredQueue(t *testing.T) {
	t.Parallel()
	p := newPlace(t, Config{})
	p.waiting.Store(true)
	p.write(1, 2, "a")
	p.write(5, 4, "wait") // the handler still refuses it when the files come back
	p.want(2, "a")
	require.True(t, assertSoon(func() bool { return p.queue.Status(t.Context()).InTrouble == 1 }))
	p.stop()
	backup := filepath.Join(p.dir, "backup")
	require.NoError(t, os.CopyFS(backup, os.DirFS(p.cfg.DataDir)))
	p.start()
	p.write(1, 2, "b")
	p.write(2, 1, "c")
	p.want(2, "a", "b")
	p.want(1, "c")
	p.stop()
	require.NoError(t, os.RemoveAll(p.cfg.DataDir))
	require.NoError(t, os.Rename(backup, p.cfg.DataDir))
	p.start()
	p.waiting.Store(false)
	p.write(1, 2, "d")
	p.write(5, 4, "e")
	p.want(2, "a", "b", "d")
	p.want(4, "e")
	dead := p.reasons()
	require.Len(t, dead, 1, "%v", dead)
	require.Len(t, dead["box/5 to box/4"], 1)
	require.Contains(t, dead["box/5 to box/4"][0], "in doubt: it was on its way")
	p.write(2, 1, "f") // a second "c" would be before it
	p.want(1, "c", "f")
}
