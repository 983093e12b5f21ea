// SPDX-License-Identifier: MIT

package server_test

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/troupetest"
)

// typed runs the game's program to its end, and returns its exit status and its output.
func typed(t *testing.T, dir, words string) (status int, output string) {
	t.Helper()
	c := prepare(t, dir, strings.Fields(words)...)
	c.Env = append(c.Env, "TROUPE_TO=")
	c.start()
	for c.stdout.Scan() {
		output += c.stdout.Text() + "\n"
	}
	return c.status(), output + c.stderr.String()
}

func requireTyped(t *testing.T, dir, words string, status int, want string) {
	t.Helper()
	got, output := typed(t, dir, words)
	require.Contains(t, output, want, words)
	require.Equal(t, status, got, "%s: %s", words, output)
}

func TestCommandLine(t *testing.T) {
	dir := t.TempDir()
	const node = " -name n1 -peers n1=127.0.0.1:1"
	for _, c := range []struct {
		words  string
		status int
		want   string
	}{
		{"-h", 0, "voters replace OLD NEW"},
		{"-h", 0, "show problems, nodes and the busiest actors"},
		{"-admin 127.0.0.1:1 top", 1, "http://127.0.0.1:1/admin/api/cluster"},
		{"-admin 127.0.0.1:1 job list", 1, "http://127.0.0.1:1/admin/jobs/"},
		{"-admin 127.0.0.1:1 faults -to absent.sock", 1, "absent.sock"},
		{"drain", 2, "usage: " + filepath.Base(os.Args[0]) + " drain n3"},
		{"recover -h", 0, "-dry-run"},
		{"voter", 2, `unexpected argument "voter"`},
		{"voters replace n3", 2, "voters replace OLD NEW"},
		{"voters replace n3 -why ticket 5512", 2, "put the reason in quotes"},
		{"-admin 127.0.0.1:1 voters", 1, "http://127.0.0.1:1/admin"},
		{"recover", 2, "needs the flags with which the node starts"},
		{"recover" + node, 1, "check -data"},
		{"dev-copy", 2, "needs -db"},
		{node + " dev-copy", 2, "never run on a cluster's own database"},
	} {
		requireTyped(t, dir, c.words, c.status, c.want)
	}
	require.NoDirExists(t, filepath.Join(dir, "data"))
}

// TestVotersWhileJoining: after a restart without a quorum, the node never gets further.
func TestVotersWhileJoining(t *testing.T) {
	dir, peers := t.TempDir(), ""
	for _, name := range []string{"n1", "n2", "n3"} {
		silent, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		defer silent.Close()
		peers += name + "=" + silent.Addr().String() + ","
	}
	launch(t, dir, "-name", "n1", "-peers", peers, "-listen", "127.0.0.1:0", "-db", "file://game.db", "-admin-socket", "admin.sock", "-join-timeout", "1h")
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		_, output := typed(t, dir, "voters -to admin.sock")
		assert.Contains(c, output, "Voting: 1, needed: 2. The quorum is lost")
	}, 45*time.Second, 200*time.Millisecond)
}

// TestActionOnAnOlderServer: there the path belongs to the console's files, which accept only GET.
func TestActionOnAnOlderServer(t *testing.T) {
	files := http.NewServeMux()
	files.Handle("GET /", http.NotFoundHandler())
	older := httptest.NewServer(files)
	defer older.Close()
	requireTyped(t, t.TempDir(), "voters add n4 -why test -to "+older.URL, 1, "a current version")
}

func TestCertsCommands(t *testing.T) {
	dir := t.TempDir()
	read := func(file string) []byte {
		text, err := os.ReadFile(filepath.Join(dir, file))
		require.NoError(t, err)
		return text
	}
	requireTyped(t, dir, "certs issue n1", 2, `create it with "certs ca"`)
	requireTyped(t, dir, "certs ca", 0, "ca.key")
	key := read("ca/ca.key")
	requireTyped(t, dir, "certs ca", 1, "exists")
	requireTyped(t, dir, "certs issue n1 ca -certs ca", 2, "cannot name a certificate")
	requireTyped(t, dir, "certs issue n1 ../n2", 2, "cannot name a certificate")
	require.Equal(t, key, read("ca/ca.key"))
	require.NoDirExists(t, filepath.Join(dir, "certs"))

	requireTyped(t, dir, "certs issue n1 -roles voter,game -days 1", 0, "roles: voter,game")
	requireTyped(t, dir, "certs issue n1", 1, "certs renew")
	requireTyped(t, dir, "certs ca -ca other", 0, "ca.key")
	requireTyped(t, dir, "certs renew n1 -ca other", 1, "from another CA")
	requireTyped(t, dir, "certs renew n1", 0, "roles: voter,game")
	require.NoFileExists(t, filepath.Join(dir, "certs", "ca.key"))

	roots := x509.NewCertPool()
	require.True(t, roots.AppendCertsFromPEM(read("certs/ca.pem")))
	block, _ := pem.Decode(read("certs/n1.pem"))
	cert, err := x509.ParseCertificate(block.Bytes)
	require.NoError(t, err)
	_, err = cert.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: cert.NotBefore.AddDate(0, 11, 0), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
	require.NoError(t, err)
	id, err := transport.IdentityOf(cert)
	require.NoError(t, err)
	require.Equal(t, "n1", id.NodeID)
}

