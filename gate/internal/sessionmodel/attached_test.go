// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// The message IDs beside fromPlayer and fromHerald. A frame is a byte each for its size and its ID, and the body.
const (
	idRequest = 3 // also of the reply
	idFailed  = 4
	idGoodbye = 5
)

var messageIDs gate.MessageIDs = func(m proto.Message) (uint32, bool) {
	switch m.(type) {
	case *wrapperspb.Int64Value:
		return fromPlayer, true
	case *wrapperspb.UInt64Value:
		return fromHerald, true
	}
	return idRequest, true
}

func appendFrame(b []byte, id uint32, body []byte) []byte {
	return append(append(b, byte(2+len(body)), byte(id)), body...)
}

var framing = gate.Framing{
	Size:   func(start []byte) int { return int(start[0]) },
	Decode: func(frame []byte) (gate.Frame, error) { return gate.Frame{ID: uint32(frame[1]), Body: frame[2:]}, nil },
	Encode: func(b []byte, m gate.Frame) []byte { return appendFrame(b, m.ID, m.Body) },
	Failed: func(b []byte, request gate.Frame, _ *gate.StatusError) []byte {
		return appendFrame(b, idFailed, request.Body)
	},
	Goodbye: func(b []byte, why *gate.Goodbye) []byte { return appendFrame(b, idGoodbye, []byte(why.Error())) },
}

var router = gate.NewRouter(messageIDs, gate.Handle((*player).echo))

func (p *player) Frame(ctx context.Context, f gate.Frame) error {
	return router.Dispatch(ctx, p, &p.client, f)
}

// An execution is a request that has run. A request is named by the tick at which it was sent.
type execution struct{ request, at tick }

func (p *player) echo(_ context.Context, m *wrapperspb.Int32Value) (*wrapperspb.Int32Value, error) {
	p.ledger.record(p.Ref(), fmt.Sprint("request ", m.Value, " runs"), func(h *history, at tick) {
		h.executed = append(h.executed, execution{tick(m.Value), at})
	})
	return m, nil
}

// A socket is an attached client. Its device has no Client. The ledger guards the lists.
type socket struct {
	*device
	conn                  net.Conn
	sent, replied, failed []tick
}

func (s *socket) request() {
	at := s.w.ledger.record(s.player, s.name+" sends a request", func(_ *history, at tick) { s.sent = append(s.sent, at) })
	body, _ := proto.Marshal(wrapperspb.Int32(int32(at)))
	s.conn.Write(appendFrame(nil, idRequest, body))
}

func (s *socket) read() {
	defer s.conn.Close()
	defer s.onState(client.Event{State: client.Ended})
	for header := make([]byte, 2); ; {
		if _, err := io.ReadFull(s.conn, header); err != nil {
			return
		}
		body := make([]byte, header[0]-2)
		io.ReadFull(s.conn, body)
		number, _ := binary.Uvarint(body[1:])
		switch id := header[1]; id {
		case idGoodbye:
			s.w.ledger.record(s.player, s.name+" gets "+string(body), nil)
		case idRequest:
			s.w.ledger.record(s.player, fmt.Sprint("reply to ", number), func(*history, tick) { s.replied = append(s.replied, tick(number)) })
		case idFailed:
			s.w.ledger.record(s.player, fmt.Sprint("failure of ", number), func(*history, tick) { s.failed = append(s.failed, tick(number)) })
		default:
			s.onPush(client.Push{Event: int32(id), Data: body[1:]})
		}
	}
}

func (s *socket) isOver() (over bool) {
	s.w.ledger.read(s.player, func(*history) { over = s.span.over })
	return over
}

// check checks GA1 and GA2, and records the Missed events for GP1.
func (s *socket) check(h *history) error {
	for _, e := range h.events {
		if e.Change == gate.Missed && e.Session == s.span.session {
			s.span.lossy = e.at
		}
	}
	ran := []tick{0}
	for _, e := range h.executed {
		if !slices.Contains(s.sent, e.request) {
			continue
		}
		isReplaced := slices.ContainsFunc(h.spans, func(newer *span) bool { return newer.began > s.span.connected && newer.connected < e.at })
		if isReplaced || e.request <= ran[len(ran)-1] {
			return fmt.Errorf("GA1: request %d has run at %d", e.request, e.at)
		}
		ran = append(ran, e.request)
	}
	if !slices.IsSorted(s.replied) {
		return fmt.Errorf("GA2: replies out of order: %v", s.replied)
	}
	for _, request := range s.sent {
		replied := slices.Contains(s.replied, request)
		failed := slices.Contains(s.failed, request)
		if replied && failed {
			return fmt.Errorf("GA2: request %d has two responses", request)
		}
		isDue := !s.span.over && !failed
		if replied && !slices.Contains(ran, request) || !replied && isDue {
			return fmt.Errorf("GA2: request %d, replied: %v", request, replied)
		}
	}
	return nil
}

