// SPDX-License-Identifier: MIT

package server_test

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/transport"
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

	requireTyped(t, dir, "certs issue n1 -roles voter,game -hosts localhost,127.0.0.1 -days 1", 0, "roles: voter,game")
	requireTyped(t, dir, "certs issue shop -program", 0, "shop.pem")
	requireTyped(t, dir, "certs issue n1", 1, "certs renew")
	requireTyped(t, dir, "certs ca -ca other", 0, "ca.key")
	requireTyped(t, dir, "certs renew n1 -ca other", 1, "from another CA")
	requireTyped(t, dir, "certs renew n1 shop", 0, "roles: voter,game")
	require.NoFileExists(t, filepath.Join(dir, "certs", "ca.key"))

	roots := x509.NewCertPool()
	require.True(t, roots.AppendCertsFromPEM(read("certs/ca.pem")))
	for name, isNode := range map[string]bool{"n1": true, "shop": false} {
		block, _ := pem.Decode(read("certs/" + name + ".pem"))
		cert, err := x509.ParseCertificate(block.Bytes)
		require.NoError(t, err)
		_, err = cert.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: cert.NotBefore.AddDate(0, 11, 0), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
		require.NoError(t, err)
		_, err = transport.IdentityOf(cert)
		require.Equal(t, isNode, err == nil)
		require.Equal(t, isNode, cert.VerifyHostname("localhost") == nil && cert.VerifyHostname("127.0.0.1") == nil)
	}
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

// failingBackup is a store whose backup breaks off.
type failingBackup struct{ orm.Store }

func (failingBackup) Backup(w io.Writer) error {
	_, err := w.Write(bytes.Repeat([]byte("x"), 1<<16))
	return errors.Join(err, io.ErrUnexpectedEOF)
}

func TestIncompleteBackupIsDiscarded(t *testing.T) {
	dir, cfg := t.TempDir(), game(t.TempDir())
	cfg.Store = failingBackup{ormtest.NewMemory()}
	requireTyped(t, dir, "backup game.db -to "+start(t, cfg).AdminURL()+"/admin", 1, "incomplete")
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, files)
}
