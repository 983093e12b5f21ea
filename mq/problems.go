// SPDX-License-Identifier: MIT

// Lasting faults: each is logged once with its remedy, and shown by the console while it lasts.

package mq

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/postman"
)

// Problem is a lasting fault that needs an operator: its effect, its cause and its remedy.
type Problem = postman.Problem

// fault is a kind of Problem.
type fault struct {
	what string
	// remedy applies unless remedyFor knows the error.
	remedy string
	// after is how long the fault must last to be a problem. The problem ends when the fault was
	// not reported for lasts; 0 is faultLasts.
	after, lasts time.Duration
	// needsAck makes the fault a finding until an operator acknowledges it, instead of while it lasts.
	// isLoss marks such a fault as one about lost data.
	needsAck, isLoss bool
	// part keeps the faults of the readers on one node apart.
	part partition
}

func (f fault) in(p partition) fault {
	f.part = p
	return f
}

// attrs returns the attributes of the fault's log line.
func (f fault) attrs(err error, remedy string) []slog.Attr {
	attrs := []slog.Attr{slog.Any("err", err), slog.String("remedy", remedy)}
	if !f.needsAck {
		attrs = append(attrs, errorlog.HasOwnFinding)
	}
	if f.isLoss {
		attrs = append(attrs, errorlog.DataLoss)
	}
	return attrs
}

const (
	faultLasts = 15 * time.Second
	// refusalDelay replaces the delay of faultUnavailable when the servers
	// refuse the node, because waiting for an election does not fix that.
	refusalDelay = 3 * time.Second

	checkServer = "check that a majority of the queue's servers runs and is reachable"
	raiseLimit  = "raise mq.Config.MaxBytes and restart the nodes"
)

// The faults. "Troubleshooting" in docs/incidents/queue.md quotes some of their texts.
var (
	faultHosting     = fault{what: "queue server cannot run on this node", remedy: "correct the cause; messages wait in their senders' outboxes"}
	faultUnavailable = fault{what: "queue unavailable", remedy: checkServer, after: 20 * time.Second}
	faultRoutes      = fault{what: "queue servers cannot reach each other", remedy: "read that node's log, and open the nodes' port plus mq.Config.RoutePort between the voters", after: 45 * time.Second}
	faultIncomplete  = fault{what: "a voter has no queue", remedy: "deploy the program with mq.Part to all voters; messages wait in their senders' outboxes", after: 10 * time.Minute}
	faultConnection  = fault{what: "NATS connection error", remedy: "check the server's log", lasts: time.Minute}
	faultSend        = fault{what: "server refuses messages", remedy: checkServer, after: 12 * time.Second, lasts: 10 * time.Second}
	faultFull        = fault{what: "queue full", remedy: raiseLimit + ", or lower mq.Config.Keep"}
	faultRead        = fault{what: "delivery stopped", remedy: checkServer, after: 20 * time.Second}
	faultReceivers   = fault{what: "receivers fail", remedy: "fix the handler or the activation; the queue page lists the actors", after: time.Minute}
	faultEvents      = fault{what: "events fail", remedy: "fix the function of the consumer group", lasts: 6 * time.Minute}
	faultDead        = fault{what: "dead letter cannot be stored", remedy: "retry or discard dead letters, or " + raiseLimit, lasts: 6 * time.Minute}
	faultPurge       = fault{what: "processed messages cannot be purged", remedy: checkServer, after: 10 * time.Second}
	faultHistory     = fault{what: "message history is not kept", remedy: "a database restore will lose messages until this is corrected"}
	faultLimits      = fault{what: "stream settings differ from the configuration", remedy: "check the server's limits", after: 10 * time.Second, lasts: time.Minute}
	faultConsumer    = fault{what: "consumer unavailable", remedy: checkServer, after: 20 * time.Second}
	faultProgram     = fault{what: "program has no consumer", remedy: "correct the cause and restart the node", lasts: 24 * time.Hour, needsAck: true}
	faultBehind      = fault{what: "consumer is too far behind", remedy: "start or speed up its workers, or remove it with the command \"queue remove-group\"", lasts: time.Hour}
	faultDropped     = fault{what: "messages dropped", remedy: "discard dead letters, or " + raiseLimit, lasts: time.Hour, needsAck: true, isLoss: true}
	faultBackup      = fault{what: "messages cannot be copied to the database", remedy: "check the database; messages wait in their senders' outboxes", after: 20 * time.Second}
	faultRaise       = fault{what: "partitions cannot be raised", remedy: checkServer + "; messages wait in their senders' outboxes", after: 20 * time.Second}
	faultPartition   = fault{what: "reader of a partition cannot start", remedy: "correct the cause; all nodes need a version with partitions", after: 30 * time.Second}
	faultRestore     = fault{
		what: "messages lost by a database restore", lasts: 24 * time.Hour, needsAck: true, isLoss: true,
		remedy: "ask external programs to send that period again; raise mq.Config.KeepHistory and MaxBytes to cover the age of your backups",
	}
)

