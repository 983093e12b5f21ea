// SPDX-License-Identifier: MIT

// Package mongotest starts MongoDB replica sets and sharded clusters on loopback, with access control.
// It skips the test unless TROUPE_TEST_MONGOD names the program mongod, with mongos in the same folder.
package mongotest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
)

const (
	// Patience bounds every wait. Only a failing test waits that long.
	Patience = 2 * time.Minute
	password = "secret"
)

// ShardedRoles are the roles that the manual gives the user of a sharded cluster.
var ShardedRoles = []string{"readWrite", "enableSharding", "clusterMonitor"}

// Config describes a sharded cluster.
type Config struct {
	Shards int
	// Members is the size of the first shard's replica set. Zero means 1, as for the other shards.
	Members int
}

// Cluster is a deployment that ends with its test. Each process is named by its address.
type Cluster struct {
	*proctest.Group
	// Addr is the router, or the member of a replica set without shards.
	Addr   string
	Shards []ReplicaSet

	t        testing.TB
	commands map[string][]string
	mu       sync.Mutex
	clients  map[string]*mongo.Client
	users    int
}

// ReplicaSet has the addresses of its members.
type ReplicaSet struct {
	Name    string
	Members []string
}

func (r ReplicaSet) String() string { return r.Name + "/" + strings.Join(r.Members, ",") }

// Programs returns the folder of MongoDB's programs.
func Programs(t testing.TB) string {
	testlevel.Long(t, "starts MongoDB processes")
	mongod := os.Getenv("TROUPE_TEST_MONGOD")
	if mongod == "" {
		t.Skip("set TROUPE_TEST_MONGOD to the program mongod, or run `.ci/databases mongodb`")
	}
	return filepath.Dir(mongod)
}

func newCluster(t testing.TB) *Cluster {
	Programs(t)
	c := &Cluster{Group: proctest.ForTest(t), t: t, commands: make(map[string][]string), clients: make(map[string]*mongo.Client)}
	require.NoError(t, os.WriteFile(filepath.Join(c.Dir, "key"), []byte(password), 0o600))
	t.Cleanup(func() {
		ended, cancel := context.WithCancel(context.Background())
		cancel()
		for _, client := range c.clients {
			_ = client.Disconnect(ended) // its server may be down
		}
	})
	return c
}

// StartReplicaSet starts a replica set with one member.
func StartReplicaSet(t testing.TB) *Cluster {
	c := newCluster(t)
	set := c.launchSet("game", 1)
	c.initiate(set)
	c.Addr = c.Primary(set)
	return c
}

// StartSharded starts a configuration server, the shards and a router.
func StartSharded(t testing.TB, cfg Config) *Cluster {
	c := newCluster(t)
	sets := []ReplicaSet{c.launchSet("config", 1, "--configsvr"), c.launchSet("shard1", max(1, cfg.Members), "--shardsvr")}
	for n := 2; n <= cfg.Shards; n++ {
		sets = append(sets, c.launchSet(fmt.Sprint("shard", n), 1, "--shardsvr"))
	}
	for _, set := range sets {
		c.initiate(set)
	}
	c.Primary(sets[0])
	c.Addr = c.launch("mongos", "--configdb", sets[0].String())
	c.createOwner()
	for _, set := range sets[1:] {
		c.join(set)
	}
	return c
}

// createOwner creates the first user, whom a client on the same machine may create without credentials.
func (c *Cluster) createOwner() {
	anonymous := c.connect(c.Addr, nil)
	c.clients["anonymous"] = anonymous
	create := bson.D{{Key: "createUser", Value: "owner"}, {Key: "pwd", Value: password}, {Key: "roles", Value: bson.A{"root"}}}
	require.NoError(c.t, c.Await(c.t.Context(), c.Addr, Patience, func() error {
		return anonymous.Database("admin").RunCommand(c.t.Context(), create).Err()
	}))
	c.clients[c.Addr] = c.connect(c.Addr, &options.Credential{Username: "owner", Password: password})
}

// AddArbiter gives a shard an arbiter, and returns a function that removes it.
func (c *Cluster) AddArbiter(set ReplicaSet) (remove func()) {
	// MongoDB refuses an arbiter that would change the implicit write concern.
	c.Run(c.Addr, bson.D{{Key: "setDefaultRWConcern", Value: 1}, {Key: "defaultWriteConcern", Value: bson.M{"w": "majority"}}})
	arbiter := c.launchSet(set.Name, 1, "--shardsvr").Members[0]
	config := configOf(set)
	members := config["members"].(bson.A)
	reconfigure := func(members bson.A, version int) {
		config["members"], config["version"] = members, version
		c.eventually(c.Primary(set), bson.D{{Key: "replSetReconfig", Value: config}})
	}
	reconfigure(append(members, bson.M{"_id": len(members), "host": arbiter, "arbiterOnly": true}), 100)
	return func() { reconfigure(members, 101) }
}

// AddShard starts one more shard, and adds it to the cluster.
func (c *Cluster) AddShard() ReplicaSet {
	set := c.launchSet(fmt.Sprint("shard", len(c.Shards)+1), 1, "--shardsvr")
	c.initiate(set)
	c.join(set)
	return set
}

func (c *Cluster) join(set ReplicaSet) {
	c.Primary(set)
	c.eventually(c.Addr, bson.D{{Key: "addShard", Value: set.String()}})
	c.Shards = append(c.Shards, set)
}

