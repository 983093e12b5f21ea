// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

// deliver waits until the mailbox of a player has n letters.
func (w *world) deliver(id int64, n int) []Letter {
	box := MailboxOf(w.node, id)
	var letters []Letter
	require.Eventually(w.t, func() bool {
		var err error
		letters, err = box.List(context.Background())
		return err == nil && len(letters) == n
	}, patience, poll)
	return letters
}

func TestLetterReachesAPlayerWhoIsOffline(t *testing.T) {
	w := newWorld(t)
	ann, bob := w.hero("Ann"), w.hero("Bob")
	require.NoError(t, PlayerOf(w.node, ann).Write(t.Context(), "bob", "hi", "for you", 100, 2, 1, 0))
	require.Equal(t, int64(startGold-100), w.sheet(ann).Gold)
	l := w.deliver(bob, 1)[0]

	w.crash()
	w.start()
	require.NoError(t, PlayerOf(w.node, bob).Claim(t.Context(), l.ID))
	self := w.sheet(bob)
	require.Equal(t, int64(startGold+100), self.Gold)
	require.Equal(t, int32(4), count(self.Bag, 2))
}

func TestAttachmentIsClaimedOnce(t *testing.T) {
	w := newWorld(t)
	ann, bob := w.hero("Ann"), w.hero("Bob")
	require.NoError(t, PlayerOf(w.node, ann).Write(t.Context(), "Bob", "", "", 50, 0, 0, 0))
	l := w.deliver(bob, 1)[0]
	require.ErrorIs(t, PlayerOf(w.node, ann).Claim(t.Context(), l.ID), ErrLetter, "somebody else's")
	var wg sync.WaitGroup
	for range 8 {
		wg.Add(1)
		go func() {
			defer wg.Done()
			_ = PlayerOf(w.node, bob).Claim(context.Background(), l.ID) // all but one find no letter
		}()
	}
	wg.Wait()
	require.Equal(t, int64(startGold+50), w.sheet(bob).Gold)
	require.ErrorIs(t, PlayerOf(w.node, bob).Claim(t.Context(), l.ID), ErrLetter)
}

// A letter that was claimed cannot be claimed again, also after a crash (G4).
func TestClaimedLetterStaysClaimed(t *testing.T) {
	w := newWorld(t)
	ann, bob := w.hero("Ann"), w.hero("Bob")
	l := Letter{ID: 7, From: "Ann", To: bob, Gold: 50}
	require.NoError(t, MailboxOf(w.node, bob).Receive(t.Context(), ann, l))
	require.NoError(t, PlayerOf(w.node, bob).Claim(t.Context(), l.ID))
	require.NoError(t, w.node.Call(t.Context(), troupe.ID("player", bob), "Grant", nil, 0, 0, 0)) // saves that nothing is claimed

	// The same letter again, as if the mailbox had never saved its removal,
	// under a player that remembers the claim.
	w.crash()
	w.start()
	err := PlayerOf(w.node, bob).Claim(t.Context(), l.ID)
	require.ErrorIs(t, err, ErrLetter)
	require.Equal(t, int64(startGold+50), w.sheet(bob).Gold)
}

// A letter arrives although the node of its sender dies before it could leave, and the sender
// never comes back (G3).
func TestLetterArrivesWithoutItsSender(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(30 * 365 * 24 * time.Hour) // to a time that ids can have
		w := newWorld(t)
		ann, bob := w.hero("Ann"), w.hero("Bob")
		w.cut.Store(true)
		require.NoError(t, PlayerOf(w.node, ann).Write(t.Context(), "Bob", "", "", 50, 0, 0, 0))
		time.Sleep(time.Second)
		w.crash()
		w.start()
		w.cut.Store(false)
		time.Sleep(10 * time.Second)
		l := w.deliver(bob, 1)[0]
		require.NoError(t, PlayerOf(w.node, bob).Claim(t.Context(), l.ID))
		require.Equal(t, int64(startGold+50), w.sheet(bob).Gold)
		require.Equal(t, int64(startGold-50), w.sheet(ann).Gold)
	})
}

// What a letter carries comes back when the box is full.
func TestFullBoxSendsBack(t *testing.T) {
	w := newWorld(t)
	ann, bob := w.hero("Ann"), w.hero("Bob")
	for id := range int64(maxLetters) {
		require.NoError(t, MailboxOf(w.node, bob).Receive(t.Context(), ann, Letter{ID: id + 1, To: bob}))
	}
	require.NoError(t, PlayerOf(w.node, ann).Write(t.Context(), "Bob", "", "", 50, 2, 1, 0))
	require.Eventually(t, func() bool {
		self, err := PlayerOf(w.node, ann).Sheet(context.Background())
		return err == nil && self.Gold == startGold && count(self.Bag, 2) == 3
	}, patience, poll)
	w.deliver(bob, maxLetters)
}

