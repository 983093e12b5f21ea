// SPDX-License-Identifier: MIT

package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/cluster/metarpc"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/transport"
)

const (
	defaultJoinTimeout = 30 * time.Second
	discoverTimeout    = 5 * time.Second
	surveyPause        = 500 * time.Millisecond
)

// A role is how a node starts. The flags decide only for a node that has no Raft log and that
// its cluster does not know.
type role struct {
	voter bool
	// bootstrap keeps ClusterConfig.Bootstrap.
	bootstrap bool
	// discard sets the Raft log in the directory aside, because the cluster no longer counts on it.
	discard bool
	// leader is the address of the leader that has decided, if any.
	leader string
	// alone: no running node has a history, so a bootstrap would create a cluster.
	alone bool
}

// evidence is what chooseRole knows.
type evidence struct {
	cluster, node string
	// byFlags is the role that -peers and -voters give, and inPeers whether -peers names the node.
	byFlags role
	inPeers bool
	// excluded: -voters is set, and does not name the node.
	excluded bool
	// hasLog: the directory has a Raft log. Its content is in dir, unless it is damaged.
	hasLog  bool
	dir     metastore.Directory
	reports []metastore.Report
}

func (e *evidence) generation(r metastore.Report) uint64 {
	return metastore.Recoveries(e.cluster, r.Cluster)
}

// current returns the reports of the newest generation that runs, unless the directory's is newer.
func (e *evidence) current() (reports []metastore.Report, newer bool) {
	own := uint64(0)
	if e.dir.Node != "" {
		own = metastore.Recoveries(e.cluster, e.dir.Cluster)
	}
	newest := own
	for _, r := range e.reports {
		switch {
		case !r.Cluster.SameName(metastore.ClusterID(e.cluster)) || e.generation(r) < newest:
		case e.generation(r) > newest:
			reports, newest = []metastore.Report{r}, e.generation(r)
		default:
			reports = append(reports, r)
		}
	}
	return reports, newest > own
}

// hasNewerLeader reports whether the leader of a later generation than the directory's has responded.
func (e *evidence) hasNewerLeader() bool {
	reports, newer := e.current()
	return newer && slices.ContainsFunc(reports, func(r metastore.Report) bool { return r.Leader == r.Addr })
}

// keepNewerLeader goes back to the reports of an earlier survey if only they include such a leader.
// Otherwise one late response would make the node start with its superseded log, and fail.
func (e *evidence) keepNewerLeader(reports []metastore.Report) {
	earlier := *e
	earlier.reports = reports
	if e.hasLog && !e.hasNewerLeader() && earlier.hasNewerLeader() {
		e.reports = reports
	}
}

// chooseRole trusts the leader's record first, then the node's own log, then any other voter.
func chooseRole(e *evidence) role {
	reports, recovered := e.current()
	chosen := e.byFlags
	chosen.alone = !recovered && !slices.ContainsFunc(reports, func(r metastore.Report) bool { return r.Applied > 0 })
	chosen.bootstrap = chosen.bootstrap && !recovered
	for _, r := range reports {
		if r.Leader != r.Addr {
			continue
		}
		switch self, listed := metastore.FindVoter(r.Voters, e.node); {
		case listed && (!self.Voting || recovered):
			return role{voter: true, discard: e.hasLog && !self.Voting, leader: r.Addr}
		case listed:
			return role{voter: true, bootstrap: chosen.bootstrap, leader: r.Addr}
		case r.Unlisted && (r.Marked || e.inPeers || recovered && e.hasLog): // it was removed
			return role{discard: e.hasLog && (r.Marked || recovered), leader: r.Addr}
		}
		chosen.leader = r.Addr
	}
	unlisted := slices.ContainsFunc(reports, func(r metastore.Report) bool { return r.Unlisted })
	if self, listed := metastore.FindVoter(e.dir.Voters, e.node); listed && !(unlisted && e.excluded) {
		return role{voter: true, bootstrap: chosen.bootstrap && self.Voting, leader: chosen.leader}
	}
	for _, r := range reports {
		if self, listed := metastore.FindVoter(r.Voters, e.node); listed && chosen.leader == "" {
			chosen.voter, chosen.bootstrap = true, chosen.bootstrap && self.Voting
			return chosen
		}
	}
	if unlisted && e.inPeers { // an initial voter is listed until it is removed
		return role{}
	}
	return chosen
}

