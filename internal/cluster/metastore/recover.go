// SPDX-License-Identifier: MIT

package metastore

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// ErrNoLog: there is no voter's log in the data directory.
var ErrNoLog = errors.New("metastore: no log")

// openExisting is openStores for a directory that must have a log.
func openExisting(dir string, logger hclog.Logger) (stores, error) {
	if _, err := os.Stat(filepath.Join(dir, logFile)); errors.Is(err, fs.ErrNotExist) {
		return stores{}, fmt.Errorf("%w in %s", ErrNoLog, dir)
	}
	s, err := openStores(dir, nil, logger)
	if err != nil {
		return stores{}, err
	}
	has, err := raft.HasExistingState(s.log, s.log, s.snaps)
	if err == nil && !has {
		err = fmt.Errorf("%w in %s", ErrNoLog, dir)
	}
	if err != nil {
		return stores{}, errors.Join(err, s.log.Close())
	}
	return s, nil
}

// LogEnd is the last entry of a voter's log.
type LogEnd struct {
	Node        string
	Term, Index uint64
}

// ReadLogEnd reads the end of the log in a data directory that no node uses. Of
// several voters, the one with the greatest (Term, Index) would win an election.
func ReadLogEnd(dir string) (end LogEnd, err error) {
	s, err := openExisting(dir, hclog.NewNullLogger())
	if err != nil {
		return end, err
	}
	defer func() { err = errors.Join(err, s.log.Close()) }()
	return s.logEnd()
}

func (s stores) logEnd() (end LogEnd, err error) {
	node, err := s.get(keyNode)
	if err != nil {
		return end, fmt.Errorf("metastore: identity: %w", err)
	}
	end.Node = string(node)
	snaps, err := s.snaps.List()
	if err != nil {
		return end, fmt.Errorf("metastore: snapshots: %w", err)
	}
	for _, m := range snaps {
		end.raise(m.Term, m.Index)
	}
	last, err := s.log.LastIndex()
	if err == nil && last > 0 {
		var entry raft.Log
		if err = s.log.GetLog(last, &entry); err == nil {
			end.raise(entry.Term, entry.Index)
		}
	}
	if err != nil {
		return end, fmt.Errorf("metastore: read log: %w", err)
	}
	return end, nil
}

func (e *LogEnd) raise(term, index uint64) {
	if cmp.Or(cmp.Compare(e.Term, term), cmp.Compare(e.Index, index)) < 0 {
		e.Term, e.Index = term, index
	}
}

// Recover makes the data directory of cfg the only voter of its cluster, after a majority was
// permanently lost. It is an offline operation. The operator stops all nodes, copies all data
// directories, and runs Recover on the one with the highest (term, index). The operator then starts
// that node, waits one TTL, and joins the others as new nodes with empty directories.
//
// Uncommitted entries may become committed. The generation is incremented, so that old fencing
// tokens cannot be mistaken for new ones. Before any node serves, the caller must raise the
// generation in the database to the returned value.
func Recover(cfg Config) (generation uint64, err error) { return Recovery{}.Run(cfg) }

// Recovery is Recover with options.
type Recovery struct {
	// Invite lists further voters, which get their vote when they join; see Node.Invite.
	Invite []Server
	// AtLeast is the lowest acceptable generation of the result.
	AtLeast uint64
	// Create begins with an empty log of Config.Bootstrap.Cluster. The directory must have no log.
	Create bool
}

// Run is Recover.
func (r Recovery) Run(cfg Config) (generation uint64, err error) {
	cfg = cfg.withDefaults()
	n := &Node{cfg: cfg, log: cfg.Logger, replica: newReplica(cfg), bridge: newLogBridge(cfg.Logger)}
	n.cluster.Store(&core.ClusterID{})
	if cfg.DataDir == "" {
		return 0, errors.New("metastore: Recover needs Config.DataDir")
	}
	logger := n.bridge.hclogger()
	if r.Create {
		n.stores, err = openStores(cfg.DataDir, nil, logger)
	} else {
		n.stores, err = openExisting(cfg.DataDir, logger)
	}
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, n.stores.log.Close()) }()
	if err := n.identify(); err != nil {
		return 0, err
	}
	var failed error
	f := &recoverFSM{fsm{n.replica, func(e error) { failed = e }}, n, r.AtLeast}
	_, trans := raft.NewInmemTransport(raft.ServerAddress(n.selfAddr()))
	conf, voters := n.raftConfig(logger), r.configuration(Server{cfg.ID, n.selfAddr()})
	if r.Create {
		if err = n.adopt(cfg.Bootstrap.Cluster); err == nil {
			err = raft.BootstrapCluster(conf, n.stores.log, n.stores.log, n.stores.snaps, trans, voters)
		}
	}
	if err == nil {
		err = raft.RecoverCluster(conf, f, n.stores.log, n.stores.log, n.stores.snaps, trans, voters)
	}
	if err = errors.Join(err, failed); err != nil {
		return 0, fmt.Errorf("metastore: recover: %w", err)
	}
	return n.Generation(), nil
}

func (r Recovery) configuration(self Server) (c raft.Configuration) {
	c.Servers = []raft.Server{{ID: raft.ServerID(self.ID), Address: raft.ServerAddress(self.Addr)}}
	for _, s := range r.Invite {
		if s.Addr == "" || s.Addr == self.Addr {
			s.Addr = movedPrefix + s.ID
		}
		if s.ID != self.ID {
			c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(s.ID), Address: raft.ServerAddress(s.Addr), Suffrage: raft.Nonvoter})
		}
	}
	return c
}

// idMargin is added to the time of a recovery to get the minimum mark of the worker numbers that
// the lost log may have leased. It must exceed both how far ahead IDs can be generated and the
// clock skew between nodes.
const idMargin = time.Minute

// recoverFSM begins the new generation in the snapshot that replaces the log.
type recoverFSM struct {
	fsm
	n       *Node
	atLeast uint64
}

// Snapshot implements raft.FSM. It gives the cluster a new ID, so that the lost voters are refused
// if they return. Otherwise they could lead this voter again and mix the two logs. The ID is stored
// before the snapshot, so that an interrupted and repeated recovery ends with the same ID.
func (f *recoverFSM) Snapshot() (raft.FSMSnapshot, error) {
	state := f.r.state.Load()
	if state.Applied() == 0 {
		// A follower would not download a snapshot at index 0, and would miss the generation. The
		// first configuration is at index 1, so no command can follow at that index.
		first := core.AppendCommand(core.AppendEntryHeader(nil, state.Format(), 1), core.InitCluster{Cluster: *f.n.cluster.Load()})
		if _, err := f.r.apply(1, 1, first); err != nil {
			return nil, err
		}
	}
	for target := max(state.Generation()+1, f.atLeast); state.Generation() < target; {
		state.NewGeneration(time.Now().Add(idMargin).UnixMilli())
	}
	next := state.Cluster()
	if next == (core.ClusterID{}) { // the first leader's entry was not committed
		next = f.n.cluster.Load().Successor()
	}
	if err := f.n.stores.log.Set(keyCluster, next[:]); err != nil {
		return nil, fmt.Errorf("metastore: recover: identity: %w", err)
	}
	return f.fsm.Snapshot()
}
