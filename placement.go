// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"time"
)

// Placement chooses the node for a new activation of a virtual actor. It is a
// pure function: the same arguments give the same answer on every node. hosts
// is not empty and ordered by name; self is the index of the asking node in
// it, or -1. The result is an index into hosts.
type Placement func(id Ref, hosts []Host, self int) int

// Host is a node that may host a kind.
type Host struct {
	Node string
	// Hash is a hash of the node's name.
	Hash uint64
	// Load is the number of its active virtual actors, as last reported.
	Load int64
}

// PlaceHash distributes actors over the hosts by rendezvous hashing: when a host joins or
// leaves, only its share moves. It is the default.
func PlaceHash(id Ref, hosts []Host, _ int) int {
	key := hashKey(id)
	best, bestScore := 0, uint64(0)
	for i, h := range hosts {
		if score := mix64(key ^ h.Hash); i == 0 || score > bestScore {
			best, bestScore = i, score
		}
	}
	return best
}

// PlaceLocal prefers the node that sent the activating message. It falls back to PlaceHash if
// that node does not host the kind.
func PlaceLocal(id Ref, hosts []Host, self int) int {
	if self >= 0 {
		return self
	}
	return PlaceHash(id, hosts, self)
}

// PlaceLeastLoaded picks the less loaded of two hosts chosen by hashing. That balances the load
// without sending all new actors to one node (Mitzenmacher, "The Power of Two Choices", 2001).
// Active actors do not move, unless the kind has BalanceLoad.
func PlaceLeastLoaded(id Ref, hosts []Host, _ int) int {
	key := hashKey(id)
	a := int(mix64(key) % uint64(len(hosts)))
	b := a // another one, if there is one
	if others := len(hosts) - 1; others > 0 {
		b = (a + 1 + int(mix64(key+1)%uint64(others))) % len(hosts)
	}
	if hosts[b].Load < hosts[a].Load {
		return b
	}
	return a
}

// balanceSlack is how many actors more than the mean, and more than a quarter of
// it, a host may have before it gives some away. It is more than loads may
// change without being reported, so that a host that was filled up to the mean
// gives nothing back.
const balanceSlack = 16

// evenOut decides how many actors the host self gives to each other one: nothing
// until it has clearly more than the mean, then what it has above. Hosts below
// the mean are filled up to it; if several hosts give, each fills its part, so
// that none needs to know of the others' moves. It is pure.
func evenOut(loads []int64, self int) []int64 {
	var total, surplus, room int64
	for _, load := range loads {
		total += load
	}
	mean := total / int64(len(loads))
	limit := mean + max(mean/4, balanceSlack)
	if self < 0 || loads[self] <= limit {
		return nil
	}
	for _, load := range loads {
		if load > limit {
			surplus += load - mean
		}
		room += max(mean-load, 0)
	}
	mine := loads[self] - mean
	give := min(mine, room*mine/surplus)
	moves := make([]int64, len(loads))
	for i, load := range loads {
		if load < mean {
			moves[i] = give * (mean - load) / room
		}
	}
	return moves
}

// proposeShards assigns the shards of a stub kind to hosts. owners are the
// present owners, as indexes into hosts, or -1. It is pure: nodes with the same
// view propose the same; the slot claim decides.
//
// Shards without owner go to the best host with room, in rendezvous order. Then
// shards move from the host with the most to the one with the least until they
// differ by one at most, so that a host that comes gets K/n shards, one that
// goes gives up its own, and no other shard moves (I14). Consistent hashing with
// bounded loads (Mirrokni, Thorup, Zadimoghaddam, 2016) without memory of the
// owners moves more, because a changed bound makes shards spill over and back.
func proposeShards(kindName string, owners []int, hosts []Host) []int {
	assigned := append([]int(nil), owners...)
	if len(hosts) == 0 {
		return assigned
	}
	p := shardProposal{salt: hashName(kindName), hosts: hosts, assigned: assigned, load: make([]int, len(hosts))}
	for _, host := range assigned {
		if host >= 0 {
			p.load[host]++
		}
	}
	for shard, host := range assigned {
		if host < 0 {
			p.move(shard, p.best(shard))
		}
	}
	for {
		most, least := p.extremes()
		if p.load[most]-p.load[least] < 2 {
			return assigned
		}
		p.move(p.lightest(most, least), least)
	}
}

