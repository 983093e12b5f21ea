// SPDX-License-Identifier: MIT

package troupe

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/core/mpsc"
	"github.com/troupe-go/troupe/internal/show"
)

// Inspector examines a running node, for consoles and tests; see Node.Inspect. It has no cost
// while it is not used. Any goroutine may use it.
//
// Used by tests and operations tools; game logic does not need it.
type Inspector struct{ node *Node }

// Inspect returns the Inspector of the node.
//
// Used by tests and operations tools; game logic does not need it.
func (n *Node) Inspect() Inspector { return Inspector{n} }

// Context returns a context that is canceled when the node ends, after its actors have stopped.
// It is meant for goroutines that monitor the node, and is available before Start.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Context() context.Context { return i.node.base }

// Clustered reports whether the node was configured with a cluster. It is known before Start.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Clustered() bool { return i.node.cluster != nil }

// Where returns the node on which an actor is active, according to this node's directory. It
// returns false if the actor is not active; the next message to a virtual actor would activate
// it.
//
// Used by tests and operations tools; game logic does not need it.
func (i Inspector) Where(ref Ref) (node string, ok bool) {
	n := i.node
	k := n.kindOf(ref.Kind)
	switch {
	case k == nil:
		return "", false
	case ref.Node != "" && ref.Node != n.name:
		if n.cluster == nil {
			return "", false
		}
		_, member := n.cluster.view.Load().session[ref.Node]
		return ref.Node, member
	case k.clustered:
		if n.cluster.openedMeta.Load() == nil {
			return "", false
		}
		owner, ok := n.cluster.ownerOf(k, ref.ID, ref.Name)
		return owner.Node, ok
	case k.registry.get(ref.ID, ref.Name) == nil:
		return "", false
	}
	return n.name, true
}

// onTurn runs f on the turn of an actor of this node, before queued messages. If ctx ends first, the actor is
// busy: f is never called, and the error is ErrTimeout. An inspection does not reset IdleAfter.
func (i Inspector) onTurn(ctx context.Context, ref Ref, f func(c *cell)) error {
	k := i.node.kindOf(ref.Kind)
	if k == nil {
		return i.node.unknownKind(ref.Kind)
	}
	c := k.registry.get(ref.ID, ref.Name)
	if c == nil || c.where.Load() == whereRemote || ref.Node != "" && ref.Node != i.node.name {
		return fmt.Errorf("%w: %v is not active on %s", ErrNoActor, ref, i.node.name)
	}
	var claimed atomic.Bool // set by the turn that runs f, or by the caller when it stops waiting
	var failed error
	done := make(chan struct{})
	if c.kind.class == classVirtual {
		c.extra().inspectors.Add(1)
		defer c.extra().inspectors.Add(-1)
	}
	ok := c.pushSystem(func(c *cell) {
		defer close(done)
		c.markInspected()
		if !claimed.CompareAndSwap(false, true) {
			return
		}
		defer func() {
			if v := recover(); v != nil { // an inspection must not make the actor fail
				failed = fmt.Errorf("%w: %v", ErrPanic, v)
			}
		}()
		f(c)
	})
	if !ok {
		return fmt.Errorf("%w: %v has just ended", ErrNoActor, ref)
	}
	select {
	case <-done:
		return failed
	case <-ctx.Done():
		if claimed.CompareAndSwap(false, true) {
			return fmt.Errorf("%w: %v is busy with a message", ErrTimeout, ref)
		}
		<-done
		return failed
	}
}

// markInspected tells touchAfterRun that the running entry of the system lane is an inspection.
func (c *cell) markInspected() {
	if x := c.ext.Load(); x != nil {
		x.inspected = true
		x.systemRuns--
	}
}

// ActorInfo is a snapshot of an actor.
//
// Used by the console and other operations tools; game logic does not need it.
type ActorInfo struct {
	Ref  Ref    `json:"ref"`
	Node string `json:"node"`
	// State is "active", "idle" (registered, but without an instance), "waiting" (for the
	// cluster or for a restart) or "busy". A busy actor did not respond, and only Queued and
	// Running are known.
	State string `json:"state"`
	// Running reports that a handler is running or about to run.
	Running bool  `json:"running"`
	Queued  int   `json:"queued"` // messages in the mailbox
	Fence   Fence `json:"fence,omitzero"`
	// Since is the time of activation on this node.
	Since time.Time `json:"since,omitzero"`
	// Timers counts the pending timers of Actor.After.
	Timers int `json:"timers"`
	// OffTurn counts the running functions that Go started.
	OffTurn int `json:"offTurn"`
	// Movable reports that Move can move the actor to another node, where it stays.
	Movable bool `json:"movable"`
	// Documents lists the actor's fields that have an exported field Data, such as orm.Doc and
	// live.Value. Secret fields, and documents that are not loaded, are omitted.
	Documents []Document `json:"documents"`
}