// settleRole changes the role that the flags gave the node to the one in the cluster's record.
func (s *Server) settleRole(ctx context.Context) error {
	cc, log := s.cfg.Node.Cluster, s.cfg.Node.Logger
	e := evidence{cluster: cc.Name, node: s.cfg.Node.Name, byFlags: role{voter: cc.Voter, bootstrap: len(cc.Bootstrap) > 0}}
	e.inPeers = slices.ContainsFunc(s.cfg.Peers, func(p troupe.Server) bool { return p.Name == e.node })
	e.excluded = len(s.cfg.Voters) > 0 && !slices.Contains(s.cfg.Voters, e.node)
	var err error
	e.dir, e.hasLog, err = s.readDirectory()
	if err != nil || e.dir.Node != "" && (e.dir.Node != e.node || !e.dir.Cluster.SameName(metastore.ClusterID(cc.Name))) {
		return nil //nolint:nilerr // Node.Start reports such a directory on a voter; any other node does not use it
	}
	chosen, err := s.awaitRole(ctx, &e)
	if err != nil {
		return err
	}
	if chosen.discard {
		archive, err := metastore.SetAside(s.cfg.DataDir)
		if err != nil {
			return fmt.Errorf("move the outdated Raft log in -data: %w", err)
		}
		log.Info("server: outdated Raft log set aside, it can be deleted", "dir", archive)
	}
	if cc.Voter && !chosen.voter {
		log.Info(`server: the cluster does not list this node as a voter, starting without a vote; "voters add" changes that`)
	}
	if cc.Voter, cc.DataDir = chosen.voter, ""; cc.Voter {
		cc.DataDir = s.cfg.DataDir
	}
	if chosen.leader != "" { // first, so that the node does not learn its cluster from an outdated one
		cc.Join = append([]string{chosen.leader}, cc.Join...)
	}
	if !chosen.bootstrap && (len(cc.Join) > 0 || cc.Discover != nil) {
		cc.Bootstrap = nil
	}
	return nil
}

// readDirectory reads the Raft log in DataDir. A damaged log gives the zero Directory.
func (s *Server) readDirectory() (dir metastore.Directory, hasLog bool, err error) {
	switch dir, err = metastore.ReadDirectory(s.raftDir()); {
	case err == nil, errors.Is(err, metastore.ErrDamaged):
		return dir, true, nil
	case errors.Is(err, metastore.ErrNoLog):
		return dir, false, nil
	case errors.Is(err, metastore.ErrLocked):
		return dir, true, fmt.Errorf("%w; stop the node that uses it, or give each node its own -data", err)
	}
	return dir, false, fmt.Errorf("%w; check -data", err)
}

// awaitRole surveys the cluster. A node that would create a new cluster on the database of an
// existing one waits for that cluster instead, and fails after the join timeout.
func (s *Server) awaitRole(ctx context.Context, e *evidence) (role, error) {
	deadline := time.Now().Add(cmp.Or(s.cfg.Node.Cluster.StartTimeout, defaultJoinTimeout))
	for used := false; ; used = true {
		var err error
		e.reports, _, err = s.survey(ctx, e.dir.Voters)
		if err != nil {
			return role{}, err
		}
		e.keepNewerLeader(s.ownerReports)
		chosen := chooseRole(e)
		if !chosen.bootstrap || !chosen.alone || e.hasLog || s.db == nil {
			return chosen, nil
		}
		if !used {
			if fences, err := s.db.Fences(ctx); err != nil || fences.Clustered == 0 {
				return chosen, err
			}
			s.cfg.Node.Logger.Info("server: the database belongs to a cluster, waiting for its voters")
		} else if time.Now().After(deadline) {
			return role{}, fmt.Errorf("a cluster has used the database %s, but none of its nodes responds and -data has no Raft log, "+
				"so this node would create a second cluster; correct -db, start the other voters, or run the command adopt if all of them are lost; "+
				"dev-copy prepares a copy for a standalone node", s.database)
		}
		if !sleep.For(ctx, surveyPause) {
			return role{}, ctx.Err()
		}
	}
}

// survey asks the nodes that the flags name, and the given voters. See metarpc.Survey.
func (s *Server) survey(ctx context.Context, voters []metastore.Voter) (reports []metastore.Report, unknown []error, err error) {
	cc := s.cfg.Node.Cluster
	addrs := slices.Clone(cc.Join)
	for _, p := range cc.Bootstrap {
		addrs = append(addrs, p.Addr)
	}
	for _, v := range voters {
		addrs = append(addrs, v.Dialable())
	}
	if cc.Discover != nil {
		discovering, cancel := context.WithTimeout(ctx, discoverTimeout)
		defer cancel()
		found, _ := cc.Discover(discovering) // Node.Start logs the error; a DNS name without running nodes fails too
		addrs = append(addrs, found...)
	}
	tc := transport.Config{Self: transport.Peer{NodeID: s.cfg.Node.Name, ClusterID: cc.Name}, Credentials: cc.Credentials, Dev: cc.Dev}
	if cc.Transport != nil {
		tc = cc.Transport(tc)
	}
	reports, unknown, err = metarpc.Survey(ctx, tc, addrs)
	if err != nil {
		return nil, nil, withRemedy(err, &s.cfg)
	}
	return reports, unknown, ctx.Err()
}

// needsReplacing reports whether a voter has failed to start because of its Raft log.
func needsReplacing(err error) bool {
	return errors.Is(err, metastore.ErrBootstrapped) || errors.Is(err, metastore.ErrStaleLog) || errors.Is(err, metastore.ErrDamaged)
}
