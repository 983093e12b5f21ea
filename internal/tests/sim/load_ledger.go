// SPDX-License-Identifier: MIT

package sim

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/transport"
)

// ledger records the work of the load model, and what the nodes report about it. Any goroutine may use it.
// All times are since the start of the run, and zero until the event.
type ledger struct {
	hist *history
	load *Load

	mu       sync.Mutex
	messages []*message // by number
	changes  []*change  // by number - 1
	actors   map[troupe.Ref]*actorRecord
	newest   map[stream]*message // the last that was handled
	inverted []inversion
	letters  []letterRecord
	warnings []warning
	crash    crashRecord
	applied  map[troupe.Ref][]int64 // see account.Applied
}

// message is one piece of work.
type message struct {
	form            form
	size, replySize int
	isHasty         bool // a call with hastyTimeout

	number     int
	from       troupe.Ref // zero for a client
	node       *troupe.Node
	deliveries []*delivery

	begunAt   time.Duration
	sentAt    time.Duration // the sender no longer blocks; not for blocking calls
	arrivedAt map[string]time.Duration
	ends      int // how often the sender got an outcome
	endedAt   time.Duration
	err       error
	// hasEndedInStop reports that the sender's node was stopping at endedAt. It is set only with err.
	hasEndedInStop bool

	replier                   *troupe.Node
	repliedAt, replyArrivedAt time.Duration
}

// delivery is a message for one of its receivers.
type delivery struct {
	to        troupe.Ref
	handled   int // how often
	handledAt time.Duration
}

func (m *message) data() []byte       { return stamped(ofMessage, m.number, m.size) }
func (m *message) target() troupe.Ref { return m.deliveries[0].to }

// bytes estimates what m adds to the load of the network.
func (m *message) bytes() int64 {
	if m.form.hasReply() {
		return int64(m.size + m.replySize)
	}
	return int64(m.size * min(len(m.deliveries), nodes-2))
}

func (m *message) String() string {
	from := "a client"
	if !m.from.IsZero() {
		from = m.from.String()
	}
	return fmt.Sprintf("%v %d (%d bytes, from %s on %s at %v)", m.form, m.number, m.size, from, m.node.Name(), m.begunAt.Round(time.Millisecond))
}

// origin is an actor or a client.
type origin interface {
	Ref() troupe.Ref
	Node() *troupe.Node
}

type client struct{ node *troupe.Node }

func (client) Ref() troupe.Ref      { return troupe.Ref{} }
func (c client) Node() *troupe.Node { return c.node }

// actorRecord is the history of one actor.
type actorRecord struct {
	hosts   []*troupe.Node  // of its activations
	since   []time.Duration // the start of each
	unsaved []*change
}

// activationAt returns the node of the last activation that has begun by a time, and when the next one has begun.
func (r *actorRecord) activationAt(at time.Duration) (node string, until time.Duration) {
	next := slices.IndexFunc(r.since, func(since time.Duration) bool { return since > at })
	if next < 0 {
		return r.hosts[len(r.hosts)-1].Name(), math.MaxInt64
	}
	return r.hosts[next-1].Name(), r.since[next]
}

// change is a change of a document.
type change struct {
	number int
	of     troupe.Ref
	at     time.Duration
}

// stream is a series of messages that have an order.
type stream struct {
	from, to troupe.Ref
	client   *troupe.Node
	isGlobal bool
}

// inversion is a message that was handled after a later one.
type inversion struct {
	to             troupe.Ref
	earlier, later *message
	at             time.Duration
}

type letterRecord struct {
	troupe.DeadLetter
	node string
}

type warning struct{ node, message, attributes string }

// crashRecord describes the crash of a run.
type crashRecord struct {
	node *troupe.Node // nil if there was none
	at   time.Duration
	// owned has the actors that were on the node, or on their way there.
	owned map[troupe.Ref]bool
}

func newLedger(hist *history, load *Load) *ledger {
	return &ledger{hist: hist, load: load, actors: make(map[troupe.Ref]*actorRecord), newest: make(map[stream]*message)}
}

func (l *ledger) now() time.Duration { return time.Since(l.hist.begin) }

// add numbers a message that is about to be sent, and returns it.
func (l *ledger) add(from origin, m *message, to ...troupe.Ref) *message {
	l.mu.Lock()
	defer l.mu.Unlock()
	m.number, m.from, m.node, m.begunAt = len(l.messages), from.Ref(), from.Node(), l.now()
	for _, ref := range to {
		m.deliveries = append(m.deliveries, &delivery{to: ref})
	}
	l.messages = append(l.messages, m)
	return m
}

// sent records that a future has begun.
func (l *ledger) sent(m *message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	m.sentAt = l.now()
}

// ended records the outcome that the sender gets.
func (l *ledger) ended(m *message, err error) {
	isStopping := err != nil && m.node.Health().State != "running"
	l.mu.Lock()
	defer l.mu.Unlock()
	m.ends++
	m.endedAt, m.err, m.hasEndedInStop = l.now(), err, isStopping
	if !m.form.hasReply() {
		m.sentAt = m.endedAt
	}
}

