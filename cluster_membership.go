// SPDX-License-Identifier: MIT

// Membership: the node's view of the members, its links to them, the operator's changes of the
// voters, and the choice of relays.

package troupe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
	"github.com/troupe-go/troupe/internal/overload"
	"github.com/troupe-go/troupe/internal/syncmap"
	"github.com/troupe-go/troupe/transport"
)

// Member is a node of the cluster as seen by this one.
type Member struct {
	Name string
	Addr string
	// Session identifies the node lease. A node that restarts gets a greater value.
	Session  uint64
	Roles    []string
	Kinds    []string
	Voter    bool
	Draining bool
	// Load is the number of its active virtual actors, a few seconds old.
	Load int64
	// Version is the newest protocol version that the node supports.
	Version uint32

	incarnation uint64
	kindTerms   []kindTerm
	features    features
}

// ListenAddr returns ClusterConfig.Listen, or "" for a standalone node. Member.Addr is the address that
// other nodes dial.
//
// Used by packages gate and server; applications do not need it.
func (n *Node) ListenAddr() string {
	if n.cfg.Cluster == nil {
		return ""
	}
	return n.cfg.Cluster.Listen
}

// MemberEvent reports that a node joined, changed or left.
type MemberEvent struct {
	Member Member
	// Left reports that the node lease ended.
	Left bool
}

// same reports whether two snapshots of one session are equal, ignoring Load.
func (m *Member) same(o *Member) bool {
	return m.Draining == o.Draining && m.Addr == o.Addr && m.Voter == o.Voter && m.Version == o.Version &&
		slices.Equal(m.Kinds, o.Kinds) && slices.Equal(m.Roles, o.Roles)
}

// view is an immutable snapshot of the members.
type view struct {
	members []Member
	bySess  map[uint64]*Member
	hosts   map[string][]Host // by kind, without draining nodes
	session map[string]uint64 // by node name

	stepsLast []uint32 // hashes of the kinds that any member has with StepsLast
}

// Members returns the nodes of the cluster, ordered by name. A standalone node has no members.
func (n *Node) Members() []Member {
	if n.cluster == nil {
		return nil
	}
	return slices.Clone(n.cluster.view.Load().members)
}

// WatchMembers calls f for every later change of Members, except changes of Load, until cancel
// is called. Calls of f do not overlap. f must not block or call Stop. A panic in f is logged,
// and f is still called for the next change.
func (n *Node) WatchMembers(f func(MemberEvent)) (cancel func()) {
	if n.cluster == nil {
		return func() {}
	}
	return n.cluster.watchers.add(f)
}

type watchList struct {
	mu   sync.Mutex
	next int
	fs   map[int]func(MemberEvent)
}

func (w *watchList) add(f func(MemberEvent)) func() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.fs == nil {
		w.fs = make(map[int]func(MemberEvent))
	}
	id := w.next
	w.next++
	w.fs[id] = f
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.fs, id)
	}
}

// notify calls the watchers without holding the lock, so that they may add or cancel watchers.
// Calls of notify must not overlap.
func (w *watchList) notify(n *Node, e MemberEvent) {
	w.mu.Lock()
	fs := make([]func(MemberEvent), 0, len(w.fs))
	for _, f := range w.fs {
		fs = append(fs, f)
	}
	w.mu.Unlock()
	for _, f := range fs {
		n.guard("a WatchMembers callback", func() { f(e) }, "member", e.Member.Name, "left", e.Left)
	}
}

// onChanges is called by the metadata store on its applying goroutine.
func (cl *cluster) onChanges(changes []core.Change) {
	members := false
	for i := range changes {
		switch changes[i].Type {
		case core.ChangeRestored:
			members = true
			cl.unused.addAll.Store(true)
		case core.ChangeSessionOpened, core.ChangeSessionUpdated, core.ChangeSessionDead:
			members = true
		case core.ChangeClaimed, core.ChangeReleased, core.ChangeSlotClaimed, core.ChangeSlotReleased:
			cl.ownerChanged(&changes[i])
		}
	}
	cl.observeClaims(changes)
	cl.topics.onChanges(changes)
	cl.node.actorTopics.onChanges(changes)
	if members {
		cl.refreshSoon()
	}
}

