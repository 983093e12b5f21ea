// SPDX-License-Identifier: MIT

package queue

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// stateModel drives the state machines of all partitions in one goroutine. Requests are repeated and arrive in any
// order, the clocks of the senders are wrong, and a partition can crash before or after any commit.
type stateModel struct {
	t      *testing.T
	random *rand.Rand
	now    time.Time
	tables *tables
	loads  uint32
	parts  map[int]*modelPartition
	routes routes

	senders   []*modelSender
	receivers map[troupe.Ref]*modelReceiver
	// requests are in transit. None is ever removed by its arrival, so it can arrive again.
	requests []appendRequest
	// pending has steps that take place some time after they have begun.
	pending []func()
	dead    int
}

type modelPartition struct {
	*state
	w *writer
	// afterCommit has the responses that wait for the next change.
	afterCommit []func()
}

type modelSender struct {
	ref    troupe.Ref
	clock  time.Duration
	sent   uint64
	sentAt int64
	// outbox is the saved one. confirmed has the messages that a response has reported as stored.
	outbox    []Message
	confirmed map[int64]bool
}

type modelReceiver struct {
	offset uint64
	// got and want have the numbers of the messages by sender.
	got, want map[troupe.Ref][]uint64
}

func TestStateModel(t *testing.T) {
	seeds := 400
	if !testlevel.IsLong() {
		seeds = 40
	}
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			m := newStateModel(t, seed)
			steps := []func(){
				m.send, m.send, m.forward, m.forward, m.arrive, m.arrive, m.arrive, m.commit, m.commit, m.commit,
				m.deliver, m.deliver, m.tidy, m.beginRelease, m.runPending, m.runPending, m.passTime, m.sometimesFail,
				m.stall, m.giveUp,
			}
			for range 1500 {
				steps[m.random.IntN(len(steps))]()
			}
			m.settle()
		})
	}
}

func newStateModel(t *testing.T, seed uint64) *stateModel {
	m := &stateModel{
		t: t, random: rand.New(rand.NewPCG(seed, 0)), now: time.Unix(1e9, 0), tables: newTables(ormtest.NewMemory()),
		parts: make(map[int]*modelPartition), receivers: make(map[troupe.Ref]*modelReceiver),
	}
	require.NoError(t, Create(t.Context(), m.tables.store, nil))
	m.open(0)
	for id := range int64(4) {
		clock := time.Duration(m.random.IntN(3)-1) * time.Hour
		m.senders = append(m.senders, &modelSender{ref: troupe.ID("sender", id), clock: clock, confirmed: make(map[int64]bool)})
	}
	for id := range int64(6) {
		m.receivers[troupe.ID("receiver", id)] = &modelReceiver{got: map[troupe.Ref][]uint64{}, want: map[troupe.Ref][]uint64{}}
	}
	return m
}

// open starts a partition, or replaces one that has crashed.
func (m *stateModel) open(number int) {
	m.loads++
	w, h, err := m.tables.fence(m.t.Context(), number, orm.FirstToken(troupe.Fence{}, m.loads))
	require.NoError(m.t, err)
	s, err := w.load(m.t.Context(), h, m.now)
	require.NoError(m.t, err)
	m.parts[number] = &modelPartition{state: s, w: w}
}

func pick[T any](m *stateModel, list []T) T { return list[m.random.IntN(len(list))] }

func (m *stateModel) anyPartition() *modelPartition {
	return m.parts[pick(m, slices.Sorted(maps.Keys(m.parts)))]
}

func (m *stateModel) senderOf(key string) *modelSender {
	return m.senders[slices.IndexFunc(m.senders, func(s *modelSender) bool { return s.ref.String() == key })]
}

func (s *modelSender) has(sent int64) bool {
	return slices.ContainsFunc(s.outbox, func(m Message) bool { return m.Sent == sent })
}

func (m *stateModel) passTime() {
	m.now = m.now.Add(time.Duration(m.random.IntN(4000)) * time.Millisecond)
}