// The error codes of the server that this package knows.
const (
	codeAccountResources = 10002
	codeIncomplete       = 10004
	codeNoPeers          = 10005 // the cluster has, or knows so far, too few servers for the replicas
	codeUnavailable      = 10008
	codeNotLeader        = 10009
	codeMaxConsumers     = 10026
	codeMaxStreams       = 10027
	codeStorage          = 10047
	codeNoCluster        = 10074
	codeStoreFailed      = 10077
	codeOffline          = 10118
	codeNoLimits         = 10120
	codeMaxAckPending    = 10121
	codeMaxStreamBytes   = 10122
)

// remedyFor returns what to do about an error of the server, or "" if it is not known.
func remedyFor(err error) string {
	text := strings.ToLower(err.Error()) // some errors have no code, or share one
	switch {
	case errors.Is(err, errVersion):
		return "upgrade the NATS servers"
	case errors.Is(err, jetstream.ErrJetStreamNotEnabled), errors.Is(err, jetstream.ErrJetStreamNotEnabledForAccount), errors.Is(err, errNoJetStream):
		return "enable jetstream on the NATS servers and for the account"
	case strings.Contains(text, "authorization"), strings.Contains(text, "authentication"):
		return "put a valid user and password into the addresses of mq.Config.Servers, or check the certificates"
	case errors.Is(err, nats.ErrPermissionViolation):
		return "let the NATS user publish to NAME.>, NAME_dead.>, NAME_parked.>, NAME_history.>, the subjects of the partitions and $JS.>, and subscribe to _INBOX.>"
	case strings.Contains(text, "control line"):
		return "set max_control_line of the NATS servers to 4096 or more"
	case errors.Is(err, nats.ErrMaxPayload):
		return "set max_payload of the NATS servers to 1MB or more"
	case strings.Contains(text, "duplicates window"):
		return "raise jetstream.limits.duplicate_window of the NATS servers to mq.Config.Keep, or lower Keep"
	case isRefused(err, codeStorage, codeAccountResources, codeMaxStreamBytes):
		return "raise max_file_store of the NATS servers and max_file of the account to 3 times mq.Config.MaxBytes per replica, plus 2.5 times for each partition, or lower MaxBytes"
	case isRefused(err, codeNoPeers):
		return "run a NATS server with JetStream and enough max_file_store for each replica, or set mq.Config.Replicas"
	case isRefused(err, codeNoLimits, codeNoCluster):
		return "allow the account that number of replicas, or set mq.Config.Replicas"
	case isRefused(err, codeMaxStreams, codeMaxConsumers):
		return "raise max_streams and max_consumers of the account"
	case errors.Is(err, errParkedFull):
		return "fix the receivers that the queue page lists, or " + raiseLimit
	case errors.Is(err, ErrConfig):
		return "correct the configuration"
	}
	return ""
}