func TestBackupCommand(t *testing.T) {
	dir, tokens := t.TempDir(), filepath.Join(t.TempDir(), "tokens")
	require.NoError(t, os.WriteFile(tokens, []byte("ann change 0123456789abcdef\nbob operate fedcba9876543210\n"), 0o600))
	cfg := game(t.TempDir())
	cfg.AdminTokens = tokens
	var audit []string
	cfg.Admin.Audit = func(_ context.Context, e admin.Entry) error {
		audit = append(audit, e.User+" "+e.Do+" "+e.Outcome)
		return nil
	}
	s := start(t, cfg)
	require.NoError(t, s.Node().Call(t.Context(), troupe.ID("counter", 1), "AddSaved", nil, int64(7)))
	to := " -why test -to " + s.AdminURL() + "/admin"
	t.Setenv("TROUPE_TOKEN", "0123456789abcdef")
	requireTyped(t, dir, "backup game.db"+to, 1, "needs operate")
	t.Setenv("TROUPE_TOKEN", "fedcba9876543210")
	requireTyped(t, dir, "backup game.db"+to, 0, "Wrote game.db")
	requireTyped(t, dir, "backup game.db"+to, 1, "exists")
	requireTyped(t, dir, "voters add n4"+to, 1, "standalone")
	requireTyped(t, dir, "charts apply"+to, 1, `does not have the part "charts"`)
	require.NoError(t, s.Stop(t.Context()))
	require.Equal(t, []string{"bob backup ", "bob backup sent"}, audit[:2])
	require.EqualValues(t, 8, add(t, start(t, game(dir)).Node(), 1))
}

type festival struct{ troupe.Actor }

func (f *festival) Host(context.Context) (string, error) { return f.Node().Name(), nil }

func TestStubEnableCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const token = "0123456789abcdef"
		c := troupetest.Start(t, troupetest.Config{Server: func(int) server.Config {
			return server.Config{
				Kinds: []troupe.Kind{troupe.Stub[festival]("festival", troupe.Shards(1), troupe.Disabled())},
				Admin: admin.Config{Allow: admin.Token(admin.Holder{User: "ann", Most: admin.Operate, Token: token})},
			}
		}})
		enable := func(kind string) string {
			body := `{"command": "stub enable", "args": ["` + kind + `"], "why": "test"}`
			r, w := httptest.NewRequest(http.MethodPost, "/admin/_commands/run", strings.NewReader(body)), httptest.NewRecorder()
			r.Header.Set("Authorization", "Bearer "+token)
			r.Header.Set("Content-Type", "application/json")
			c.Server(1).AdminHandler().ServeHTTP(w, r)
			return w.Body.String()
		}
		var host string
		require.Contains(t, enable("festivl"), "unknown kind")
		require.ErrorIs(t, c.Node(0).Call(t.Context(), troupe.ID("festival", 0), "Host", &host), troupe.ErrNoHost)
		require.Contains(t, enable("festival"), "n1 hosts festival.")
		time.Sleep(time.Second) // virtual: the other nodes see the change
		require.NoError(t, c.Node(0).Call(t.Context(), troupe.ID("festival", 0), "Host", &host))
		require.Equal(t, "n1", host)
		require.Contains(t, enable("festival"), "Nothing was changed")
	})
}

// failingBackup is a store whose backup breaks off.
type failingBackup struct{ orm.Store }

func (failingBackup) Backup(w io.Writer) error {
	_, err := w.Write(bytes.Repeat([]byte("x"), 1<<16))
	return errors.Join(err, io.ErrUnexpectedEOF)
}

func TestIncompleteBackupIsDiscarded(t *testing.T) {
	dir, cfg := t.TempDir(), game(t.TempDir())
	cfg.Dev, cfg.Store = true, failingBackup{ormtest.NewMemory()}
	requireTyped(t, dir, "backup game.db -to "+start(t, cfg).AdminURL()+"/admin", 1, "incomplete")
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, files)
}