func (m *stateModel) send() {
	s, to := pick(m, m.senders), troupe.ID("receiver", int64(m.random.IntN(len(m.receivers))))
	s.sent++
	s.sentAt = max(s.sentAt+1, m.now.Add(s.clock).UnixMicro())
	s.outbox = append(s.outbox, Message{To: to, From: s.ref, Number: s.sent, Sent: s.sentAt})
	r := m.receivers[to]
	r.want[s.ref] = append(r.want[s.ref], s.sent)
}

// forward puts a sender's saved messages into requests.
func (m *stateModel) forward() {
	s := pick(m, m.senders)
	for partition := range MaxPartitions {
		isElsewhere := func(message Message) bool { return m.routes.of(message.To) != partition }
		if share := slices.DeleteFunc(slices.Clone(s.outbox), isElsewhere); len(share) > 0 {
			m.requests = append(m.requests, appendRequest{Sender: s.ref.String(), Messages: share})
		}
	}
}

// arrive prefers the newest requests.
func (m *stateModel) arrive() {
	if count := len(m.requests); count > 0 {
		among := pick(m, []int{1, 3, 10, count})
		m.serve(m.requests[count-1-m.random.IntN(min(among, count))])
	}
}

func (m *stateModel) serve(r appendRequest) {
	number := m.routes.of(r.Messages[0].To)
	p, s := m.parts[number], m.senderOf(r.Sender)
	if p.isFull() {
		return
	}
	challenge, err := p.append(&r, m.now)
	p.afterCommit = append(p.afterCommit, func() {
		switch {
		case err != nil:
			require.ErrorIs(m.t, err, errMoved)
			m.routes.isMoved(number, routed{int32(p.head.Partitions)})
		case challenge.Ticket != 0:
			m.pending = append(m.pending, func() { m.answer(r, challenge) })
		default:
			for _, message := range r.Messages {
				s.confirmed[message.Sent] = true
			}
		}
	})
}

// answer does what Queue.append does after a challenge.
func (m *stateModel) answer(r appendRequest, c challenge) {
	s := m.senderOf(r.Sender)
	r.Ticket, r.Messages = c.Ticket, slices.DeleteFunc(slices.Clone(r.Messages), func(message Message) bool {
		isStored := !slices.Contains(c.Unknown, message.Sent) || !s.has(message.Sent)
		s.confirmed[message.Sent] = s.confirmed[message.Sent] || isStored
		return isStored
	})
	if len(r.Messages) > 0 {
		m.requests = append(m.requests, r)
	}
}

func (m *stateModel) tidy() {
	s := pick(m, m.senders)
	for len(s.outbox) > 0 && s.confirmed[s.outbox[0].Sent] {
		s.outbox = s.outbox[1:]
	}
}

func (m *stateModel) runPending() {
	if len(m.pending) > 0 {
		i := m.random.IntN(len(m.pending))
		step := m.pending[i]
		m.pending = slices.Delete(m.pending, i, i+1)
		step()
	}
}

// beginRelease reads the outboxes now, and releases the receipts later.
func (m *stateModel) beginRelease() {
	p := m.anyPartition()
	rows, saved := p.dueReceipts(m.now, maxReleasedRows), make(map[string]modelSender)
	for _, s := range m.senders {
		saved[s.ref.String()] = *s
	}
	m.pending = append(m.pending, func() {
		isGone := func(row *storedReceipts) bool { return !slices.Contains(p.receipts.rows, row) } // a partition releases in sequence
		if len(rows) == 0 || p.isFull() || len(p.next.rows) > 0 || slices.ContainsFunc(rows, isGone) {
			return
		}
		p.release(rows, func(sender string, sent int64) bool { return new(saved[sender]).has(sent) }, m.now)
	})
}

func (m *stateModel) commit() { m.save(m.anyPartition(), true) }

func (m *stateModel) save(p *modelPartition, responds bool) {
	before := p.head.Partitions
	group, err := p.w.groupOf(new(p.take(m.now)))
	require.NoError(m.t, err)
	keys := make(map[string]bool)
	for _, w := range group {
		require.False(m.t, keys[w.Key], "a commit names the row %s twice", w.Key)
		keys[w.Key] = true
	}
	if group != nil {
		require.NoError(m.t, p.w.save(m.t.Context(), group))
	}
	if p.head.Partitions != before {
		m.open(p.partition + before)
	}
	if responds {
		for _, respond := range p.afterCommit {
			respond()
		}
	}
	p.afterCommit = nil
}

