// SPDX-License-Identifier: MIT

// Authorization and fencing of messages between nodes.

package troupe

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe/internal/frame"
	"github.com/troupe-go/troupe/internal/metastore"
	"github.com/troupe-go/troupe/internal/metastore/core"
)

// Who may call what between nodes. A message counts as the node's that sends it
// here, whose roles are those of its certificate (without certificates, those it
// claims), whatever the message itself says; what it says is checked by admitOrigin.
//
//	kind            a node may call everything         any other node may call
//	no Callers      unless gate is its only role       what is open to gates
//	Callers(a, b)   with role a or b, or as a host     what is open to gates
//
// Open to gates are the methods marked for clients, and those whose argument is
// a GateCall. AccessSystem methods want one of systemRoles besides.

// roleGate is the role of nodes that serve the open network. One that has no
// other role is trusted with nothing but what its clients may do.
const roleGate = "gate"

// gateTopics begins the names of the topics that such nodes may publish to.
const gateTopics = "gate."

var systemRoles = []string{"gm", "system"}

// GateCall marks an argument type that gateways send on their own behalf, such as
// gate.SessionEvent. Nodes whose only role is "gate" may call a handler with such an argument,
// although clients may not.
//
// Used by package gate and other entry points; game logic does not need it.
type GateCall interface {
	// GateCall is a marker method. It is never called.
	GateCall()
}

// Callers restricts which nodes may call the actors of a kind: nodes whose certificate has one
// of the roles, and nodes that may host the kind (see Role). Other nodes may call only the
// methods marked for clients, which gateways need. Their other messages are refused with
// ErrAccess. The receiving node makes the check. Messages within one node are not restricted.
//
// Defaults to all nodes except those whose only role is "gate". Callers("gate") lets those
// nodes call every method too.
func Callers(roles ...string) Option {
	return option("Callers", func(c *kindConfig) error { c.callers = append(c.callers, roles...); return nil })
}

var gateCallType = reflect.TypeFor[GateCall]()

// openToGates reports whether a node that is only a gate may call a method.
func openToGates(m erased) bool {
	if m.Info().Access == AccessClient {
		return true
	}
	args := m.ArgsType()
	if args.Implements(gateCallType) {
		return true
	}
	return args.Kind() == reflect.Struct && args.NumField() == 1 && args.Field(0).Type.Implements(gateCallType)
}

// onlyGate reports whether a node with these roles is a gate and nothing else.
func onlyGate(roles []string) bool {
	return len(roles) > 0 && !slices.ContainsFunc(roles, func(r string) bool { return r != roleGate })
}

func shareOne(a, b []string) bool {
	return slices.ContainsFunc(a, func(r string) bool { return slices.Contains(b, r) })
}

// mayHost reports whether a node with these roles may host the kind.
func (k *kind) mayHost(roles []string) bool {
	if len(k.roles) == 0 {
		return !onlyGate(roles)
	}
	return shareOne(k.roles, roles)
}

// trusts reports whether a node with these roles may call everything but
// AccessSystem methods.
func (k *kind) trusts(roles []string) bool {
	if len(k.callers) == 0 {
		return k.mayHost(roles) || !onlyGate(roles)
	}
	return shareOne(k.callers, roles) || k.mayHost(roles)
}

// admit decides about a message from a node with these roles. It does not
// allocate unless it refuses.
func (k *kind) admit(node string, roles []string, m erased, msg *frame.Message) error {
	switch {
	case m == flushMethod, m == erased(&topicControlMethod.core) && len(msg.Args) == 0: // a topicTouch
		return nil // says nothing to the actor
	case !k.trusts(roles):
		if _, open := k.forGates[msg.Method]; open {
			return nil
		}
	case m.Info().Access != AccessSystem || msg.Hops > 1 || shareOne(systemRoles, roles):
		return nil // who passed it on, see admitOrigin, has asked its sender for the role
	}
	return fmt.Errorf("%w: %s.%s from node %q with roles %q", ErrAccess, k.name, m.Info().Name, node, roles)
}

