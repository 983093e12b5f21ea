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
	b := a // a different host, if there is one
	if others := len(hosts) - 1; others > 0 {
		b = (a + 1 + int(mix64(key+1)%uint64(others))) % len(hosts)
	}
	if hosts[b].Load < hosts[a].Load {
		return b
	}
	return a
}

// balanceSlack: a host gives actors away only if its load exceeds the mean by more than this
// number, and by more than a quarter of the mean. That margin is larger than an unreported change
// of load, so a host that was filled up to the mean gives nothing back.
const balanceSlack = 16

// evenOut returns how many actors the host self moves to each other host. It moves none until its
// load is clearly above the mean, and then its excess over the mean. Hosts below the mean are
// filled up to it. If several hosts are above it, each fills a proportional part, so none needs to
// know the others' moves. It is a pure function.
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

// proposeShards assigns the shards of a stub kind to hosts. owners are the current owners, as
// indexes into hosts, or -1. It is a pure function, so nodes with the same view make the same
// proposal. The claim of the slot decides.
//
// Each shard without an owner goes to the host with the best rendezvous score that has capacity.
// Shards then move from the fullest host to the emptiest until their counts differ by at most one.
// So a new host gets K/n shards, a leaving host gives up its own, and no other shard moves (I14).
// Consistent hashing with bounded loads (Mirrokni, Thorup, Zadimoghaddam, 2016) ignores the current
// owners and moves more shards, because each change of the bound makes shards spill over and back.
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

// best returns the host with the highest score among those with capacity. Each host can take K/n
// shards, rounded down, and K%n hosts can take one more.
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

// lightest returns the shard of the host from that has the highest score on the host to.
func (p *shardProposal) lightest(from, to int) int {
	shard := -1
	for s, host := range p.assigned {
		if host == from && (shard < 0 || p.score(s, to) > p.score(shard, to)) {
			shard = s
		}
	}
	return shard
}

// runShards keeps the shards of the stubs that this node hosts where proposeShards assigns them. It
// claims shards without an owner, and moves its own shards one at a time after a membership change.
// It waits at most shardPeriod for each move, so a slow handler does not block the other moves and
// claims.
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

// shardPeriod is how often runShards checks the shards. After its owner's lease has ended, a shard
// waits at most this long for a new owner. A message makes that happen sooner.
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

// After a membership change, active virtual actors move at a limited rate. Their kind's placement
// decides where to:
//
//   - PlaceHash: to the node that the hash prefers. Each actor has one such node, which changes
//     only with the members, so the moves come to an end. An operator's move overrides it; see pins.
//   - BalanceLoad: from nodes with clearly more actors than the mean to nodes with fewer; see
//     evenOut.
//   - Any other placement: they do not move. PlaceLocal depends on where the messages come from,
//     which neither load nor membership shows. A custom function may pin actors, or return a
//     different host each time.

// runRebalance moves virtual actors and reports this node's load. It does not wait for the moves,
// so a slow handler delays only its own actor.
func (cl *cluster) runRebalance() {
	h := newHandOff(cl)
	cl.wg.Go(func() { h.run(cl.ctx) })
	reported := int64(-1)
	var plan []quota
	uneven := false // the previous plan had moves
	for tick := 0; cl.sleep(time.Second); tick++ {
		if cl.draining.Load() {
			continue
		}
		cl.dropUnusedPins()
		if limit := cl.cfg.RebalanceRate; limit > 0 {
			limit = cl.rebalance(h, limit)
			switch at := tick % balanceEvery; {
			case at == 0:
				// Act only on two uneven plans in a row. A node that has just received actors may
				// not have the new load reports of the others yet.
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

// loadEvery is the number of seconds between load reports. A report is sent only if the load has
// changed by more than a tenth.
const loadEvery = 3

func (cl *cluster) load() int64 {
	var n int64
	for _, k := range cl.node.sortedKinds() {
		if k.class == classVirtual {
			n += k.instances()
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
			if target.Node != cl.node.name && !cl.reserved.has(c.coreID()) && !cl.pins.has(c.ref()) {
				if h.add(c, v.session[target.Node]) {
					limit--
				}
			}
		})
	}
	return limit
}

// balanceEvery is the number of seconds between two balancing plans. No actor moves in the last
// loadEvery seconds, so that the next plan sees the effect of this one.
const balanceEvery = 3 * loadEvery

// quota is how many actors of a kind are to move to a session.
type quota struct {
	kind    *kind
	session uint64
	count   int64
}

// planBalance decides which actors this node gives away, in addition to the moves in progress.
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

// balance starts up to limit of the remaining moves of a plan.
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