func (m *stateModel) sometimesFail() {
	switch p := m.anyPartition(); m.random.IntN(12) {
	case 0:
		m.open(p.partition)
	case 1:
		m.save(p, false)
		m.open(p.partition)
	case 2:
		p.head.Target = min(2*p.head.Partitions, 4)
	}
}

func (m *stateModel) anyReceiver() troupe.Ref {
	return troupe.ID("receiver", int64(m.random.IntN(len(m.receivers))))
}

// stall reports that a receiver fails, so a segment can be ready for parking before an older one.
func (m *stateModel) stall() {
	to := m.anyReceiver()
	for _, g := range m.anyPartition().journal.segments {
		for _, e := range g.entries {
			if e.To == to {
				e.isStalled.Store(true)
			}
		}
	}
}

// giveUp turns a receiver's next message into a dead letter, if it is parked. The message must not arrive afterward.
func (m *stateModel) giveUp() {
	to, p := m.anyReceiver(), m.anyPartition()
	rows, err := m.tables.find(m.t.Context(), m.tables.items, receiverPrefix(to), "", 1)
	require.NoError(m.t, err)
	parked, err := decodeMessages(rows)
	require.NoError(m.t, err)
	if !p.owns(to) || p.isFull() || len(parked) == 0 || parked[0].Seq <= m.receivers[to].offset {
		return
	}
	require.NoError(m.t, p.deadLetter(parked[0], "refused", 1, m.now))
	m.save(p, true)
	m.dead++
	m.expectNext(parked[0])
}

func (m *stateModel) deliver() { m.deliverTo(m.anyReceiver()) }

// deliverTo gives a receiver its parked messages, and then those of the journal.
func (m *stateModel) deliverTo(to troupe.Ref) {
	for _, p := range m.parts {
		if !p.owns(to) || p.isFull() {
			continue
		}
		var parked []*Message
		require.NoError(m.t, each(m.t.Context(), m.tables, m.tables.items, receiverPrefix(to), "", func(_ string, message *Message) error {
			parked = append(parked, message)
			m.receive(message)
			return nil
		}))
		for _, g := range p.journal.segments {
			for _, e := range g.entries {
				if e.To == to {
					m.receive(&e.Message)
					e.finish()
				}
			}
		}
		if len(parked) > 0 {
			require.NoError(m.t, p.unpark(parked))
			m.save(p, true)
		}
		return
	}
}

func (m *stateModel) receive(message *Message) {
	if r := m.receivers[message.To]; message.Seq > r.offset {
		r.offset = message.Seq
		m.expectNext(message)
	}
}

// expectNext records a message that has been processed or has become a dead letter.
func (m *stateModel) expectNext(message *Message) {
	r, from := m.receivers[message.To], message.From
	r.got[from] = append(r.got[from], message.Number)
	require.LessOrEqual(m.t, len(r.got[from]), len(r.want[from]), "from %v to %v", from, message.To)
	require.Equal(m.t, r.want[from][:len(r.got[from])], r.got[from], "from %v to %v", from, message.To)
}