// Document is the data of an actor's field.
//
// Used by the console and other operations tools; game logic does not need it.
type Document struct {
	Field string          `json:"field"`
	Type  string          `json:"type"`
	Data  json.RawMessage `json:"data"`
}

// The maximum size of documents, in bytes of JSON.
const (
	documentRoom  = 16 << 10 // each
	documentsRoom = 36 << 10 // all of one actor
)

// Actor describes an actor that is active on this node. The snapshot is taken on the actor's
// turn, so it is consistent. An actor that does not respond before ctx ends is reported as
// "busy". It fails with ErrNoActor if the actor is not on this node.
//
// Used by tests and operations tools; game logic does not need it.
func (i Inspector) Actor(ctx context.Context, ref Ref) (ActorInfo, error) {
	return i.describe(ctx, ref, true)
}

// Status is Actor without the documents, which saves the cost of serializing them.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Status(ctx context.Context, ref Ref) (ActorInfo, error) {
	return i.describe(ctx, ref, false)
}

func (i Inspector) describe(ctx context.Context, ref Ref, documents bool) (ActorInfo, error) {
	info := ActorInfo{Ref: ref, Node: i.node.name, State: "busy", Documents: []Document{}}
	if k := i.node.kindOf(ref.Kind); k != nil {
		info.Movable = k.clustered && k.class == classVirtual && len(i.node.cluster.view.Load().hosts[k.name]) > 1
		if c := k.registry.get(ref.ID, ref.Name); c != nil {
			info.Running, info.Queued = isRunning(c), c.depth()
		}
	}
	err := i.onTurn(ctx, ref, func(c *cell) {
		switch {
		case c.waits():
			info.State = "waiting"
		case c.state == stateActive:
			info.State = "active"
		default:
			info.State = "idle"
		}
		if x := c.ext.Load(); x != nil {
			info.OffTurn = int(x.pending)
		}
		if c.actor == nil {
			return
		}
		info.Fence = i.node.fenceOf(c)
		info.Since = c.begun()
		info.Timers = int(c.actor.actorBase().pendingTimers.Load())
		if !documents {
			return
		}
		info.Documents = documentsOf(c, documentRoom, documentsRoom)
	})
	if info.State == "busy" && context.Cause(ctx) != nil {
		return info, nil
	}
	return info, err
}

// documentsOf returns the documents of an actor, truncated to each and to total bytes.
func documentsOf(c *cell, each, total int) []Document {
	list, holders := []Document{}, holdersOf(c.kind, reflect.ValueOf(c.actor).Elem())
	holders = slices.DeleteFunc(holders, func(h holder) bool { return !h.loaded })
	for _, h := range holders {
		list = append(list, Document{h.name, h.data().Type().String(), show.Value(h.data(), min(each, total/len(holders)))})
	}
	return list
}

// Documents returns ActorInfo.Documents of an actor on this node, truncated only at about room bytes
// of JSON in total. It fails with ErrTimeout if the actor is busy.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Documents(ctx context.Context, ref Ref, room int) ([]Document, error) {
	list := []Document{}
	err := i.onTurn(ctx, ref, func(c *cell) {
		if c.actor != nil {
			list = documentsOf(c, room, room)
		}
	})
	return list, err
}

// holder is a field of an actor that has a document.
type holder struct {
	name   string
	value  reflect.Value
	loaded bool
}

func (h holder) data() reflect.Value { return h.value.FieldByName("Data") }

// holdersOf returns the documents in the struct of an actor of kind k, without the secret ones.
func holdersOf(k *kind, actor reflect.Value) (all []holder) {
	for _, f := range k.documents {
		if !f.Secret {
			value, loaded := f.In(actor)
			all = append(all, holder{f.Name, value, loaded})
		}
	}
	return all
}