// refreshSoon makes runView call refreshView. It does not block.
func (cl *cluster) refreshSoon() {
	select {
	case cl.changed <- struct{}{}:
	default:
	}
}

func (cl *cluster) runView() {
	for {
		select {
		case <-cl.ctx.Done():
			return
		case <-cl.changed:
			cl.refreshView()
		}
	}
}

// refreshView rebuilds the view, closes dead links and notifies the watchers.
func (cl *cluster) refreshView() {
	cl.refresh.Lock()
	defer cl.refresh.Unlock()
	old := cl.view.Load()
	v := newView(cl.meta.Members())
	cl.view.Store(v)
	cl.lost.forget(v)
	cl.closeDeadLinks()
	cl.logMembers(old, v)
	for i := range v.members {
		m := &v.members[i]
		if before := old.bySess[m.Session]; before == nil || !before.same(m) {
			cl.watchers.notify(cl.node, MemberEvent{Member: *m})
		}
	}
	for i := range old.members {
		if m := &old.members[i]; v.bySess[m.Session] == nil {
			cl.watchers.notify(cl.node, MemberEvent{Member: *m, Left: true})
		}
	}
	cl.watches.endDead(cl)
}

// logMembers logs each node that has joined or left. It logs nothing until this node is a member.
func (cl *cluster) logMembers(old, v *view) {
	own := cl.node.Name()
	if old.session[own] == 0 {
		return
	}
	for i := range old.members {
		switch m := &old.members[i]; {
		case m.Name == own || v.bySess[m.Session] != nil:
		case m.Draining:
			cl.log.Info("troupe: node left the cluster", "member", m.Name, "addr", m.Addr)
		default:
			cl.log.Warn("troupe: node lost, other nodes take over its actors", "member", m.Name, "addr", m.Addr)
		}
	}
	for i := range v.members {
		if m := &v.members[i]; m.Name != own && old.bySess[m.Session] == nil {
			cl.log.Info("troupe: node joined the cluster", "member", m.Name, "addr", m.Addr)
		}
	}
}

// errLeft is why the connections to a member that left are closed.
var errLeft = errors.New("troupe: the node left the cluster")

// closeDeadLinks drops the links of ended sessions, and closes their connections. A connection
// stays open if its process is a member under a new session: it also carries the messages for that
// session, which must not be lost or reordered.
func (cl *cluster) closeDeadLinks() {
	dead, over := cl.takeDeadLinks()
	for _, l := range over {
		l.wake()
		if l.limiter.Stop() {
			cl.node.monitor.Peers.Add(-1)
		}
	}
	if len(dead) == 0 {
		return
	}
	for link := range dead {
		link.Close(errLeft)
	}
	cl.mu.Lock()
	defer cl.mu.Unlock()
	for link := range dead {
		delete(cl.closing, link)
	}
}

// takeDeadLinks returns the connections to close, and the links of ended sessions. It reads the
// members from the metadata store, because the view may be outdated. It adds the connections to
// closing, so that link does not return them meanwhile.
//
// It also checks the transport's lost links. A node that has only called this one has no entry in
// links, but the replies to it make the transport redial it after a disconnect.
func (cl *cluster) takeDeadLinks() (dead map[transport.Link]struct{}, over []*peerLink) {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	dead = make(map[transport.Link]struct{})
	for s, link := range cl.links {
		if !cl.alive(s) {
			delete(cl.links, s)
			dead[link.Link] = struct{}{}
			over = append(over, link)
		}
	}
	for _, link := range cl.ep.LostLinks() {
		dead[link] = struct{}{}
	}
	if len(dead) == 0 {
		return nil, nil
	}
	v := newView(cl.meta.Members())
	for link := range dead {
		peer := link.Peer()
		if m := v.bySess[v.session[peer.NodeID]]; m != nil && m.incarnation == peer.Incarnation {
			delete(dead, link)
			continue
		}
		cl.closing[link] = struct{}{}
	}
	return dead, over
}

