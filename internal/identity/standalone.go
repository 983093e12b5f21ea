// SPDX-License-Identifier: MIT

// One standalone node serves a database at a time.
//
// A standalone node has no Raft log, so the row of the Record is its lease. The holder rewrites the row
// every second, and a little less often while it rests. Every write is a compare-and-swap, so the processes agree on
// the holder. A second process is a successor. It waits, and takes the lease when the holder has released it or has
// been silent:
//
//   - The holder releases the lease when its node has stopped.
//   - A successor that players reach writes a request into the row. The holder then stops its node.
//     Until then the successor only rewrites the row unchanged, which ends the holder's rest. So a failed
//     deploy changes nothing.
//   - Silence is measured by the successor's own clock. The successor first rewrites the row, to prove
//     that the database accepts writes. So a database outage does not count as the holder's silence.
//   - A process that has the holder's directory knows that the holder has ended; see directory.
//
// A holder that is paused or cut off does not know that it has lost the lease until it reads the row
// again. Fencing tokens protect the documents meanwhile, and Process.Now keeps the IDs unique.

package identity

import (
	"encoding/json"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"
)

const (
	// beatEvery is the time between two heartbeats of a standalone node, and checkEvery between two reads.
	beatEvery  = time.Second
	checkEvery = beatEvery / 2
	// A holder rests when it has noticed no player, no other process, no failure and no slow read for restAfter. It then reads
	// the row only before a heartbeat, which it writes every restingBeatEvery. That must stay below probeAfter.
	restAfter        = 20 * time.Second
	restingBeatEvery = 3 * checkEvery
	// pollEvery is the time between two reads of a successor.
	pollEvery = 100 * time.Millisecond
	// After probeAfter without a heartbeat a successor rewrites the row, and probeWait later it takes the lease.
	probeAfter   = 2 * time.Second
	probeWait    = time.Second
	stoppedAfter = probeAfter + probeWait
	// leaseTime is how long the timestamps of IDs advance after a heartbeat. idMargin covers the IDs that a
	// generator borrows from the future.
	leaseTime = probeAfter + probeWait/2
	idMargin  = 200 * time.Millisecond
	// maxSkew is the most by which a successor moves its timestamps ahead, to pass those of its predecessor.
	maxSkew = time.Minute
	// yieldTime is how long a process leaves a free database to another that has a better claim.
	yieldTime = time.Second
	// createTimeout limits the creation of the Table, which takes dozens of round trips.
	createTimeout = time.Minute
	// rollbackTime is how long a change of the game's address can be rolled back without a flag.
	rollbackTime = time.Hour
	// trafficMoved is how long a successor that may be a replica refuses players, while none reaches the holder. It
	// covers a client's retry and the holder's next heartbeat.
	trafficMoved = 2*beatEvery + checkEvery
	// maxHosts bounds Lease.Hosts.
	maxHosts = 16
)

// Program describes a server, as far as that tells production from its copies. It is zero for a node
// without package server.
type Program struct {
	Game string `json:"game,omitempty"`
	// Host is the host of the server's URL, if it has one.
	Host string `json:"host,omitempty"`
	Dev  bool   `json:"dev,omitempty"`
	// Build identifies the executable.
	Build string `json:"build,omitempty"`
}