// problems tracks the faults of a node. Any goroutine may call its methods.
type problems struct {
	log *slog.Logger

	mu   sync.Mutex
	open map[problemKey]*problem
}

// problemKey has the remedy, so that each new reason for a fault is logged.
type problemKey struct {
	what, remedy string
	part         partition
}

type problem struct {
	Problem
	until    time.Time
	logged   bool
	needsAck bool
}

// report records that a fault has occurred, or still lasts.
func (p *problems) report(f fault, err error) {
	now, key := time.Now(), problemKey{f.what, cmp.Or(remedyFor(err), f.remedy), f.part}
	p.mu.Lock()
	known := p.open[key]
	if known == nil || now.After(known.until) {
		known = &problem{What: f.what, Remedy: key.remedy, Since: now, needsAck: f.needsAck}
		p.open[key] = known
	}
	known.Cause, known.until = headerText(err.Error()), now.Add(cmp.Or(f.lasts, faultLasts))
	log := !known.logged && now.Sub(known.Since) >= f.after
	known.logged = known.logged || log
	p.mu.Unlock()
	if log {
		p.log.LogAttrs(context.Background(), slog.LevelError, "mq: "+f.what, f.attrs(err, key.remedy)...)
	} else if kept := errorlog.Of(p.log); kept != nil && f.needsAck {
		kept.Add("mq: "+f.what, f.attrs(err, key.remedy)...) // an operator may have acknowledged the first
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
	for key := range p.open {
		if key.what == f.what && key.part == f.part {
			delete(p.open, key)
		}
	}
}

// Problems returns the lasting faults that this node sees, the oldest first. Each was logged once as
// an error, and the console shows each as a finding. It does not block.
func (q *Queue) Problems() []Problem {
	return q.listProblems(func(*problem) bool { return true })
}

func (q *Queue) listProblems(include func(*problem) bool) []Problem {
	q.problems.mu.Lock()
	defer q.problems.mu.Unlock()
	var list []Problem
	for _, p := range q.problems.open {
		if p.logged && time.Now().Before(p.until) && include(p) {
			list = append(list, p.Problem)
		}
	}
	slices.SortFunc(list, func(a, b Problem) int { return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.What, b.What)) })
	return list
}

// consoleProblems is the postman.Reporter of a queue.
type consoleProblems struct{ q *Queue }

// Problems omits those that the console shows as logged errors.
func (c consoleProblems) Problems() []Problem {
	return c.q.listProblems(func(p *problem) bool { return !p.needsAck })
}

// isRefused reports whether an error is the server's response: with one of the codes, if any are given.
func isRefused(err error, codes ...jetstream.ErrorCode) bool {
	var refused *jetstream.APIError
	return errors.As(err, &refused) && (len(codes) == 0 || slices.Contains(codes, refused.ErrorCode))
}

// isUnavailable reports whether the server has responded that it has no leader or no majority at the moment.
func isUnavailable(err error) bool {
	return isRefused(err, codeIncomplete, codeUnavailable, codeNotLeader, codeOffline)
}

// isOutage reports whether a request has failed because its server is down or has no leader.
func isOutage(err error) bool {
	timedOut := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, nats.ErrTimeout)
	disconnected := errors.Is(err, nats.ErrReconnectBufExceeded) // the connection does not buffer requests
	return timedOut || disconnected || errors.Is(err, nats.ErrNoResponders) || isUnavailable(err)
}

// isServerMissing reports whether the servers have refused to create a stream because one of them is
// down, or has not announced itself since a restart. The same code also stands for a lack of storage.
func isServerMissing(err error) bool {
	return isRefused(err, codeNoPeers) && !strings.Contains(err.Error(), "insufficient storage")
}

// noRoom reports whether a stream has refused a message because it is full.
func noRoom(err error) bool { return isRefused(err, codeStoreFailed) }