func (c *Cluster) launchSet(name string, members int, flags ...string) ReplicaSet {
	set := ReplicaSet{Name: name}
	for range members {
		data, err := os.MkdirTemp(c.Dir, name)
		require.NoError(c.t, err)
		own := []string{"--replSet", name, "--dbpath", data, "--wiredTigerCacheSizeGB", "0.25"}
		set.Members = append(set.Members, c.launch("mongod", append(own, flags...)...))
	}
	return set
}

func (c *Cluster) launch(program string, flags ...string) (addr string) {
	port := proctest.ReservePorts(c.t, 1)
	addr = proctest.Addr(port)
	c.commands[addr] = slices.Concat([]string{
		filepath.Join(Programs(c.t), program), "--bind_ip", "127.0.0.1", "--port", fmt.Sprint(port), "--nounixsocket", "--quiet",
		"--keyFile", filepath.Join(c.Dir, "key"),
		"--setParameter", "diagnosticDataCollectionEnabled=false", "--setParameter", "enableTestCommands=1",
	}, flags)
	c.Restart(addr)
	return addr
}

// Restart starts the process of addr, which must not run. It does not wait for the server.
func (c *Cluster) Restart(addr string) {
	_, err := c.Start(exec.Command(c.commands[addr][0], c.commands[addr][1:]...), addr)
	require.NoError(c.t, err)
}

func (c *Cluster) initiate(set ReplicaSet) {
	c.eventually(set.Members[0], bson.D{{Key: "replSetInitiate", Value: configOf(set)}})
}

func configOf(set ReplicaSet) bson.M {
	var members bson.A
	for i, addr := range set.Members {
		members = append(members, bson.M{"_id": i, "host": addr})
	}
	return bson.M{"_id": set.Name, "members": members, "settings": bson.M{"electionTimeoutMillis": 3000, "heartbeatIntervalMillis": 500}}
}

// Client returns a direct connection with all privileges. On a mongod, it uses the key of the replica set.
func (c *Cluster) Client(addr string) *mongo.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.clients[addr] == nil {
		c.clients[addr] = c.connect(addr, &options.Credential{Username: "__system", Password: password, AuthSource: "local"})
	}
	return c.clients[addr]
}

func (c *Cluster) connect(addr string, user *options.Credential) *mongo.Client {
	opts := options.Client().SetHosts([]string{addr}).SetDirect(true)
	opts.Auth = user
	client, err := mongo.Connect(opts)
	require.NoError(c.t, err)
	return client
}

// Try runs a command of the database admin on one server.
func (c *Cluster) Try(addr string, command bson.D) (bson.Raw, error) {
	ctx, cancel := context.WithTimeout(c.t.Context(), Patience)
	defer cancel()
	return c.Client(addr).Database("admin").RunCommand(ctx, command).Raw()
}

// Run is Try for a command that must succeed.
func (c *Cluster) Run(addr string, command bson.D) bson.Raw {
	c.t.Helper()
	reply, err := c.Try(addr, command)
	require.NoError(c.t, err, "%v", command)
	return reply
}

// eventually repeats a command while its server is starting.
func (c *Cluster) eventually(addr string, command bson.D) {
	c.t.Helper()
	require.NoError(c.t, c.Await(c.t.Context(), addr, Patience, func() error {
		_, err := c.Try(addr, command)
		return err
	}))
}

// Primary waits until a running member accepts writes.
func (c *Cluster) Primary(set ReplicaSet) (primary string) {
	c.t.Helper()
	running := slices.DeleteFunc(slices.Clone(set.Members), func(addr string) bool { return !c.Running(addr) })
	require.NotEmpty(c.t, running)
	require.NoError(c.t, c.Await(c.t.Context(), running[0], Patience, func() error {
		for _, primary = range running {
			hello, err := c.Try(primary, bson.D{{Key: "hello", Value: 1}})
			if err == nil && hello.Lookup("isWritablePrimary").Boolean() {
				return nil
			}
		}
		return errors.New("no primary")
	}))
	return primary
}

// URL creates a user with the given roles, or else with those of the manual, and returns the value of -db.
func (c *Cluster) URL(database string, roles ...string) string {
	if roles == nil {
		roles = ShardedRoles
	}
	var granted bson.A
	for _, role := range roles {
		on := "admin"
		if role == "readWrite" || role == "enableSharding" {
			on = database
		}
		granted = append(granted, bson.M{"role": role, "db": on})
	}
	c.users++
	user := fmt.Sprint("ann", c.users)
	c.Run(c.Addr, bson.D{{Key: "createUser", Value: user}, {Key: "pwd", Value: password}, {Key: "roles", Value: granted}})
	return fmt.Sprintf("mongodb://%s:%s@%s/%s?authSource=admin", user, password, c.Addr, database)
}

// Status returns a number of a server's serverStatus, which is 0 if the server omits it.
func (c *Cluster) Status(addr string, path ...string) int64 {
	n, _ := c.Run(addr, bson.D{{Key: "serverStatus", Value: 1}}).Lookup(path...).AsInt64OK()
	return n
}

// TwoPhaseCommits returns how many the router has begun.
func (c *Cluster) TwoPhaseCommits() int64 {
	return c.Status(c.Addr, "transactions", "commitTypes", "twoPhaseCommit", "initiated")
}