func TestAttachedModel(t *testing.T) {
	first, count := uint64(1), cmp.Or(*seeds, 10)
	if *onlySeed != 0 || *seeds == 0 && !testlevel.IsLong() {
		first, count = max(*onlySeed, 1), 1
	}
	for _, nodes := range []int{1, 3} {
		for seed := first; seed < first+uint64(count); seed++ {
			t.Run(fmt.Sprintf("nodes=%d/seed=%d", nodes, seed), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					m := &attachedModel{world: startWorld(t, nodes, seed), random: rand.New(rand.NewPCG(seed, 0)), hasHerald: seed%3 != 0}
					m.ledger.attached.Store(true)
					m.run()
				})
			})
		}
	}
}

// An attachedModel applies the faults of a model to attached clients.
type attachedModel struct {
	model
	sockets [players]*socket // of the last logins
	all     []*socket
}

func (m *attachedModel) run() {
	m.keepConnected()
	for range steps {
		m.play(m.random.IntN(players))
	}
	m.background.Wait()
	time.Sleep(3 * time.Second) // for loss reports
	for _, s := range m.sockets {
		m.ledger.read(s.player, func(*history) { require.False(m.t, s.span.over, "GA3\n%s", m.ledger.logOf(s.player)) })
	}
	m.settle()
	for range episodes - 1 {
		restartAt := m.random.IntN(steps)
		for step := range steps {
			if step == restartAt {
				m.keepConnected()
				m.restart()
				m.keepConnected()
			}
			m.step(m.random.IntN(players))
			time.Sleep(m.pause())
		}
		m.settle()
	}
}

func (m *attachedModel) play(i int) {
	m.sockets[i].request()
	m.pushLater(i, m.pause())
	if m.random.IntN(3) == 0 {
		_ = m.move(playerRef(i), m.node())
	}
	m.sockets[i].request()
}

func (m *attachedModel) step(i int) {
	switch n := m.random.IntN(100); {
	case n < 10 || m.sockets[i].isOver():
		m.attach(i)
	case n < 20:
		m.fail(i, "Fail")
	case n < 25:
		m.fail(i, "TellAndFail")
	case n < 30:
		m.ledger.noteDeparture(playerRef(i), "the client closes")
		m.sockets[i].conn.Close()
	default:
		m.play(i)
	}
}

// keepConnected replaces the connections that have ended, and lets each client send a request.
func (m *attachedModel) keepConnected() {
	for i, s := range m.sockets {
		if s == nil || s.isOver() {
			m.attach(i)
		}
		m.sockets[i].request()
	}
}

// attach logs a player in. The previous device sends requests meanwhile.
func (m *attachedModel) attach(i int) {
	if old := m.sockets[i]; old != nil {
		for range 5 {
			old.request()
		}
	}
	for range 60 {
		m.logins++
		near, far := memory.Pipe()
		s := &socket{device: &device{w: m.world, player: playerRef(i), name: fmt.Sprint("socket", m.logins)}, conn: near}
		s.began = m.ledger.record(s.player, s.name+" logs in", nil)
		g, _ := troupe.Service[*gate.Gate](m.Node(m.node()))
		if g.Attach(m.t.Context(), far, gate.Identity{Player: s.player, Device: s.name}, framing) == nil {
			s.onState(client.Event{State: client.Connected})
			m.t.Cleanup(func() { near.Close() })
			go s.read()
			m.sockets[i], m.devices[i], m.all = s, s.device, append(m.all, s)
			return
		}
	}
	m.t.Fatal("no gate takes a login")
}

// settle waits for the reports of a crash, and checks the guarantees.
func (m *attachedModel) settle() {
	m.background.Wait()
	for range 4 {
		m.keepConnected()
		time.Sleep(10 * time.Second)
	}
	var err error
	for _, s := range m.all {
		m.ledger.read(s.player, func(h *history) {
			if violation := s.check(h); violation != nil {
				err = fmt.Errorf("%s: %w\n%s", s.name, violation, m.ledger.logOf(s.player))
			}
		})
	}
	require.NoError(m.t, cmp.Or(err, m.ledger.check()))
}
