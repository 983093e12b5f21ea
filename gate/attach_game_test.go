// SPDX-License-Identifier: MIT

package gate_test

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// The protocol of these tests: the size of the frame, an ID, and a protobuf body.
const (
	idText      = 0xfedcba98 // a command, or a message to the client
	idBuy       = 127        // also the event of package live
	idScript    = 128
	idList      = 129
	headerBytes = 8
)

type (
	textMessage   = wrapperspb.StringValue
	buyMessage    = wrapperspb.Int64Value
	scriptMessage = wrapperspb.BytesValue
)

var testIDs gate.MessageIDs = func(m proto.Message) (uint32, bool) {
	switch m.(type) {
	case *textMessage:
		return idText, true
	case *buyMessage:
		return idBuy, true
	case *scriptMessage:
		return idScript, true
	case *structpb.ListValue:
		return idList, true
	}
	return 0, false
}

func appendFrame(b []byte, id uint32, body []byte) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(headerBytes+len(body)))
	return append(binary.LittleEndian.AppendUint32(b, id), body...)
}

func frameOf(m proto.Message) []byte {
	id, _ := testIDs(m)
	body, _ := proto.Marshal(m)
	return appendFrame(nil, id, body)
}

func textFrame(format string, args ...any) []byte {
	return frameOf(wrapperspb.String(fmt.Sprintf(format, args...)))
}

func readFrame(r io.Reader) ([]byte, error) {
	whole := make([]byte, headerBytes)
	if _, err := io.ReadFull(r, whole); err != nil {
		return nil, err
	}
	body := make([]byte, binary.LittleEndian.Uint32(whole)-headerBytes)
	_, err := io.ReadFull(r, body)
	return append(whole, body...), err
}

func testFraming() gate.Framing {
	return gate.Framing{
		Size: func(start []byte) int {
			if len(start) < 4 {
				return 0
			}
			return int(int32(binary.LittleEndian.Uint32(start)))
		},
		Decode: func(whole []byte) (gate.Frame, error) {
			id := binary.LittleEndian.Uint32(whole[4:]) // panics for a short frame
			if id == 0 {
				return gate.Frame{}, errors.New("no ID")
			}
			return gate.Frame{ID: id, Body: whole[headerBytes:]}, nil
		},
		Encode: func(b []byte, m gate.Frame) []byte { return appendFrame(b, m.ID, m.Body) },
		Failed: func(b []byte, request gate.Frame, status *gate.StatusError) []byte {
			return append(b, textFrame("failed %x/%d: %d %s", request.ID, len(request.Body), status.User, status.Text)...)
		},
		Goodbye: func(b []byte, why *gate.Goodbye) []byte {
			return append(b, textFrame("bye %s: %s", why.Reason, why.Text)...)
		},
	}
}

// A journal records what the players do.
type journal struct {
	mu    sync.Mutex
	lines []string
	// script is the handler of a scriptMessage, and of Run.
	script atomic.Pointer[func(*hero) error]
	// router replaces heroRouter.
	router atomic.Pointer[gate.Router[*hero]]
}

func (j *journal) add(line string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.lines = append(j.lines, line)
}

func (j *journal) take() (lines []string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	lines, j.lines = j.lines, nil
	return lines
}

type purseData struct{ Spent int64 }

// A purse is a module of a hero.
type purse struct {
	owner *hero
	doc   orm.Doc[purseData]
}

var errTooDear = &troupe.UserError{Code: 7, Text: "too dear"}

func (p *purse) buy(_ context.Context, price *buyMessage) (*textMessage, error) {
	p.doc.Data.Spent += price.Value
	var group gate.Group
	group.Add(p.owner.link.Session())
	testIDs.Push(&p.owner.Actor, &group, wrapperspb.String("sold"))
	p.owner.say("item")
	if price.Value > 100 {
		return nil, errTooDear
	}
	return wrapperspb.String(fmt.Sprint("spent ", p.doc.Data.Spent)), nil
}

type hero struct {
	troupe.Actor
	link    gate.Presence
	purse   purse
	journal *journal
}

var heroRouter = gate.NewRouter(testIDs,
	gate.Handle((*hero).command),
	gate.Handle(func(*hero, context.Context, *structpb.ListValue) (*textMessage, error) {
		return wrapperspb.String("list"), nil
	}),
	gate.HandleAtomic(func(h *hero, ctx context.Context, _ *scriptMessage) (*textMessage, error) {
		return wrapperspb.String("done"), h.Run(ctx)
	}),
	gate.HandleModule(func(h *hero) *purse { return &h.purse }, gate.HandleAtomic((*purse).buy)),
)

func (h *hero) OnActivate(ctx context.Context) error {
	h.journal, _ = troupe.Service[*journal](h)
	h.purse.owner = h
	return h.purse.doc.Load(ctx, h)
}

func (h *hero) Session(_ context.Context, e gate.SessionEvent) error {
	if e.Identity.Device == "banned" {
		return &troupe.UserError{Code: 8, Text: "banned"}
	}
	err := h.link.Handle(h, e)
	switch {
	case e.Identity.Device == fmt.Sprint("kick at ", e.Change):
		h.say("before")
		return e.Session.Kick(h, "cheater")
	case e.Change == gate.Opened && e.Identity.Device != "no welcome":
		h.say("welcome")
	case e.Change == gate.Missed:
		h.journal.add("missed")
	case e.Interrupted():
		h.journal.add("interrupted")
	case h.link.Ended(h, e):
		h.journal.add("ended")
	}
	return err
}

func (h *hero) Frame(ctx context.Context, f gate.Frame) error {
	return cmp.Or(h.journal.router.Load(), heroRouter).Dispatch(ctx, h, &h.link, f)
}