// admitOrigin decides whether a node with these roles can have got a message to k from
// where the message says. Only nodes that may own its target pass messages on, for
// whatever sender. Others speak for themselves and for actors that they may host: with
// the epoch of another one, they could have its real messages refused (I2).
func (cl *cluster) admitOrigin(k *kind, node string, roles []string, msg *frame.Message) error {
	if msg.Hops > 1 {
		if k.clustered && k.mayHost(roles) {
			return nil
		}
		return fmt.Errorf("%w: node %q with roles %q may not forward a message to %s", ErrAccess, node, roles, k.name)
	}
	from := cl.byHash[msg.From.Kind]
	if from == nil || !from.clustered || from.mayHost(roles) {
		return nil
	}
	return fmt.Errorf("%w: node %q with roles %q may not send on behalf of %s", ErrAccess, node, roles, from.name)
}

// admitTopic decides about a message to a topic.
func admitTopic(topic string, roles []string) error {
	if onlyGate(roles) && !strings.HasPrefix(topic, gateTopics) {
		return fmt.Errorf("%w: topic %q from a node with roles %q", ErrAccess, topic, roles)
	}
	return nil
}

// fenceTable refuses what comes from activations that were overtaken (I2). It
// knows two reasons:
//
//   - Something with a newer epoch of the same actor was accepted here before, or
//     it is active here and has sent something.
//   - The directory has a newer epoch, and the session under which the sender
//     was activated is over. If that session lives, the actor was handed over
//     after it sent this: it is late, not a zombie's.
type fenceTable struct {
	mu      sync.Mutex
	seen    map[Ref]uint64 // newest epoch accepted
	version atomic.Uint64  // counts changes of seen
}

// maxFences bounds the table; when it is full it starts over, and the directory
// alone decides about senders that are not in it.
const maxFences = 1 << 16

// check refuses a message whose sending actor was overtaken.
func (f *fenceTable) check(cl *cluster, node string, msg *frame.Message) error {
	if msg.From.Kind == 0 || msg.FromEpoch == 0 {
		return nil
	}
	from := cl.refOf(msg.From)
	k := cl.node.kindOf(from.Kind)
	if k == nil || !k.clustered {
		return nil
	}
	session := cl.sessionOf(node, msg)
	// A claim is younger than the session it is under.
	held := session != 0 && session < msg.FromEpoch && cl.alive(session)
	err := f.pass(cl, k, from, msg.FromEpoch, held)
	if err != nil {
		k.count(CountDropStale, 1)
	}
	return err
}

// checkVia refuses a message that was passed on under a session that is over: it was
// held up on its way, and its sender, who knows that, sends to the owner itself by
// now (D4).
func (cl *cluster) checkVia(k *kind, msg *frame.Message) error {
	if msg.Hops < 2 || msg.Via > cl.meta.Applied() || cl.alive(msg.Via) {
		return nil
	}
	k.count(CountDropStale, 1)
	return fmt.Errorf("%w: forwarded under node lease %d, which has ended", ErrFenced, msg.Via)
}

// sessionOf returns the session under which a message left the node of its
// sender. One that another node has passed on says so itself.
func (cl *cluster) sessionOf(node string, msg *frame.Message) uint64 {
	if msg.Hops > 1 {
		return msg.FromSession
	}
	return cl.view.Load().session[node]
}

func (f *fenceTable) pass(cl *cluster, k *kind, ref Ref, epoch uint64, held bool) error {
	newest := uint64(0)
	if !held {
		newest = cl.newestEpoch(k, ref)
	}
	f.mu.Lock()
	seen := f.seen[ref]
	if epoch >= newest {
		f.noteLocked(ref, epoch)
	}
	f.mu.Unlock()
	return checkFence(ref, epoch, max(newest, seen))
}

// noteLocalSender notes that an activation on this node sends its first one-way message:
// actors here hear it without any check, and nothing of an earlier one afterwards.
func (f *fenceTable) noteLocalSender(ref Ref, epoch uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.noteLocked(ref, epoch)
}

func (f *fenceTable) noteLocked(ref Ref, epoch uint64) {
	if epoch <= f.seen[ref] {
		return
	}
	if len(f.seen) >= maxFences || f.seen == nil {
		f.seen = make(map[Ref]uint64)
	}
	f.seen[ref] = epoch
	f.version.Add(1)
}