func newView(sessions []*core.Session) *view {
	v := &view{bySess: make(map[uint64]*Member), hosts: make(map[string][]Host), session: make(map[string]uint64)}
	for _, s := range sessions {
		a := parseAnnouncement(s.Info.Meta)
		m := Member{
			Name: s.Node, Addr: s.Info.Address, Session: s.Epoch, Roles: s.Info.Roles,
			Kinds: s.Info.Kinds, Voter: s.Info.Voter, Draining: s.State == core.SessionDraining,
			Version: max(s.Info.Format, 1), Load: a.load,
			incarnation: a.incarnation, kindTerms: a.kinds, features: a.features,
		}
		v.members = append(v.members, m)
	}
	for i := range v.members {
		m := &v.members[i]
		v.bySess[m.Session] = m
		v.session[m.Name] = m.Session
		for _, hash := range m.features.stepsLast {
			if !slices.Contains(v.stepsLast, hash) {
				v.stepsLast = append(v.stepsLast, hash)
			}
		}
		if m.Draining {
			continue
		}
		for _, k := range m.Kinds {
			v.hosts[k] = append(v.hosts[k], Host{Node: m.Name, Hash: hashName(m.Name), Load: m.Load})
		}
	}
	return v
}

// peerLink is the connection to the node that holds a session.
type peerLink struct {
	transport.Link
	session uint64
	// down reports that the connection is broken or not yet established. Messages to the peer's
	// actors then wait in their cells on this node; see waitForOwner.
	down atomic.Bool
	// limiter queues this node's external calls to the peer while the peer sheds calls.
	limiter overload.Limiter
	shed    atomic.Bool // whether the peer has shed a call since the last sample
	// The bytes that wait for the peer in cells; see heldAccount.
	held, heldForWait         atomic.Int64
	queueWarning, heldWarning limitWarning

	mu        sync.Mutex
	waiting   map[*cell]struct{} // cells that wait for the connection, or for the end of the session
	needSpace map[*cell]struct{} // cells that wait for the send queue; nil unless wakeForSpace runs
	nextSync  chan struct{}      // see cluster.nextSync; nil if no actor waits for it
	isSyncing bool
}

// add registers a cell for the next wake.
func (l *peerLink) add(c *cell) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.waiting == nil {
		l.waiting = make(map[*cell]struct{})
	}
	l.waiting[c] = struct{}{}
}

// wake makes each waiting cell check its owner again.
func (l *peerLink) wake() {
	l.mu.Lock()
	cells := l.waiting
	l.waiting = nil
	l.mu.Unlock()
	for c := range cells {
		c.pushSystem((*cell).recheckOwner)
	}
}

// dial makes the transport connect, unless it is doing so already. It sends an empty frame, which
// the receiver ignores.
func (l *peerLink) dial() error { return l.send(sendqueue.Control, transport.Meta{}, nil) }

// noteConnection is called when a connection comes up or breaks. Several peerLinks may share the
// connection, one for each session of the peer's process.
func (cl *cluster) noteConnection(link transport.Link, up bool) {
	var links []*peerLink
	cl.mu.Lock()
	if up {
		cl.up[link] = struct{}{}
	} else {
		delete(cl.up, link)
	}
	for _, l := range cl.links {
		if l.Link == link {
			l.down.Store(!up)
			links = append(links, l)
		}
	}
	cl.mu.Unlock()
	for _, l := range links {
		cl.watches.connectionChanged(cl, l.session, up)
		if up {
			l.wake()
		} else {
			cl.spawn(func() { cl.closeDirectRoutes(l) })
		}
	}
}

