// SPDX-License-Identifier: MIT

package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

// usage describes who has used a database.
type usage struct {
	orm.Fences
	owner identity.Record
}

func (u usage) generation() uint64 { return max(u.Newest.Generation, u.owner.Newest()) }

// describeOwner also works for a database from an older version, which has only fences.
func (u usage) describeOwner() string {
	switch {
	case u.owner.ID != "":
		return u.owner.String()
	case u.generation() == 0:
		return "a standalone node"
	}
	return identity.Cluster{Generation: u.generation()}.String()
}

// quietDatabase opens the database, if the game has one. It fails if a process writes to it, or if
// accept, which may be nil, refuses its owner.
func (s *Server) quietDatabase(ctx context.Context, accept func(identity.Record) error) (u usage, err error) {
	var refusal error
	check := func(db identity.Database) (err error) {
		u.owner, err = identity.Read(ctx, db)
		if err != nil {
			return err
		}
		refusal = u.owner.Copy.Refusal()
		if refusal == nil && accept != nil {
			refusal = accept(u.owner)
		}
		if refusal == nil {
			refusal = identity.CheckSilent(ctx, db, u.owner)
		}
		return refusal
	}
	if s.db == nil {
		err = s.openDB(identity.WithPrecheck(ctx, check))
	} else {
		err = check(identity.Of(s.db))
	}
	if err != nil || s.db == nil {
		return u, cmp.Or(refusal, err)
	}
	u.Fences, err = s.db.Fences(ctx)
	return u, err
}

// checkStopped fails if anything responds at the address of a node. force excuses a program that does
// not identify itself as a node of the cluster.
func (s *Server) checkStopped(ctx context.Context, voters []metastore.Voter, force bool) error {
	reports, unknown, err := s.survey(ctx, voters)
	if err == nil && len(reports) == 0 && len(unknown) > 0 && !force {
		return fmt.Errorf("a node may still be running, so this could create a second cluster: %w; stop all nodes first, "+
			"and check that -certs has certificates of their CA; add -force only if another program, such as a proxy, has that address", errors.Join(unknown...))
	}
	if err != nil || len(reports) == 0 {
		return err
	}
	var names []string
	for _, r := range reports {
		if r.Leader == r.Addr {
			return fmt.Errorf("the cluster is running and has a quorum, with the leader %s, so this would create a second cluster; "+
				`use "%s voters replace" for a lost voter`, r.Node, programName())
		}
		names = append(names, r.Node)
	}
	return fmt.Errorf("these nodes are still running, and could form a second cluster: %s; stop all nodes first", strings.Join(names, ", "))
}

var errNeedsCluster = badConfig("this command needs the flags with which the node starts, such as -name, -peers, -data and -db")

func planRecover(ctx context.Context, s *Server, force bool) (plan, error) {
	cc, name := s.cfg.Node.Cluster, s.cfg.Node.Name
	if cc == nil {
		return plan{}, errNeedsCluster
	}
	dir, err := metastore.ReadDirectory(s.raftDir())
	switch {
	case errors.Is(err, metastore.ErrLocked):
		return plan{}, fmt.Errorf("%w: the node is running; stop all nodes first", err)
	case errors.Is(err, metastore.ErrNoLog):
		return plan{}, fmt.Errorf("%w; check -data, run recover on a voter that has its directory, or run adopt if none has", err)
	case err != nil:
		return plan{}, err
	case dir.Node != name || !dir.Cluster.SameName(metastore.ClusterID(cc.Name)):
		return plan{}, badConfig("the Raft log in %s belongs to the node %q or to another cluster; check -name and -data", s.raftDir(), dir.Node)
	}
	if err := s.checkStopped(ctx, dir.Voters, force); err != nil {
		return plan{}, err
	}
	used, err := s.quietDatabase(ctx, func(r identity.Record) error { return checkRecoverable(clusterOf(cc.Name, dir), r, force) })
	if err != nil {
		return plan{}, err
	}
	generation := generationOf(cc.Name, dir)
	if used.generation() > generation {
		return plan{}, fmt.Errorf("the cluster was already recovered on another node: the database has generation %d, and this Raft log %d; "+
			"start that node and then this one, or run adopt if that node is lost", used.generation(), generation)
	}
	var r metastore.Recovery
	for _, v := range dir.Voters {
		r.Invite = append(r.Invite, v.Server)
	}
	text := fmt.Sprintf(`The Raft log of %[1]s ends at term %[2]d, index %[3]d.
If several voters have their directories, recover the one with the highest term, and then the highest index.

This makes %[1]s the only voter of the cluster %[4]q, in generation %[5]d.
Documents are not affected. Recent changes of leases and actor ownership may be lost.
No other node responds. Make sure that no unreachable node still runs: it serves until it reaches the database.`,
		name, dir.Term, dir.Index, cc.Name, generation+1)
	return plan{text, func(ctx context.Context) (string, error) { return s.newGeneration(ctx, r, metastore.CopyAside) }}, nil
}

