// SPDX-License-Identifier: MIT

package mq

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/certs"
)

// TestProgram: an external program receives a purchase event and sends the goods. Its certificate allows nothing
// else.
func TestProgram(t *testing.T) {
	testlevel.Long(t, "starts processes")
	t.Parallel()
	shop, err := filepath.Abs("testdata/shop")
	require.NoError(t, err)
	if _, err := os.Stat(filepath.Join(shop, "node_modules")); err != nil && os.Getenv("CI") == "" {
		t.Skip("run npm ci in testdata/shop")
	}
	ca, err := certs.NewCA("test", time.Hour)
	require.NoError(t, err)
	dir, ports := t.TempDir(), freePorts(t, 1)
	write := func(name string, crt, key []byte) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name+".crt"), crt, 0o600))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name+".key"), key, 0o600))
	}
	root, _, err := ca.PEM()
	require.NoError(t, err)
	write("ca", root, nil)
	crt, key, err := ca.IssueAt("n1", []string{"voter"}, []string{"localhost", "127.0.0.1"}, time.Hour)
	require.NoError(t, err)
	write("n1", crt, key)
	for _, name := range []string{"shop", "stranger"} {
		crt, key, err = ca.IssueProgram(name, time.Hour)
		require.NoError(t, err)
		write(name, crt, key)
	}
	credentials, err := transport.LoadCredentials(filepath.Join(dir, "n1.crt"), filepath.Join(dir, "n1.key"), filepath.Join(dir, "ca.crt"))
	require.NoError(t, err)
	m := startMemberNode(t, ormtest.NewMemory(), dir, ports, 0, Config{
		Credentials: credentials, Programs: map[string]Program{"shop": {Kinds: []string{"box"}, Events: []string{"purchase"}}},
	})
	defer m.stop(t)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	require.NoError(t, m.node.Start(ctx))
	require.NoError(t, m.queue.Wait(ctx))

	address := fmt.Sprint("tls://127.0.0.1:", ports[0]+200)
	program := exec.CommandContext(ctx, "node", "shop.mjs", fmt.Sprint("tls://localhost:", ports[0]+200), dir)
	program.Dir, program.Stderr = shop, t.Output()
	out, err := program.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, program.Start())
	defer func() {
		_ = program.Process.Kill()
		_ = program.Wait()
	}()
	lines := bufio.NewScanner(out)
	require.True(t, lines.Scan() && lines.Text() == "open", "the program says %q", lines.Text())
	_, err = troupe.Invoke(ctx, troupe.HandleOf(m.node, troupe.ID("box", 1)), boxBuy, note{To: 7})
	require.NoError(t, err)
	require.True(t, assertSoon(func() bool { return len(textsOf(t, m.db, 1)) == 1 }))
	require.Equal(t, []string{"item 7"}, textsOf(t, m.db, 1))

	// Operations that the certificate does not allow.
	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, "shop.crt"), filepath.Join(dir, "shop.key"))
	require.NoError(t, err)
	roots := x509.NewCertPool()
	require.True(t, roots.AppendCertsFromPEM(root))
	nc, err := nats.Connect(address, nats.Secure(&tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: roots, MinVersion: tls.VersionTLS13}))
	require.NoError(t, err)
	defer nc.Close()
	js, err := jetstream.New(nc, jetstream.WithDefaultTimeout(patience))
	require.NoError(t, err)
	for _, subject := range []string{"game.box.1.to.box.2.Take", "game.shop.eu1.to.mq.0.Where", "game_dead.box.2.Take"} {
		_, err = js.Publish(ctx, subject, nil, jetstream.WithRetryAttempts(0))
		require.ErrorIs(t, err, jetstream.ErrNoStreamResponse, subject)
	}
	_, err = js.Stream(ctx, "game")
	require.Error(t, err)
	pair, err = tls.LoadX509KeyPair(filepath.Join(dir, "stranger.crt"), filepath.Join(dir, "stranger.key"))
	require.NoError(t, err)
	_, err = nats.Connect(address, nats.Secure(&tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: roots, MinVersion: tls.VersionTLS13}))
	require.ErrorIs(t, err, nats.ErrAuthorization)
}
