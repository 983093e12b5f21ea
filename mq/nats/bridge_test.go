// SPDX-License-Identifier: MIT

package nats_test

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/mq/nats"
	"github.com/troupe-go/troupe/orm/sqlite"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

// startShop runs the JavaScript program of the guide.
func startShop(t *testing.T, b *broker) {
	if _, err := os.Stat("testdata/shop/node_modules"); err != nil {
		proctest.Missing(t, "run npm ci in testdata/shop")
	}
	b.shop()
	program := exec.CommandContext(t.Context(), "node", "shop.mjs", proctest.Addr(b.port))
	program.Dir, program.Stderr = "testdata/shop", t.Output()
	out, err := program.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, program.Start())
	t.Cleanup(func() { _ = program.Wait() }) // the context has killed it
	lines := bufio.NewScanner(out)
	require.True(t, lines.Scan() && lines.Text() == "open", "the program prints %q", lines.Text())
}

func TestProgram(t *testing.T) {
	t.Parallel()
	b := newBroker(t).start()
	g := startGame(t, b, t.TempDir())
	startShop(t, b)
	g.buy(1, 7)
	g.expectTexts(1, "item 7")
}

// TestProgramInCluster stops each node in turn, so one of these stops moves the reader.
func TestProgramInCluster(t *testing.T) {
	t.Parallel()
	b, network, dir := newBroker(t).start(), memory.New(1), t.TempDir()
	voters := []troupe.Server{{Name: "n1", Addr: "127.0.0.1:1"}, {Name: "n2", Addr: "127.0.0.1:2"}, {Name: "n3", Addr: "127.0.0.1:3"}}
	newNode := func(self troupe.Server) *game {
		cfg := gameConfig(b, filepath.Join(dir, self.Name))
		cfg.Database, cfg.Parts = "sqlite://"+filepath.Join(dir, "game.db"), append(cfg.Parts, sqlite.Part(sqlite.Options{}))
		cfg.Node.Name, cfg.Node.Cluster = self.Name, &troupe.ClusterConfig{
			Name: "game", Listen: self.Addr, Advertise: self.Addr, Dev: true, Voter: true, Bootstrap: voters,
			DataDir: filepath.Join(cfg.DataDir, "raft"), Ballast: -1, LowDisk: -1, Linger: time.Millisecond,
			Transport: func(c transport.Config) transport.Config { return network.Config(self.Addr, c) },
		}
		return newGame(t, cfg)
	}
	nodes := []*game{newNode(voters[0]), newNode(voters[1]), newNode(voters[2])}
	onAll := func(do func(*game)) {
		var all sync.WaitGroup
		for _, g := range nodes {
			all.Go(func() { do(g) })
		}
		all.Wait()
	}
	onAll(func(g *game) { assert.NoError(t, g.Start(t.Context())) })
	defer onAll(func(g *game) { g.stop() })
	startShop(t, b)
	require.NoError(t, nodes[0].queue().RaisePartitions(t.Context(), 2))
	var want []string
	for i, voter := range voters {
		nodes[i].stop()
		g := nodes[(i+1)%len(nodes)]
		want = append(want, fmt.Sprint("item ", i))
		for buyer := range int64(4) {
			g.buy(buyer, int64(i))
			g.expectTexts(buyer, want...)
		}
		nodes[i] = newNode(voter)
		require.NoError(t, nodes[i].Start(t.Context()))
	}
}

func TestOutage(t *testing.T) {
	t.Parallel()
	b, dir := newBroker(t), t.TempDir()
	silent := b.silence()
	g := startGame(t, b, dir)
	g.buy(1, 1)
	g.stop()
	require.NoError(t, silent.Close())

	g = startGame(t, b, dir)
	eventually(t, func(t *assert.CollectT) { assert.Contains(t, g.log.String(), "bridge not connected") })
	event := b.start().receive(1)
	require.Equal(t, "game.box.1.event.purchase", event.Subject())
	require.Equal(t, "application/json", event.Headers().Get("Content-Type"))
	require.Regexp(t, `^\d{16}$`, event.Headers().Get("Troupe-At"))

	b.stop()
	g.buy(1, 2)
	b.start().receive(2)
	require.Empty(t, g.deadLetters())
}

func TestMessagesArriveOnceAndInOrder(t *testing.T) {
	t.Parallel()
	b, dir := newBroker(t).start(), t.TempDir()
	g := startGame(t, b, dir)
	var texts []string
	for round := range 3 {
		for i := range 150 {
			if i == 100 {
				g.stop()
			}
			texts = append(texts, fmt.Sprint(round, " ", i))
			b.send(1, texts[len(texts)-1])
		}
		g = startGame(t, b, dir)
		g.expectTexts(1, texts...)
	}
}

