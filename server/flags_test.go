// SPDX-License-Identifier: MIT

package server_test

import (
	"crypto/tls"
	"flag"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
)

func parse(t *testing.T, cfg server.Config, args string) server.Config {
	t.Helper()
	fs := flag.NewFlagSet("", flag.ContinueOnError)
	cfg.RegisterFlags(fs)
	require.NoError(t, fs.Parse(strings.Fields(args)))
	return cfg
}

func TestClusterFlags(t *testing.T) {
	ca, dir := newCA(t, "game"), t.TempDir()
	peers := []troupe.Server{{Name: "n1", Addr: "a.test:7000"}, {Name: "n2", Addr: "b.test:7000"}}
	both := []string{"a.test:7000", "b.test:7000"}
	for args, want := range map[string]troupe.ClusterConfig{
		"-name n1": {Listen: ":7000", Advertise: "a.test:7000", Voter: true, DataDir: filepath.Join("data", "n1"), Bootstrap: peers, Join: both[1:]},
		"-name n3 -advertise c.test:7001 -roles gm": {Listen: ":7001", Advertise: "c.test:7001", Join: both, Roles: []string{"gm"}},
		// n3 has replaced the voter n2.
		"-name n2 -voters n1,n3":                                {Listen: ":7000", Advertise: "b.test:7000", Join: both[:1]},
		"-name n3 -voters n1,n3 -advertise c.test:7000 -data d": {Listen: ":7000", Advertise: "c.test:7000", Voter: true, DataDir: "d", Join: both},
	} {
		name := strings.Fields(args)[1]
		s, err := server.New(t.Context(), parse(t, server.Config{Offline: true},
			args+" -peers n1=a.test:7000,n2=b.test:7000 -certs "+writeCerts(t, ca, dir, name, name)))
		require.NoError(t, err, args)
		got := *s.Config().Node.Cluster
		require.NotNil(t, got.Credentials)
		got.Credentials, got.OnFatal, want.Name = nil, nil, "game"
		want.Linger = 5 * time.Second
		require.Equal(t, want, got, args)
		require.NoError(t, s.Stop(t.Context()))
	}
	_, err := server.New(t.Context(), parse(t, server.Config{Offline: true}, "-name n1 -peers n1=a.test:7000"))
	require.ErrorContains(t, err, "set -certs")
}

func TestOriginsFlag(t *testing.T) {
	for args, want := range map[string][]string{
		"-origins a.example -origins b.example":              {"a.example", "b.example"},
		"-origins a.example，b.example":                       {"a.example", "b.example"},
		"-origins a.example:443,b.example:80,c.example:8080": {"https://a.example", "http://b.example", "c.example:8080"},
		"-origins ''": nil,
	} {
		require.Equal(t, want, parse(t, server.Config{Origins: []string{"default.example"}}, args).Origins, args)
	}
}

func TestFlagsAreDocumentedAndKeepSecrets(t *testing.T) {
	guide, err := os.ReadFile("../docs/reference/server.md")
	require.NoError(t, err)
	fs := flag.NewFlagSet("", flag.ContinueOnError)
	own := fs.Int("join", 0, "the game's own")
	cfg := server.Config{Database: "postgres://ann:secret@db/game"}
	cfg.RegisterFlags(fs)
	fs.VisitAll(func(f *flag.Flag) {
		require.Contains(t, string(guide), "`-"+f.Name+"`")
		require.NotContains(t, f.Usage+f.DefValue, "secret")
	})
	require.NoError(t, fs.Parse([]string{"-join", "3"}))
	require.Equal(t, 3, *own)
	require.Empty(t, cfg.Cluster.Join)
}

func TestAdminPermissions(t *testing.T) {
	tokens := filepath.Join(t.TempDir(), "tokens")
	require.NoError(t, os.WriteFile(tokens, []byte("ann read 0123456789abcdef\n"), 0o600))
	for args, want := range map[string]string{
		"":                             `"may":["look"]`,
		"-dev":                         `"may":["look","read","change","operate"],"why":false`,
		"-admin-tokens " + tokens:      `"user":"ann","may":["look","read"]`,
		"-dev -admin-tokens " + tokens: `"user":"ann","may":["look","read"],"why":true`,
	} {
		s := start(t, parse(t, game(t.TempDir()), args))
		_, body := get(t, strings.Replace(s.AdminURL(), "://", "://ann:0123456789abcdef@", 1)+"/admin/desk.json")
		require.Contains(t, body, want, args)
	}
}

func TestTLS(t *testing.T) {
	ca, dir := newCA(t, "game"), t.TempDir()
	cert, key, err := ca.IssueAt("site", nil, []string{"127.0.0.1"}, time.Hour)
	require.NoError(t, err)
	cfg := game(dir, server.Route("/", http.NotFoundHandler()))
	cfg.TLSCert, cfg.TLSKey, cfg.AdminTLS = filepath.Join(dir, "cert"), filepath.Join(dir, "key"), true
	require.NoError(t, os.WriteFile(cfg.TLSCert, cert, 0o600))
	require.NoError(t, os.WriteFile(cfg.TLSKey, key, 0o600))
	s := start(t, cfg)
	web := http.Client{Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: ca.Roots()}}}
	for url, want := range map[string]int{s.URL(): http.StatusNotFound, s.AdminURL() + "/ready": http.StatusOK} {
		response, err := web.Get(url)
		require.NoError(t, err)
		_, err = io.Copy(io.Discard, response.Body)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.NotNil(t, response.TLS)
		require.Equal(t, want, response.StatusCode)
	}
}

// TestCertificateRenewal: a new file takes effect, and a broken one does not.
func TestCertificateRenewal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ca, dir := newCA(t, "game"), t.TempDir()
		writeCerts(t, ca, dir, "site", "old")
		cfg := game(dir)
		cfg.Offline, cfg.Store = true, ormtest.NewMemory()
		cfg.TLSCert, cfg.TLSKey = filepath.Join(dir, "site.pem"), filepath.Join(dir, "site.key")
		s := start(t, cfg)
		served := func() string {
			time.Sleep(61 * time.Second)
			cert, err := s.TLS().GetCertificate(nil)
			require.NoError(t, err)
			return cert.Leaf.Subject.CommonName
		}
		require.NoError(t, os.WriteFile(cfg.TLSCert, []byte("half a file"), 0o600))
		require.Contains(t, served(), "old")
		writeCerts(t, ca, dir, "site", "new")
		require.Contains(t, served(), "new")
	})
}