// TestLettersOfAnOlderRelease: what players and mailboxes had stored opens whole. A letter that
// was still in its sender's outbox arrives, unless the mailbox had it already.
func TestLettersOfAnOlderRelease(t *testing.T) {
	w := newWorld(t)
	ann, bob := w.hero("Ann"), w.hero("Bob")
	w.stop()
	file, err := bolt.Open(w.path, bolt.Options{})
	require.NoError(t, err)
	put := func(table, key, doc string) {
		for _, typ := range Documents() {
			require.NoError(t, file.Migrate(t.Context(), []*orm.Table{typ.Table()}))
			if typ.Name() != table {
				continue
			}
			row, err := file.LoadFence(t.Context(), typ.Table(), key, orm.FirstToken(orm.Fence{}, 1_000_000))
			require.NoError(t, err)
			row.Token.Seq++
			outcomes, err := file.Save(t.Context(), []orm.Group{{{
				Table: typ.Table(), Key: key, Token: row.Token, Schema: 1, Data: []byte(doc), Index: typ.Table().ZeroIndex(),
			}}})
			require.NoError(t, err)
			require.Equal(t, []orm.Outcome{orm.Saved}, outcomes)
		}
	}
	letter := func(id int64) string {
		return fmt.Sprintf(`{"At":"2026-01-02T03:04:05Z","Count":0,"From":"Ann","Gold":50,"ID":%d,"Item":0,"Subject":"old","Text":"","To":%d}`, id, bob)
	}
	put("player", fmt.Sprint("player/", ann), `{"Gold":400,"Name":"Ann","Outbox":[`+letter(7)+`,`+letter(8)+`],"Zone":1}`)
	put("mailbox", fmt.Sprint("mailbox/", bob), `{"Letters":[`+letter(7)+`],"Seen":[7]}`)
	require.NoError(t, file.Close())
	w.start()
	require.Equal(t, int64(400), w.sheet(ann).Gold)
	letters := w.deliver(bob, 2)
	require.Equal(t, []int64{7, 8}, []int64{letters[0].ID, letters[1].ID})
	require.Eventually(t, func() bool {
		players, err := orm.Find[PlayerData](context.Background(), w.db)
		boxes, err2 := orm.Find[MailboxData](context.Background(), w.db)
		return err == nil && err2 == nil && len(boxes.Items) == 1 && len(boxes.Items[0].Data.Known) == 0 &&
			!slices.ContainsFunc(players.Items, func(f orm.Found[PlayerData]) bool { return len(f.Data.Outbox) > 0 })
	}, patience, poll)
}

// TestLettersWaitForTheDatabase: a letter that is not saved is not delivered, and
// goes out by itself when it is.
func TestLettersWaitForTheDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(30 * 365 * 24 * time.Hour) // to a time that ids can have
		w := newWorld(t)
		ann, bob := w.hero("Ann"), w.hero("Bob")
		w.down.Store(true)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		require.Error(t, PlayerOf(w.node, ann).Write(ctx, "Bob", "", "", 50, 0, 0, 0))
		time.Sleep(20 * time.Second)
		require.Zero(t, w.node.Active("mailbox"), "nobody has written to one")
		w.down.Store(false)
		time.Sleep(20 * time.Second)
		require.Len(t, w.deliver(bob, 1), 1)
	})
}

func TestLettersAreChecked(t *testing.T) {
	w := newWorld(t)
	ann := PlayerOf(w.node, w.hero("Ann"))
	w.hero("Bob")
	require.ErrorIs(t, ann.Write(t.Context(), "Nobody", "", "", 0, 0, 0, 0), ErrNobody)
	require.ErrorIs(t, ann.Write(t.Context(), "Bob", "", "", -1, 0, 0, 0), ErrCount)
	require.ErrorIs(t, ann.Write(t.Context(), "Bob", "", "", startGold+1, 0, 0, 0), ErrPoor)
	require.ErrorIs(t, ann.Write(t.Context(), "Bob", "", "", 0, 2, 4, 0), ErrNoItem)
	require.ErrorIs(t, ann.Write(t.Context(), "Bob", "", string(make([]byte, maxText+1)), 0, 0, 0, 0), ErrText)
}

func TestGuildsAreFoundedOnce(t *testing.T) {
	w := newWorld(t)
	ann, bob := PlayerOf(w.node, w.hero("Ann")), PlayerOf(w.node, w.hero("Bob"))
	require.ErrorIs(t, bob.JoinGuild(t.Context(), "Owls"), ErrGuild, "it does not exist")
	require.NoError(t, ann.FoundGuild(t.Context(), "Owls"))
	require.ErrorIs(t, bob.FoundGuild(t.Context(), "OWLS"), ErrGuild, "it exists")
	require.NoError(t, bob.JoinGuild(t.Context(), "owls"))
	names, err := ann.GuildMembers(t.Context())
	require.NoError(t, err)
	require.Equal(t, []string{"Ann", "Bob"}, names)
	name, err := bob.GuildName(t.Context())
	require.NoError(t, err)
	require.Equal(t, "Owls", name)

	w.crash()
	w.start()
	require.Equal(t, "owls", w.sheet(mustFind(t, w, "ann")).Guild)
}

func mustFind(t *testing.T, w *world, name string) int64 {
	id, err := FindName(t.Context(), w.node, name)
	require.NoError(t, err)
	return id
}