// link returns the connection to the node that holds a session.
func (cl *cluster) link(session uint64) (*peerLink, error) {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	if l := cl.links[session]; l != nil {
		return l, nil
	}
	s, ok := cl.meta.SessionByEpoch(session)
	if !ok || !s.Alive() {
		return nil, ErrUnreachable
	}
	announced := parseAnnouncement(s.Info.Meta)
	l, err := cl.ep.Connect(transport.Peer{
		NodeID: s.Node, ClusterID: cl.cfg.Name, Addr: s.Info.Address, Incarnation: announced.incarnation,
	})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	if _, closing := cl.closing[l]; closing {
		return nil, ErrUnreachable
	}
	made := &peerLink{Link: l, session: session}
	if _, up := cl.up[l]; !up {
		made.down.Store(true)
	}
	cl.links[session] = made
	return made, nil
}

// lostPeers records the nodes to which the connection has broken, with the node time. A connection
// can break for many reasons, so this is only a hint for the placement of new ids and the choice of
// relays.
type lostPeers struct{ since syncmap.Map } // name -> int64

func (l *lostPeers) note(node string, up bool, now int64) {
	if up {
		l.since.Delete(node)
		return
	}
	l.since.Store(node, now)
}

// forget removes the nodes that are no longer members.
func (l *lostPeers) forget(v *view) {
	l.since.Range(func(node, _ any) bool {
		if _, ok := v.session[node.(string)]; !ok {
			l.since.Delete(node)
		}
		return true
	})
}

// reachable returns the candidate hosts for an id without an owner. It omits hosts whose connection
// broke less than one TTL ago, unless none would remain. Such a host may have crashed, and messages
// to it would wait until its lease expires, although any other node could claim the id now. This
// applies only if the cell has no route yet: messages in transit to a live node could otherwise be
// overtaken.
func (cl *cluster) reachable(c *cell, hosts []Host) []Host {
	if c.kind.class != classVirtual || c.extra().link != nil {
		return hosts
	}
	return cl.withoutLost(hosts)
}

// withoutLost is reachable for a virtual actor without a route. Any goroutine may call it.
func (cl *cluster) withoutLost(hosts []Host) []Host {
	now := cl.node.now()
	lost := func(h Host) bool {
		since, ok := cl.lost.since.Load(h.Node)
		return ok && now-since.(int64) < int64(cl.cfg.TTL)
	}
	for i, h := range hosts {
		if !lost(h) {
			continue
		}
		rest := append([]Host(nil), hosts[:i]...)
		for _, h := range hosts[i+1:] {
			if !lost(h) {
				rest = append(rest, h)
			}
		}
		if len(rest) > 0 {
			return rest
		}
		break
	}
	return hosts
}

// alive reports whether a session may still act, as far as this node knows.
func (cl *cluster) alive(session uint64) bool {
	s, ok := cl.meta.SessionByEpoch(session)
	return ok && s.Alive()
}

// The following operations are for operators: replacing a voter, and recovering from the loss of a
// majority of the voters. docs/operate/voters.md has the procedures.

// Voter is a node that stores the cluster's Raft log, whether it is running or not.
type Voter struct {
	Name string
	// Addr is empty while it is not known.
	Addr string
	// Voting is false while a new voter catches up.
	Voting bool
}

// Voters returns the voters as this node knows them. It returns nil if this node is not a voter
// or has not started. Node.Quorum works on every node, and also reports which voters run.
func (n *Node) Voters() []Voter {
	if n.cluster == nil || n.cluster.session.Load() == nil {
		return nil
	}
	var list []Voter
	for _, v := range n.cluster.meta.Voters() {
		list = append(list, Voter{v.ID, v.Dialable(), v.Voting})
	}
	return list
}

// VoterState is the real state of a voter.
type VoterState string

// The values of VoterState.
const (
	VoterVoting    VoterState = "voting"     // it runs and votes
	VoterJoining   VoterState = "joining"    // it runs, and gets its vote when it has caught up
	VoterNotVoting VoterState = "not voting" // a node with its name runs, but not as a voter
	VoterDown      VoterState = "down"       // it is stopped, has crashed, or is unreachable
)

