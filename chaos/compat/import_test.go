// SPDX-License-Identifier: MIT

// The import of the worlds' NATS queues, also if their files are lost or do not match.

package compat

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	natsserver "github.com/nats-io/nats-server/v2/server"
	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	harbor "github.com/troupe-go/troupe/chaos/compat/4c534c84"
	game "github.com/troupe-go/troupe/chaos/compat/977a3622"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/mq/nats"
	"github.com/troupe-go/troupe/mq/nats/importer"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

func (s site) openStore(t *testing.T) (store orm.Store) {
	t.Helper()
	var err error
	if s.isWhole() {
		store, err = postgres.Open(t.Context(), s.address, postgres.Options{})
	} else {
		store, err = s.open(t.Context(), s.address, s.tables)
	}
	require.NoError(t, err)
	return store
}

func (s site) runImport(t *testing.T, cfg importer.Config) (importer.Result, error) {
	t.Helper()
	return importer.Run(t.Context(), s.openStore(t), cfg)
}

// importQueue also checks that the import changes no file, and does nothing the second time.
func (s site) importQueue(t *testing.T, dirs ...string) {
	t.Helper()
	before := readFiles(t, s.dir)
	result, err := s.runImport(t, importer.Config{Dirs: dirs})
	require.NoError(t, err)
	require.Zero(t, result.InDoubt)
	require.Equal(t, before, readFiles(t, s.dir))
	_, err = s.runImport(t, importer.Config{Dirs: dirs})
	require.ErrorIs(t, err, importer.ErrDone)
}

func readFiles(t *testing.T, dir string) map[string][]byte {
	files := make(map[string][]byte)
	require.NoError(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files[path], err = os.ReadFile(path)
		}
		return err
	}))
	return files
}

func (s site) voterDirs(count int) (dirs []string) {
	for _, voter := range harbor.Voters(count) {
		dirs = append(dirs, filepath.Join(s.dir, voter.Name))
	}
	return dirs
}

// expectRetiredQueue checks that the earlier queue cannot read its offsets, and that its backup has only the head.
func (s site) expectRetiredQueue(t *testing.T) {
	store := s.openStore(t)
	rows, err := store.Find(t.Context(), &orm.Table{Name: "troupe_queue"}, orm.Query{Limit: 2})
	if !errors.Is(err, orm.ErrSchema) {
		require.NoError(t, err)
	}
	require.LessOrEqual(t, len(rows), 1)

	type readerData struct{ Era uint64 }
	db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{orm.Document[readerData]("mq")}})
	require.NoError(t, err)
	defer func() { require.NoError(t, db.Close(t.Context())) }()
	_, err = db.Read(t.Context(), troupe.ID("mq", 0), new(readerData))
	require.ErrorIs(t, err, orm.ErrNewer)
}

func restoreHarbor(t *testing.T, world harborWorld) site {
	dir := filepath.Join("4c534c84/testdata", world.folder())
	s := site{database: world.database, dir: t.TempDir()}
	s.address, s.tables = s.restore(t, dir)
	unpack(t, filepath.Join(dir, s.name+".node.tar.gz"), s.dir)
	return s
}

var (
	oneVoter    = harborWorld{databases[0], 1}
	threeVoters = harborWorld{databases[1], 3}
	// harborContent is the result of importing a harbor.
	harborContent = importer.Result{Messages: 9, Events: 2, DeadLetters: 2}
)

func TestImportIsRequired(t *testing.T) {
	t.Parallel()
	refusalOf := func(t *testing.T, cfg server.Config) string {
		_, err := server.New(t.Context(), cfg)
		require.Error(t, err)
		return err.Error()
	}
	t.Run("standalone", func(t *testing.T) {
		s, h := restoreStandalone(t, "977a3622/testdata/standalone/v5"), newHarness(t)
		defer h.finish(nil)
		cfg := s.standalone(h)
		cfg.DB.FormerKinds = map[string]string{"hero": "knight"}
		command := fmt.Sprintf(" -data %s -former-kinds hero=knight$", s.dir)
		require.Regexp(t, `import-queue -db '?postgres://\S+`+command, refusalOf(t, cfg))
	})
	t.Run("voters", func(t *testing.T) {
		s, h := restoreHarbor(t, threeVoters), newHarness(t)
		defer h.finish(nil)
		for _, cfg := range s.harborConfigs(h, harborBuild{voters: 3}) {
			require.Contains(t, refusalOf(t, cfg), "-data DATA_OF_n1 -data DATA_OF_n2 -data DATA_OF_n3 -former-kinds none")
		}
	})
	t.Run("without package server", func(t *testing.T) {
		s := site{database: databases[0], dir: t.TempDir()}
		unpack(t, "b20e2b3/testdata/v2/bolt.node.tar.gz", s.dir)
		s.address, s.tables = s.restore(t, "b20e2b3/testdata/v2")
		w := s.assemble(t)
		w.check(w.Node.Start(w.ctx))
		w.await("the refusal", func() bool { return strings.Contains(w.log.String(), "import-queue") })
		brief, cancel := context.WithTimeout(w.ctx, 100*time.Millisecond)
		defer cancel()
		require.ErrorIs(t, w.Queue.Wait(brief), mq.ErrNotReady)
		w.close()

		s.importQueue(t, s.dir)
		resume(t, s, nil)
	})
}

