// SPDX-License-Identifier: MIT

// The faults of servers and of the database. They run on the test's goroutine, while the players go on.

package roommodel

import (
	"time"

	"github.com/troupe-go/troupe/gate/internal/modelservers"
)

const (
	// noticedOutage is the shortest outage of the database that must extend a grace time. A node reports
	// failing writes after 2 s, and the watchdog checks every 5 s.
	noticedOutage = 8 * time.Second
	// recoveryTime is the longest pause of package orm between two attempts, and a lease.
	recoveryTime = 8 * time.Second
)

func nameOf(node int) string { return modelservers.Name(node) }

func (m *model) fault() {
	faults := []func(){m.deploy, m.deploy, m.crashOne, m.crashAll, m.failDatabase, m.failDatabase, m.crashInOutage}
	if m.Size() > 1 {
		faults = append(faults, m.crashOne, m.isolate, m.deployAll)
	}
	m.during(&m.ledger.troubles, pick(m.random, faults...))
}

func (m *model) during(list *periods, f func()) {
	m.ledger.with(list.begin)
	f()
	m.ledger.with(list.end)
}

func (m *model) downtime() time.Duration {
	return pick(m.random, 0, time.Second, 4*time.Second, 12*time.Second, 25*time.Second, 70*time.Second)
}

// deploy restarts the nodes gracefully, one after the other.
func (m *model) deploy() {
	if m.Size() == 1 {
		m.deployAll()
		return
	}
	for node := range m.Size() {
		m.stop(node)
		time.Sleep(m.downtime() / 10)
		m.restart(node)
	}
}

func (m *model) deployAll() {
	for node := range m.Size() {
		m.stop(node)
	}
	m.restartAll()
}

func (m *model) crashOne() {
	if m.Size() == 1 {
		m.crashAll()
		return
	}
	node := m.random.IntN(m.Size())
	m.crash(node)
	time.Sleep(m.downtime() / 2)
	m.restart(node)
	time.Sleep(4 * time.Second) // the lease of the crashed node
}

func (m *model) crashAll() {
	for node := range m.Size() {
		m.crash(node)
	}
	m.restartAll()
}

// crashInOutage loses the writes that wait for the database.
func (m *model) crashInOutage() {
	m.during(&m.ledger.unsaved, func() {
		m.setDatabase(pick(m.random, refuses, hangs, readOnly, losesReplies, slow))
		time.Sleep(pick(m.random, time.Second, 3*time.Second))
		for node := range m.Size() {
			m.crash(node)
		}
		m.setDatabase(healthy)
	})
	m.restartAll()
}

func (m *model) restartAll() {
	m.during(&m.ledger.outages, func() { time.Sleep(m.downtime()) })
	for node := range m.Size() {
		m.restart(node)
	}
}

func (m *model) failDatabase() {
	fault, length := 1+dbFault(m.random.IntN(int(dbFaults-1))), time.Second+m.downtime()
	fail := func() {
		m.setDatabase(fault)
		time.Sleep(length)
		m.setDatabase(healthy)
	}
	m.during(&m.ledger.unsaved, func() {
		if fault <= readOnly && length >= noticedOutage {
			m.during(&m.ledger.outages, fail)
		} else {
			fail()
		}
		time.Sleep(recoveryTime)
	})
}

// isolate cuts a node off from the others. Its clients and the database still reach it.
func (m *model) isolate() {
	c, node := m.Servers.(modelservers.Cluster), m.random.IntN(m.Size())
	m.ledger.note("%s is isolated", nameOf(node))
	done := m.ledger.nodeFails(nameOf(node))
	c.Isolate(node + 1)
	time.Sleep(m.downtime() / 4)
	c.Heal()
	time.Sleep(recoveryTime)
	done()
	m.ledger.note("the network has healed")
}

func (m *model) setDatabase(fault dbFault) {
	m.ledger.note("the database %v", fault)
	m.store.fault.Store(int32(fault))
}

func (m *model) stop(node int) {
	m.ledger.note("%s stops", nameOf(node))
	m.Stop(node)
}

func (m *model) crash(node int) {
	m.ledger.note("%s crashes", nameOf(node))
	done := m.ledger.nodeFails(nameOf(node))
	m.Crash(node)
	done()
}

func (m *model) restart(node int) {
	m.Restart(node)
	m.ledger.note("%s is running", nameOf(node))
}
