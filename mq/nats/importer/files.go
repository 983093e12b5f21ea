// SPDX-License-Identifier: MIT

// Temporary NATS servers, which run on copies of the earlier queue's files.

package importer

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/mq/internal/oldqueue"
)

const (
	loopback = "127.0.0.1"
	// startTimeout bounds the time in which the servers read their files and elect a leader.
	startTimeout = 5 * time.Minute
)

// findFolders returns the folders whose copies the servers need.
func (c *Config) findFolders(layout oldqueue.Layout) (folders []string, _ error) {
	name := "alone"
	if layout.IsReplicated() {
		name = fmt.Sprint("cluster", layout.Cluster)
	}
	for _, dir := range c.Dirs {
		candidates := []string{filepath.Join(dir, "queue", name), filepath.Join(dir, name)}
		at := slices.IndexFunc(candidates, func(folder string) bool {
			_, err := os.Stat(filepath.Join(folder, "jetstream"))
			return err == nil
		})
		if at < 0 {
			return nil, fmt.Errorf("the folder %s is missing or unreadable; name only directories that have the queue's files", filepath.Join(candidates[0], "jetstream"))
		}
		if !slices.Contains(folders, candidates[at]) {
			folders = append(folders, candidates[at])
		}
	}
	switch {
	case !layout.IsReplicated() && len(folders) > 1:
		return nil, fmt.Errorf("the queue had one server, but %d directories have its files; name only that of the last server", len(folders))
	case layout.IsReplicated() && len(folders) > len(layout.Servers):
		return nil, fmt.Errorf("the queue had servers only on %v; name only their directories", layout.Servers)
	case layout.IsReplicated() && len(folders) == 1 && !c.AcceptLoss:
		return nil, fmt.Errorf("%w: one voter may lack the last messages, so name the directories of at least two of %v", ErrMismatch, layout.Servers)
	case layout.IsReplicated() && len(folders) == 1:
		return append(folders, folders[0]), nil // an election needs two
	}
	return folders, nil
}

// startServers returns the URL of a server that has the streams. Replicated streams get a cluster, because only
// their Raft logs have all acknowledged messages.
func (c *Config) startServers(ctx context.Context, cluster string, layout oldqueue.Layout) (urls []string, _ func(), err error) {
	folders, err := c.findFolders(layout)
	if err != nil {
		return nil, nil, err
	}
	copies, err := os.MkdirTemp("", "import-queue")
	if err != nil {
		return nil, nil, err
	}
	var servers []*server.Server
	stop := func() {
		for _, s := range servers {
			s.Shutdown()
			s.WaitForShutdown()
		}
		_ = os.RemoveAll(copies) // the import does not depend on it
	}
	defer func() {
		if err != nil {
			stop()
		}
	}()
	password := rand.Text()
	options := make([]*server.Options, len(folders))
	for i, folder := range folders {
		options[i] = &server.Options{
			Host: loopback, Port: server.RANDOM_PORT, Authorization: password, NoSigs: true, NoLog: true,
			JetStream: true, StoreDir: filepath.Join(copies, fmt.Sprint(i)),
			JetStreamMaxStore: 1 << 50, // a server does not load streams whose limits exceed it
		}
		if err := os.CopyFS(options[i].StoreDir, os.DirFS(folder)); err != nil {
			return nil, nil, fmt.Errorf("copy the queue's files: %w; TMPDIR sets the folder of the copies", err)
		}
	}
	if layout.IsReplicated() {
		if err := formCluster(options, cluster, layout.Servers, password); err != nil {
			return nil, nil, err
		}
	}
	for _, o := range options {
		s, err := server.NewServer(o)
		if err != nil {
			return nil, nil, err
		}
		servers = append(servers, s)
		s.Start()
	}
	if err := awaitLeader(ctx, servers); err != nil {
		return nil, nil, err
	}
	return []string{fmt.Sprintf("nats://%s@%s", password, servers[0].Addr())}, stop, nil
}

// formCluster names the servers as the Raft logs do. It does not matter which copy gets which of those names.
func formCluster(options []*server.Options, cluster string, names []string, password string) error {
	const user = "import"
	var routes []*url.URL
	for i, o := range options {
		l, err := net.Listen("tcp", loopback+":0")
		if err != nil {
			return err
		}
		defer l.Close() // it only finds a free port
		o.ServerName = names[i]
		o.Cluster = server.ClusterOpts{Name: cluster, Host: loopback, Port: l.Addr().(*net.TCPAddr).Port, Username: user, Password: password}
		routes = append(routes, &url.URL{Scheme: "nats", User: url.UserPassword(user, password), Host: l.Addr().String()})
	}
	for i, o := range options {
		o.Routes = slices.Delete(slices.Clone(routes), i, i+1)
	}
	return nil
}

func awaitLeader(ctx context.Context, servers []*server.Server) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	isStopped := func(s *server.Server) bool { return !s.Running() }
	for !slices.ContainsFunc(servers, (*server.Server).JetStreamIsLeader) || servers[0].Addr() == nil {
		if slices.ContainsFunc(servers, isStopped) {
			return fmt.Errorf("%w: NATS cannot open the queue's files", ErrMismatch)
		}
		if !sleep.For(ctx, 20*time.Millisecond) {
			return fmt.Errorf("start NATS on the queue's files: %w", ctx.Err())
		}
	}
	return nil
}