// checkRecoverable keeps recover from taking the database of another cluster.
func checkRecoverable(own identity.Cluster, r identity.Record, force bool) error {
	switch {
	case own.Compare(r) != identity.Foreign:
		return nil
	case own.ID != "" || own.Generation != r.Newest():
		return own.Check(r)
	case force:
		return nil
	}
	return fmt.Errorf("the database belongs to %v, and this voter has not completed a start on it; "+
		"correct -db, or add -force if that is this voter's cluster", r)
}

// checkAdoptable refuses an adoption that is unnecessary, or that has already happened.
func (s *Server) checkAdoptable(ctx context.Context, dir metastore.Directory, used usage, force bool) error {
	if s.db == nil {
		return errNoDatabase
	}
	pages, err := identity.Of(s.db).Scan(ctx)
	if err != nil {
		return err
	}
	own, owner := clusterOf(s.cfg.Node.Cluster.Name, dir), used.owner
	newest := orm.Token{Generation: used.Newest.Generation, Epoch: used.Newest.Epoch}
	usable := own.Check(owner) == nil && orm.CanLoad(newest, orm.Fence{Generation: own.Generation, Epoch: dir.Index})
	switch own.Compare(owner) {
	case identity.Own:
		usable = usable && owner.Index <= dir.Index
	case identity.Unmarked:
		usable = usable && !own.Known() // otherwise a start may have refused it
	}
	reservedByRecord := owner.ID != "" && owner.Heartbeat == ""
	reservedByToken := newest.Epoch == 0 && newest.Generation > owner.Generation
	reserved := reservedByRecord || reservedByToken
	switch {
	case used.generation() == 0 && (usable || !identity.HasRows(pages) || own.Generation == 0):
		return fmt.Errorf("no cluster has used the database %s; check -db, or start the nodes as usual", s.database)
	case usable:
		return fmt.Errorf("the cluster whose Raft log is in %s can already use this database; start the node, or run recover if the other voters are lost", s.raftDir())
	case reserved && !force:
		return errors.New("recover or adopt has already run on another node, so this would create a second cluster; " +
			"start that node and then this one, or add -force if that node's directory is lost")
	}
	return nil
}

func planAdopt(ctx context.Context, s *Server, force bool) (plan, error) {
	cc, name := s.cfg.Node.Cluster, s.cfg.Node.Name
	if cc == nil {
		return plan{}, errNeedsCluster
	}
	dir, hasLog, err := s.readDirectory()
	if err != nil {
		return plan{}, err
	}
	if dir.Node != "" && dir.Node != name {
		return plan{}, badConfig("the Raft log in %s belongs to the node %q; check -name and -data", s.raftDir(), dir.Node)
	}
	if err := s.checkStopped(ctx, dir.Voters, force); err != nil {
		return plan{}, err
	}
	used, err := s.quietDatabase(ctx, nil)
	if err == nil {
		err = s.checkAdoptable(ctx, dir, used, force)
	}
	if err != nil {
		return plan{}, err
	}
	// A generation in the log is one less than in a fence. The new one must also exceed that of this
	// node's old log, so that the other voters set theirs aside.
	r := metastore.Recovery{Create: true, AtLeast: max(used.generation(), generationOf(cc.Name, dir))}
	for _, p := range s.initialVoters() {
		r.Invite = append(r.Invite, metastore.Server{ID: p.Name, Addr: p.Addr})
	}
	text := fmt.Sprintf(`The database %[3]s belongs to %[1]s. Clusters have used %[2]d of its documents.

This creates the cluster %[4]q in generation %[5]d, with %[6]s as its first voter, and gives it that database.
Documents are not changed. The old owner can no longer start on this database.
No other node responds. Make sure that the old cluster is permanently gone, and that this is the right database.`,
		used.describeOwner(), used.Clustered, s.database, cc.Name, r.AtLeast+1, name)
	keep := metastore.SetAside
	if !hasLog {
		keep = nil
	}
	return s.withNewTokenKey(ctx, plan{text, func(ctx context.Context) (string, error) { return s.newGeneration(ctx, r, keep) }})
}

// generationOf returns the generation of a Raft log as fences have it, or 0 if the log is not one
// of this cluster.
func generationOf(cluster string, dir metastore.Directory) uint64 {
	if !dir.Cluster.SameName(metastore.ClusterID(cluster)) {
		return 0
	}
	return metastore.Recoveries(cluster, dir.Cluster) + 1
}