type shardProposal struct {
	salt     uint64
	hosts    []Host
	assigned []int
	load     []int
}

func (p *shardProposal) score(shard, host int) uint64 {
	return mix64(mix64(uint64(shard)^p.salt) ^ p.hosts[host].Hash)
}

func (p *shardProposal) move(shard, host int) {
	if old := p.assigned[shard]; old >= 0 {
		p.load[old]--
	}
	p.assigned[shard] = host
	p.load[host]++
}

// best is the host with the highest score of those that have room: for K/n
// shards, rounded down, and some for one more, so that there is room for all.
func (p *shardProposal) best(shard int) int {
	fair, more := len(p.assigned)/len(p.hosts), len(p.assigned)%len(p.hosts)
	for _, load := range p.load {
		if load > fair {
			more--
		}
	}
	best := -1
	for host, load := range p.load {
		if (load < fair || load == fair && more > 0) && (best < 0 || p.score(shard, host) > p.score(shard, best)) {
			best = host
		}
	}
	return best
}

func (p *shardProposal) extremes() (most, least int) {
	for host, load := range p.load {
		if load > p.load[most] {
			most = host
		}
		if load < p.load[least] {
			least = host
		}
	}
	return most, least
}

// lightest is the shard of a host that fits another host best.
func (p *shardProposal) lightest(from, to int) int {
	shard := -1
	for s, host := range p.assigned {
		if host == from && (shard < 0 || p.score(s, to) > p.score(shard, to)) {
			shard = s
		}
	}
	return shard
}

// runShards keeps the shards of the stubs this node hosts where the proposal
// wants them: it claims those that nobody owns and moves its own, one after the
// other, when the members changed. One whose handler takes long leaves within its
// own time; the others, and the claims, go on after shardPeriod.
func (cl *cluster) runShards() {
	h := newHandOff(cl)
	cl.wg.Go(func() { h.run(cl.ctx) })
	for {
		if !cl.draining.Load() {
			for _, k := range cl.node.sortedKinds() {
				if k.class == classStub && k.hosted.Load() {
					cl.placeShards(k, h)
				}
			}
		}
		if !cl.sleep(shardPeriod) {
			return
		}
	}
}

// shardPeriod is how often stubs are looked at: a shard of a dead node waits
// this long for its next owner at most, if no message asks for it earlier.
const shardPeriod = 250 * time.Millisecond

func (cl *cluster) placeShards(k *kind, h *handOff) {
	v := cl.view.Load()
	hosts := v.hosts[k.name]
	self := -1
	for i, host := range hosts {
		if host.Node == cl.node.name {
			self = i
		}
	}
	if self < 0 {
		return
	}
	own := cl.session.Load()
	for shard, want := range cl.propose(k, hosts) {
		owner, owned := cl.meta.LookupSlot(k.name, uint32(shard))
		switch {
		case !owned && want == self:
			if c, err := k.resolve(ID(k.name, int64(shard))); err == nil {
				c.pushSystem((*cell).wakeShard)
			}
		case owned && owner.Session == own.Epoch():
			c, err := k.resolve(ID(k.name, int64(shard)))
			switch {
			case err != nil:
			case c.where.Load() != whereHere:
				c.pushSystem((*cell).wakeShard) // it was transferred to us
			case want != self:
				h.add(c, v.session[hosts[want].Node])
				h.wait(cl.ctx, shardPeriod)
			}
		}
	}
}

// Virtual actors that are active move when the members have changed, a few per
// second. How depends on the placement of their kind:
//
//   - PlaceHash: to the node that the hash prefers. Only a change of the members
//     changes that, and each actor has one such node, so it ends.
//   - BalanceLoad: from nodes with clearly more actors than the mean to those
//     with fewer, see evenOut.
//   - Any other: not at all. Under PlaceLocal an actor is where its messages come
//     from, which no load and no member tells; a function of the user's may pin
//     actors, or prefer something else at every look.

