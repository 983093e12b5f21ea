// SPDX-License-Identifier: MIT

package troupe

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/mpsc"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/typed"
)

// Inspector looks into a running node, for consoles and tests: see Node.Inspect. Who looks
// pays: nothing of it costs anything while nobody calls it. Any goroutine may use it.
//
// Used by the console and other operations tools; game logic does not need it.
type Inspector struct{ node *Node }

// Inspect returns the Inspector of the node.
//
// Used by the console and other operations tools; game logic does not need it.
func (n *Node) Inspect() Inspector { return Inspector{n} }

// Context ends when the node does, after its actors were stopped: for goroutines that look after
// a node. It is there before Start.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Context() context.Context { return i.node.base }

// Where returns the node on which an actor is active, as far as this one knows. It reports
// false if there is none: the next message to a virtual actor would activate it.
//
// Used by the console and other operations tools; game logic does not need it.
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
		if n.cluster.opened.Load() == nil {
			return "", false
		}
		owner, ok := n.cluster.ownerOf(k, ref.ID, ref.Name)
		return owner.Node, ok
	case k.registry.get(ref.ID, ref.Name) == nil:
		return "", false
	}
	return n.name, true
}

// onTurn runs f on the turn of an actor of this node, before queued messages. When ctx ends
// first, f is not called any more, and the error is ErrTimeout: the actor is busy. To look at
// an actor counts as using it, see IdleAfter.
func (i Inspector) onTurn(ctx context.Context, ref Ref, f func(c *cell)) error {
	k := i.node.kindOf(ref.Kind)
	if k == nil {
		return i.node.unknownKind(ref.Kind)
	}
	c := k.registry.get(ref.ID, ref.Name)
	if c == nil || c.where.Load() == whereRemote || ref.Node != "" && ref.Node != i.node.name {
		return fmt.Errorf("%w: %v is not active on %s", ErrNoActor, ref, i.node.name)
	}
	var claimed atomic.Bool // by f, or by whoever does not wait for it any more
	var failed error
	done := make(chan struct{})
	ok := c.pushSystem(func(c *cell) {
		defer close(done)
		if !claimed.CompareAndSwap(false, true) {
			return
		}
		defer func() {
			if v := recover(); v != nil { // the actor must not fail because somebody looks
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

// ActorInfo is a picture of an actor.
//
// Used by the console and other operations tools; game logic does not need it.
type ActorInfo struct {
	Ref  Ref    `json:"ref"`
	Node string `json:"node"`
	// State is "active"; or "idle", for a place that has no instance; "waiting", for the
	// cluster or for a restart; or "busy": the actor did not answer, and only Queued and
	// Running are known.
	State string `json:"state"`
	// Running: a handler runs, or is about to.
	Running bool  `json:"running"`
	Queued  int   `json:"queued"` // messages that wait
	Fence   Fence `json:"fence,omitzero"`
	// Since is when it was activated here.
	Since time.Time `json:"since,omitzero"`
	// Timers counts those of After that have yet to fire.
	Timers int `json:"timers"`
	// OffTurn counts functions of Go under way.
	OffTurn int `json:"offTurn"`
	// Movable: Move can send it to another node, and it stays there.
	Movable bool `json:"movable"`
	// Documents are the fields of the actor that have an exported field Data, as orm.Doc and
	// live.Value do, without what is secret.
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

// documentRoom is how many bytes of JSON a document is cut to.
const documentRoom = 16 << 10

// Actor describes an actor that is active on this node. It is asked on its own turn, so what
// it says is of one moment; one that does not answer until ctx ends is described from
// outside. ErrNoActor: it is not here.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Actor(ctx context.Context, ref Ref) (ActorInfo, error) {
	info := ActorInfo{Ref: ref, Node: i.node.name, State: "busy", Documents: []Document{}}
	if k := i.node.kindOf(ref.Kind); k != nil {
		info.Movable = k.clustered && k.class == classVirtual && k.placement != nil && len(i.node.cluster.view.Load().hosts[k.name]) > 1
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
			info.OffTurn = x.pending
		}
		if c.actor == nil {
			return
		}
		info.Fence = i.node.fenceOf(c)
		info.Since = c.begun()
		info.Timers = int(c.actor.actorBase().later.Load())
		for _, h := range holdersOf(reflect.ValueOf(c.actor).Elem()) {
			data := h.value.FieldByName("Data")
			info.Documents = append(info.Documents, Document{h.name, data.Type().String(), show.Value(data, documentRoom)})
		}
	})
	if info.State == "busy" && context.Cause(ctx) != nil {
		return info, nil
	}
	return info, err
}

// holder is a field of an actor that has a document.
type holder struct {
	name  string
	value reflect.Value
}

// holdersOf finds documents among the fields of an actor, and of what it embeds.
func holdersOf(actor reflect.Value) (all []holder) {
	for i := range actor.NumField() {
		f, v := actor.Type().Field(i), actor.Field(i)
		if v.Kind() != reflect.Struct || f.Type == reflect.TypeFor[Actor]() || show.Secret(f.Tag) {
			continue
		}
		data, ok := f.Type.FieldByName("Data")
		switch {
		case ok && data.IsExported() && len(data.Index) == 1:
			all = append(all, holder{f.Name, show.Open(v)})
		case f.Anonymous:
			all = append(all, holdersOf(v)...)
		}
	}
	return all
}

// ErrEdited: the field that was to be edited has another value by now.
var ErrEdited = errors.New("troupe: the field has another value by now")

// Edit assigns a field of a document (see ActorInfo.Documents) on the actor's turn: "Gold", or
// "doc.Gold" if several documents have it, and "Pos.X" inside a struct. old is the value that
// was seen, as ActorInfo shows it; ErrEdited says that it is another one by now. next is read as
// the type wants it. Fields that are no number, text, bool, time or duration are refused, and so
// are secret ones, with ErrBadArguments.
//
// If the document's type has a method CheckEdit(next *T) error, that may refuse. Then the actor is
// saved, if its document can be, and leaves memory, so that OnActivate derives everything else
// anew. If saving fails, the field has its old value again.
//
// A handler of the game is the better way, where there is one: it knows the rules.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Edit(ctx context.Context, ref Ref, field string, old json.RawMessage, next Text) error {
	var failed error
	err := i.onTurn(ctx, ref, func(c *cell) {
		if c.state != stateActive || c.leaseOver() {
			failed = fmt.Errorf("%w: %v is not active now", ErrNoActor, ref)
			return
		}
		if failed = i.edit(c, field, old, next); failed == nil && c.kind.class == classVirtual {
			c.passivate()
		}
	})
	return cmp.Or(err, failed)
}

func (i Inspector) edit(c *cell, field string, old json.RawMessage, next Text) error {
	holder, at, err := findField(reflect.ValueOf(c.actor).Elem(), strings.Split(field, "."))
	if err != nil {
		return fmt.Errorf("%w: %s", err, field)
	}
	var seen, now any
	if json.Unmarshal(old, &seen) != nil || json.Unmarshal(show.Value(at, documentRoom), &now) != nil || !reflect.DeepEqual(seen, now) {
		return fmt.Errorf("%w: %s is %v", ErrEdited, field, now)
	}
	before := reflect.New(at.Type()).Elem()
	before.Set(at)
	if err := typed.Text(at, string(next)); err != nil {
		return fmt.Errorf("%w: %s: %w", ErrBadArguments, field, err)
	}
	if err = checkEdit(holder.FieldByName("Data"), at, before); err == nil {
		if doc, ok := holder.Addr().Interface().(interface {
			Save(ctx context.Context) error
		}); ok {
			ctx, cancel := c.hookContext()
			defer cancel()
			err = doc.Save(ctx)
		}
	}
	if err != nil {
		at.Set(before)
	}
	return err
}

// checkEdit asks the document whether it likes its new state, which at has already: the method
// is called on a copy of the old one.
func checkEdit(data, at, before reflect.Value) error {
	check := reflect.New(data.Type()).MethodByName("CheckEdit")
	if !check.IsValid() {
		return nil
	}
	f := check.Type()
	if f.NumIn() != 1 || f.In(0) != reflect.PointerTo(data.Type()) || f.NumOut() != 1 || f.Out(0) != reflect.TypeFor[error]() {
		return fmt.Errorf("%w: %v.CheckEdit must be func(next *%v) error", ErrBadHandler, data.Type(), data.Type())
	}
	next := reflect.New(data.Type())
	next.Elem().Set(data)
	after := reflect.New(at.Type()).Elem()
	after.Set(at)
	at.Set(before)
	present := reflect.New(data.Type())
	present.Elem().Set(data)
	at.Set(after)
	err, _ := present.MethodByName("CheckEdit").Call([]reflect.Value{next})[0].Interface().(error)
	return err
}

// findField returns a field of a document, and the field of the actor that holds the document.
func findField(actor reflect.Value, path []string) (holder, at reflect.Value, err error) {
	for _, doc := range holdersOf(actor) {
		inside := path
		if len(path) > 1 && path[0] == doc.name {
			inside = path[1:]
		}
		found := doc.value.FieldByName("Data")
		for _, name := range inside {
			if found.Kind() != reflect.Struct || found.Type() == reflect.TypeFor[time.Time]() {
				found = reflect.Value{}
				break
			}
			f, ok := found.Type().FieldByName(name)
			if !ok || !f.IsExported() || show.Secret(f.Tag) {
				found = reflect.Value{}
				break
			}
			found = found.FieldByIndex(f.Index)
		}
		switch {
		case !found.IsValid():
			continue
		case at.IsValid():
			return holder, at, fmt.Errorf("%w: several documents have this field: put the document's name before it", ErrBadArguments)
		}
		holder, at = doc.value, found
	}
	if !at.IsValid() {
		return holder, at, fmt.Errorf("%w: no such field", ErrBadArguments)
	}
	switch k := at.Kind(); {
	case k >= reflect.Bool && k <= reflect.Float64 && k != reflect.Uintptr, k == reflect.String, at.Type() == reflect.TypeFor[time.Time]():
		return holder, at, nil
	}
	return holder, at, fmt.Errorf("%w: a %v is not edited by hand: write a handler that changes it", ErrBadArguments, at.Type())
}

// Attachments calls see, on the turn of an actor of this node, for each of its attachments.
// see must be quick. ErrTimeout: the actor is busy.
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

// Passivate makes a virtual actor of this node leave memory once its mailbox is empty, after it
// was saved: the next message activates it anew. ErrNoActor: it is not here. For others see
// Actor.Stop.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Passivate(ctx context.Context, ref Ref) error {
	if k := i.node.kindOf(ref.Kind); k != nil && k.class != classVirtual {
		return fmt.Errorf("%w: %v is of a %s kind, and stays", ErrBadArguments, ref, classNames[k.class])
	}
	return i.onTurn(ctx, ref, (*cell).passivate)
}

// movePatience is how long Move waits for the message that is being handled, and for the log.
const movePatience = 5 * time.Second

// Move hands a virtual actor of this node over to another one, as a node that stops does: it is
// saved, and its messages follow it. It returns when the actor has left. ErrBadArguments: its kind
// is placed by hash, which would bring it back, or it does not move at all. ErrNoHost: the other
// node does not take it.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Move(ctx context.Context, ref Ref, node string) error {
	k := i.node.kindOf(ref.Kind)
	switch {
	case k == nil:
		return i.node.unknownKind(ref.Kind)
	case !k.clustered || k.class != classVirtual:
		return fmt.Errorf("%w: %v is of a %s kind, and stays", ErrBadArguments, ref, classNames[k.class])
	case k.placement == nil:
		return fmt.Errorf("%w: %q is placed by hash, which would bring %v back here", ErrBadArguments, k.name, ref)
	}
	cl := i.node.cluster
	v := cl.view.Load()
	if !slices.ContainsFunc(v.hosts[k.name], func(h Host) bool { return h.Node == node }) {
		return fmt.Errorf("%w: %q hosts no %s", ErrNoHost, node, k.name)
	}
	c := k.registry.get(ref.ID, ref.Name)
	if c == nil || c.where.Load() != whereHere {
		return fmt.Errorf("%w: %v is not active on %s", ErrNoActor, ref, i.node.name)
	}
	if node == i.node.name {
		return nil
	}
	h := newHandOff(cl)
	run, stop := context.WithCancel(cl.ctx)
	defer stop()
	cl.spawn(func() { h.run(run) })
	if h.add(c, v.session[node]) {
		h.wait(ctx, movePatience)
		told := make(chan struct{}) // behind the entry that tells the cell how it ended
		if c.pushSystem(func(*cell) { close(told) }) {
			select {
			case <-told:
			case <-ctx.Done():
			}
		}
	}
	if c.where.Load() == whereHere {
		return fmt.Errorf("%w: %v is still on %s: it is busy, or could not be saved", ErrTimeout, ref, i.node.name)
	}
	return nil
}