// settle ends the faults. All messages must then arrive, and only the heads and the dead letters may remain.
func (m *stateModel) settle() {
	for round := 0; round < 20 || slices.ContainsFunc(m.senders, func(s *modelSender) bool { return len(s.outbox) > 0 }); round++ {
		require.Less(m.t, round, 200, "the outboxes do not become empty")
		m.now = m.now.Add(time.Second)
		m.forward()
		for len(m.requests) > 0 {
			m.serve(m.requests[0])
			m.requests = m.requests[1:]
		}
		m.commitAll()
		for len(m.pending) > 0 {
			m.runPending()
		}
		m.tidy()
	}
	for to, r := range m.receivers {
		m.deliverTo(to)
		require.Equal(m.t, r.want, r.got, "to %v", to)
	}
	m.commitAll()
	m.now = m.now.Add(checkAgainAfter)
	for _, p := range m.parts {
		if rows := p.dueReceipts(m.now, maxReleasedRows); len(rows) > 0 {
			p.release(rows, func(string, int64) bool { return false }, m.now)
		}
		m.save(p, true)
		require.Zero(m.t, p.head.Parked)
		require.Empty(m.t, p.receipts.sent)
	}
	var keys []string
	for _, table := range []*orm.Table{m.tables.log, m.tables.items} {
		rows, err := m.tables.store.Find(context.Background(), table, orm.Query{Limit: m.dead + 100})
		require.NoError(m.t, err)
		keys = append(keys, keysOf(rows)...)
	}
	keys = slices.DeleteFunc(keys, func(key string) bool { return strings.HasSuffix(key, "/head") })
	require.Len(m.t, keys, m.dead)
	require.Empty(m.t, slices.DeleteFunc(keys, func(key string) bool { return strings.HasPrefix(key, deadPrefix) }))
}

func (m *stateModel) commitAll() {
	for _, number := range slices.Sorted(maps.Keys(m.parts)) {
		m.save(m.parts[number], true)
	}
}

// The stored form must not change without a migration.
func TestStoredFormat(t *testing.T) {
	now := time.UnixMilli(1_800_000_000_000)
	s := &state{head: head{Era: 7, Partitions: 1, Target: 1}}
	s.subscribe("analytics", "level-up", now)
	from, to := troupe.ID("player", 1), troupe.Name("guild", "red")
	_, err := s.append(&appendRequest{Sender: "player/1", Tables: []string{"player"}, Messages: []Message{
		{To: to, From: from, Method: "Give", Args: []byte{8, 1}, Number: 1, Sent: 100},
		{From: from, Method: "level-up", Args: []byte("{}"), Number: 2, Sent: 101},
	}}, now)
	require.NoError(t, err)
	require.NoError(t, s.submit([]Message{
		{To: to, Origin: "shop/1", Method: "Give", ID: "order", Position: Position{"game", 3, 4}},
		{Origin: "shop/1", Invalid: "no receiver"},
	}, now))
	var stored strings.Builder
	for _, c := range []change{s.take(now), s.take(now.Add(maxJournalAge))} {
		group, err := (&writer{tables: newTables(nil)}).groupOf(&c)
		require.NoError(t, err)
		for _, w := range group {
			fmt.Fprintf(&stored, "%s %s %d %s\n", w.Table.Name, w.Key, w.Schema, w.Data)
		}
	}
	want, err := os.ReadFile("testdata/format1.txt")
	require.NoError(t, err)
	require.Equal(t, string(want), stored.String())
}

func TestFormat1Opens(t *testing.T) {
	text, err := os.ReadFile("testdata/format1.txt")
	require.NoError(t, err)
	ctx, tables := t.Context(), newTables(ormtest.NewMemory())
	require.NoError(t, tables.create(ctx))
	var firstCommit orm.Group
	for line := range strings.Lines(string(text)) {
		fields := strings.SplitN(strings.TrimSpace(line), " ", 4)
		if fields[1] == headKey(0) && len(firstCommit) > 0 {
			break
		}
		firstCommit = append(firstCommit, orm.Write{Table: &orm.Table{Name: fields[0]}, Key: fields[1], Schema: 1, Data: []byte(fields[3]), Mode: orm.Insert})
	}
	_, err = tables.store.Save(ctx, []orm.Group{firstCommit})
	require.NoError(t, err)

	w, h, err := tables.fence(ctx, 0, orm.FirstToken(troupe.Fence{}, 1))
	require.NoError(t, err)
	s, err := w.load(ctx, h, time.Now())
	require.NoError(t, err)
	require.Equal(t, 1, s.findGroup("analytics", "level-up").Waiting)
	require.True(t, s.receipts.has("player/1", 101))
	want := troupe.Arrival{At: troupe.Mark{Era: 7, Seq: 2}, Method: "Give", Args: []byte{8, 1}}
	require.Equal(t, want, s.journal.segments[0].entries[0].arrival(h.Era))
	require.True(t, s.hasRecent(troupe.Name("guild", "red")))
}