// failingStore fails after a number of writes. The write that fails is applied.
type failingStore struct {
	*bolt.Store
	writes int
}

var errInterrupted = errors.New("interrupted")

func (s *failingStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	outcomes, err := s.Store.Save(ctx, groups)
	if s.writes--; s.writes == 0 {
		return nil, errInterrupted
	}
	return outcomes, err
}

func TestImportInterrupted(t *testing.T) {
	t.Parallel()
	s := restoreHarbor(t, oneVoter)
	for writes := 1; ; writes++ {
		_, err := importer.Run(t.Context(), &failingStore{s.openStore(t).(*bolt.Store), writes}, importer.Config{Dirs: s.voterDirs(1)})
		if errors.Is(err, importer.ErrDone) {
			require.Greater(t, writes, 2)
			break
		}
		require.ErrorIs(t, err, errInterrupted)
	}
	s.runHarbor(t, harborBuild{voters: 1, groups: newConsumers()}, harborRun.resume)
}

func TestImportWithoutOneVoter(t *testing.T) {
	t.Parallel()
	s := restoreHarbor(t, threeVoters)
	_, err := s.runImport(t, importer.Config{Dirs: s.voterDirs(1)})
	require.ErrorIs(t, err, importer.ErrMismatch)
	result, err := s.runImport(t, importer.Config{Dirs: s.voterDirs(3)[1:]})
	require.NoError(t, err)
	require.Equal(t, harborContent, result)
}

func TestImportFromLastVoter(t *testing.T) {
	t.Parallel()
	s := restoreHarbor(t, threeVoters)
	result, err := s.runImport(t, importer.Config{Dirs: s.voterDirs(3)[2:], AcceptLoss: true})
	require.NoError(t, err)
	require.Equal(t, harborContent, result)
}

// TestImportAcceptsLoss checks that the game continues, that no payment arrives twice, and that dead letters name the loss.
func TestImportAcceptsLoss(t *testing.T) {
	t.Parallel()
	for name, dirsOf := range map[string]func(*testing.T) []string{
		"no files":              func(*testing.T) []string { return nil },
		"files of another game": func(t *testing.T) []string { return []string{restoreHarbor(t, harborWorld{databases[0], 0}).dir} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, cfg := restoreHarbor(t, oneVoter), importer.Config{Dirs: dirsOf(t)}
			_, err := s.runImport(t, cfg)
			require.ErrorIs(t, err, importer.ErrMismatch)
			cfg.AcceptLoss = true
			result, err := s.runImport(t, cfg)
			require.NoError(t, err)
			require.Zero(t, result.Messages)
			s.runHarbor(t, harborBuild{voters: 1, groups: newConsumers()}, func(w harborRun) {
				w.check(w.player(payer).Pay(w.ctx, east, afterUpgrade))
				w.await("the new payment", func() bool { return slices.Contains(w.document(east).Received, afterUpgrade) })
				w.expectReceived(punctual, processed...)
				dead, err := w.queue().DeadLetters(w.ctx, 0, 100)
				w.check(err)
				// The earlier queue has tried to deliver backlog[4]. Whether backlog[5] is in doubt depends on the files.
				for payment, mayArrive := range map[harbor.Payment]bool{backlog[4]: false, backlog[5]: true} {
					note := fmt.Sprintf("%c%s", len(payment.Note), payment.Note) // as protobuf has it
					isInDoubt := slices.ContainsFunc(dead, func(d mq.DeadLetter) bool {
						return d.To == troupe.ID("player", east) && strings.Contains(d.Reason, "outbox") && strings.Contains(string(d.Args), note)
					})
					hasArrived := slices.Contains(w.document(east).Received, payment)
					require.True(t, hasArrived != isInDoubt && (mayArrive || isInDoubt), "%v: arrived %t, in doubt %t", payment, hasArrived, isInDoubt)
				}
				has := func(reason string) bool {
					return slices.ContainsFunc(dead, func(d mq.DeadLetter) bool { return strings.Contains(d.Reason, reason) })
				}
				require.True(t, has("for player/1, player/2, player/5"), "%+v", dead)
			})
		})
	}
}

