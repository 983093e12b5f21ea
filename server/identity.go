// SPDX-License-Identifier: MIT

package server

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/sleep"
)

// checkOwner runs before the tables are migrated, so that a node does not even add an index to the
// database of another cluster. It knows only the node's directory and what other nodes report.
// Node.Start has the Raft state, and decides the remaining cases.
func (s *Server) checkOwner(ctx context.Context, db identity.Database) error {
	if db.Shared() && db.CheckWritable(ctx) != nil { // a standby may have an outdated owner
		return nil //nolint:nilerr // the migration or Node.Start reports it
	}
	record, err := identity.Read(ctx, db)
	if err != nil {
		return nil //nolint:nilerr // the migration reports a failing database, with the store's remedies
	}
	if record.Copy != nil {
		return record.Copy.Refusal()
	}
	cc := s.cfg.Node.Cluster
	if s.process != nil && db.Shared() {
		return s.process.Check(ctx, db, record)
	}
	if cc == nil {
		return identity.Cluster{}.Check(record)
	}
	if record.Newest() == 0 {
		return s.checkUnmarked(ctx, db)
	}
	e := evidence{cluster: cc.Name}
	e.dir, e.hasLog, err = s.readDirectory()
	hasForeignLog := e.hasLog && generationOf(cc.Name, e.dir) == 0
	if err != nil || hasForeignLog {
		return nil //nolint:nilerr // Node.Start reports such a directory
	}
	if e.hasLog && clusterOf(cc.Name, e.dir).Check(record) == nil {
		return nil
	}
	return s.awaitOwner(ctx, &e, record)
}

var errOtherDatabase = errors.New("the running nodes of this cluster use another database, because this one does not have their ID; " +
	"correct -db, or stop all nodes to change or restore the database")

// checkUnmarked refuses a database without an owner if the running cluster has an ID. The node would
// present that cluster's players as new.
func (s *Server) checkUnmarked(ctx context.Context, db identity.Database) error {
	if !db.Shared() {
		return nil
	}
	reports, _, err := s.survey(ctx, nil)
	running := slices.ContainsFunc(reports, func(r metastore.Report) bool { return r.Leader != "" && len(r.Identity) > 0 })
	if err != nil || !running {
		return err
	}
	// The other nodes may be starting on this database.
	for end := time.Now().Add(2 * identity.Silence); time.Now().Before(end); time.Sleep(surveyPause) {
		if record, err := identity.Read(ctx, db); err != nil || record.ID != "" {
			return err
		}
	}
	return errOtherDatabase
}

// awaitOwner surveys the other nodes until they lead to the owner of the database.
func (s *Server) awaitOwner(ctx context.Context, e *evidence, record identity.Record) (err error) {
	cc := s.cfg.Node.Cluster
	e.byFlags.bootstrap = len(cc.Bootstrap) > 0
	deadline := time.Now().Add(cmp.Or(cc.StartTimeout, defaultJoinTimeout))
	for first := true; ; first = false {
		e.reports, _, err = s.survey(ctx, e.dir.Voters)
		if err != nil {
			return err
		}
		if wait, err := judgeOwner(e, record); !wait || time.Now().After(deadline) {
			s.ownerReports = e.reports
			return err
		}
		if first {
			s.cfg.Node.Logger.Info("server: the database belongs to a cluster, waiting for its voters", "owner", record.String())
		}
		if !sleep.For(ctx, surveyPause) {
			return ctx.Err()
		}
	}
}

// judgeOwner returns a refusal if the cluster that the node would join does not own the database.
// wait reports that the start of another node may change the result.
func judgeOwner(e *evidence, record identity.Record) (wait bool, err error) {
	own := clusterOf(e.cluster, e.dir)
	reports, recovered := e.current()
	for _, r := range reports {
		if recovered && e.hasLog && r.Leader != r.Addr {
			continue // only a leader makes the node set its old log aside
		}
		if other := identity.Parse(r.Identity, e.cluster, e.generation(r)+1); other.ID != "" || other.Generation > own.Generation {
			own = other
		}
	}
	switch {
	case own.Generation == 0 && e.byFlags.bootstrap:
		return true, identity.SecondCluster(e.cluster, record)
	case own.Generation == 0, own.ID == "" && own.Generation == record.Newest():
		return false, nil // the Raft state may have the ID
	}
	// After recover or adopt, the voters of the newer generation may not have started yet.
	superseded := own.Compare(record) == identity.Superseded
	reservedForNewer := record.Heartbeat == "" && record.Newest() > own.Generation
	return superseded || reservedForNewer, own.Check(record)
}

// clusterOf returns the identity in a voter's directory. Its generation is 0 without a log of this cluster.
func clusterOf(name string, dir metastore.Directory) identity.Cluster {
	return identity.Parse(dir.Identity, name, generationOf(name, dir))
}
