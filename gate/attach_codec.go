// SPDX-License-Identifier: MIT

// Protocols whose routes do not follow from the types of their messages.

package gate

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"reflect"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/protomsg"
	"google.golang.org/protobuf/proto"
)

// A Codec encodes the bodies of a game's own protocol; see NewCodecRouter. Its functions are called from many goroutines.
// With every codec, a Router refuses a request with more than 63 levels, which could keep its player from being saved.
//
// A route is a string of 1 to 255 bytes for Frame.Route, or an integer that fits into 32 bits for Frame.ID. It may
// have a named type, such as a protobuf enum.
type Codec struct {
	Marshal   func(message any) ([]byte, error)
	Unmarshal func(body []byte, message any) error

	needsProtobuf bool
}

var (
	// JSON uses encoding/json. An empty body is the zero value.
	JSON = Codec{Marshal: json.Marshal, Unmarshal: unmarshalJSON}
	// Protobuf uses the binary form of protobuf messages. U+FFFD replaces invalid UTF-8 in a reply or a push.
	Protobuf = Codec{Marshal: marshalProtobuf, Unmarshal: unmarshalProtobuf, needsProtobuf: true}
)

// Push is MessageIDs.Push for a message on a route.
func (c Codec) Push(from troupe.Caller, to interface {
	Push(from troupe.Caller, event int32, data []byte) error
}, route, message any,
) error {
	p, err := c.Encode(route, message)
	if err != nil {
		return err
	}
	return pushEnvelope(from, to, p.Data)
}

// Encode is MessageIDs.Encode for a message on a route.
func (c Codec) Encode(route, message any) (Push, error) {
	key, err := keyOfRoute(route)
	if err != nil {
		return Push{}, fmt.Errorf("gate: message %T: %w", message, err)
	}
	e, err := c.envelopeOf(address{routeKey: key}, message)
	if err != nil {
		return Push{}, err
	}
	return Push{Event: envelopeEvent, Data: e}, nil
}

func (c Codec) envelopeOf(a address, message any) (envelope, error) {
	body, err := c.Marshal(message)
	return checkEncoded(append(newEnvelope(a, len(body)), body...), message, err)
}

func unmarshalJSON(body []byte, message any) error {
	if len(body) == 0 {
		return nil
	}
	return json.Unmarshal(body, message)
}

var errNoProtobuf = errors.New("it is not a protobuf message")

func marshalProtobuf(message any) ([]byte, error) {
	m, ok := message.(proto.Message)
	if !ok {
		return nil, errNoProtobuf
	}
	return appendProtobuf(make([]byte, 0, proto.Size(m)), m)
}

// appendProtobuf must follow proto.Size(m).
func appendProtobuf(b []byte, m proto.Message) ([]byte, error) {
	encoded, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(b, m)
	if err == nil {
		return encoded, nil
	}
	valid := proto.Clone(m)
	protomsg.ReplaceStrings(valid, func(s string) string { return strings.ToValidUTF8(s, "\uFFFD") })
	return proto.MarshalOptions{}.MarshalAppend(b, valid)
}

func unmarshalProtobuf(body []byte, message any) error {
	m, ok := message.(proto.Message)
	if !ok {
		return errNoProtobuf
	}
	return proto.UnmarshalOptions{RecursionLimit: maxRequestDepth}.Unmarshal(body, m)
}

// A routeKey is Frame.ID or Frame.Route.
type routeKey struct {
	id    uint32
	route string
}

func (f *Frame) key() routeKey {
	if f.Route != "" {
		return routeKey{route: f.Route}
	}
	return routeKey{id: f.ID}
}

// String returns the ID, or the quoted route.
func (k routeKey) String() string {
	if k.route != "" {
		return strconv.Quote(k.route)
	}
	return strconv.FormatUint(uint64(k.id), 10)
}

// LogValue keeps an ID a number in the log.
func (k routeKey) LogValue() slog.Value {
	if k.route != "" {
		return slog.StringValue(k.String())
	}
	return slog.Uint64Value(uint64(k.id))
}

// maxRouteBytes limits Frame.Route.
const maxRouteBytes = 255

var errRoute = errors.New("a route must be 1 to 255 bytes of UTF-8, or an integer of 32 bits")

func isRoute(route string) bool { return len(route) <= maxRouteBytes && utf8.ValidString(route) }

// keyOfRoute gives a negative number the ID that has the same 32 bits.
func keyOfRoute(route any) (routeKey, error) {
	switch v := reflect.ValueOf(route); {
	case v.Kind() == reflect.String && v.Len() > 0 && isRoute(v.String()):
		return routeKey{route: v.String()}, nil
	case v.CanInt() && v.Int() >= math.MinInt32 && v.Int() <= math.MaxUint32:
		return routeKey{id: uint32(v.Int())}, nil
	case v.CanUint() && v.Uint() <= math.MaxUint32:
		return routeKey{id: uint32(v.Uint())}, nil
	}
	return routeKey{}, errRoute
}