// VoterStatus is a voter in the cluster's own record, with its real state.
type VoterStatus struct {
	Name string `json:"name"`
	// Addr is empty for a new voter that has not started yet.
	Addr  string     `json:"addr"`
	State VoterState `json:"state"`
	// Counts reports whether the voter counts toward the quorum, in whatever state. It is false
	// for a new voter until that voter has caught up.
	Counts bool `json:"counts"`
	Leader bool `json:"leader"`
	// Since is when this node saw the voter enter State. It is zero if the voter has been in that
	// state since this node started.
	Since time.Time `json:"since,omitzero"`
}

// Quorum is the state of a cluster's voters.
type Quorum struct {
	// Voters is ordered by name.
	Voters []VoterStatus `json:"voters"`
}

// Voting returns the number of voters that run and vote.
func (q Quorum) Voting() int {
	return q.count(func(v VoterStatus) bool { return v.State == VoterVoting })
}

// Needed returns the number of votes that form a majority, or 0 if there are no voters.
func (q Quorum) Needed() int {
	if counted := q.count(func(v VoterStatus) bool { return v.Counts }); counted > 0 {
		return counted/2 + 1
	}
	return 0
}

// Spare returns how many more voters the cluster can lose. It is negative if the quorum is lost.
func (q Quorum) Spare() int { return q.Voting() - q.Needed() }

func (q Quorum) count(match func(VoterStatus) bool) (n int) {
	for _, v := range q.Voters {
		if match(v) {
			n++
		}
	}
	return n
}

// Quorum returns the voters with their real state, as this node sees them. It works on every
// node, also without a leader and while Start waits, and does not block. A standalone node has no
// voters.
//
// While there is a leader, a stopped voter is down at once, and a crashed voter when its lease
// expires. Without a leader, the node asks the voters directly, and knows their state within 4 s.
// A node that is cut off from the cluster reports all other voters as down.
func (n *Node) Quorum() (q Quorum) {
	if n.cluster == nil {
		return q
	}
	if meta := n.cluster.openedMeta.Load(); meta != nil {
		for _, v := range meta.Roster() {
			q.Voters = append(q.Voters, VoterStatus{v.ID, v.Addr, voterState(v), v.Voting, v.Leader, v.Since})
		}
	}
	return q
}

func voterState(v metastore.VoterStatus) VoterState {
	switch {
	case v.Presence == metastore.Absent:
		return VoterDown
	case v.Presence == metastore.AsFollower:
		return VoterNotVoting
	case !v.Voting:
		return VoterJoining
	}
	return VoterVoting
}

// RemoveMember permanently removes another voter from the cluster, for example after its
// machine or disk is lost. The voter no longer counts toward the quorum. To replace it, start
// a node with a new name, Voter, Join and an empty DataDir, or see ChangeVoters. Stop the
// voter first if it is running. A voter that is removed while running stops hosting actors and
// calls OnFatal.
//
// Call it on a voter. It blocks until the change is committed or ctx ends. A name that is not a
// voter's is not an error, so the call can be repeated. Non-voters need no removal: they leave
// the cluster when they stop. It fails with ErrNoQuorum, and changes nothing, if a majority of
// the remaining voters is not running. It also fails with ErrNoQuorum if ctx ends first, and
// then the outcome is unknown.
func (n *Node) RemoveMember(ctx context.Context, name string) error {
	cl := n.cluster
	switch {
	case cl == nil || !cl.cfg.Voter:
		return fmt.Errorf("remove %q: %w: this node is not a voter", name, ErrBadConfig)
	case name == n.name:
		return fmt.Errorf("remove %q: %w: this is the node itself; ask another voter", name, ErrBadConfig)
	case cl.session.Load() == nil:
		return ErrStopped
	}
	if err := cl.majorityWithout(name, cl.meta.Reach(ctx, cl.meta.Roster())); err != nil {
		return fmt.Errorf("remove %q: %w", name, err)
	}
	if err := cl.meta.RemoveVoter(ctx, name); err != nil {
		return fmt.Errorf("remove %q: %w", name, memberError(ctx, err))
	}
	cl.log.Info("troupe: voter removed", "voter", name)
	return nil
}