// Lease is the part of a Record that standalone nodes write.
type Lease struct {
	// Version and Beat are random. Version changes with every write, and Beat with those of the holder.
	Version string `json:"version"`
	Beat    string `json:"beat"`
	// Holder is the random ID of a Process.
	Holder string `json:"holder"`
	// Term increases with each holder.
	Term    uint64  `json:"term"`
	Program Program `json:"program,omitzero"`
	// Until is later than the timestamps of the holder's IDs and fences, in milliseconds since 1970.
	Until    int64 `json:"until"`
	Released bool  `json:"released,omitempty"`
	// Hosts are the names under which players have reached the game.
	Hosts []string `json:"hosts,omitempty"`
	// Successor is the process that asks for a handover.
	Successor string `json:"successor,omitempty"`
	// Replicated reports that players still reach a predecessor with the holder's build.
	Replicated bool `json:"replicated,omitempty"`
	// Players counts the requests of players to the holder.
	Players uint64 `json:"players,omitempty"`
	// FormerHost is the Program.Host before the holder's. Until FormerUntil, in milliseconds since 1970, a
	// server with that host may succeed, so that a deploy that changes the address can be rolled back.
	FormerHost  string `json:"formerHost,omitempty"`
	FormerUntil int64  `json:"formerUntil,omitempty"`
	// Indexes identifies the indexed fields of the holder's documents.
	Indexes string `json:"indexes,omitempty"`
	// Errors are the unacknowledged errors of a holder that has released the lease.
	Errors json.RawMessage `json:"errors,omitempty"`
}

func (l *Lease) version() string {
	if l == nil {
		return ""
	}
	return l.Version
}

// isHeld reports whether a process holds the lease, or has crashed while it did.
func (l *Lease) isHeld() bool { return l != nil && !l.Released }

func (p Program) String() string {
	switch {
	case p.Game == "":
		return "a node without package server"
	case p.Dev:
		return fmt.Sprintf("a local or development server of %q", p.Game)
	case p.Host == "":
		return fmt.Sprintf("a server of %q without -url", p.Game)
	}
	return fmt.Sprintf("the server of %q at %s", p.Game, p.Host)
}

// succession says when a program may take a database from its last holder.
type succession int

const (
	always succession = iota
	afterStop
	never
)

// succeeds compares a program with the last holder of a database. A program that is refused only while the
// holder runs could take the database in the gap of a restart, so a holder with a URL refuses it for good.
func (p Program) succeeds(l *Lease, formerHost string) succession {
	holder := l.Program
	rollsBack := !p.Dev && p.Host == l.FormerHost && time.Now().UnixMilli() < l.FormerUntil
	sameHost := holder.Host == "" || holder.Host == p.Host || holder.Host == formerHost || rollsBack
	switch {
	case holder.Game == "":
		return always
	case p.Game == "":
		return afterStop
	case !sameHost:
		return never
	case p.Dev && !holder.Dev, p.Game != holder.Game:
		return afterStop
	}
	return always
}

func (p Program) refusal(holder Program) error {
	remedy := "correct -db, or give this server a copy of the database and run the command dev-copy on that copy"
	if holder.Host != "" && !p.Dev {
		remedy += "; if the game's address has changed, add -former-url https://" + holder.Host
	}
	return &RefusalError{fmt.Sprintf("the database belongs to %v, but this is %v; %s (see docs/operate/staging.md)", holder, p, remedy)}
}

// hostName returns the DNS name in the Host header of a request. It returns "" for an IP address and for a
// name without a dot, because those belong to one process and not to the game.
func hostName(header string) string {
	host, _, err := net.SplitHostPort(header)
	if err != nil {
		host = header
	}
	host = strings.TrimSuffix(strings.ToLower(host), ".")
	isAddress := net.ParseIP(strings.Trim(host, "[]")) != nil
	if isAddress || !strings.Contains(host, ".") || len(host) > 253 {
		return ""
	}
	return host
}

// withHost returns hosts with name. Clients choose the header, so a full list stays as it is.
func withHost(hosts []string, name string) []string {
	if name == "" || len(hosts) >= maxHosts || slices.Contains(hosts, name) {
		return hosts
	}
	return append(slices.Clip(hosts), name)
}

// Encode returns the stored form of a record, or nil if it names no owner.
func Encode(r Record) ([]byte, error) {
	if r.ID == "" && r.Lease == nil {
		return nil, nil
	}
	return json.Marshal(r)
}

// Decode is the reverse of Encode. It leaves r.Noted unchanged.
func Decode(data []byte, r *Record) error {
	if err := json.Unmarshal(data, r); err != nil {
		return err
	}
	if r.Lease != nil {
		r.Cluster = Cluster{}
	}
	return nil
}
