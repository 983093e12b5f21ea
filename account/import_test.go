// SPDX-License-Identifier: MIT

package account_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// The hashes are from the Python packages bcrypt, argon2-cffi and Django. Their password is short, and not normalized.
const (
	earlierPassword = "ｐe\u0301n"
	earlierHash     = "$2b$04$dvUi/u.QXTpS7/3XaID9HOgaR1pWQaDEa1r4q0NRCeTqhnPAAMj1S"
)

func TestImportedHashes(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		for i, c := range []struct{ hash, password string }{
			{earlierHash, earlierPassword},
			{strings.Replace(earlierHash, "2b", "2y", 1), earlierPassword},
			{"$2a$04$ccAtJoT6lWDyoez6D1uXa.FS1foIr/AtUJMz2P6RLAGGAd0H5fFAy", earlierPassword},
			{"argon2$argon2id$v=19$m=64,t=2,p=8$VklYZUhjR2FYMUlMbERVSUJRQjZtOA$VvsMTZv73UTe2BsVlt7rbelKYo7GlJnIMuKfHDjHLig", earlierPassword},
			{"bcrypt$$2b$04$iCpUPj96OMAR9gitZFwssueQ97AHUb6xJB6pMZEtn9p52bT2z/wli", earlierPassword},
			{"bcrypt_sha256$$2b$04$2DV4WpWKvOOA6kWc3aGQOOnnWuRiRKW.TyK0uT.O3ZT4xROgDWVve", earlierPassword},
			{"pbkdf2_sha256$100$8SR2XeYUyX1bKiVGIXdhD9$EYl6AKSu6XABoHlGDXg1TUyaO3abgh4uoGbEwGFWmm4=", earlierPassword},
			{"$argon2id$v=19$m=8,t=1,p=1$kfmWJvmCeVrnO+qKUQiUjw$+b9K8GZCvPMP+i0YrJJqSBwNdwNNcDSPdW64XPX9tDk", earlierPassword},
			{"$argon2id$v=19$m=64,p=4,t=1$iWk7zESsJxLYJiKdfxOsww$xOlwHiVSMW0tqO2d2vHr+A", earlierPassword},
			{"$argon2i$v=19$m=64,t=1,p=2$VBmh9yJuSD/Q2yA5n2eDwA$cL35olWKu5UF8CKRzdjBChU5TWA5Q/kRx+Aw0qvPjWg", earlierPassword},
		} {
			name := fmt.Sprint("ann", i)
			_, err := w.accounts().Import(t.Context(), account.Imported{Characters: []account.Character{{Key: name}}, Name: name, PasswordHash: c.hash})
			require.NoError(t, err, c.hash)
			require.True(t, w.stores(c.hash))
			for range 2 {
				w.refuses("wrong", "signin", named(name))
				w.must("signin", fields{"name": name, "password": c.password})
			}
			require.False(t, w.stores(c.hash))
		}
	})
}

func TestTypoAfterBcryptsLimitKeepsThePassword(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		const hash = "$2b$04$969K5193nfFUvhHWGSJEWuAveEkf0uihiyiSHO0lgMXcRTxtZ.YDq"
		_, err := w.accounts().Import(t.Context(), account.Imported{Characters: []account.Character{{Player: 1}}, Name: "ann", PasswordHash: hash})
		require.NoError(t, err)
		long := strings.Repeat("long ", 20)
		for _, entered := range []string{long + "x", long[:72], long} {
			w.must("signin", fields{"name": "ann", "password": entered})
		}
		w.refuses("wrong", "signin", fields{"name": "ann", "password": long[:71]})
	})
}

func TestImportKeepsPlayers(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	run(t, 3, account.Config{}, func(t *testing.T, w *world) {
		ctx, a := t.Context(), w.accounts()
		for i, c := range []account.Character{{Player: 42}, {Player: 1<<62 + 1}, {Player: -7}, {Key: "42"}, {Key: "Zoë"}} {
			player := a.Player(c)
			require.NoError(t, w.Node(0).Call(ctx, player, "Earn", nil))
			user := account.Imported{Characters: []account.Character{c}, Providers: map[string]string{"steam": fmt.Sprint(i)}}
			imported, err := a.Import(ctx, user)
			require.NoError(t, err)
			again, err := a.Import(ctx, user)
			require.NoError(t, err)
			found, err := a.ByPlayer(ctx, player)
			require.NoError(t, err)
			require.Equal(t, []int64{imported.ID, imported.ID}, []int64{again.ID, found.ID})

			ann := w.must("signin", steam(fmt.Sprint(i)))
			session := w.play(w.device(ann.Token))
			require.Equal(t, 2, w.earn(session))
			require.Contains(t, w.must("export", ann.proven()).Body, `"Gold":2`)
			require.NoError(t, a.Delete(ctx, imported.ID, 0))
			w.ends(session, time.Second, "deleted")
			time.Sleep(20 * time.Second)
			require.False(t, w.stores("Gold"))
			_, err = a.Import(ctx, user)
			require.ErrorIs(t, err, account.ErrNotFound)
		}
	})
}

func TestImportRefusesConflicts(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		type user = account.Imported
		ann := user{Name: "ann", PasswordHash: earlierHash, Providers: map[string]string{"steam": ""}}
		for i := range int64(30) { // more than a transaction takes
			ann.Characters = append(ann.Characters, account.Character{Player: 100 + i})
		}
		imported, err := w.accounts().Import(t.Context(), ann)
		require.NoError(t, err)
		require.Equal(t, ann.Characters, imported.Characters)
		require.Empty(t, imported.Providers)
		guest := w.must("guest", nil).Account
		for want, change := range map[string]func(*user){
			"another account":    func(u *user) { u.Name = "ANN" },
			"player/100 belongs": func(u *user) { u.Characters[0].Player = 100 },
			"player/101 belongs": func(u *user) { u.Characters = append(u.Characters, ann.Characters[1]) },
			fmt.Sprint(guest.ID): func(u *user) { u.Characters = guest.Characters },
			"twice":              func(u *user) { u.Characters = slices.Repeat(u.Characters, 2) },
			"from 1 to":          func(u *user) { u.Characters = nil },
			"either":             func(u *user) { u.Characters[0].Key = "bob" },
			"no realm":           func(u *user) { u.Characters[0].Realm = "eu" },
			"PasswordHash":       func(u *user) { u.PasswordHash = "plain text" },
			"cost":               func(u *user) { u.PasswordHash = strings.Replace(earlierHash, "04", "31", 1) },
			"could not sign in":  func(u *user) { u.PasswordHash = "" },
			"must be in Config":  func(u *user) { u.Providers = map[string]string{"other": "7"} },
		} {
			bob := user{Characters: []account.Character{{Player: 1}}, Name: "bob", PasswordHash: earlierHash}
			change(&bob)
			_, err := w.accounts().Import(t.Context(), bob)
			require.ErrorContains(t, err, want)
			require.False(t, w.stores("bob"))
		}
	})
}
