// SPDX-License-Identifier: MIT

// The servers of the tests.

package mongo_test

import (
	"context"
	"crypto/rand"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"
	driver "go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/orm/mongo"
)

// patience bounds every wait. Only a failing test waits that long.
const patience = 2 * time.Minute

// deployment is a standalone server or a replica set on loopback. Each process is named by its address.
type deployment struct {
	t       *testing.T
	program string
	procs   *proctest.Group
	hosts   []string
	flags   []string
}

// mongod returns the program that TROUPE_TEST_MONGOD names, or skips the test.
func mongod(t *testing.T) string {
	program := os.Getenv("TROUPE_TEST_MONGOD")
	if program == "" {
		t.Skip("set TROUPE_TEST_MONGOD to the program mongod, or run `.ci/databases mongodb`")
	}
	return program
}

func newDeployment(t *testing.T, program string, servers int, flags ...string) *deployment {
	first := proctest.ReservePorts(t, servers)
	d := &deployment{t: t, program: program, procs: proctest.ForTest(t), flags: flags}
	for i := range servers {
		d.hosts = append(d.hosts, proctest.Addr(first+i))
		d.start(d.hosts[i])
	}
	for _, host := range d.hosts {
		d.await(func() error { return d.command(host, bson.M{"ping": 1}).Err() })
	}
	return d
}

func startReplicaSet(t *testing.T, members int, flags ...string) *deployment {
	return newReplicaSet(t, mongod(t), members, flags...)
}

func newReplicaSet(t *testing.T, program string, members int, flags ...string) *deployment {
	d := newDeployment(t, program, members, append(flags, "--replSet", "game")...)
	var list bson.A
	for i, host := range d.hosts {
		list = append(list, bson.M{"_id": i, "host": host})
	}
	config := bson.M{"_id": "game", "members": list, "settings": bson.M{"electionTimeoutMillis": 3000, "heartbeatIntervalMillis": 500}}
	require.NoError(t, d.command(d.hosts[0], bson.M{"replSetInitiate": config}).Err())
	d.primary()
	return d
}

func (d *deployment) start(host string) {
	_, port, _ := strings.Cut(host, ":")
	data := filepath.Join(d.procs.Dir, port)
	require.NoError(d.t, os.MkdirAll(data, 0o700))
	flags := []string{
		"--dbpath", data, "--bind_ip", "127.0.0.1", "--port", port, "--nounixsocket", "--quiet",
		"--wiredTigerCacheSizeGB", "0.5", "--setParameter", "diagnosticDataCollectionEnabled=false",
	}
	_, err := d.procs.Start(exec.Command(d.program, slices.Concat(flags, d.flags)...), host)
	require.NoError(d.t, err)
}

func (d *deployment) await(check func() error) {
	d.t.Helper()
	require.NoError(d.t, d.procs.Await(d.t.Context(), d.hosts[0], patience, check))
}

// command runs a command of the database admin on one server. host may begin with a user and password.
func (d *deployment) command(host string, command any) *driver.SingleResult {
	client, err := driver.Connect(options.Client().ApplyURI("mongodb://" + host).SetDirect(true).SetHeartbeatInterval(500 * time.Millisecond))
	require.NoError(d.t, err)
	defer func() { require.NoError(d.t, client.Disconnect(d.t.Context())) }()
	ctx, cancel := context.WithTimeout(d.t.Context(), patience)
	defer cancel()
	return client.Database("admin").RunCommand(ctx, command)
}

// primary waits until a running server accepts writes.
func (d *deployment) primary() (primary string) {
	require.Eventually(d.t, func() bool {
		for _, host := range d.hosts {
			var hello struct {
				Writable bool `bson:"isWritablePrimary"`
			}
			if d.procs.Running(host) && d.command(host, bson.M{"hello": 1}).Decode(&hello) == nil && hello.Writable {
				primary = host
				return true
			}
		}
		return false
	}, patience, 200*time.Millisecond)
	return primary
}

func (d *deployment) url() string { return "mongodb://" + strings.Join(d.hosts, ",") }

// onServer runs a test on the server of TROUPE_TEST_MONGO, or else on a new replica set of one member.
func onServer(t *testing.T, test func(t *testing.T, uri string)) {
	if uri := os.Getenv("TROUPE_TEST_MONGO"); uri != "" {
		test(t, uri)
		return
	}
	test(t, startReplicaSet(t, 1).url())
}

// onAnyServer is onServer for the landing check, which sets no variable. It then starts one server with the mongod
// in PATH.
func onAnyServer(t *testing.T, test func(t *testing.T, uri string)) {
	isNamed := os.Getenv("TROUPE_TEST_MONGO") != "" || os.Getenv("TROUPE_TEST_MONGOD") != ""
	if isNamed || testing.Short() {
		onServer(t, test)
		return
	}
	program, err := exec.LookPath("mongod")
	if err != nil {
		proctest.Missing(t, "mongod is not in PATH, and TROUPE_TEST_MONGOD is not set")
	}
	test(t, newReplicaSet(t, program, 1).url())
}

func randomName() string { return "ormtest" + rand.Text()[:8] }

// withPath returns uri with another database, and with further parameters.
func withPath(t *testing.T, uri, database string, parameters ...string) string {
	u, err := url.Parse(uri)
	require.NoError(t, err)
	if u.User != nil && !u.Query().Has("authSource") {
		parameters = append(parameters, "authSource=admin")
	}
	if u.RawQuery != "" {
		parameters = append(parameters, u.RawQuery)
	}
	u.Path, u.RawQuery = "/"+database, strings.Join(parameters, "&")
	return u.String()
}

func open(t *testing.T, uri string, opts mongo.Options) *mongo.Store {
	s, err := mongo.Open(uri, opts)
	require.NoError(t, err)
	t.Cleanup(func() { _ = s.Close() }) // a DB may have closed it
	return s
}
