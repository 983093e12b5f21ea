// SPDX-License-Identifier: MIT

package server_test

import (
	"bufio"
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/certs"
)

// childEnv makes the test binary a game server.
const childEnv = "SERVER_CHILD"

func childMain() {
	hang := flag.Bool("hang", false, "block the shutdown until stdin is closed")
	linger := flag.Bool("linger", false, "continue after Main has returned")
	logBytes := flag.Int("log-bytes", 1, "the length of the line that /unsaved logs")
	cfg := game("",
		server.StorePart("file", func(_ context.Context, url string) (orm.Store, error) {
			return bolt.Open(strings.TrimPrefix(url, "file://"), bolt.Options{})
		}),
		server.StorePart("strict", func(context.Context, string) (orm.Store, error) {
			return nil, fmt.Errorf("%w: remove the parameter x", orm.ErrConfig)
		}),
		server.StorePart("shared", func(context.Context, string) (orm.Store, error) { return storetest.New(), nil }),
		server.Route("GET /add", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var total int64
			err := server.FromContext(r.Context()).Node().Call(r.Context(), troupe.ID("counter", 1), "AddSaved", &total, int64(1))
			fmt.Fprint(w, total, err)
		})),
		server.Route("GET /unsaved", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var total int64
			node := server.FromContext(r.Context()).Node()
			node.Logger().Info(strings.Repeat("x", *logBytes))
			err := node.Call(r.Context(), troupe.ID("counter", 1), "Add", &total, int64(1))
			fmt.Fprint(w, total, err)
		})),
		server.Part{Name: "mail", Documents: []*orm.Type{mailboxType}},
		server.Part{Name: "hang", Start: func(_ context.Context, s *server.Server) error {
			s.OnStop(func(context.Context) error {
				if *hang {
					fmt.Println("Stopping:")
					_, err := io.Copy(io.Discard, os.Stdin)
					return err
				}
				return nil
			})
			return nil
		}})
	cfg.Output, cfg.Node.Logger, cfg.DB.FlushEvery = nil, nil, time.Hour
	server.Main(cfg)
	if *linger {
		fmt.Println("Returned:")
		time.Sleep(time.Hour)
	}
}

type child struct {
	*exec.Cmd
	t      *testing.T
	stdout *bufio.Scanner
	stderr bytes.Buffer
}

func launch(t *testing.T, dir string, args ...string) *child {
	t.Helper()
	c := prepare(t, dir, args...)
	c.start()
	return c
}

func (c *child) start() {
	c.t.Helper()
	require.NoError(c.t, c.Start())
}

// prepare returns a child that has not started yet.
func prepare(t *testing.T, dir string, args ...string) *child {
	t.Helper()
	program, err := os.Executable()
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	c := &child{Cmd: exec.CommandContext(ctx, program, args...), t: t}
	c.Dir, c.Env, c.Stderr = dir, append(os.Environ(), childEnv+"=1"), &c.stderr
	out, err := c.StdoutPipe()
	require.NoError(t, err)
	c.stdout = bufio.NewScanner(out)
	t.Cleanup(func() {
		cancel()
		_ = c.Wait() // the test may have waited already
	})
	return c
}

// printed reads the output up to a label, and returns its value.
func (c *child) printed(label string) string {
	c.t.Helper()
	for c.stdout.Scan() {
		if value, ok := strings.CutPrefix(c.stdout.Text(), label+":"); ok {
			return strings.TrimSpace(value)
		}
	}
	c.t.Fatalf("no line %q; exit status %d: %s", label, c.status(), &c.stderr)
	return ""
}

func (c *child) status() int {
	_ = c.Wait() // the status says the same
	return c.ProcessState.ExitCode()
}

func (c *child) lastLine() string {
	lines := strings.Split(strings.TrimSpace(c.stderr.String()), "\n")
	return lines[len(lines)-1]
}

// writeCerts writes a new CA and the certificate of node to a directory, as the files of name.
func writeCerts(t *testing.T, ca *certs.CA, dir, name, node string) string {
	t.Helper()
	root, _, err := ca.PEM()
	require.NoError(t, err)
	cert, key, err := ca.Issue(node, []string{"voter"}, time.Hour)
	require.NoError(t, err)
	for file, data := range map[string][]byte{"ca.pem": root, name + ".pem": cert, name + ".key": key} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, file), data, 0o600))
	}
	return dir
}