// VoterChange is the argument of Node.ChangeVoters. One of the names may be empty.
type VoterChange struct {
	// Remove is a voter that does not run. It no longer counts toward the quorum.
	Remove string
	// Add is the name of a new voter. The cluster lists it without a vote until a node with that
	// name starts as a voter and has caught up. Package server starts a listed node as a voter.
	// Other programs set Voter, Join and an empty DataDir. Add may equal Remove, or be a name that
	// was removed earlier.
	Add string
}

// ChangeVoters adds, removes or replaces a voter in the cluster's own record. Call it on a voter.
// It blocks until the change is committed or ctx ends, and does not wait for the new voter.
//
// It changes nothing and fails with ErrBadConfig if Remove is running or is not a voter, or if Add
// is a voter already or runs with a certificate that lacks the role "voter", and with ErrNoQuorum if
// too few voters are running. If ctx ends first, it fails with ErrNoQuorum and the outcome is
// unknown; check Quorum.
func (n *Node) ChangeVoters(ctx context.Context, change VoterChange) error {
	cl, err := n.runningVoter()
	if err == nil {
		err = cl.checkChange(ctx, change)
	}
	if err != nil {
		return err
	}
	if change.Add != "" {
		err = cl.meta.Invite(ctx, change.Add, change.Add == change.Remove)
	}
	if err == nil && change.Remove != "" && change.Remove != change.Add {
		err = cl.meta.RemoveVoter(ctx, change.Remove)
	}
	if err != nil {
		return memberError(ctx, err)
	}
	cl.log.Info("troupe: voters changed", "removed", change.Remove, "added", change.Add)
	return nil
}

// checkChange asks the voters directly, because a crashed voter keeps its lease for a while.
func (cl *cluster) checkChange(ctx context.Context, change VoterChange) error {
	config := cl.meta.Voters()
	_, known := metastore.FindVoter(config, change.Remove)
	added, _ := metastore.FindVoter(config, change.Add)
	switch {
	case change == VoterChange{}:
		return fmt.Errorf("%w: no voter is named", ErrBadConfig)
	case change.Remove != "" && !known:
		return fmt.Errorf("%w: %.130q is not a voter", ErrBadConfig, change.Remove)
	case change.Add != "" && (transport.Peer{NodeID: change.Add, ClusterID: "c", Incarnation: 1}).Validate() != nil:
		return fmt.Errorf("%w: %.130q is not a node name: want letters, digits, '.', '_' or '-'", ErrBadConfig, change.Add)
	case added.Voting && change.Add != change.Remove:
		return fmt.Errorf("%w: %q is a voter already", ErrBadConfig, change.Add)
	}
	if cl.lacksVoterRole(ctx, change.Add) {
		return fmt.Errorf("%w: the certificate of %q lacks the role voter; issue a new one with that role, and try again when the node has loaded it",
			ErrBadConfig, change.Add)
	}
	present := cl.meta.Reach(ctx, cl.meta.Roster())
	if present[change.Remove] == metastore.AsVoter {
		return fmt.Errorf("%w: the voter %q is running, and would end without saving its actors; stop it first", ErrBadConfig, change.Remove)
	}
	if err := cl.majorityWithout("", present); err != nil {
		return err
	}
	return cl.majorityWithout(change.Remove, present)
}

// lacksVoterRole reports whether a running node presents a certificate with which it cannot
// restart as a voter. The certificate of a node that does not respond is checked at its start.
func (cl *cluster) lacksVoterRole(ctx context.Context, name string) bool {
	v := cl.view.Load()
	m := v.bySess[v.session[name]]
	if m == nil || m.Voter || cl.cfg.Credentials == nil {
		return false
	}
	peer, err := cl.handshake(ctx, m.Addr)
	return err == nil && peer.NodeID == name && !slices.Contains(peer.Granted, roleVoter)
}

