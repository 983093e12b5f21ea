// SPDX-License-Identifier: MIT

package mq

import (
	"cmp"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/ballast"
)

// errPlain refuses to start a server without TLS on an address other than
// loopback.
var errPlain = fmt.Errorf("%w: Config.Credentials: are required, because nodes are not on loopback addresses", ErrConfig)

// host is a node that has a server, or may have one.
type host struct {
	name string
	ip   string
	port int // of the node
}

func hostOf(name, addr string) (host, error) {
	ip, port, err := net.SplitHostPort(addr)
	if err != nil {
		return host{}, fmt.Errorf("the address of node %s: %w", name, err)
	}
	n, err := strconv.Atoi(port)
	return host{name, ip, n}, err
}

// at returns the address of the port that is offset above the node's.
func (h host) at(offset int) string { return net.JoinHostPort(h.ip, strconv.Itoa(h.port+offset)) }

// local returns the address from which the ports of this node's server are derived: the node's listen address,
// which differs from the advertised address h behind NAT or a port mapping. A server without credentials listens
// only on loopback.
func (h host) local(listen string, cfg *Config) host {
	local, err := hostOf(h.name, listen)
	if err != nil { // a custom transport has addresses of its own
		return h
	}
	if cfg.Credentials == nil && !local.isLoopback() {
		return h
	}
	local.ip, local.port = cmp.Or(local.ip, "0.0.0.0"), cmp.Or(local.port, h.port)
	return local
}

func (h host) isLoopback() bool { return h.ip == "localhost" || net.ParseIP(h.ip).IsLoopback() }

// hostsOf returns the hosts of the named nodes. It omits nodes whose address is
// unknown.
func hostsOf(node *troupe.Node, names []string) ([]host, error) {
	addresses := make(map[string]string)
	for _, v := range node.Voters() {
		addresses[v.Name] = v.Addr
	}
	for _, m := range node.Members() {
		addresses[m.Name] = m.Addr // more recent than the voter's address in the Raft log
	}
	var hosts []host
	for _, name := range names {
		if addresses[name] == "" {
			continue
		}
		h, err := hostOf(name, addresses[name])
		if err != nil {
			return nil, err
		}
		hosts = append(hosts, h)
	}
	return hosts, nil
}

// singleFolder returns the data folder of a single server.
func (c *Config) singleFolder() string { return filepath.Join(c.DataDir, "alone") }

// hasSingleFiles reports whether this node has the files of a single server.
func (c *Config) hasSingleFiles() bool { return hasFiles(c.singleFolder()) }

// hasFiles reports whether a server has run in a folder.
func hasFiles(folder string) bool {
	_, err := os.Stat(filepath.Join(folder, "jetstream"))
	return err == nil
}

// folderOf returns the data folder of a clustered server; see Layout.Cluster.
func (c *Config) folderOf(cluster uint64) string {
	return filepath.Join(c.DataDir, fmt.Sprint("cluster", cluster))
}

// startSingle starts a single server that listens on no port.
func startSingle(cfg *Config, log *slog.Logger) (*server.Server, error) {
	return startServer(&server.Options{ServerName: "alone", DontListen: true, StoreDir: cfg.singleFolder()}, cfg, log)
}

// startMember starts this node's server in a cluster. hosts are those of all servers, and listen is
// the node's ClusterConfig.Listen.
func startMember(cfg *Config, self host, listen string, hosts []host, l Layout, log *slog.Logger) (*server.Server, error) {
	if cfg.Credentials == nil && !self.isLoopback() {
		return nil, errPlain
	}
	bind := self.local(listen, cfg)
	o := &server.Options{ServerName: self.name, StoreDir: cfg.singleFolder(), Host: bind.ip, Port: bind.port + cfg.ClientPort}
	if bind != self {
		o.ClientAdvertise = self.at(cfg.ClientPort)
	}
	if cfg.Credentials != nil {
		o.TLSConfig, o.TLSVerify, o.TLSTimeout = forClients(cfg.Credentials), true, tlsSeconds
	}
	if len(hosts) > 1 {
		o.StoreDir = cfg.folderOf(l.Cluster)
		// By default, a silent route stays open for 90 s, and requests are sent into it.
		o.Cluster = server.ClusterOpts{Name: cfg.Name, Host: bind.ip, Port: bind.port + cfg.RoutePort, PingInterval: 2 * pingEvery, MaxPingsOut: maxPingsOut}
		if bind != self {
			o.Cluster.Advertise = self.at(cfg.RoutePort)
		}
		if cfg.Credentials != nil {
			o.Cluster.TLSConfig, o.Cluster.TLSTimeout = forServer(cfg.Credentials), tlsSeconds
		}
		// A server without files takes the number of its routes for the size of its group. With two, two such
		// servers elect a leader, which lets a new cluster start while a voter is late. That group would not
		// know the streams of the third server, so after the first start, the server counts itself too.
		needsAll := l.Used && !hasFiles(o.StoreDir)
		for _, h := range hosts {
			if h != self || needsAll {
				o.Routes = append(o.Routes, &url.URL{Scheme: "nats", Host: h.at(cfg.RoutePort)})
			}
		}
	}
	return startServer(o, cfg, log)
}