// Message is one that an actor has handled while somebody listened: see Inspector.Messages.
//
// Used by the console and other operations tools; game logic does not need it.
type Message struct {
	// Number is greater than that of the messages before it.
	Number uint64    `json:"number"`
	At     time.Time `json:"at"`
	// From is the actor that has sent it: player/42. Empty: a client, or code outside of actors.
	From   string `json:"from,omitempty"`
	Method string `json:"method"`
	// Args are the arguments as they came, without what is secret.
	Args []Argument `json:"args"`
	// Result is what the handler has returned, nil if that is nothing.
	Result json.RawMessage `json:"result,omitempty"`
	Error  string          `json:"error,omitempty"`
	// Took is the time in the handler.
	Took time.Duration `json:"took"` // in nanoseconds
	// Skipped counts messages before this one that were handled and not kept.
	Skipped int `json:"skipped,omitempty"`
}

// Argument is one of a message.
//
// Used by the console and other operations tools; game logic does not need it.
type Argument struct {
	Name  string          `json:"name"`
	Value json.RawMessage `json:"value"`
}

// Bounds of listening.
const (
	mostTaps       = 20               // actors of a node
	tapPatience    = 5 * time.Second  // after the last question
	tapKeeps       = 100              // messages
	tapPerSecond   = 100              // messages that are kept
	tapBatch       = 64               // messages between two looks at the system lane
	tapPause       = time.Millisecond // after a message, and twice as long each time until tapLongest
	tapLongest     = 8 * time.Millisecond
	tapWaits       = 2       // cell.held while the actor is listened to and has nothing to do
	argumentRoom   = 2 << 10 // bytes of all arguments of a message
	resultRoom     = 1 << 10
	maxMessageText = 500 // bytes of an error
)

