// SPDX-License-Identifier: MIT

// The session directory finds the gates that know a player, with a fixed number of messages.
//
// Each player has three homes, which a hash chooses from the ring: the nodes that have called Join. A gate lists
// a player at the homes before a session opens or arrives. Writes and reads go to all three homes and wait for two.
// Each read therefore sees each completed write, and one slow or failed home delays neither.
//
// The directory names only candidates. The gates have the sessions, so an outdated entry costs one query.
//
// After a membership change, each gate lists its players in the new ring, and then announces that ring. Until
// then, reads and writes need two homes in both rings, which share two homes after a single change. A gate is
// queried directly if it has announced no ring, or if fewer than two homes of its ring respond.

package gate

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	homesPerPlayer = 3
	homeQuorum     = 2
)

// A ring is an immutable set of homes. A node that restarts or loses its lease becomes a new, empty home.
type ring struct {
	id    uint64   // a hash of homes; not 0
	homes []uint64 // Member.Session
}

func newRing(homes []uint64) *ring {
	var sum uint64
	for _, home := range homes {
		sum += scramble(home)
	}
	return &ring{id: sum | 1, homes: homes}
}

// ID returns 0 for a nil ring.
func (r *ring) ID() uint64 {
	if r == nil {
		return 0
	}
	return r.id
}

// homesOf chooses a player's homes by rendezvous hashing. A ring that is too small has none. All releases must
// make the same choice.
func (r *ring) homesOf(player troupe.Ref) []uint64 {
	if len(r.homes) < homesPerPlayer {
		return nil
	}
	key := scramble(uint64(player.ID))
	for _, b := range []byte(player.Name) {
		key = scramble(key + uint64(b))
	}
	best := make([]uint64, homesPerPlayer)
	var scores [homesPerPlayer]uint64
	for _, home := range r.homes {
		score := scramble(key + scramble(home))
		for i := range scores { // insertion into a descending list
			if score >= scores[i] {
				scores[i], score = score, scores[i]
				best[i], home = home, best[i]
			}
		}
	}
	return best
}