func newCA(t *testing.T, cluster string) *certs.CA {
	ca, err := certs.NewCA(cluster, time.Hour)
	require.NoError(t, err)
	return ca
}

func TestBadInput(t *testing.T) {
	testlevel.Long(t, "starts processes")
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	busy := taken.Addr().String()
	ca := newCA(t, "game")
	good, otherNode := writeCerts(t, ca, t.TempDir(), "n1", "n1"), writeCerts(t, ca, t.TempDir(), "n1", "n2")
	otherCluster := writeCerts(t, newCA(t, "other"), t.TempDir(), "n1", "n1")
	otherCA := writeCerts(t, ca, t.TempDir(), "n1", "n1")
	writeCerts(t, newCA(t, "game"), otherCA, "n2", "n2")
	tokens := filepath.Join(t.TempDir(), "tokens")
	require.NoError(t, os.WriteFile(tokens, []byte("# operators\nann secret-in-the-wrong-column operate\n"), 0o600))
	member := "-name n1 -peers n1=" + busy + " -db file://x.db "

	for _, c := range []struct {
		args   string
		status int
		want   string
	}{
		{"-http " + busy, 1, "choose another .*with -http"},
		{"-admin " + busy, 1, "choose another .*with -admin"},
		{member, 1, "change -listen or -peers"},
		{"-http 8080", 2, `-http "8080": want HOST:PORT`},
		{"-http :0", 2, "set -tls-cert and -tls-key, or -plain-text"},
		{"-htpp :0", 2, "not defined: -htpp; -h lists the flags"},
		{"-stop-timeout 30", 2, `invalid value "30" for flag -stop-timeout`},
		{"-plain-text true", 2, `unexpected argument "true"`},
		{"-url game.example", 2, "want http://HOST"},
		{"-name a/b", 2, `"a/b": only letters`},
		{"-peers n1:7000", 2, "want NAME=HOST:PORT"},
		{"-listen 127.0.0.1:0", 2, "add -peers"},
		{"-peers n1=" + busy, 2, "needs -name"},
		{"-name nl -peers n1=" + busy, 2, `node "nl" is not in -peers`},
		{"-name n1 -peers n1=" + busy, 2, "cannot share a database file"},
		{"-db postgress://ann:secret@127.0.0.1/game", 2, `unknown scheme "postgress"; this program opens a file, file://`},
		{"-db postgres:/ann:secret@127.0.0.1/game", 2, "neither a file name nor a URL"},
		{"-db strict://db/game?x=1", 2, "remove the parameter x(?m:$)"},
		{"-db missing/game.db", 1, "check -db"},
		{"-admin-tokens " + tokens, 2, "tokens:2: want a user"},
		{"-tls-cert " + good + "/n1.pem -tls-key " + otherNode + "/n1.key", 2, "does not match.*-tls-key the key of that certificate"},
		{member + "-certs " + t.TempDir(), 2, "needs ca.pem, and n1.pem"},
		{member + "-certs " + otherNode, 1, "n2.*-certs"},
		{member + "-certs " + otherCluster, 1, "other.*-certs"},
		{member + "-db shared://db -certs " + otherCluster, 1, `other.*-certs.*on a voter\)(?m:$)`},
		{member + "-certs " + otherCA, 2, "-certs.*unknown authority"},
		{member + "-roles gm -certs " + good, 1, "gm.*-certs"},
	} {
		if runtime.GOOS == "windows" && c.args == member {
			continue // it has no EADDRINUSE
		}
		p := launch(t, t.TempDir(), strings.Fields(c.args)...)
		assert.Equal(t, c.status, p.status(), "%s: %s", c.args, &p.stderr)
		assert.Regexp(t, "^game: [^\n]*"+c.want+"[^\n]*\n$", p.stderr.String(), c.args)
		assert.NotContains(t, p.stderr.String(), "secret")
		t.Log(p.lastLine())
	}
}