// Attachments calls see for each attachment of an actor on this node, on that actor's turn. see
// must return quickly. It fails with ErrTimeout if the actor is busy.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Attachments(ctx context.Context, ref Ref, see func(Attachment)) error {
	return i.onTurn(ctx, ref, func(c *cell) {
		if x := c.ext.Load(); x != nil {
			for _, a := range x.attachments {
				see(a)
			}
		}
	})
}

// Passivate saves a virtual actor on this node and removes it from memory once its mailbox is
// empty. The next message activates it again. It fails with ErrNoActor if the actor is not on
// this node. For other kinds, see Actor.Stop.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Passivate(ctx context.Context, ref Ref) error {
	if k := i.node.kindOf(ref.Kind); k != nil && k.class != classVirtual {
		return fmt.Errorf("%w: %v is of a %s kind, which does not support this operation", ErrBadArguments, ref, classNames[k.class])
	}
	return i.onTurn(ctx, ref, (*cell).passivate)
}

// Panic makes an actor of this node fail between two messages, as if a handler had panicked: the
// panic is logged and counted, and the kind's Supervision applies. ErrNoActor: it is not active here.
//
// Used by package troupetest; game logic does not need it.
func (i Inspector) Panic(ctx context.Context, ref Ref) error {
	var failed error
	err := i.onTurn(ctx, ref, func(c *cell) {
		if c.state != stateActive {
			failed = fmt.Errorf("%w: %v is not active now", ErrNoActor, ref)
			return
		}
		c.fail(newPanicError(c, "Inspector.Panic", "injected by a test"))
	})
	return cmp.Or(err, failed)
}

// movePatience is how long Move waits for the running handler and for the Raft log.
const movePatience = 5 * time.Second

// Move hands a virtual actor on this node over to another node, as a graceful shutdown does:
// the actor is saved, and its messages are forwarded. It returns when the actor has left. An actor
// that is placed by hash stays on the other node until it is passivated or that node stops. Move fails with
// ErrNoActor if the actor is not active here, with ErrBadArguments if the kind cannot move, and with ErrNoHost
// if the other node does not host the kind.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Move(ctx context.Context, ref Ref, node string) error {
	k := i.node.kindOf(ref.Kind)
	switch {
	case k == nil:
		return i.node.unknownKind(ref.Kind)
	case i.node.cluster == nil:
		return fmt.Errorf("%w: this node is standalone, so %v cannot move", ErrBadArguments, ref)
	case !k.clustered || k.class != classVirtual:
		return fmt.Errorf("%w: %v is of a %s kind, which does not support this operation", ErrBadArguments, ref, classNames[k.class])
	}
	cl := i.node.cluster
	v := cl.view.Load()
	if !slices.ContainsFunc(v.hosts[k.name], func(h Host) bool { return h.Node == node }) {
		return fmt.Errorf("%w: node %q does not host %s", ErrNoHost, node, k.name)
	}
	c := k.registry.get(ref.ID, ref.Name)
	notActive := fmt.Errorf("%w: %v is not active on %s", ErrNoActor, ref, i.node.name)
	if c == nil || c.where.Load() != whereHere {
		return notActive
	}
	if node == i.node.name {
		return nil
	}
	if err := cl.pinBeforeMove(c, v, node); err != nil {
		return err
	}
	h := newHandOff(cl)
	run, stop := context.WithCancel(cl.ctx)
	defer stop()
	cl.spawn(func() { h.run(run) })
	if h.add(c, v.session[node]) {
		h.wait(ctx, movePatience)
		if h.foundPassivated(ctx, c) {
			return notActive
		}
	}
	if c.where.Load() == whereHere {
		return fmt.Errorf("%w: %v is still on %s: it is busy, or could not be saved", ErrTimeout, ref, i.node.name)
	}
	return nil
}

// Message is a message that an actor handled while it was tapped; see Inspector.Messages.
//
// Used by the console and other operations tools; game logic does not need it.
type Message struct {
	// Number is greater than that of the messages before it.
	Number uint64    `json:"number"`
	At     time.Time `json:"at"`
	// From is the sending actor, such as player/42. It is empty for a client, for code outside of
	// actors, and for a one-way message that does not carry its sender.
	From string `json:"from,omitempty"`
	// Via is "durable" for a durable message, and "client" for a message that a client has sent
	// through a gate. Otherwise it is empty.
	Via    string `json:"via,omitempty"`
	Method string `json:"method"`
	// Args holds the arguments as received. Secret values are omitted.
	Args []Argument `json:"args"`
	// Result is the handler's result, or nil if it has none.
	Result json.RawMessage `json:"result,omitempty"`
	Error  string          `json:"error,omitempty"`
	// Took is the time in the handler.
	Took time.Duration `json:"took"` // in nanoseconds
	// Skipped counts the messages before this one that were handled but not recorded.
	Skipped int `json:"skipped,omitempty"`
}

