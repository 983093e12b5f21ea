// SPDX-License-Identifier: MIT

package carriers

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math"
	"net"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/internal/carriers/bots"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
)

// dial connects the far Holder through the first node.
func (w *world) dial(onPush func(client.Push)) *client.Client {
	return w.Dial(w.ref("far"), client.Config{Login: w.Login(gate.Claims{Player: w.ref("far"), Gate: w.Name(0)}), OnPush: onPush})
}

func toClient(v *value, seen map[*value]*bots.Value) *bots.Value {
	if v == nil || seen[v] != nil {
		return seen[v]
	}
	seen[v] = &bots.Value{Text: v.Text, List: v.List, Map: v.Map, Float: v.Float, Int: v.Int, Uint: v.Uint, Time: v.Time, Message: v.Message}
	next := toClient(v.Next, seen)
	seen[v].Next = next
	return seen[v]
}

func fromClient(v *bots.Value) *value {
	if v == nil {
		return nil
	}
	return &value{
		Text: v.Text, List: v.List, Map: v.Map, Float: v.Float, Int: v.Int, Uint: v.Uint, Time: v.Time, Message: v.Message, Next: fromClient(v.Next),
	}
}

func requestOfGoClient(w *world, v value) error {
	session := w.dial(nil)
	defer session.Close()
	return bots.NewHolderClient(session).Keep(w.t.Context(), *toClient(&v, map[*value]*bots.Value{}))
}

func commandOfGoClient(w *world, v value) error {
	session := w.Dial(w.ref("player"), client.Config{Login: w.Login(gate.Claims{Player: w.ref("player"), Gate: w.Name(0)})})
	defer session.Close()
	w.openBooth()
	return bots.NewBoothClient(session).Take(w.t.Context(), *toClient(&v, map[*value]*bots.Value{}))
}

// commandWithoutSession passes through the player, as a command does whose fields are in an unusual order.
func commandWithoutSession(w *world, v value) error {
	w.openBooth()
	_, err := GuestAt(w.Node(0), w.ref("player")).RoomCall(w.t.Context(), "booth", boothTake.Number, boothTakeAppendArgs(nil, &boothTakeArgs{V: v}))
	return err
}

func replyToGoClient(w *world, _ value) error {
	session := w.dial(nil)
	defer session.Close()
	got, err := bots.NewHolderClient(session).Give(w.t.Context())
	return w.received(*fromClient(&got), err)
}

// fitsView leaves out what Show refuses, and a snapshot that is held back for its size.
func fitsView(v value) bool { return v.Next == nil && v.Message == nil && len(v.Text) < 128<<10 }

// show counts an update that the client cannot decode as a dead letter.
func show(w *world, v value) (err error) {
	var mirror live.Mirror[bots.ShownState]
	session := w.dial(func(p client.Push) {
		w.locked(func() {
			_, failure := mirror.Take(p.Event, p.Data)
			err = errors.Join(err, failure)
		})
	})
	defer session.Close()
	require.NoError(w.t, w.on("far", func(_ context.Context, h *Holder) error {
		h.shown.Data.Flat = Flat{v.Text, v.List, v.Map, v.Float, v.Int, v.Uint, v.Time}
		return nil
	}))
	settle()
	var got Flat
	w.locked(func() {
		got = Flat(mirror.State.Flat)
		if err != nil {
			w.outcome.DeadLetters = append(w.outcome.DeadLetters, err.Error())
		}
	})
	return w.received(value{Text: got.Text, List: got.List, Map: got.Map, Float: got.Float, Int: got.Int, Uint: got.Uint, Time: got.Time}, nil)
}

func emit(w *world, _ value) error {
	events := live.Events[bots.SeenEvent]{OnEvent: func(e bots.SeenEvent) {
		got := e.Flat
		w.arrive(value{Text: got.Text, List: got.List, Map: got.Map, Float: got.Float, Int: got.Int, Uint: got.Uint, Time: got.Time})
	}}
	session := w.Dial(w.ref("player"), client.Config{OnPush: func(p client.Push) {
		if _, err := events.Take(p.Event, p.Data); err != nil {
			w.deadLetter(err.Error())
		}
	}})
	defer session.Close()
	defer settle()
	return BoothAt(w.Node(0), w.openBooth()).Announce(w.t.Context())
}

func isMessage(v value) bool { return v.Message != nil }

// A frame of an attached client has its size, one of these IDs, and a body.
const (
	idValue = iota + 1
	idReply
	idAtomicReply
	idPush
	idFailed

	headerBytes = 8
)

var ids gate.MessageIDs = func(m proto.Message) (uint32, bool) {
	switch m.(type) {
	case *wrapperspb.BoolValue:
		return idReply, true
	case *wrapperspb.Int32Value:
		return idAtomicReply, true
	case *wrapperspb.Int64Value:
		return idPush, true
	}
	return idValue, true
}