func TestInvalidMessages(t *testing.T) {
	t.Parallel()
	b := newBroker(t).start()
	g := startGame(t, b, t.TempDir())
	b.shop()
	cases := [][2]string{
		{"game.shop.eu1.to.mq.0.Append", `may not send to "mq/0"`},
		{"game.stranger.eu1.to.box.1.Take", `"stranger" may not send`},
		{"game.shop.eu1.to.box.one.Take", "is no key"},
		{"game.shop.eu1.to.box.1", "no message's subject"},
		{"game.shop.eu1.to.box.@a=4.Take", "is no key"},
		{"game.shop.eu1.to.box==n1.1.Take", "no virtual actor"},
	}
	for _, c := range cases {
		b.publish(c[0], `{"text":"invalid"}`)
	}
	b.send(1, "valid")
	g.expectTexts(1, "valid")
	dead := g.deadLetters()
	require.Len(t, dead, len(cases))
	for i, c := range cases {
		assert.Contains(t, dead[i].Reason, c[1])
	}
	require.ErrorIs(t, g.queue().SendAgain(t.Context(), dead[2].Number), troupe.ErrBadArguments)
	require.NoError(t, g.queue().SendAgain(t.Context(), dead[1].Number), "an operator may allow the message of a stranger")
	g.expectTexts(1, "valid", "invalid")
}

func TestRestoreOfTheDatabase(t *testing.T) {
	t.Parallel()
	b, live := newBroker(t).start(), t.TempDir()
	g := startGame(t, b, live)
	b.shop()
	b.send(1, "before")
	g.expectTexts(1, "before")
	g.stop()
	backups := []string{t.TempDir(), t.TempDir()}
	for _, backup := range backups {
		require.NoError(t, os.CopyFS(backup, os.DirFS(live)))
	}
	g = startGame(t, b, live)
	b.send(1, "after", "last")
	g.expectTexts(1, "before", "after", "last")
	g.stop()

	g = startGame(t, b, backups[0])
	g.expectTexts(1, "before", "after", "last")
	g.stop()
	require.NotContains(t, g.log.String(), "are missing")

	b.update("game", func(c *jetstream.StreamConfig) { c.MaxMsgs, c.Discard = 1, jetstream.DiscardOld })
	g = startGame(t, b, backups[1])
	g.expectTexts(1, "before", "last")
	require.Contains(t, g.log.String(), "messages of programs are missing")
}

// TestStreamsLoseData checks that no new message or event vanishes, and that no old message arrives again.
func TestStreamsLoseData(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(b *broker, restore func(string)){
		"deleted": func(b *broker, _ func(string)) {
			require.NoError(b.t, b.js.DeleteStream(b.t.Context(), "game"))
			require.NoError(b.t, b.js.DeleteStream(b.t.Context(), "game_events"))
		},
		"old copy": func(b *broker, restore func(string)) {
			b.stop()
			restore(".")
			b.start()
		},
		"lost end": func(b *broker, restore func(string)) {
			b.stop()
			restore("game/msgs")
			restore("game_events/msgs")
			b.start()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBroker(t).start()
			g := startGame(t, b, t.TempDir())
			var texts []string
			exchange := func(count int) {
				for range count {
					item := int64(len(texts))
					texts = append(texts, fmt.Sprint(item))
					b.send(1, texts[item])
					g.buy(1, item)
					b.receive(item)
				}
				g.expectTexts(1, texts...)
			}
			exchange(2)
			b.stop()
			restore := b.snapshot()
			b.start()
			exchange(5)
			damage(b, restore)
			exchange(10)
		})
	}
}

func TestStreamsDoNotFillUp(t *testing.T) {
	t.Parallel()
	b := newBroker(t).start()
	g := startGame(t, b, t.TempDir())
	b.shop()
	b.update("game", func(c *jetstream.StreamConfig) { c.MaxBytes = 4000 })
	b.update("game_events", func(c *jetstream.StreamConfig) { c.MaxMsgs = 1 })
	texts := []string{strings.Repeat("a", 1000), strings.Repeat("b", 1000), strings.Repeat("c", 1000)}
	b.send(1, texts...)
	g.buy(1, 1)
	eventually(t, func(t *assert.CollectT) { assert.EqualValues(t, 1, b.state("game_events").Msgs) })
	g.buy(1, 2)

	eventually(t, func(t *assert.CollectT) { assert.Less(t, b.state("game").Bytes, uint64(2000)) })
	g.expectTexts(1, texts...)
	b.receive(1)
	b.receive(2)
	require.Empty(t, g.deadLetters())
}

func TestForeignStream(t *testing.T) {
	t.Parallel()
	b := newBroker(t).start()
	_, err := b.js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "game", Subjects: []string{"game.>"}})
	require.NoError(t, err)
	g := startGame(t, b, t.TempDir())
	eventually(t, func(t *assert.CollectT) { assert.Contains(t, g.log.String(), "set another nats.Config.Name") })
}

func TestBadConfig(t *testing.T) {
	t.Parallel()
	for want, bad := range map[string]nats.Config{
		"set -nats":    {},
		"URL number 2": {Servers: []string{"127.0.0.1:1", "nats://game:" + password + "%@127.0.0.1:1"}},
		"URL number 1": {Servers: []string{"nats://game:12/" + password + "@127.0.0.1:1"}},
		"Name":         {Name: "a.b"},
		"Replicas":     {Replicas: 6},
		"Programs":     {Programs: map[string]nats.Program{"shop": {Events: []string{"*"}}}},
	} {
		cfg := gameConfig(newBroker(t), t.TempDir())
		cfg.Parts[1] = nats.Part(bad)
		_, err := server.New(t.Context(), cfg)
		require.ErrorIs(t, err, mq.ErrConfig)
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), password)
	}
}