// Argument is one argument of a Message.
//
// Used by the console and other operations tools; game logic does not need it.
type Argument struct {
	Name  string          `json:"name"`
	Value json.RawMessage `json:"value"`
}

// The limits of taps.
const (
	mostTaps       = 20               // tapped actors on one node
	tapPatience    = 5 * time.Second  // a tap ends this long after the last call of Messages
	tapKeeps       = 100              // recorded messages that a tap keeps
	tapPerSecond   = 100              // messages that a tap records per second
	tapBatch       = 64               // messages between two checks of the system lane
	tapPause       = time.Millisecond // the first pause on an empty mailbox; it doubles up to tapLongest
	tapLongest     = 8 * time.Millisecond
	tapWaits       = 2       // the value of cell.held while a tapped actor is idle
	argumentRoom   = 2 << 10 // bytes of all arguments of a message
	resultRoom     = 1 << 10
	maxMessageText = 500 // bytes of an error
)

// Messages taps an actor on this node. It returns the messages that the actor has handled since
// the one with the number after, oldest first. The first call starts the tap and returns
// nothing. A caller that calls again within 5 s receives every message, up to 100 per second
// and 100 per call. The tap ends 5 s after the last call, or when the actor leaves.
//
// The tapped actor pays for recording its messages, and waits up to 8 ms before it handles a
// message that arrives while it is idle. Other actors are not affected. Messages fails with
// ErrNoActor if the actor is not active on this node, and with ErrBusy if 20 actors of this
// node are already tapped.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Messages(ctx context.Context, ref Ref, after uint64) ([]Message, error) {
	book := i.node.diagnostics()
	var t *tap
	err := i.onTurn(ctx, ref, func(c *cell) { t = book.listen(c) })
	if err != nil {
		return nil, err
	}
	if t == nil {
		return nil, fmt.Errorf("%w: %d actors of %s are already tapped", ErrBusy, mostTaps, i.node.name)
	}
	return t.since(after), nil
}

// tap records the messages of one actor. It is an entry of the system lane that enqueues itself again after
// each run. It pops the messages from the mailbox, and delivers them with a wrapper method that records them.
// The normal path of a message therefore has no code for taps.
type tap struct {
	book  *diagnostics
	pause time.Duration // the next pause; used only on the actor's turn

	mu      sync.Mutex
	asked   time.Time
	last    uint64 // the number of the last message
	kept    []Message
	second  time.Time // start of the current second
	noted   int       // messages recorded in that second
	skipped int       // messages skipped since the last recorded one
}

// listen returns the tap of a cell, and starts it if necessary. It returns nil if the node has mostTaps. It
// runs on the cell's turn.
func (b *diagnostics) listen(c *cell) *tap {
	b.mu.Lock()
	t := b.taps[c]
	if t == nil && len(b.taps) < mostTaps {
		if b.taps == nil {
			b.taps = make(map[*cell]*tap)
		}
		t = &tap{book: b, pause: tapPause, asked: time.Now(), last: uint64(time.Now().UnixMicro())}
		b.taps[c] = t
		c.extra().inspectors.Add(1)
		c.pushSystemOwned(t.run)
	}
	b.mu.Unlock()
	if t != nil {
		t.mu.Lock()
		t.asked = time.Now()
		t.mu.Unlock()
	}
	return t
}

// wanted reports whether the tap continues. A stop or a move of the actor ends the tap.
func (t *tap) wanted(c *cell) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	x := c.extra()
	return time.Since(t.asked) < tapPatience && (c.state == stateActive || c.state == stateFresh) && x.stopping == nil && x.moving == nil
}