func (h *hero) say(text string) { testIDs.Push(h, &h.link, wrapperspb.String(text)) }

func (h *hero) command(_ context.Context, m *textMessage) (*textMessage, error) {
	h.journal.add(m.Value)
	switch m.Value {
	case "quiet":
		return nil, nil
	case "panic":
		panic("a bug")
	case "exit":
		runtime.Goexit()
	case "broken":
		return nil, errors.New("a secret")
	case "refuse":
		h.say("before")
		return nil, errTooDear
	case "push":
		h.say("before")
	case "slow":
		time.Sleep(2 * time.Second)
	case "stuck":
		time.Sleep(40 * time.Second)
	case "kick":
		h.say("before")
		return nil, h.link.Session().Kick(h, "cheater")
	}
	return m, nil
}

// Tell pushes each text to both kinds of client. It reuses its message.
func (h *hero) Tell(_ context.Context, texts []string) error {
	m := new(textMessage)
	for _, m.Value = range texts {
		testIDs.Push(h, &h.link, m)
		h.link.Push(h, idBuy, []byte(m.Value))
	}
	return nil
}

func (h *hero) Run(context.Context) error { return (*h.journal.script.Load())(h) }

func (h *hero) Online(context.Context) (bool, error) { return h.link.Online(), nil }

func (h *hero) Where(context.Context) (string, error) { return h.Node().Name(), nil }

var hero1 = troupe.ID("hero", 1)

func heroServer(j *journal, cfg gate.Config) server.Config {
	return server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[hero]("hero", troupe.Role("game"), troupe.PlaceBy(troupe.PlaceLocal))},
		Documents: []*orm.Type{orm.Document[purseData]("purse")},
		Parts: []server.Part{gate.Part(gate.PartConfig{Gate: cfg, OwnListener: func() bool { return true }}), {Name: "journal", Setup: func(_ context.Context, s *server.Server) error {
			troupe.Provide(s.Node(), j)
			return nil
		}}},
	}
}

// A delayedStore takes the given time for a save.
type delayedStore struct {
	*ormtest.Memory
	delay atomic.Int64
}

func (s *delayedStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	time.Sleep(time.Duration(s.delay.Load()))
	return s.Memory.Save(ctx, groups)
}

// A studio is a cluster in virtual time. Its last node has the gate under test.
type studio struct {
	*gatetest.Cluster
	journal
	t       *testing.T
	g       *gate.Gate
	store   delayedStore
	framing gate.Framing
	spans   spanNames
}

var (
	oneNode    = []string{"game"}
	ownGateway = []string{"gm", "game", "game", "gate"}
)

func inStudio(t *testing.T, roles []string, cfg gate.Config, test func(*testing.T, *studio)) {
	synctest.Test(t, func(t *testing.T) {
		s := &studio{t: t, store: delayedStore{Memory: ormtest.NewMemory()}, framing: testFraming()}
		s.Cluster = gatetest.Start(t, troupetest.Config{
			Nodes: len(roles), Voters: 1, Store: &s.store, Logger: slog.New(slog.DiscardHandler),
			Roles: func(i int) []string { return roles[i : i+1] },
			Server: func(int) server.Config {
				game := heroServer(&s.journal, cfg)
				game.Node.Tracer = &s.spans
				return game
			},
		})
		s.Network().SetAll(memory.Faults{Delay: 2 * time.Millisecond})
		s.g, _ = server.Shared[*gate.Gate](s.Server(len(roles) - 1))
		time.Sleep(2 * time.Second) // the gates announce themselves
		test(t, s)
	})
}

func inEachStudio(t *testing.T, test func(*testing.T, *studio)) {
	t.Run("one node", func(t *testing.T) { inStudio(t, oneNode, gate.Config{}, test) })
	t.Run("own gateway", func(t *testing.T) { inStudio(t, ownGateway, gate.Config{}, test) })
}

func (s *studio) attach(g *gate.Gate, who gate.Identity) (shippedClient, error) {
	near, far := memory.Pipe()
	s.t.Cleanup(func() { near.Close() })
	return shippedClient{near, s.t}, g.Attach(s.t.Context(), far, who, s.framing)
}

func (s *studio) login(player troupe.Ref) shippedClient {
	s.t.Helper()
	c, err := s.attach(s.g, gate.Identity{Player: player})
	require.NoError(s.t, err)
	c.expect("welcome")
	return c
}

func (s *studio) tell(texts ...string) {
	s.t.Helper()
	require.NoError(s.t, s.Node(0).Call(s.t.Context(), hero1, "Tell", nil, texts))
}

// host returns the node of hero1.
func (s *studio) host() int {
	var name string
	require.NoError(s.t, s.Node(0).Call(s.t.Context(), hero1, "Where", &name))
	return int(name[1] - '0')
}

type shippedClient struct {
	net.Conn
	t *testing.T
}

func (c shippedClient) send(texts ...string) {
	for _, text := range texts {
		c.Write(textFrame("%s", text))
	}
}

// next returns the text of the next message, or that of the read error.
func (c shippedClient) next() string {
	c.SetReadDeadline(time.Now().Add(2 * time.Minute))
	whole, err := readFrame(c)
	if err != nil {
		return err.Error()
	}
	require.EqualValues(c.t, uint32(idText), binary.LittleEndian.Uint32(whole[4:]))
	var m textMessage
	require.NoError(c.t, proto.Unmarshal(whole[headerBytes:], &m))
	return m.Value
}

func (c shippedClient) expect(texts ...string) {
	c.t.Helper()
	for _, text := range texts {
		require.Equal(c.t, text, c.next())
	}
}

func (c shippedClient) echo(texts ...string) {
	c.t.Helper()
	c.send(texts...)
	c.expect(texts...)
}