// scramble is the output function of SplitMix64.
func scramble(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// gatesOf returns the other nodes whose gates may know a player. It waits up to answerTimeout.
func (c *Cluster) gatesOf(player troupe.Ref) []string {
	return c.consult(player, func(r *routeTable, home uint64) (homeReply, error) {
		return c.callHome(r, homeArgs{Home: home, Query: player})
	})
}

// likelyGate returns the only gate that the faster of two homes has for a player, or "". It is cheaper than
// gatesOf, but can miss a gate. It waits up to answerTimeout.
func (c *Cluster) likelyGate(player troupe.Ref) string {
	r := c.roster.routes.Load()
	homes := r.current.homesOf(player)
	if len(homes) == 0 {
		return ""
	}
	replies := make(chan homeReply, homeQuorum)
	for _, home := range homes[:homeQuorum] {
		go func() { // it ends within peerTimeout
			reply, _ := c.callHome(r, homeArgs{Home: home, Query: player}) // a failure names no gate
			replies <- reply
		}()
	}
	select {
	case reply := <-replies:
		if len(reply.Gates) == 1 {
			return r.names[reply.Gates[0]]
		}
	case <-time.After(answerTimeout):
	}
	return ""
}

// homeResponse is the result of a call to one home.
type homeResponse struct {
	home  uint64
	gates []uint64
	err   error
}

// A homePoll has the homes of one read or write.
type homePoll struct {
	byRing    [][]uint64 // as routeTable.rings
	awaited   []uint64
	responded []uint64
}

// isOpen reports whether a ring lacks its quorum, and can still reach it.
func (p *homePoll) isOpen() bool {
	return slices.ContainsFunc(p.byRing, func(homes []uint64) bool {
		responded := countShared(homes, p.responded)
		return responded < homeQuorum && responded+countShared(homes, p.awaited) >= homeQuorum
	})
}

func countShared(a, b []uint64) (n int) {
	for _, x := range a {
		if slices.Contains(b, x) {
			n++
		}
	}
	return n
}

// consult is gatesOf with any call that queries a home for the player. Calls may continue after it has returned.
func (c *Cluster) consult(player troupe.Ref, call func(r *routeTable, home uint64) (homeReply, error)) []string {
	r := c.roster.routes.Load()
	if len(r.names) == 0 {
		return c.peers()
	}
	var poll homePoll
	responses := make(chan homeResponse, homesPerPlayer*len(r.rings))
	for _, users := range r.rings {
		homes := users.ring.homesOf(player)
		poll.byRing = append(poll.byRing, homes)
		for _, home := range homes {
			if r.names[home] == "" || slices.Contains(poll.awaited, home) {
				continue
			}
			poll.awaited = append(poll.awaited, home)
			go func() { // it ends within peerTimeout
				reply, err := call(r, home)
				responses <- homeResponse{home, reply.Gates, err}
			}()
		}
	}
	gates := slices.Clone(r.unlisted)
	for _, lease := range poll.await(responses) {
		gates = append(gates, c.roster.routes.Load().names[lease])
	}
	for i, homes := range poll.byRing {
		if countShared(homes, poll.responded) < homeQuorum {
			gates = append(gates, r.rings[i].nodes...)
		}
	}
	gates = slices.DeleteFunc(gates, func(name string) bool { return name == "" || name == c.node.Name() })
	slices.Sort(gates)
	return slices.Compact(gates)
}

// await returns the gates that the homes name. It waits up to answerTimeout.
func (p *homePoll) await(responses <-chan homeResponse) (gates []uint64) {
	timeout := time.NewTimer(answerTimeout)
	defer timeout.Stop()
	for p.isOpen() {
		select {
		case <-timeout.C:
			return gates
		case response := <-responses:
			p.awaited = slices.DeleteFunc(p.awaited, func(home uint64) bool { return home == response.home })
			if response.err == nil {
				p.responded = append(p.responded, response.home)
				gates = append(gates, response.gates...)
			}
		}
	}
	return gates
}

func (c *Cluster) callHome(r *routeTable, args homeArgs) (homeReply, error) {
	if args.Home == r.own {
		return c.home.apply(&args)
	}
	ctx, cancel := context.WithTimeout(context.Background(), peerTimeout)
	defer cancel()
	return troupe.Invoke(ctx, c.receiverOf(r.names[args.Home]), homeMethod, args)
}

// queryGates queries the gates that may know args.Player. It ignores gates that do not respond within
// answerTimeout: a crashed gate must not lock its players out.
func (c *Cluster) queryGates(args hasArgs) []hasReply {
	replies, _ := c.queryEach(c.gatesOf(args.Player), args)
	return replies
}

// queryEach queries the gates of some other nodes, and the local gate. It reports whether all have responded.
func (c *Cluster) queryEach(nodes []string, args hasArgs) (replies []hasReply, complete bool) {
	replies, responded := make([]hasReply, len(nodes)), make([]bool, len(nodes))
	var queries sync.WaitGroup
	for i, node := range nodes {
		queries.Go(func() { replies[i], responded[i] = c.queryGate(node, args) })
	}
	queries.Wait()
	return append(replies, c.has(args)), !slices.Contains(responded, false)
}

// A gate reads the directory while it lists a login. It passes the result on in the Reason of the Opened event,
// which saves the actor a second read.
const (
	knownAtPrefix = "known at:"
	maxKnownAt    = 8 // gates in one Reason
)

// knownAtReason returns the Reason of an Opened event.
func knownAtReason(gates []string) string {
	if len(gates) > maxKnownAt {
		return ""
	}
	return strings.Join(append([]string{knownAtPrefix}, gates...), " ")
}

// gatesAtLogin is gatesOf for the player of an Opened event.
func (c *Cluster) gatesAtLogin(e *SessionEvent) []string {
	names, hasNames := strings.CutPrefix(e.Reason, knownAtPrefix)
	delayed := time.Since(time.UnixMilli(e.Identity.Opened)) > racing // another login may have completed since
	if !hasNames || delayed {
		return c.gatesOf(e.Identity.Player)
	}
	return slices.DeleteFunc(strings.Fields(names), func(name string) bool { return name == c.node.Name() })
}