// run is the entry of the system lane.
func (t *tap) run(c *cell) {
	again := false
	defer func() { // also if a handler ends its goroutine
		if !again {
			t.book.mu.Lock()
			defer t.book.mu.Unlock()
			delete(t.book.taps, c)
			c.extra().inspectors.Add(-1)
			if stop := c.extra().stopping; stop != nil {
				stop.idle = false // the tap has kept the run from ending, so its messages are old
			}
		}
	}()
	c.markInspected()
	r, empty := c.turn, false
	for n := 0; n < tapBatch && !empty && c.mailboxIsNext(); n++ {
		if !t.wanted(c) {
			return
		}
		var e envelope
		switch c.pop(&e) {
		case mpsc.Pending:
			runtime.Gosched()
		case mpsc.Empty:
			empty = true
		case mpsc.Popped:
			t.pause = tapPause
			r.handOn()
			t.wrap(&e)
			c.redeliver(e)
		}
	}
	if !t.wanted(c) {
		return
	}
	if c.state == stateActive {
		c.touchAfterRun(0) // the run does not end while the tap lasts
	}
	if r.handOn(); empty {
		c.turnEnd()
		c.held.Store(tapWaits)
		time.Sleep(t.pause)
		c.held.Store(0)
		t.pause = min(2*t.pause, tapLongest)
	}
	again = true
	next := &sysMsg{run: t.run}
	if c.extra().hasDelayedWork() {
		next.kind = timerTurn // the rounds handle the messages meanwhile; see tapIfWatched
	}
	c.pushOwned(next)
}

// mailboxIsNext reports whether nothing has to run before the mailbox. A message that was set aside precedes it (P1).
func (c *cell) mailboxIsNext() bool {
	x := c.extra()
	return c.sys.Load() == nil && !x.hasDelayedWork() && len(x.again) == 0
}

// wrap makes the handler of e record the message.
func (t *tap) wrap(e *envelope) {
	if e.m != flushMethod {
		e.m = &tapped{e.m, t}
	}
}

// tapIfWatched is called for each message of a late actor.
func tapIfWatched(c *cell, e *envelope) {
	if c.extra().inspectors.Load() == 0 {
		return
	}
	book := c.kind.node.diagnostics()
	book.mu.Lock()
	defer book.mu.Unlock()
	if t := book.taps[c]; t != nil {
		t.wrap(e)
	}
}

// since returns the recorded messages whose number is greater than after.
func (t *tap) since(after uint64) []Message {
	t.mu.Lock()
	defer t.mu.Unlock()
	list := []Message{}
	for _, m := range t.kept {
		if m.Number > after || after > t.last { // a number above t.last is from a tap on another node
			list = append(list, m)
		}
	}
	return list
}

// wants reports whether the rate limit allows recording another message.
func (t *tap) wants(now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if now.Sub(t.second) >= time.Second {
		t.second, t.noted = now, 0
	}
	if t.noted++; t.noted > tapPerSecond {
		t.skipped++
		t.last++
		return false
	}
	return true
}

func (t *tap) keep(m *Message) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.last++
	m.Number, m.Skipped, t.skipped = t.last, t.skipped, 0
	if len(t.kept) == tapKeeps {
		t.kept = slices.Delete(t.kept, 0, 1)
		t.kept[0].Skipped++
	}
	t.kept = append(t.kept, *m)
}

// tapped wraps the method of a message, and records the call.
type tapped struct {
	erased
	tap *tap
}

func (m *tapped) invoke(ctx context.Context, self any, e *envelope, room *scratch) (reply pointer, err error) {
	if m.erased == takeMethod.untyped() {
		return m.invokeDurable(ctx, self, e, room)
	}
	now := time.Now()
	if !m.tap.wants(now) {
		return m.erased.invoke(ctx, self, e, room)
	}
	note := Message{At: now, Method: m.Info().Name, Error: "panic"}
	if m.erased == txMethod.untyped() {
		note.Args = stepsOf(e)
	} else {
		note.Args = argumentsOf(m.erased, e, argumentRoom)
	}
	if e.meta != nil && !e.meta.from.IsZero() {
		note.From = e.meta.from.String()
	} else if e.meta != nil && e.meta.client {
		note.Via = "client"
	}
	frame := self.(ActorHolder).actorBase().cell.frameIn(m.erased, e)
	defer func() { // the handler may panic
		note.Took = time.Since(now)
		frame.describe(&note, m.Info())
		m.tap.keep(&note)
	}()
	reply, err = m.erased.invoke(ctx, self, e, room)
	if note.Error = ""; err != nil {
		note.Error = clipError(err.Error())
		return reply, err
	}
	var result any
	if len(m.resultTypes()) > 0 && m.getReply(cmp.Or(reply, pointer(room)), &result) == nil {
		note.Result = show.JSON(result, resultRoom)
	}
	return reply, err
}