// answered is ended for a call.
func (l *ledger) answered(m *message, reply []byte, err error) {
	of, number, _ := findStamp(reply)
	if err == nil && (of != ofReply || number != m.number || len(reply) != m.replySize) {
		l.hist.violated("I19: %v got the reply %d with %d bytes", m, number, len(reply))
	}
	l.ended(m, err)
}

// handled records that a handler has begun, and returns its message.
func (l *ledger) handled(by origin, data []byte) *message {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, number, _ := findStamp(data)
	m, to := l.messages[number], by.Ref()
	i := slices.IndexFunc(m.deliveries, func(d *delivery) bool { return d.to == to })
	if i < 0 || len(data) != m.size {
		l.hist.violated("I18: %v handled %d bytes of %v", to, len(data), m)
		return m
	}
	m.deliveries[i].handled++
	m.deliveries[i].handledAt = l.now()

	s := stream{from: m.from, to: to, isGlobal: m.form == globalTopic}
	switch {
	case m.from.IsZero() && m.form == blockingCall:
		return m // each has its own caller
	case m.from.IsZero():
		s.client = m.node
	}
	if newest := l.newest[s]; newest != nil && newest.number > m.number {
		l.inverted = append(l.inverted, inversion{to, m, newest, l.now()})
	} else {
		l.newest[s] = m
	}
	return m
}

// replied records and returns the reply to m.
func (l *ledger) replied(m *message, on *troupe.Node) []byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	m.replier, m.repliedAt = on, l.now()
	return stamped(ofReply, m.number, m.replySize)
}

// Intercept implements transport.Interceptor. It records when a message or a reply first reaches a node.
func (l *ledger) Intercept(_, to string, _ transport.Lane, frame []byte, deliver func([]byte)) {
	if of, number, found := findStamp(frame); found {
		l.arrived(of, number, to)
	}
	deliver(frame)
}

func (l *ledger) arrived(of subject, number int, node string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch m := l.messages[number]; {
	case of == ofReply:
		m.replyArrivedAt = l.now()
	case m.arrivedAt == nil:
		m.arrivedAt = map[string]time.Duration{node: l.now()}
	case m.arrivedAt[node] == 0:
		m.arrivedAt[node] = l.now()
	}
}

// activated records an activation. It checks that the previous one has saved its changes (I22).
func (l *ledger) activated(a origin, loaded int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.hist.note("%v active on %s", a.Ref(), a.Node().Name())
	r := l.actors[a.Ref()]
	if r == nil {
		r = new(actorRecord)
		l.actors[a.Ref()] = r
	}
	if len(r.unsaved) > 0 && r.hosts[len(r.hosts)-1] != l.crash.node {
		l.hist.violated("I22: %v lost %d changes without a crash: it loaded change %d", a.Ref(), len(r.unsaved), loaded)
	}
	r.hosts, r.since, r.unsaved = append(r.hosts, a.Node()), append(r.since, l.now()), nil
}

// changed records a change of an actor's document, and returns its number.
func (l *ledger) changed(a origin) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := &change{number: len(l.changes) + 1, of: a.Ref(), at: l.now()}
	l.changes = append(l.changes, c)
	if r := l.actors[c.of]; a.Node() != l.crash.node {
		r.unsaved = append(r.unsaved, c)
	}
	return c.number
}

// saved records a document that the database has accepted.
func (l *ledger) saved(document []byte) {
	var stored struct{ Change int }
	if err := json.Unmarshal(document, &stored); err != nil {
		l.hist.violated("I21: a saved document is invalid: %v", err)
	}
	number := stored.Change
	if number == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	r := l.actors[l.changes[number-1].of]
	l.checkSavedInTime(r)
	r.unsaved = slices.DeleteFunc(r.unsaved, func(c *change) bool { return c.number <= number })
}

// crashed is called just before a node crashes.
func (l *ledger) crashed(n *troupe.Node) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.crash = crashRecord{n, l.now(), make(map[troupe.Ref]bool)}
	for ref, r := range l.actors {
		l.crash.owned[ref] = slices.Contains(r.hosts, n)
		if r.hosts[len(r.hosts)-1] == n {
			r.unsaved = nil
		}
	}
}

// noteOwned records the actors that belong to the crashed node, according to the directory of another one.
func (l *ledger) noteOwned(other *troupe.Node) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for ref := range l.crash.owned {
		if owner, _ := other.Inspect().Where(ref); owner == l.crash.node.Name() {
			l.crash.owned[ref] = true
		}
	}
}

func (l *ledger) deadLetter(node string, letter troupe.DeadLetter) {
	l.mu.Lock()
	defer l.mu.Unlock()
	// A node that refuses a frame names neither itself nor the handler.
	if letter.To.Kind == "listener" && letter.To.Node == "" {
		letter.To.Node = node
	}
	if letter.Method == strconv.Itoa(int(receiverTake.Number)) {
		letter.Method = receiverTake.Name
	}
	l.letters = append(l.letters, letterRecord{letter, node})
}

func (l *ledger) warned(node string, r slog.Record) {
	var attributes strings.Builder
	for attr := range r.Attrs {
		if attr.Key != "remedy" {
			attributes.WriteString(attr.String() + " ")
		}
	}
	l.hist.note("%s warns: %s %s", node, r.Message, &attributes)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.warnings = append(l.warnings, warning{node, r.Message, attributes.String()})
}
