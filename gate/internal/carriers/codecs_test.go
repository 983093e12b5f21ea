// SPDX-License-Identifier: MIT

package carriers

import (
	"bytes"
	"context"
	"encoding/json"
	"math"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/hardvalues"
	"github.com/troupe-go/troupe/internal/userjson"
	"github.com/troupe-go/troupe/orm"
)

// A codec is a gate.Codec, and the encoding of its client. Only JSON can express more of a value than its Message.
type codec struct {
	name string
	gate.Codec
	isJSON bool
}

// codecs has each codec of package gate under its name. A game's own codecs have no limits of their own.
var codecs = []codec{
	{"gate.JSON", gate.JSON, true},
	{"gate.Protobuf", gate.Protobuf, false},
	{"a game's JSON", gate.Codec{Marshal: json.Marshal, Unmarshal: unmarshalWithNaN}, true},
	{"a game's protobuf", gate.Codec{Marshal: gate.Protobuf.Marshal, Unmarshal: unmarshalAnyDepth}, false},
}

// unmarshalWithNaN also reads the string "NaN" as a float.
func unmarshalWithNaN(body []byte, message any) error {
	if bytes.Contains(body, []byte(`"NaN"`)) {
		return userjson.Unmarshal(body, message)
	}
	return json.Unmarshal(body, message)
}

func unmarshalAnyDepth(body []byte, message any) error {
	return proto.UnmarshalOptions{RecursionLimit: math.MaxInt32}.Unmarshal(body, message.(proto.Message))
}

// codecCarriers returns the requests, replies and pushes of each codec.
func codecCarriers() (all []carrier) {
	for i, c := range codecs {
		first, text, holds := uint32(i*routesPerCodec), hardvalues.Replaced, isMessage
		requestText := hardvalues.KeptOrRefused
		if c.isJSON {
			text, requestText, holds = hardvalues.ReplacedInJSON, hardvalues.ReplacedInJSON, nil
		}
		all = append(all,
			carrier{name: "request in " + c.name, text: requestText, holds: holds, send: c.request(first + idValue), isFromClient: true},
			carrier{name: "reply in " + c.name, text: text, holds: holds, send: c.ask(first + idReply)},
			carrier{name: "push in " + c.name, text: text, holds: holds, send: c.ask(first + idPush)})
	}
	return all
}

func (c codec) request(route uint32) func(*world, value) error {
	return func(w *world, v value) error {
		body, err := proto.Marshal(v.Message)
		if c.isJSON {
			body, err = json.Marshal(v)
		}
		if err == nil {
			_, err = w.exchange("coded", route, body)
		}
		saveErr := w.Node(0).Call(w.t.Context(), w.ref("coded"), "Save", nil)
		require.NoError(w.t, saveErr, "the request has stopped the saves of its player")
		return err
	}
}

func TestOwnCodecCannotDeliverNaN(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWorld(t, [][]string{{"near", "far"}})
		route := uint32(slices.IndexFunc(codecs, func(c codec) bool { return c.name == "a game's JSON" })*routesPerCodec + idValue)
		_, err := w.exchange("coded", route, []byte(`{"Next": {"Float": -1}}`))
		require.NoError(t, err)
		w.id++
		_, err = w.exchange("coded", route, []byte(`{"Next": {"Float": "NaN"}}`))
		require.ErrorContains(t, err, "NaN or infinite")
	})
}

func (c codec) ask(route uint32) func(*world, value) error {
	return func(w *world, v value) error {
		if !c.isJSON {
			return w.receivedBody(w.exchange("coded", route, nil))
		}
		body, err := w.exchange("coded", route, []byte("{}"))
		if err != nil {
			return err
		}
		var got value
		if json.Unmarshal(body, &got) != nil { // package json writes more levels than it reads
			want, err := json.Marshal(v)
			require.True(w.t, err == nil && bytes.Equal(want, body), "the client has received another text")
			got = v
		}
		return w.received(got, nil)
	}
}

// A coded player has a router for each codec.
type coded struct {
	troupe.Actor
	doc    orm.Doc[Data]
	client gate.Presence
}

// routesPerCodec separates the routes of the codecs.
const routesPerCodec = 10

var codecRouters = func() (routers []*gate.Router[*coded]) {
	for i, c := range codecs {
		first := i * routesPerCodec
		if c.isJSON {
			routers = append(routers, routerOf(c, first, func(v *value) value { return *v }, func(v value) *value { return &v }))
			continue
		}
		routers = append(routers, routerOf(c, first,
			func(m *structpb.Value) value { return value{Message: m} }, func(v value) *structpb.Value { return v.Message }))
	}
	return routers
}()

// routerOf returns a router whose messages have the type T.
func routerOf[T any](c codec, first int, toValue func(*T) value, toMessage func(value) *T) *gate.Router[*coded] {
	return gate.NewCodecRouter(c.Codec,
		gate.HandleRoute(first+idValue, func(p *coded, _ context.Context, request *T) (*T, error) {
			p.doc.Data.Kept = toValue(request)
			probeOf(p).arrive(p.doc.Data.Kept)
			return new(T), nil
		}),
		gate.HandleRoute(first+idReply, func(p *coded, _ context.Context, _ *T) (*T, error) {
			return toMessage(probeOf(p).current()), nil
		}),
		gate.HandleRoute(first+idPush, func(p *coded, _ context.Context, _ *T) (*T, error) {
			return nil, c.Push(p, &p.client, first+idValue, toMessage(probeOf(p).current()))
		}),
	)
}

func (p *coded) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }
func (p *coded) Save(ctx context.Context) error       { return p.doc.Save(ctx) }

func (p *coded) Session(_ context.Context, e gate.SessionEvent) error { return p.client.Handle(p, e) }

func (p *coded) Frame(ctx context.Context, f gate.Frame) error {
	return codecRouters[f.ID/routesPerCodec].Dispatch(ctx, p, &p.client, f)
}
