// SPDX-License-Identifier: MIT

// Lasting faults: each is logged once with its remedy, and shown by the console while it lasts.

package queue

import (
	"cmp"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/errorlog"
)

// Problem is a lasting fault that needs an operator.
type Problem struct {
	// What names the effect, Cause is the last error, and Remedy says what to do.
	What   string    `json:"what"`
	Cause  string    `json:"cause"`
	Remedy string    `json:"remedy"`
	Since  time.Time `json:"since"`
}

// fault is a kind of Problem.
type fault struct {
	what, remedy string
	// after is how long the fault must last to be a problem. The problem ends when the fault has not been reported
	// for lasts, or by default for faultLasts.
	after, lasts time.Duration
	// partition keeps the faults of the partitions on one node apart.
	partition int
}

func (f fault) in(partition int) fault {
	f.partition = partition
	return f
}

const (
	faultLasts    = 2 * requestTimeout
	checkDatabase = "check the database; no message is lost"
)

// The faults. docs/incidents/queue.md quotes their texts.
var (
	faultUnavailable = fault{what: "queue unavailable", remedy: "check the database and the cluster; messages wait in their senders' outboxes", after: 20 * time.Second}
	faultDatabase    = fault{what: "delivery stopped", remedy: checkDatabase, after: 20 * time.Second}
	faultBacklog     = fault{what: "parked messages cannot be read", remedy: checkDatabase, after: time.Minute, lasts: 2 * time.Minute}
	faultExpiry      = fault{what: "expired rows cannot be deleted", remedy: checkDatabase, after: time.Minute}
	faultPartition   = fault{what: "partition cannot start", remedy: "check the database and the cluster", after: 30 * time.Second}
	faultReceivers   = fault{what: "receivers fail", remedy: "fix the handler or the activation; the queue page lists the actors", after: time.Minute}
	faultEvents      = fault{what: "events fail", remedy: "fix the function of the consumer group", lasts: 6 * time.Minute}
	faultBlocked     = fault{what: "consumer blocks", remedy: "make the function of the consumer group return when its context ends", lasts: time.Hour}
	faultConsumer    = fault{what: "consumer unavailable", remedy: "check the database and the cluster", after: time.Minute, lasts: requestTimeout + 5*time.Second}
	faultBehind      = fault{what: "consumer is too far behind", remedy: `start or speed up its workers, or remove it with the command "queue remove-group"`, lasts: time.Hour}
)

// problems tracks the faults of a node. Any goroutine may call its methods.
type problems struct {
	log *slog.Logger

	mu   sync.Mutex
	open map[fault]*problem
}

type problem struct {
	Problem
	until    time.Time
	isLogged bool
}

// report records that a fault has occurred, or still lasts.
func (p *problems) report(f fault, err error) {
	now := time.Now()
	p.mu.Lock()
	known := p.open[f]
	if known == nil || now.After(known.until) {
		known = &problem{What: f.what, Remedy: f.remedy, Since: now}
		p.open[f] = known
	}
	known.Cause, known.until = shorten(err.Error(), maxText), now.Add(cmp.Or(f.lasts, faultLasts))
	isNew := !known.isLogged && now.Sub(known.Since) >= f.after
	known.isLogged = known.isLogged || isNew
	p.mu.Unlock()
	if isNew {
		p.log.Error("mq: "+f.what, "err", err, "remedy", f.remedy, errorlog.HasOwnFinding)
	}
}

// set is report, or ends the fault if err is nil.
func (p *problems) set(f fault, err error) {
	if err != nil {
		p.report(f, err)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.open, f)
}

// SetOutage reports that the destination of a consumer group is unavailable, or with a nil error that it is available
// again. An outage that is reported repeatedly for a minute becomes a Problem.
func (q *Queue) SetOutage(what, remedy string, err error) {
	q.problems.set(fault{what: what, remedy: remedy, after: time.Minute, lasts: 2 * workTime}, err)
}

// Problems returns the lasting faults that this node sees, the oldest first. It does not block.
func (q *Queue) Problems() (list []Problem) {
	q.problems.mu.Lock()
	defer q.problems.mu.Unlock()
	for _, p := range q.problems.open {
		if p.isLogged && time.Now().Before(p.until) {
			list = append(list, p.Problem)
		}
	}
	slices.SortFunc(list, func(a, b Problem) int { return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.What, b.What)) })
	return list
}
