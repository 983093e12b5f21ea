// SPDX-License-Identifier: MIT

// A game whose frames are lines of text. The login has four bytes; see dialog.

package transports

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

// The logins.
const (
	ordinary = "one\n"
	beating  = "hbt\n" // the client has promised a heartbeat every 500 ms
)

func dialog(_ context.Context, conn net.Conn) (gate.Identity, gate.Framing, error) {
	framing := gate.Framing{
		Size:    func(start []byte) int { return bytes.IndexByte(start, '\n') + 1 },
		Decode:  func(line []byte) (gate.Frame, error) { return gate.Frame{Route: string(line[:len(line)-1])}, nil },
		Encode:  func(b []byte, m gate.Frame) []byte { return fmt.Appendf(b, "%s\n", bytes.Trim(m.Body, `"`)) },
		Welcome: func(b []byte) []byte { return append(b, "welcome\n"...) },
		Goodbye: func(b []byte, why *gate.Goodbye) []byte { return fmt.Appendln(b, "bye", why.Reason) },
	}
	login := make([]byte, len(ordinary))
	_, err := io.ReadFull(conn, login)
	switch string(login) {
	case ordinary:
	case beating:
		framing.HeartbeatInterval = 500 * time.Millisecond
	default:
		_, err = io.WriteString(conn, "refused\n")
		err = errors.Join(err, errors.New("invalid login"))
	}
	return gate.Identity{Player: troupe.ID("player", 1)}, framing, err
}

// events has what the player does.
type events chan string

type player struct {
	troupe.Actor
	client gate.Presence
}

func (p *player) report(event string) {
	all, _ := troupe.Service[events](p)
	all <- event
}

var router = gate.NewCodecRouter(gate.JSON,
	gate.HandleRoute("echo", func(*player, context.Context, *struct{}) (string, error) { return "echo", nil }),
	gate.HandleRoute("slow", func(p *player, _ context.Context, _ *struct{}) (string, error) {
		p.report("began")
		time.Sleep(300 * time.Millisecond)
		p.report("finished")
		return "slow", nil
	}),
	gate.HandleRoute("large", func(p *player, _ context.Context, _ *struct{}) (string, error) {
		p.report("large")
		return strings.Repeat("x", 3<<20), nil
	}),
	gate.HandleRoute("quit", func(p *player, _ context.Context, _ *struct{}) (string, error) {
		return "quit", p.client.Session().Kick(p, "")
	}),
)

func (p *player) Frame(ctx context.Context, f gate.Frame) error {
	return router.Dispatch(ctx, p, &p.client, f)
}

func (p *player) Session(_ context.Context, e gate.SessionEvent) error {
	if e.Change == gate.Offline || e.Change == gate.Online {
		p.report(fmt.Sprint(e.Change))
	}
	return p.client.Handle(p, e)
}

// OnDeactivate runs when the player's documents would be saved.
func (p *player) OnDeactivate(context.Context) error {
	p.report("saved")
	return nil
}