// runRebalance moves virtual actors and reports this node's load. It does not wait
// for those under way: one whose handler takes long leaves within its own time.
func (cl *cluster) runRebalance() {
	h := newHandOff(cl)
	cl.wg.Go(func() { h.run(cl.ctx) })
	reported := int64(-1)
	var plan []quota
	uneven := false // at the last plan
	for tick := 0; cl.sleep(time.Second); tick++ {
		if cl.draining.Load() {
			continue
		}
		if limit := cl.cfg.RebalanceRate; limit > 0 {
			limit = cl.rebalance(h, limit)
			switch at := tick % balanceEvery; {
			case at == 0:
				// Twice in a row: a node that was filled just now sees that the
				// others were filled, too, when they have told it.
				next := cl.planBalance(h)
				if plan = nil; uneven {
					plan = next
				}
				uneven = len(next) > 0
				fallthrough
			case at < balanceEvery-loadEvery:
				cl.balance(h, plan, limit)
			}
		}
		if tick%loadEvery == 0 {
			if cl.updateFailed.Swap(false) {
				reported = -1
			}
			reported = cl.reportLoad(reported)
		}
	}
}

// loadEvery is how many seconds lie between load reports, which are only sent
// when the load has changed by a tenth.
const loadEvery = 3

func (cl *cluster) load() int64 {
	var n int64
	for _, k := range cl.node.sortedKinds() {
		if k.class == classVirtual {
			n += k.counts[CountActivations].Load() - k.counts[CountDeactivations].Load()
		}
	}
	return n
}

func (cl *cluster) reportLoad(reported int64) int64 {
	load := cl.load()
	if diff := max(load-reported, reported-load); reported >= 0 && diff*10 <= reported {
		return reported
	}
	ctx, cancel := context.WithTimeout(cl.ctx, time.Second)
	defer cancel()
	if cl.updateInfo(ctx, nil) != nil {
		return reported
	}
	return load
}

// rebalance moves up to limit actors of kinds placed by hash whose preferred
// host is another node, and returns what is left of the limit.
func (cl *cluster) rebalance(h *handOff, limit int) int {
	v := cl.view.Load()
	for _, k := range cl.node.sortedKinds() {
		hosts := v.hosts[k.name]
		if k.class != classVirtual || k.placement != nil || len(hosts) < 2 {
			continue
		}
		k.registry.each(func(c *cell) {
			if limit <= 0 || c.where.Load() != whereHere {
				return
			}
			target := hosts[PlaceHash(c.ref(), hosts, -1)]
			if target.Node != cl.node.name && !cl.reserved.has(c.coreID()) {
				if h.add(c, v.session[target.Node]) {
					limit--
				}
			}
		})
	}
	return limit
}

// balanceEvery is how many seconds lie between two plans of what to move to even
// loads out. Nothing moves in the last loadEvery of them, so that the next plan
// sees what this one has done.
const balanceEvery = 3 * loadEvery

// quota is how many actors of a kind are to move to a session.
type quota struct {
	kind    *kind
	session uint64
	count   int64
}

// planBalance decides what this node gives away, beside what is under way.
func (cl *cluster) planBalance(h *handOff) []quota {
	v := cl.view.Load()
	loads := make(map[string]int64, len(v.members))
	for _, m := range v.members {
		loads[m.Name] = m.Load
	}
	loads[cl.node.name] = cl.load()
	to, _ := h.moving()
	for target, count := range to {
		if m := v.bySess[target]; m != nil {
			loads[cl.node.name] -= count
			loads[m.Name] += count
		}
	}
	var plan []quota
	for _, k := range cl.node.sortedKinds() {
		hosts := v.hosts[k.name]
		if !k.balanced || len(hosts) < 2 {
			continue
		}
		self, list := -1, make([]int64, len(hosts))
		for i, host := range hosts {
			list[i] = loads[host.Node]
			if host.Node == cl.node.name {
				self = i
			}
		}
		for i, count := range evenOut(list, self) {
			if count > 0 {
				plan = append(plan, quota{k, v.session[hosts[i].Node], count})
				loads[cl.node.name] -= count
				loads[hosts[i].Node] += count
			}
		}
	}
	return plan
}

// balance moves up to limit actors of what is left of a plan.
func (cl *cluster) balance(h *handOff, plan []quota, limit int) {
	for i := range plan {
		q := &plan[i]
		q.kind.registry.each(func(c *cell) {
			if limit > 0 && q.count > 0 && c.where.Load() == whereHere && h.add(c, q.session) {
				limit--
				q.count--
			}
		})
	}
}