// Messages returns what an actor of this node has handled since the message with the number
// after, the oldest first, and makes the node listen: the first call returns nothing. Whoever
// calls it again within 5 s hears all, but for what is more than 100 messages a second or since
// the last call. Listening ends by itself, also when the actor leaves.
//
// It costs the actor what it takes to write its messages down, and up to 8 ms before it handles one
// that finds it idle; others nothing. ErrNoActor: it is not active here. ErrBusy:
// somebody listens to 20 actors of this node already.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Messages(ctx context.Context, ref Ref, after uint64) ([]Message, error) {
	book := i.node.notebook()
	var t *tap
	err := i.onTurn(ctx, ref, func(c *cell) { t = book.listen(c) })
	if err != nil {
		return nil, err
	}
	if t == nil {
		return nil, fmt.Errorf("%w: somebody listens to %d actors of %s already", ErrBusy, mostTaps, i.node.name)
	}
	return t.since(after), nil
}

// tap listens to one actor. It is an entry of the system lane that comes again and again: it takes
// the messages out of the mailbox itself, and hands them to the actor with a method that notes
// them. So nothing else has to know of it.
type tap struct {
	book  *notebook
	pause time.Duration // turn; the next one

	mu      sync.Mutex
	asked   time.Time
	last    uint64 // the number of the last message
	kept    []Message
	second  time.Time // when the present one began
	noted   int       // in it
	skipped int       // since the last that was kept
}

