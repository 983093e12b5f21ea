// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"sync/atomic"

	"google.golang.org/protobuf/encoding/protowire"
)

// The protobuf fields of Nakama's socket protocol that the game uses, by message.
const (
	envelopeCallID    = 1
	envelopeError     = 11
	envelopeMatchData = 14
	envelopeMatchSend = 15
	envelopeMatchJoin = 16
	envelopeRPC       = 24

	errorMessage = 2

	matchDataBytes = 4

	matchSendMatch  = 1
	matchSendOpCode = 2
	matchSendBytes  = 3

	matchJoinMatch    = 1
	matchJoinMetadata = 3

	rpcName    = 1
	rpcPayload = 2

	mapKey   = 1
	mapValue = 2
)

// nakamaPlayer is a minimal client, with a socket in the protobuf format.
type nakamaPlayer struct {
	*socket
	calls   int
	match   string
	onState atomic.Pointer[func(*reader)]
}

func (nakamaServer) signIn(ctx context.Context, at site, d *device) (player, wallet, error) {
	web := newHTTP()
	defer web.CloseIdleConnections()
	if d.secret == "" {
		d.secret = rand.Text()
	}
	var session struct{ Token string }
	serverKey := "Basic " + base64.StdEncoding.EncodeToString([]byte("defaultkey:"))
	err := post(ctx, web, "http://"+at.players()+"/v2/account/authenticate/device?create=true", serverKey, map[string]string{"id": d.secret}, &session)
	if err != nil {
		return nil, wallet{}, err
	}
	d.id, err = nakamaUser(session.Token)
	if err != nil {
		return nil, wallet{}, err
	}
	p := new(nakamaPlayer)
	p.socket, err = openSocket(ctx, "ws://"+at.players()+"/ws?format=protobuf&token="+session.Token, p.receive)
	if err != nil {
		return nil, wallet{}, err
	}
	w, err := nakamaRPC[wallet](ctx, p, "load", nil)
	return p, w, err
}

// nakamaUser reads the user ID from a JSON Web Token.
func nakamaUser(token string) (string, error) {
	_, rest, _ := strings.Cut(token, ".")
	payload, _, _ := strings.Cut(rest, ".")
	text, err := base64.RawURLEncoding.DecodeString(payload)
	if err != nil {
		return "", err
	}
	var claims struct{ UID string }
	err = json.Unmarshal(text, &claims)
	return claims.UID, err
}

func (p *nakamaPlayer) receive(s *socket, envelope []byte) {
	state, failure := field(field(envelope, envelopeMatchData), matchDataBytes), field(envelope, envelopeError)
	switch {
	case state != nil:
		(*p.onState.Load())(&reader{state})
	case failure != nil:
		s.replies <- reply{err: errors.New(string(field(failure, errorMessage)))}
	case field(envelope, envelopeCallID) != nil:
		s.replies <- reply{data: envelope}
	}
}

// request sends an envelope with one message, and returns the envelope of the reply.
func (p *nakamaPlayer) request(ctx context.Context, member protowire.Number, message []byte) ([]byte, error) {
	p.calls++
	envelope := appendField(nil, envelopeCallID, strconv.Itoa(p.calls))
	return p.call(ctx, appendField(envelope, member, message))
}

func nakamaRPC[R any](ctx context.Context, p *nakamaPlayer, name string, arg any) (result R, err error) {
	rpc := appendField(nil, rpcName, name)
	if arg != nil {
		payload, err := json.Marshal(arg)
		if err != nil {
			return result, err
		}
		rpc = appendField(rpc, rpcPayload, payload)
	}
	envelope, err := p.request(ctx, envelopeRPC, rpc)
	if err != nil {
		return result, fmt.Errorf("%s: %w", name, err)
	}
	err = json.Unmarshal(field(field(envelope, envelopeRPC), rpcPayload), &result)
	return result, err
}

func (p *nakamaPlayer) echo(ctx context.Context, sent ping) (ping, error) {
	return nakamaRPC[ping](ctx, p, "echo", sent)
}

func (p *nakamaPlayer) buy(ctx context.Context) (wallet, error) {
	return nakamaRPC[wallet](ctx, p, "buy", nil)
}

func (p *nakamaPlayer) trade(ctx context.Context, seller string) (wallet, error) {
	return nakamaRPC[wallet](ctx, p, "trade", seller)
}

func (p *nakamaPlayer) submit(ctx context.Context, score int64) (int64, error) {
	return nakamaRPC[int64](ctx, p, "submit", score)
}

func (p *nakamaPlayer) top(ctx context.Context) ([]entry, error) {
	return nakamaRPC[[]entry](ctx, p, "top", nil)
}

func (p *nakamaPlayer) rank(ctx context.Context) (standing, error) {
	return nakamaRPC[standing](ctx, p, "rank", nil)
}

func (p *nakamaPlayer) join(ctx context.Context, room, seat int, see func(position)) error {
	return p.joinMatch(ctx, "room", room, seat, func(r *reader) {
		const tickSize = 4
		r.take(tickSize)
		for range seats {
			see(position{x: r.float32(), y: r.float32()})
		}
	})
}

// joinMatch joins a numbered match of a handler. onState gets the match's messages, one at a time.
func (p *nakamaPlayer) joinMatch(ctx context.Context, handler string, room, seat int, onState func(*reader)) (err error) {
	p.onState.Store(&onState)
	p.match, err = nakamaRPC[string](ctx, p, handler, room)
	if err != nil {
		return err
	}
	metadata := appendField(nil, mapKey, "seat")
	metadata = appendField(metadata, mapValue, strconv.Itoa(seat))
	join := appendField(nil, matchJoinMatch, p.match)
	join = appendField(join, matchJoinMetadata, metadata)
	_, err = p.request(ctx, envelopeMatchJoin, join)
	return err
}

func (p *nakamaPlayer) move(to position) error {
	const opMove = 1
	data := binary.LittleEndian.AppendUint32(nil, math.Float32bits(to.x))
	data = binary.LittleEndian.AppendUint32(data, math.Float32bits(to.y))
	message := appendField(nil, matchSendMatch, p.match)
	message = protowire.AppendTag(message, matchSendOpCode, protowire.VarintType)
	message = protowire.AppendVarint(message, opMove)
	message = appendField(message, matchSendBytes, data)
	return p.send(appendField(nil, envelopeMatchSend, message))
}

func appendField[T string | []byte](message []byte, number protowire.Number, value T) []byte {
	return protowire.AppendBytes(protowire.AppendTag(message, number, protowire.BytesType), []byte(value))
}

// field returns a length-delimited field of a protobuf message, or nil.
func field(message []byte, want protowire.Number) []byte {
	for len(message) > 0 {
		number, kind, size := protowire.ConsumeField(message)
		if size < 0 {
			return nil
		}
		if number == want && kind == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(message[protowire.SizeTag(number):])
			return value
		}
		message = message[size:]
	}
	return nil
}