func appendFrame(b []byte, id uint32, body []byte) []byte {
	b = binary.BigEndian.AppendUint32(b, uint32(headerBytes+len(body)))
	return append(binary.BigEndian.AppendUint32(b, id), body...)
}

var framing = gate.Framing{
	Size: func(start []byte) int {
		if len(start) < headerBytes {
			return 0
		}
		return int(binary.BigEndian.Uint32(start))
	},
	Decode: func(whole []byte) (gate.Frame, error) {
		return gate.Frame{ID: binary.BigEndian.Uint32(whole[4:]), Body: whole[headerBytes:]}, nil
	},
	Encode: func(b []byte, m gate.Frame) []byte { return appendFrame(b, m.ID, m.Body) },
	Failed: func(b []byte, _ gate.Frame, status *gate.StatusError) []byte {
		return appendFrame(b, idFailed, []byte(status.Text))
	},
}

type attached struct {
	troupe.Actor
	doc    orm.Doc[Data]
	client gate.Presence
}

var router = gate.NewRouter(ids,
	gate.Handle(func(a *attached, _ context.Context, m *structpb.Value) (*structpb.Value, error) {
		a.doc.Data.Kept.Message = m
		probeOf(a).arrive(a.doc.Data.Kept)
		return structpb.NewNullValue(), nil
	}),
	gate.Handle(func(a *attached, _ context.Context, _ *wrapperspb.BoolValue) (*structpb.Value, error) {
		return probeOf(a).current().Message, nil
	}),
	gate.HandleAtomic(func(a *attached, _ context.Context, _ *wrapperspb.Int32Value) (*structpb.Value, error) {
		a.doc.Data.Saves++
		return probeOf(a).current().Message, nil
	}),
	gate.Handle(func(a *attached, _ context.Context, _ *wrapperspb.Int64Value) (*structpb.Value, error) {
		return nil, ids.Push(a, &a.client, probeOf(a).current().Message)
	}),
)

func (a *attached) OnActivate(ctx context.Context) error { return a.doc.Load(ctx, a) }
func (a *attached) Save(ctx context.Context) error       { return a.doc.Save(ctx) }

func (a *attached) Session(_ context.Context, e gate.SessionEvent) error {
	return a.client.Handle(a, e)
}

func (a *attached) Frame(ctx context.Context, f gate.Frame) error {
	return router.Dispatch(ctx, a, &a.client, f)
}

// attach connects a client through the first node.
func (w *world) attach(player troupe.Ref) net.Conn {
	near, far := memory.Pipe()
	g, _ := server.Shared[*gate.Gate](w.Server(0))
	require.NoError(w.t, g.Attach(w.t.Context(), far, gate.Identity{Player: player}, framing))
	require.NoError(w.t, near.SetDeadline(time.Now().Add(time.Minute)))
	return near
}

// exchange sends one frame, and returns the body of the response.
func (w *world) exchange(kind string, id uint32, body []byte) ([]byte, error) {
	near := w.attach(w.ref(kind))
	defer near.Close()
	if _, err := near.Write(appendFrame(nil, id, body)); err != nil {
		return nil, err
	}
	return w.readBody(near)
}

func (w *world) readBody(near net.Conn) ([]byte, error) {
	header := make([]byte, headerBytes)
	if _, err := io.ReadFull(near, header); err != nil {
		return nil, err
	}
	response := make([]byte, binary.BigEndian.Uint32(header)-headerBytes)
	_, err := io.ReadFull(near, response)
	require.NoError(w.t, err)
	if binary.BigEndian.Uint32(header[4:]) == idFailed {
		return nil, errors.New(string(response))
	}
	return response, nil
}

func requestOfAttached(w *world, v value) error {
	body, err := proto.Marshal(v.Message)
	if err == nil {
		_, err = w.exchange("attached", idValue, body)
	}
	require.NoError(w.t, w.Node(0).Call(w.t.Context(), w.ref("attached"), "Save", nil))
	return err
}

func askAttached(id uint32) func(*world, value) error {
	return func(w *world, _ value) error {
		body, err := w.exchange("attached", id, nil)
		if id == idAtomicReply {
			require.Equal(w.t, err == nil, w.stored("attached").Saves == 1, "the handler is saved only with its reply: %v", err)
		}
		if err != nil && id == idAtomicReply {
			require.ErrorContains(w.t, err, "not done")
		}
		return w.receivedBody(body, err)
	}
}

func (w *world) receivedBody(body []byte, err error) error {
	got := new(structpb.Value)
	require.NoError(w.t, proto.UnmarshalOptions{RecursionLimit: math.MaxInt32}.Unmarshal(body, got))
	return w.received(value{Message: got}, err)
}

func pushOfRoom(w *world, _ value) error {
	near := w.attach(w.ref("player"))
	defer near.Close()
	if err := BoothAt(w.Node(0), w.openBooth()).Tell(w.t.Context(), idValue); err != nil {
		return err
	}
	return w.receivedBody(w.readBody(near))
}