const (
	// readyTime bounds how long a server may take to read its files.
	readyTime = 30 * time.Second
	// tlsSeconds bounds a handshake.
	tlsSeconds = 5
)

func startServer(o *server.Options, cfg *Config, log *slog.Logger) (*server.Server, error) {
	o.JetStream, o.NoSigs, o.NoLog, o.SyncAlways = true, true, true, !cfg.SyncLater
	// Each stream has a limit of its own. This one must never apply: a server does not load streams whose
	// limits exceed it, as after Config.MaxBytes was lowered.
	o.JetStreamMaxStore = max(256*cfg.MaxBytes, 1<<46)
	o.MaxPayload = 1 << 20
	o.JetStreamLimits.MaxBatchInflightPerStream, o.JetStreamLimits.MaxBatchInflightTotal = maxBatches, maxBatches
	d := &authenticator{credentials: cfg.Credentials, programs: cfg.Programs}
	o.CustomClientAuthentication = d
	s, err := server.NewServer(o)
	if err != nil {
		return nil, fmt.Errorf("mq: server: %w", err)
	}
	d.server = s
	s.SetLoggerV2(&natsLog{log: log}, false, false, false)
	s.Start()
	if !s.Running() || !o.DontListen && !s.ReadyForConnections(readyTime) {
		stopServer(s)
		return nil, fmt.Errorf("mq: the server failed to start with directory %s and ports %d and %d; the log has the cause", o.StoreDir, o.Port, o.Cluster.Port)
	}
	if err := d.open(cfg.Name); err != nil { // only after the start, or JetStream would take over the programs' accounts
		stopServer(s)
		return nil, err
	}
	return s, nil
}

func stopServer(s ownServer) {
	if s != nil {
		awaitRequests(s)
		s.Shutdown()
		s.WaitForShutdown()
	}
}

// awaitRequests waits up to apiTime until a single server has finished its JetStream requests. Shutdown does not
// close the files of a stream that is being created.
func awaitRequests(own ownServer) {
	s, ok := own.(*server.Server)
	if !ok || s.JetStreamIsClustered() {
		return
	}
	for begin := time.Now(); time.Since(begin) < apiTime; time.Sleep(time.Millisecond) {
		if status, err := s.Jsz(nil); err != nil || status.API.Inflight == 0 {
			return
		}
	}
}

// catchingUp reports whether a stream of s is fetching missed messages from another server. Shutdown
// cannot interrupt that: without a leader, each such stream delays it by up to 10 s. Call it before Shutdown.
func catchingUp(own ownServer) bool {
	s, ok := own.(*server.Server)
	if !ok {
		return false
	}
	status := s.Raftz(&server.RaftzOptions{AccountFilter: server.DEFAULT_GLOBAL_ACCOUNT})
	for _, group := range (*status)[server.DEFAULT_GLOBAL_ACCOUNT] {
		if group.Paused {
			return true
		}
	}
	return false
}

// disk tracks the free space on the volume of a server's files. A server on a
// full volume loses its streams until it is restarted. It is therefore stopped
// earlier, and the other servers continue without it.
type disk struct {
	dir   string
	marks ballast.Marks
	state ballast.State
}

// full measures the free space, and reports whether it is too low to run a
// server.
func (d *disk) full() bool {
	space, err := ballast.Look(d.dir)
	if err != nil {
		return false // unknown: let the server run
	}
	d.state, _ = d.marks.Next(d.state, space, false)
	return d.state != ballast.OK
}

// leastDisk is the free space below which a server stops. On small volumes it is less, see
// ballast.Marks.
const leastDisk = 64 << 20

// unrouted returns an error if s has no route to the server of a node that runs and is not stopping.
func unrouted(s *server.Server, servers []string, members []troupe.Member) error {
	routes, err := s.Routez(nil)
	if err != nil {
		return err
	}
	for _, m := range members {
		hasServer := slices.Contains(servers, m.Name) && slices.Contains(m.Kinds, kindName)
		if m.Name != s.Name() && !m.Draining && hasServer &&
			!slices.ContainsFunc(routes.Routes, func(r *server.RouteInfo) bool { return r.RemoteName == m.Name }) {
			return fmt.Errorf("%s has no route to the server on %s, although that node runs at %s", s.Name(), m.Name, m.Addr)
		}
	}
	return nil
}

// unwanted returns the peer IDs of the JetStream servers that are not in want.
// It returns none unless s is the leader and all wanted servers are current, so
// that only one membership change happens at a time.
func unwanted(s *server.Server, want []string) (ids []string) {
	if !s.JetStreamIsLeader() || !s.JetStreamIsClustered() {
		return nil
	}
	info, err := s.Jsz(nil)
	if err != nil || info.Meta == nil {
		return nil
	}
	there := []string{s.Name()}
	for _, p := range info.Meta.Replicas {
		if slices.Contains(want, p.Name) {
			if p.Current && !p.Offline {
				there = append(there, p.Name)
			}
			continue
		}
		ids = append(ids, p.Peer)
	}
	if len(there) < len(want) {
		return nil
	}
	return ids
}