// listen returns the tap of a cell, on its turn; nil if there are too many.
func (b *notebook) listen(c *cell) *tap {
	b.mu.Lock()
	t := b.taps[c]
	if t == nil && len(b.taps) < mostTaps {
		if b.taps == nil {
			b.taps = make(map[*cell]*tap)
		}
		t = &tap{book: b, pause: tapPause, asked: time.Now(), last: uint64(time.Now().UnixMicro())}
		b.taps[c] = t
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

// wanted reports whether the tap goes on. Whatever ends or moves the actor goes first.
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
		}
	}()
	r, empty := c.turn, false
	for n := 0; n < tapBatch && !empty && c.sys.Load() == nil; n++ {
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
			if e.m != flushMethod {
				e.m = &tapped{e.m, t}
				c.kind.count(CountTurns, 1)
			}
			c.redeliver(e)
		}
	}
	if !t.wanted(c) {
		return
	}
	if r.handOn(); empty {
		c.turnEnd()
		c.held.Store(tapWaits)
		time.Sleep(t.pause)
		c.held.Store(0)
		t.pause = min(2*t.pause, tapLongest)
	}
	again = true
	c.pushSystemOwned(t.run)
}

// since returns what was kept after a message.
func (t *tap) since(after uint64) []Message {
	t.mu.Lock()
	defer t.mu.Unlock()
	list := []Message{}
	for _, m := range t.kept {
		if m.Number > after || after > t.last { // which another node has given it
			list = append(list, m)
		}
	}
	return list
}

