// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"net"
	"reflect"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

const maxBody = 4096

// The messages. The name of a type is its key in JSON.
type (
	Login   struct{ Player int64 }
	Welcome struct{}
	Refused struct{ Text string }
	Add     struct{ Item string }
	Added   struct{ Count int }
	Look    struct{}
	Bag     struct{ Items []string }
)

var codec = gate.Codec{Unmarshal: json.Unmarshal, Marshal: marshal}

func marshal(m any) ([]byte, error) {
	return json.Marshal(map[string]any{reflect.TypeOf(m).Elem().Name(): m})
}

// framing has a header of 2 bytes over TCP, and of 0 over WebSocket.
func framing(header int) gate.Framing {
	wrap := func(b, body []byte) []byte {
		if header > 0 {
			b = binary.BigEndian.AppendUint16(b, uint16(len(body)))
		}
		return append(b, body...)
	}
	notice := func(b []byte, m any) []byte {
		body, _ := marshal(m) // it cannot fail for these types
		return wrap(b, body)
	}
	f := gate.Framing{
		MaxBodyBytes: maxBody,
		Decode: func(b []byte) (gate.Frame, error) {
			return decode(b[header:])
		},
		Encode:  func(b []byte, m gate.Frame) []byte { return wrap(b, m.Body) },
		Welcome: func(b []byte) []byte { return notice(b, &Welcome{}) },
		Failed: func(b []byte, _ gate.Frame, s *gate.StatusError) []byte {
			return notice(b, &Refused{s.Text})
		},
	}
	if header > 0 {
		f.Size = size
	}
	return f
}

func size(start []byte) int {
	if len(start) < 2 {
		return 0 // not known yet
	}
	return 2 + int(binary.BigEndian.Uint16(start))
}

func decode(b []byte) (f gate.Frame, err error) {
	var object map[string]json.RawMessage
	if json.Unmarshal(b, &object) != nil || len(object) != 1 {
		return f, errors.New("want a JSON object with one key")
	}
	for name, body := range object {
		f.Route, f.Body = name, body
	}
	return f, nil
}

var errLogin = &gate.Goodbye{Reason: "denied", Text: "invalid login"}

func dialog(header int) gate.Dialog {
	return func(_ context.Context, conn net.Conn) (
		gate.Identity, gate.Framing, error,
	) {
		var first struct{ Login Login }
		body, err := readBody(conn, header)
		if err == nil {
			err = json.Unmarshal(body, &first)
		}
		if err == nil && first.Login.Player <= 0 { // check your password here
			err = errLogin
		}
		player := troupe.ID("user", first.Login.Player)
		return gate.Identity{Player: player}, framing(header), err
	}
}

func readBody(conn net.Conn, header int) ([]byte, error) {
	b := make([]byte, maxBody)
	if header == 0 {
		n, err := conn.Read(b) // one WebSocket message
		return b[:n], err
	}
	if _, err := io.ReadFull(conn, b[:header]); err != nil {
		return nil, err
	}
	n := size(b) - header
	if n > maxBody {
		return nil, errLogin
	}
	_, err := io.ReadFull(conn, b[:n])
	return b[:n], err
}
