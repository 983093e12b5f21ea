// SPDX-License-Identifier: MIT

// How the actors of this package send and receive messages. The files message_*.go have one struct for each operation.
//
// A message is a JSON object whose first member is its operation, so that a new field changes neither the game's
// generated code nor its lock file. Nodes of different versions exchange the names of operations and of fields.

package room

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/wakeup"
	"github.com/troupe-go/troupe/orm"
)

const (
	// messageHandler is the handler of players, rooms and parties that receives a message.
	messageHandler = wakeup.RoomHandler
	commandHandler = "RoomCommand"

	operationPrefix = `{"Op":"`
)

// An operation says what a message asks for.
type operation string

// A message is the struct of one operation.
type message interface{ operation() operation }

func encodeMessage(m message) ([]byte, error) {
	fields, err := json.Marshal(m)
	if err != nil {
		return nil, err
	}
	data := make([]byte, 0, len(operationPrefix)+len(m.operation())+len(fields)+1)
	data = append(append(append(data, operationPrefix...), m.operation()...), '"')
	if string(fields) != "{}" {
		data = append(data, ',')
	}
	return append(data, fields[1:]...), nil
}

// operationOf returns "" for data that is no message.
func operationOf(data []byte) operation {
	rest, hasPrefix := bytes.CutPrefix(data, []byte(operationPrefix))
	if hasPrefix {
		name, _, _ := bytes.Cut(rest, []byte(`"`))
		return operation(name)
	}
	var m struct{ Op operation }
	_ = json.Unmarshal(data, &m) // the receiver refuses the operation ""
	return m.Op
}

// send sends a one-way message. The next heartbeat, or an expiry, repairs its loss.
func send(from troupe.Caller, to troupe.Ref, m message) {
	data, err := encodeMessage(m)
	if err == nil {
		_ = troupe.SendFrom(from, to, messageHandler, data)
	}
}

// noReply is the reply of an operation that returns only an error.
type noReply struct{}

// call sends a message, and waits for its reply.
func call[Reply any](ctx context.Context, from troupe.Caller, to troupe.Ref, m message) (reply Reply, err error) {
	data, err := encodeMessage(m)
	if err != nil {
		return reply, err
	}
	var response []byte
	err = troupe.CallFrom(ctx, from, to, messageHandler, &response, data)
	if err != nil || len(response) == 0 {
		return reply, err
	}
	err = json.Unmarshal(response, &reply)
	return reply, err
}

// polled is a part of each reply that can wait for a save.
type polled struct {
	// Pending asks the caller to repeat its request.
	Pending bool `json:",omitzero"`
}

func (p polled) isPending() bool { return p.Pending }

// maxPollPause bounds the time between two requests of ask.
const maxPollPause = 100 * time.Millisecond

// ask is call for an idempotent request. It repeats the request while the receiver saves. It also does so after
// a panic of a room's rules, until the room has paused and responds without them.
func ask[Reply interface{ isPending() bool }](ctx context.Context, from troupe.Caller, to troupe.Ref, m message) (Reply, error) {
	var waited time.Duration
	for panics := 0; ; {
		reply, err := call[Reply](ctx, from, to, m)
		if errors.Is(err, troupe.ErrPanic) && panics < maxPanics {
			panics++
			continue
		}
		if err != nil || !reply.isPending() {
			return reply, err
		}
		if waited >= 2*callTimeout { // the receiver's write can follow one that was in flight
			return reply, fmt.Errorf("%v: %w", to, orm.ErrUnsaved)
		}
		pause := min(2*time.Millisecond+waited, maxPollPause)
		sleep.For(ctx, pause)
		waited += pause
	}
}

// serve decodes a message, and encodes the reply of handle.
func serve[M, Reply any](ctx context.Context, data []byte, handle func(context.Context, M) (Reply, error)) ([]byte, error) {
	m, err := decodeMessage[M](data)
	if err != nil {
		return nil, err
	}
	reply, err := handle(ctx, m)
	if err != nil {
		return nil, err
	}
	return json.Marshal(reply)
}

// receive is serve for an operation without a reply.
func receive[M any](ctx context.Context, data []byte, handle func(context.Context, M) error) ([]byte, error) {
	m, err := decodeMessage[M](data)
	if err != nil {
		return nil, err
	}
	return nil, handle(ctx, m)
}

// note is receive for an operation that can neither block nor fail.
func note[M any](data []byte, handle func(M)) ([]byte, error) {
	m, err := decodeMessage[M](data)
	if err == nil {
		handle(m)
	}
	return nil, err
}

func decodeMessage[M any](data []byte) (m M, err error) {
	err = json.Unmarshal(data, &m)
	if err != nil {
		return m, fmt.Errorf("%w: only package room calls %s: %w", troupe.ErrBadArguments, messageHandler, err)
	}
	return m, nil
}

func unknownOperation(data []byte) error {
	return fmt.Errorf("%w: room: the receiver has no operation %q; only package room calls %s",
		troupe.ErrBadArguments, cut(string(operationOf(data)), maxNameBytes), messageHandler)
}