// serveFiles starts a NATS server on the files of a single embedded server, as if they were a studio's own.
func serveFiles(t *testing.T, dir string) (url string, js jetstream.JetStream) {
	own, err := natsserver.NewServer(&natsserver.Options{
		Host: "127.0.0.1", Port: natsserver.RANDOM_PORT, JetStream: true, StoreDir: filepath.Join(dir, "queue/alone"), NoSigs: true, NoLog: true,
	})
	require.NoError(t, err)
	own.Start()
	t.Cleanup(func() {
		own.Shutdown()
		own.WaitForShutdown()
	})
	require.True(t, own.ReadyForConnections(waitLimit))
	conn, err := natsgo.Connect(own.ClientURL())
	require.NoError(t, err)
	t.Cleanup(conn.Close)
	js, err = jetstream.New(conn)
	require.NoError(t, err)
	return own.ClientURL(), js
}

func TestImportAfterRestore(t *testing.T) {
	t.Parallel()
	s := restoreHarbor(t, oneVoter)
	url, js := serveFiles(t, s.voterDirs(1)[0])
	future := fmt.Sprint(time.Now().AddDate(1, 0, 0).UnixMicro())
	unknown := &natsgo.Msg{Subject: "game_1of2.player.3.to.player.4.Receive", Header: natsgo.Header{"Troupe-Number": {"99"}, "Troupe-At": {future}}}
	_, err := js.PublishMsg(t.Context(), unknown)
	require.NoError(t, err)

	result, err := restoreHarbor(t, oneVoter).runImport(t, importer.Config{Servers: []string{url}})
	require.NoError(t, err)
	require.Equal(t, 1, result.InDoubt, "the sender has no record of the unread message")

	_, err = js.Publish(t.Context(), "game.mq.0.read", []byte(future+" 1"))
	require.NoError(t, err)
	_, err = s.runImport(t, importer.Config{Servers: []string{url}})
	require.ErrorContains(t, err, "newer than the database")
}

// TestImportFromOwnServers continues with the bridge on the same streams.
func TestImportFromOwnServers(t *testing.T) {
	t.Parallel()
	s := restoreHarbor(t, oneVoter)
	url, js := serveFiles(t, s.voterDirs(1)[0])
	const buyer = 100
	send := func(payment harbor.Payment) {
		body := fmt.Sprintf(`{"payment":{"Note":%q,"Gold":%d}}`, payment.Note, payment.Gold)
		m := &natsgo.Msg{Subject: "game.shop.eu1.to.player.100.Receive", Data: []byte(body), Header: natsgo.Header{"Content-Type": {"application/json"}}}
		_, err := js.PublishMsg(t.Context(), m)
		require.NoError(t, err)
	}
	shop, err := js.CreateConsumer(t.Context(), "game_events", jetstream.ConsumerConfig{
		Durable: "shop", FilterSubjects: []string{"game.*.*.event.spent"}, DeliverPolicy: jetstream.DeliverLastPerSubjectPolicy,
	})
	require.NoError(t, err)
	payments := []harbor.Payment{{Note: "before the import"}, {Note: "before the start"}, {Note: "after the start"}}
	send(payments[0])
	bridge := nats.Part(nats.Config{Servers: []string{url}, Programs: map[string]nats.Program{"shop": {Kinds: []string{"player"}, Events: []string{harbor.Spent}}}})

	h := newHarness(t)
	cfg := game.Standalone(h.logger())
	cfg.HTTP, cfg.DataDir, cfg.Parts = "127.0.0.1:0", t.TempDir(), append(cfg.Parts, bridge)
	other, err := server.New(h.ctx, cfg)
	h.check(err)
	h.check(other.Start(h.ctx))
	h.await("the refusal of the streams by another game", func() bool { return strings.Contains(h.log.String(), "has not imported") })
	h.finish(other.Stop(h.ctx))

	result, err := s.runImport(t, importer.Config{Servers: []string{url}})
	require.NoError(t, err)
	require.Equal(t, importer.Result{Messages: 10, Events: 2, DeadLetters: 2}, result)
	send(payments[1])
	s.runHarbor(t, harborBuild{voters: 1, groups: newConsumers(), parts: []server.Part{bridge}}, func(w harborRun) {
		w.expectReceived(buyer, payments[:2]...)
		send(payments[2])
		w.expectReceived(buyer, payments...)
		w.resumeQueue()
		for _, want := range []harbor.Payment{recentEvent, outboxEvent, afterUpgrade} {
			event, err := shop.Next(jetstream.FetchContext(w.ctx))
			w.check(err)
			require.Contains(t, string(event.Data()), want.Note)
		}
	})
}