// majorityWithout returns an error unless a majority of the voters other than name is running.
// Without that majority, the removal of name could never commit, and would also end the current
// quorum.
func (cl *cluster) majorityWithout(name string, present map[string]metastore.Presence) error {
	remain, running := 0, 0
	for _, v := range cl.meta.Voters() {
		if v.ID == name || !v.Voting {
			continue
		}
		remain++
		if present[v.ID] == metastore.AsVoter {
			running++
		}
	}
	if 2*running <= remain {
		return fmt.Errorf("%w: of the %d remaining voters, %d are running", ErrNoQuorum, remain, running)
	}
	return nil
}

// checkListed refuses to run a node without a vote under the name of a voter. The cluster would
// seem complete, and lose its quorum at the next restart of a voter.
func (cl *cluster) checkListed() error {
	if self, _ := cl.meta.Listed(); self.Voting && !cl.cfg.Voter {
		return fmt.Errorf("%w: the cluster counts on the vote of %q; start the node as a voter with its data directory, or replace the voter",
			ErrBadConfig, self.ID)
	}
	return nil
}

// LogEnd is the position of the last entry in a voter's Raft log.
type LogEnd struct {
	Node        string // the owner of the data directory
	Term, Index uint64
}

// Less orders log positions. Among a majority of the voters, the greatest log contains every
// committed entry.
func (e LogEnd) Less(o LogEnd) bool {
	return cmp.Or(cmp.Compare(e.Term, o.Term), cmp.Compare(e.Index, o.Index)) < 0
}

// ReadLogEnd reads the last log position in a voter's ClusterConfig.DataDir, so that an
// operator can choose the voter to Recover. The node must be stopped.
func ReadLogEnd(dataDir string) (LogEnd, error) {
	end, err := metastore.ReadLogEnd(dataDir)
	if err != nil {
		return LogEnd{}, fmt.Errorf("read the log of %s: %w", dataDir, recoverError(err))
	}
	return LogEnd(end), nil
}

// Recover restores a cluster that has permanently lost its quorum, by making the voter that cfg
// describes the only voter. It works offline, on the DataDir of a stopped node. cfg has the
// name and address that the node will use. Recover returns the new generation of every Fence.
//
// First stop all nodes of the cluster and copy all data directories. Recover the voter with the
// greatest ReadLogEnd, once, and start it. Start the others under new names, with empty data
// directories, with Join and without Bootstrap. The old voters must never run again.
//
// Entries that only the lost majority stored are lost, and uncommitted entries may become
// committed. All earlier fencing tokens are smaller than all new ones, so a database that
// compares with Fence.Less, as package orm does, needs no change. A database that stores only
// Epoch could refuse the right writer or accept the wrong one: store the returned generation in
// it before you start any node.
//
// It fails with ErrBadConfig if cfg does not describe a voter, or if the directory belongs to
// another node or cluster or holds no log.
func Recover(cfg Config) (generation uint64, err error) {
	if cfg, err = cfg.withDefaults(); err != nil {
		return 0, fmt.Errorf("recover: %w", err)
	}
	cc := cfg.Cluster
	if cc == nil || !cc.Voter || cc.DataDir == "" {
		return 0, fmt.Errorf("recover: %w: want a Cluster with Voter and DataDir", ErrBadConfig)
	}
	addr := cmp.Or(cc.Advertise, cc.Listen)
	if _, port, err := net.SplitHostPort(addr); err == nil && port == "0" || isEverywhere(addr) || addr == "" {
		return 0, fmt.Errorf("recover: %w: ClusterConfig.Advertise: want the address that others dial, not %q", ErrBadConfig, addr)
	}
	generation, err = metastore.Recover(metastore.Config{
		ID: cfg.Name, Addr: addr, DataDir: cc.DataDir, Voter: true, Logger: cfg.Logger,
		Bootstrap: &metastore.Bootstrap{
			Cluster: cc.clusterID(), Servers: []metastore.Server{{ID: cfg.Name, Addr: addr}},
		},
	})
	if err != nil {
		return 0, fmt.Errorf("recover: %w", recoverError(err))
	}
	return generation + 1, nil // as in Fence, see fenceOf
}