func (s *Server) raftDir() string { return cmp.Or(s.cfg.Node.Cluster.DataDir, s.cfg.DataDir) }

// initialVoters returns the voters of a new cluster, without an address if the flags give none.
func (s *Server) initialVoters() []troupe.Server {
	voters := slices.Clone(s.cfg.Peers)
	if len(voters) == 0 {
		voters = s.cfg.Node.Cluster.Bootstrap
	}
	if len(s.cfg.Voters) == 0 {
		return voters
	}
	var named []troupe.Server
	for _, name := range slices.Compact(slices.Sorted(slices.Values(s.cfg.Voters))) {
		named = append(named, troupe.Server{Name: name})
	}
	return named
}

// newGeneration rewrites the Raft log, and notes the generation in the database, so that the same
// command on another node is refused. keep, if set, first saves the old log.
func (s *Server) newGeneration(ctx context.Context, r metastore.Recovery, keep func(dir string) (string, error)) (outcome string, err error) {
	cc, name := s.cfg.Node.Cluster, s.cfg.Node.Name
	if keep != nil {
		archive, err := keep(s.raftDir())
		if err != nil {
			return "", fmt.Errorf("save the old Raft log: %w", err)
		}
		outcome = "The old Raft log is in " + archive + ".\n"
	}
	addr := cmp.Or(cc.Advertise, cc.Listen)
	generation, err := r.Run(metastore.Config{
		ID: name, Addr: addr, DataDir: s.raftDir(), Voter: true,
		Bootstrap: &metastore.Bootstrap{Cluster: metastore.ClusterID(cc.Name)},
	})
	if err = errors.Join(err, keepOwner(s.raftDir())); err != nil {
		return "", err
	}
	if s.db != nil {
		err := identity.Reserve(ctx, identity.Of(s.db), cc.Name, name, generation+1)
		if err == nil {
			err = s.db.NoteGeneration(ctx, generation+1)
		}
		if err != nil {
			return "", fmt.Errorf("%w; run the command again on this node, and not on another", err)
		}
	}
	outcome += fmt.Sprintf("The generation is %d. Start %s, and then the other nodes, with their usual flags.", generation+1, name)
	if cc.Discover == nil && !slices.ContainsFunc(slices.Concat(s.cfg.Peers, cc.Bootstrap), func(p troupe.Server) bool { return p.Addr == addr }) {
		outcome += fmt.Sprintf("\n%s is not in -peers, so add -join %s to the flags of the other nodes.", name, addr)
	}
	var others []string
	for _, v := range r.Invite {
		if v.ID != name {
			others = append(others, v.ID)
		}
	}
	if len(others) > 0 {
		outcome += fmt.Sprintf("\nThese nodes get their vote when they start: %s. \"%s voters replace\" names others.", strings.Join(others, ", "), programName())
	}
	return outcome, nil
}

func planDevCopy(ctx context.Context, s *Server, _ bool) (plan, error) {
	if s.cfg.Node.Cluster != nil {
		return plan{}, badConfig("dev-copy must never run on a cluster's own database; give it only -db, with the URL of a copy")
	}
	if s.cfg.Database == "" && s.cfg.Store == nil && s.db == nil {
		return plan{}, badConfig("dev-copy needs -db, with the URL of a copy")
	}
	used, err := s.quietDatabase(ctx, nil)
	switch {
	case err != nil:
		return plan{}, err
	case s.db == nil:
		return plan{}, errNoDatabase
	}
	return s.withNewTokenKey(ctx, s.planDisown(used))
}

// planDisown removes the owner from a copy, if it has one.
func (s *Server) planDisown(used usage) plan {
	switch {
	case used.generation() == 0 && used.owner.Lease != nil && used.owner.Lease.Program.Host != "":
		text := fmt.Sprintf(`The database %s belongs to %v.
This removes that record, so that another server can use the database. The documents are not changed.
Make sure that this database is a copy.`, s.database, used.owner.Lease.Program)
		return plan{text, func(ctx context.Context) (string, error) {
			return "Done. Start a standalone node with this -db.", identity.Disown(ctx, identity.Of(s.db))
		}}
	case used.generation() == 0:
		return plan{text: fmt.Sprintf("No document in %s belongs to a cluster. A standalone node can use the database as it is. If you expected such documents, check -db.", s.database)}
	}
	text := fmt.Sprintf(`This removes the fencing tokens from %d documents in the database %s, which belongs to %s.
A standalone node can then load them. The content of the documents is not changed.
Make sure that this database is a copy: a cluster that uses it would lose unsaved changes.`, used.Clustered, s.database, used.describeOwner())
	return plan{text, func(ctx context.Context) (string, error) {
		return "Done. Start a standalone node with this -db.", s.db.ClearFences(ctx)
	}}
}