func checkFence(ref Ref, epoch, newest uint64) error {
	if epoch >= newest {
		return nil
	}
	return fmt.Errorf("%w: from %v with epoch %d, the newest is %d", ErrFenced, ref, epoch, newest)
}

// checkReply refuses the reply of an activation that was overtaken. The handler
// may have run: the caller is in doubt. What was accepted before is noted in
// the cell here, so that replies cost no table.
//
// The reply to a flush is of a cell, not of its actor: a node that was given the
// id, and waits for that very flush before it activates, still has the epoch of an
// activation of long ago. What a lost session left behind is refused anyway (D4).
func (cl *cluster) checkReply(call *call, epoch uint64) error {
	link, c := call.link.Load(), call.target
	if epoch == 0 || link == nil || c == nil || !c.kind.clustered || call.m == flushMethod {
		return nil
	}
	x := c.extra()
	newest := x.answered.Load()
	if !cl.alive(link.session) {
		newest = max(newest, cl.newestEpoch(c.kind, c.ref()))
	}
	for epoch > newest && !x.answered.CompareAndSwap(newest, epoch) {
		newest = max(newest, x.answered.Load())
	}
	err := checkFence(c.ref(), epoch, newest)
	if err != nil {
		c.kind.count(CountDropStale, 1)
	}
	return err
}

// newestEpoch is the epoch of a claim in this node's copy of the directory.
func (cl *cluster) newestEpoch(k *kind, ref Ref) uint64 {
	owner, _ := cl.ownerOf(k, ref.ID, ref.Name)
	return owner.Epoch
}

// roleVoter is the role of the nodes that keep the log. A certificate with it
// is a key to everything in the cluster's metadata.
const roleVoter = "voter"

var errForbidden = errors.New("troupe: not allowed with these roles")

// authorizeMember lets voters alone change who the voters are, and each add
// only itself.
func authorizeMember(from metastore.Peer, add bool, id string) error {
	switch {
	case !slices.Contains(from.Roles, roleVoter):
		return fmt.Errorf("%w: %q does not have the role %s", errForbidden, from.Node, roleVoter)
	case add && from.Node != id:
		return fmt.Errorf("%w: %q may not make %q a voter", errForbidden, from.Node, id)
	}
	return nil
}

// authorizeInfo keeps a node to the roles that its certificate grants: neither
// may it claim others, nor host kinds that are for others.
func (cl *cluster) authorizeInfo(from metastore.Peer, info core.Info) error {
	for _, role := range info.Roles {
		if !slices.Contains(from.Roles, role) {
			return fmt.Errorf("%w: %q claims role %q", errForbidden, from.Node, role)
		}
	}
	if info.Voter && !slices.Contains(from.Roles, roleVoter) {
		return fmt.Errorf("%w: %q claims to be a voter", errForbidden, from.Node)
	}
	for _, name := range info.Kinds {
		if err := cl.authorizeClaim(from, name); err != nil {
			return err
		}
	}
	return nil
}

// authorizeClaim lets a node own only actors of kinds that it may host. Of a kind
// that is not registered on this node, nobody here can say who may.
func (cl *cluster) authorizeClaim(from metastore.Peer, kind string) error {
	k := cl.node.kindOf(kind)
	if k != nil && !k.mayHost(from.Roles) {
		return fmt.Errorf("%w: %q may not host %q", errForbidden, from.Node, kind)
	}
	return nil
}

// authorizeKey keeps a node to the keys "<what>/<its name>" and what is below them:
// each key has one writer, whose name it has. Some are about voters alone.
func authorizeKey(from metastore.Peer, key string) error {
	_, rest, _ := strings.Cut(key, "/")
	node, _, _ := strings.Cut(rest, "/")
	switch {
	case node != from.Node:
		return fmt.Errorf("%w: %q may not write %q", errForbidden, from.Node, key)
	case metastore.OfVoter(key) && !slices.Contains(from.Roles, roleVoter):
		return fmt.Errorf("%w: %q does not have the role %s and may not write %q", errForbidden, from.Node, roleVoter, key)
	}
	return nil
}
