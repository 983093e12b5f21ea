// SPDX-License-Identifier: MIT

package bots

import (
	"errors"
	"fmt"
	"net"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/examples/studio/dice"
	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/examples/studio/protocol"
)

// replyTimeout exceeds the time for which a gate waits for a player's actor.
const replyTimeout = 45 * time.Second

// The errors of a Client, in addition to those of its connection.
var (
	ErrRefused = errors.New("refused")
	ErrClosed  = errors.New("closed by the server")
	ErrWrong   = errors.New("the server has made a mistake")
)

// A Client behaves like the studio's shipped clients. It has no request numbers, acknowledgments or resume.
type Client struct {
	net.Conn
	// Bag is the client's copy, which only pushes change.
	Bag *pb.Bag
	// Table is the copy of the last table that the server has shown, or nil.
	Table *pb.Table
}

// Receive returns the next message, after applying it to Bag or Table.
func (c *Client) Receive() (proto.Message, error) {
	m, err := protocol.Read(c, protocol.MaxBytes)
	switch m := m.(type) {
	case *pb.Bag:
		c.Bag = m
	case *pb.Changed:
		c.apply(m)
	case *pb.Table:
		c.Table = m
	case *pb.Thrown:
		c.moveBet(m)
	case *pb.Refused:
		err = fmt.Errorf("%w with code %d: %s", ErrRefused, m.Code, m.Text)
	case *pb.Closed:
		err = fmt.Errorf("%w: %s: %s", ErrClosed, m.Reason, m.Text)
	}
	return m, err
}

func (c *Client) apply(m *pb.Changed) {
	if c.Bag == nil { // the whole bag follows
		return
	}
	switch change := m.Change.(type) {
	case *pb.Changed_Gold:
		c.Bag.Gold = change.Gold
	case *pb.Changed_Added:
		proto.Merge(c.Bag, &pb.Bag{Items: map[int64]*pb.Item{change.Added.Id: change.Added}})
	case *pb.Changed_Removed:
		delete(c.Bag.Items, change.Removed)
	}
}

func (c *Client) moveBet(m *pb.Thrown) {
	isShown := c.Table.GetKey() == m.Table && int(max(m.Winner, m.Loser)) < len(c.Table.Chips)
	if isShown { // otherwise the whole table follows
		c.Table.Chips[m.Winner] += dice.Bet
		c.Table.Chips[m.Loser] -= dice.Bet
	}
}

// Ask sends a request, and returns its reply. Any other reply is ErrWrong.
func Ask[R proto.Message](c *Client, request proto.Message) (reply R, err error) {
	err = errors.Join(c.SetDeadline(time.Now().Add(replyTimeout)), protocol.Write(c, request))
	if err != nil {
		return reply, err
	}
	for {
		m, err := c.Receive()
		if err != nil {
			return reply, err
		}
		switch m := m.(type) {
		case R:
			return m, nil
		case *pb.Bag, *pb.Changed, *pb.Mail, *pb.Table, *pb.Thrown:
		default:
			return reply, fmt.Errorf("%w: %T in reply to %T", ErrWrong, m, request)
		}
	}
}

// Look checks that the pushes have kept Bag equal to the server's bag.
func (c *Client) Look() error {
	looked, err := Ask[*pb.Looked](c, new(pb.Look))
	if err == nil && !proto.Equal(looked.Bag, c.Bag) {
		return fmt.Errorf("%w: the client has %d gold and %d items, and the server %d and %d",
			ErrWrong, c.Bag.GetGold(), len(c.Bag.GetItems()), looked.Bag.GetGold(), len(looked.Bag.GetItems()))
	}
	return err
}