func recoverError(err error) error {
	for _, bad := range []error{metastore.ErrWrongNode, metastore.ErrWrongCluster, metastore.ErrNoLog} {
		if errors.Is(err, bad) {
			return fmt.Errorf("%w: %w", ErrBadConfig, err)
		}
	}
	return err
}

// relayPolicy decides which nodes may relay connections when two nodes cannot connect directly.
// Members relay between members. But a node may have lost its session because of the broken route,
// and then needs a relay to rejoin. So voters are also accepted as endpoints, and so are former
// members for leftFor.
type relayPolicy struct {
	cl *cluster

	mu   sync.Mutex
	left map[string]leftMember // by name
}

type leftMember struct {
	addr  string
	until time.Time
}

// leftFor is how long a former member may rejoin through a relay.
const leftFor = time.Hour

// relay is for transport.Config.Relay.
func (cl *cluster) relay() *transport.Relay {
	b := &relayPolicy{cl: cl, left: make(map[string]leftMember)}
	cl.watchers.add(b.note)
	return &transport.Relay{Through: b.through, Allow: b.allow}
}

func (b *relayPolicy) note(e MemberEvent) {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	for name, m := range b.left {
		if name == e.Member.Name || now.After(m.until) {
			delete(b.left, name)
		}
	}
	if e.Left {
		b.left[e.Member.Name] = leftMember{e.Member.Addr, now.Add(leftFor)}
	}
}

// each calls f with the name and address of every accepted endpoint, until f returns true. It
// reports whether f did.
func (b *relayPolicy) each(f func(name, addr string) bool) bool {
	for _, m := range b.cl.view.Load().members {
		if f(m.Name, m.Addr) {
			return true
		}
	}
	if meta := b.cl.openedMeta.Load(); meta != nil {
		for _, v := range meta.Voters() {
			if f(v.ID, v.Addr) {
				return true
			}
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for name, m := range b.left {
		if f(name, m.addr) {
			return true
		}
	}
	return false
}

// at returns the name of the node at addr.
func (b *relayPolicy) at(addr string) (node string, ok bool) {
	ok = addr != "" && b.each(func(name, at string) bool {
		if at == addr {
			node = name
		}
		return at == addr
	})
	return node, ok
}

// allow is transport.Relay.Allow.
func (b *relayPolicy) allow(from transport.Peer, addr string) (node string, ok bool) {
	if !b.each(func(name, _ string) bool { return name == from.NodeID }) {
		return "", false
	}
	return b.at(addr)
}

// through is transport.Relay.Through. It returns the other members, with lost and draining ones
// last. The order differs for each target, to spread the relayed traffic.
func (b *relayPolicy) through(addr string) []string {
	target, ok := b.at(addr)
	if !ok {
		return nil
	}
	type candidate struct {
		addr string
		rank uint64
	}
	var candidates []candidate
	for _, m := range b.cl.view.Load().members {
		if m.Name == target || m.Addr == addr || m.Name == b.cl.node.name {
			continue
		}
		rank := hashName(m.Name+" "+target) >> 1
		if _, lost := b.cl.lost.since.Load(m.Name); lost || m.Draining {
			rank |= 1 << 63
		}
		candidates = append(candidates, candidate{m.Addr, rank})
	}
	slices.SortFunc(candidates, func(a, b candidate) int { return cmp.Compare(a.rank, b.rank) })
	addrs := make([]string, len(candidates))
	for i, w := range candidates {
		addrs[i] = w.addr
	}
	return addrs
}