func clipError(text string) string {
	return strings.ToValidUTF8(text[:min(len(text), maxMessageText)], "")
}

// invokeDurable records a batch of durable messages one by one, up to the first that has failed.
// Each gets an equal share of the batch's time, which includes the save.
func (m *tapped) invokeDurable(ctx context.Context, self any, e *envelope, room *scratch) (reply pointer, err error) {
	now, k := time.Now(), self.(ActorHolder).actorBase().cell.kind
	letters := slices.Clone(takeMethod.core.argsIn(e).Interface().(takeArgs).Letters)
	taken := Taken{Failed: "panic"}
	defer func() { // the handler may panic
		for i := range letters {
			a := &letters[i]
			failed := taken.Done.Less(a.At)
			if m.tap.wants(now) {
				note := Message{At: now, From: a.From, Via: "durable", Method: a.Method, Args: argumentsOfArrival(k, a), Took: time.Since(now) / time.Duration(len(letters))}
				if failed {
					note.Error = clipError(taken.Failed)
				}
				m.tap.keep(&note)
			}
			if failed {
				return
			}
		}
	}()
	if reply, err = m.erased.invoke(ctx, self, e, room); err != nil {
		taken.Failed = err.Error()
	} else {
		taken = *(*Taken)(cmp.Or(reply, pointer(room)))
	}
	return reply, err
}

// argumentsOf returns the arguments of a message as JSON. Call it before the handler, which may change them.
func argumentsOf(m erased, e *envelope, room int) []Argument {
	args := []Argument{}
	holder, ok := m.(interface {
		argsIn(e *envelope) reflect.Value
	})
	if !ok {
		return args
	}
	info, v := m.Info(), holder.argsIn(e)
	for i := range v.NumField() {
		if v.Type().Field(i).Tag.Get("troupe") == "-" {
			continue // not a part of the message
		}
		a := Argument{Name: fmt.Sprint(i + 1)}
		if i < len(info.ArgNames) {
			a.Name = info.ArgNames[i]
		}
		if slices.Contains(info.Secret, a.Name) || show.Secret(v.Type().Field(i).Tag) {
			a.Value = json.RawMessage(`"(secret)"`)
		} else {
			a.Value = show.Value(v.Field(i), room)
		}
		room = max(0, room-len(a.Value))
		args = append(args, a)
	}
	return args
}

// argumentsOfArrival decodes the arguments of a durable message, whose encoded form contains the secrets.
func argumentsOfArrival(k *kind, a *Arrival) []Argument {
	if m, ok := k.byName[a.Method]; ok {
		decode := m.decodeArgs
		if a.JSON {
			decode = func(data []byte) (envelope, error) { return namedArgs(m, data) }
		}
		if decoded, err := decode(a.Args); err == nil {
			defer m.drop(decoded)
			return argumentsOf(m, &decoded, argumentRoom)
		}
	}
	return []Argument{{Name: "1", Value: json.RawMessage(`"(unreadable)"`)}}
}

// argsIn returns the arguments of e, for reading only.
func (m *typeless) argsIn(e *envelope) reflect.Value {
	if a := m.inside(e); a != nil {
		return reflect.NewAt(m.argsType, a).Elem()
	}
	return reflect.NewAt(m.argsType, e.ptr).Elem()
}

func (m *directMethod) argsIn(e *envelope) reflect.Value {
	if e.ptr == nil {
		return m.argsAt(unsafe.Pointer(&e.words))
	}
	return m.argsAt(e.ptr)
}

func (m *reflectMethod) argsIn(e *envelope) reflect.Value { return (*reflectStruct)(e.ptr).v }

// Wait sends an empty message to an actor on this node and returns how long the message waited
// in the mailbox. It fails with ErrNoActor if the actor is not active on this node.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Wait(ctx context.Context, ref Ref) (time.Duration, error) {
	if node, ok := i.Where(ref); !ok || node != i.node.name {
		return 0, fmt.Errorf("%w: %v is not active on %s", ErrNoActor, ref, i.node.name)
	}
	e, err := flushMethod.setArgs(nil)
	if err != nil {
		return 0, err
	}
	h, begin := sendingOf(i.node.WhileDraining(), ref), time.Now()
	r, err := h.call(ctx, &e)
	if err != nil {
		return time.Since(begin), err
	}
	i.node.release(flushMethod, r)
	return time.Since(begin), nil
}
