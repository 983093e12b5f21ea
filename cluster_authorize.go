// SPDX-License-Identifier: MIT

// Authorization of messages between nodes, and the checks of replies and forwarded messages. cluster_fence.go checks
// the sending actor.

package troupe

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// Authorization between nodes. A message is attributed to the node at the other end of the
// connection, whatever the message says about its origin; admitOrigin checks that separately. A
// node's roles are those of its certificate or, without certificates, those that it claims.
//
//	kind            a node may call everything         any other node may call
//	no Callers      unless gate is its only role       what is open to gates
//	Callers(a, b)   with role a or b, or as a host     what is open to gates
//
// The methods that are open to gates are those marked for clients, and those whose argument is a
// GateCall. AccessSystem methods also require one of systemRoles.

// roleGate is the role of gateway nodes, which face the public network. A node with no other role
// may do only what its clients may do.
const roleGate = "gate"

// gateTopics is the prefix of the topics that such nodes may publish to.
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

// admit checks whether a node with these roles may send a message for m. It allocates only if it
// refuses.
func (k *kind) admit(node string, roles []string, m erased, msg *frame.Message) error {
	switch {
	case m == flushMethod, m == erased(&topicControlMethod.core) && len(msg.Args) == 0: // a topicTouch
		return nil // these messages reach no handler
	case !k.trusts(roles):
		if _, open := k.forGates[msg.Method]; open {
			return nil
		}
	case m.Info().Access != AccessSystem || msg.Hops > 1 || shareOne(systemRoles, roles):
		return nil // for a forwarded message, the first receiver has checked the role; see admitOrigin
	}
	return fmt.Errorf("%w: %s.%s from node %q with roles %q", ErrAccess, k.name, m.Info().Name, node, roles)
}

// admitOrigin checks the origin that a message claims. Only a node that may host the target may
// forward messages, and those can name any sender. Otherwise a node may send only as itself, or as
// an actor that it may host. If it could name any actor with a high epoch, it could get that
// actor's real messages fenced (I2).
func (k *kind) admitOrigin(node string, roles []string, from *kind, msg *frame.Message) error {
	if msg.Hops > 1 {
		if k.clustered && k.mayHost(roles) {
			return nil
		}
		return fmt.Errorf("%w: node %q with roles %q may not forward a message to %s", ErrAccess, node, roles, k.name)
	}
	if from == nil || !from.clustered || from.mayHost(roles) {
		return nil
	}
	return fmt.Errorf("%w: node %q with roles %q may not send on behalf of %s", ErrAccess, node, roles, from.name)
}

// admitTopic checks whether a node with these roles may publish to a topic.
func admitTopic(topic string, roles []string) error {
	if onlyGate(roles) && !strings.HasPrefix(topic, gateTopics) {
		return fmt.Errorf("%w: topic %q from a node with roles %q", ErrAccess, topic, roles)
	}
	return nil
}

// checkVia refuses a message that was forwarded under a session that has ended (D4). Its sender may
// know of that end, and may already be sending directly to the new owner.
func (cl *cluster) checkVia(k *kind, msg *frame.Message) error {
	if msg.Hops < 2 || msg.Via > cl.meta.Applied() || cl.alive(msg.Via) {
		return nil
	}
	k.count(CountDropStale, 1)
	return fmt.Errorf("%w: forwarded under node lease %d, which has ended", ErrFenced, msg.Via)
}

// messageSender is the actor that has sent a received message. It is zero if there is none.
type messageSender struct {
	ref  Ref
	kind *kind // nil if this node does not know it
	// session is the session under which the message left the sender's node. A forwarded message carries it in its
	// header.
	session uint64
}

// senderOf returns the sender of a message that has arrived from a node.
func (cl *cluster) senderOf(node string, msg *frame.Message) messageSender {
	if msg.From.Kind == 0 {
		return messageSender{}
	}
	s := messageSender{ref: Ref{ID: msg.From.ID, Name: msg.From.Name}, kind: cl.byHash[msg.From.Kind], session: msg.FromSession}
	if s.kind != nil {
		s.ref.Kind = s.kind.name
	}
	if msg.Hops <= 1 {
		s.session = cl.view.Load().session[node]
	}
	return s
}

// checkReply refuses the reply of an activation that has lost its claim. The handler may have run, so the outcome
// of the call is unknown. The newest accepted epoch is kept in the target's cell, so replies need
// no table lookup.
//
// The reply to a flush is not checked, because it comes from a cell and not from an activation. A
// node that has received the id, and waits for that same flush before it activates, still has the
// epoch of an old activation. Messages of a lost session are refused anyway (D4).
func (cl *cluster) checkReply(call *call, session, epoch uint64) error {
	c := call.target
	toClusteredActor := c != nil && c.kind.clustered
	fromActivation := epoch != 0 && call.m != flushMethod
	if !toClusteredActor || !fromActivation {
		return nil
	}
	x := c.extra()
	newest := x.answered.Load()
	knowsNewest := cl.meta.Applied() >= newest
	switch {
	case !cl.alive(session):
		newest = max(newest, cl.newestEpoch(c.kind, c.ref()))
	case epoch < newest && knowsNewest:
		return nil // the actor has replied, and was then handed over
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

// roleVoter is the role of the nodes that store the log. A certificate with this role gives full
// access to the cluster's metadata.
const roleVoter = "voter"

var errForbidden = errors.New("troupe: not allowed with these roles")

// authorizeMember allows only voters to change the set of voters. A voter may add only itself.
func authorizeMember(from metastore.Peer, add bool, id string) error {
	switch {
	case !slices.Contains(from.Roles, roleVoter):
		return fmt.Errorf("%w: %q does not have the role %s", errForbidden, from.Node, roleVoter)
	case add && from.Node != id:
		return fmt.Errorf("%w: %q may not make %q a voter", errForbidden, from.Node, id)
	}
	return nil
}

// authorizeInfo restricts a node to the roles of its certificate. It may neither announce other
// roles nor host kinds that require them.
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

// authorizeClaim lets a node own only actors of kinds that it may host. It allows kinds that are
// not registered on this node, because their roles are unknown here.
func (cl *cluster) authorizeClaim(from metastore.Peer, kind string) error {
	k := cl.node.kindOf(kind)
	if k != nil && !k.mayHost(from.Roles) {
		return fmt.Errorf("%w: %q may not host %q", errForbidden, from.Node, kind)
	}
	return nil
}

// authorizeKey restricts a node to the keys "<prefix>/<its name>" and those below them, so that
// each key has one writer. Some prefixes also require the voter role.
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