// wants reports whether one more message is written down.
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

// tapped is the method of a message that is written down.
type tapped struct {
	erased
	tap *tap
}

func (m *tapped) invoke(ctx context.Context, self any, e *envelope, room *scratch) (reply pointer, err error) {
	now := time.Now()
	if !m.tap.wants(now) {
		return m.erased.invoke(ctx, self, e, room)
	}
	note := Message{At: now, Method: m.Info().Name, Args: argumentsOf(m.erased, e), Error: "panic"}
	if e.meta != nil && !e.meta.from.IsZero() {
		note.From = e.meta.from.String()
	}
	defer func() { // the handler may panic
		note.Took = time.Since(now)
		m.tap.keep(&note)
	}()
	reply, err = m.erased.invoke(ctx, self, e, room)
	if note.Error = ""; err != nil {
		text := err.Error()
		note.Error = strings.ToValidUTF8(text[:min(len(text), maxMessageText)], "")
		return reply, err
	}
	if len(m.resultTypes()) > 0 {
		at := reply
		if at == nil {
			at = pointer(room)
		}
		var result any
		if m.getReply(at, &result) == nil {
			note.Result = show.JSON(result, resultRoom)
		}
	}
	return reply, err
}

// argumentsOf writes the arguments of a message down. A handler may change them.
func argumentsOf(m erased, e *envelope) []Argument {
	args := []Argument{}
	holder, ok := m.(interface {
		argsIn(e *envelope) reflect.Value
	})
	if !ok {
		return args
	}
	info, v, room := m.Info(), holder.argsIn(e), argumentRoom
	for i := range v.NumField() {
		a := Argument{Name: fmt.Sprint(i + 1)}
		if i < len(info.ArgNames) {
			a.Name = info.ArgNames[i]
		}
		if slices.Contains(info.Secret, a.Name) {
			a.Value = json.RawMessage(`"(secret)"`)
		} else {
			a.Value = show.Value(v.Field(i), room)
		}
		room = max(0, room-len(a.Value))
		args = append(args, a)
	}
	return args
}

// argsIn returns the arguments that lie in e, for a look.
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

// Wait sends an actor of this node an empty message and returns how long that had to wait for
// its turn. ErrNoActor: it is not here, or not active.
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
	h, begin := HandleOf(i.node.WhileDraining(), ref), time.Now()
	r, err := h.call(ctx, &e)
	if err != nil {
		return time.Since(begin), err
	}
	i.node.release(flushMethod, r)
	return time.Since(begin), nil
}
