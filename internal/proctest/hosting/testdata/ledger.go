// SPDX-License-Identifier: MIT

// BuildStarter adds this file to the starter's package game.

package game

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"time"

	"github.com/troupe-go/troupe"
)

// Ledger is a field of PlayerData. It lists every effect, so that a doubled one is visible.
type Ledger struct {
	Orders    []Entry
	Mails     []Entry
	Reminders []Entry
}

// Entry names an order by its player and number. ID is set only in Ledger.Orders.
type Entry struct{ Player, Number, ID int64 }

type order struct {
	Number, To int64 // To 0 is the player itself
	RemindIn   time.Duration
	Save       bool
}

type receipt struct {
	Player, ID            int64
	PID, Mails, Reminders int
}

var addedMethods = []troupe.AnyMethod{placeOrder, receiveMail, receiveReminder, digAndSave}

// placeOrder records an order with a new ID, and sends a durable message and a reminder for it.
// Its client sends and receives JSON.
var placeOrder = &troupe.Method[order, receipt]{
	MethodInfo:  troupe.MethodInfo{Name: "Order", Number: 100, Access: troupe.AccessClient},
	ParseArgs:   func(b []byte, o *order) error { return json.Unmarshal(b, o) },
	AppendArgs:  appendJSON[order],
	ParseReply:  func(b []byte, r *receipt) error { return json.Unmarshal(b, r) },
	AppendReply: appendJSON[receipt],
	Invoke: func(ctx context.Context, self any, o *order, r *receipt) error {
		p := self.(*Player)
		ids, ok := troupe.Service[*troupe.IDSource](p)
		if !ok {
			return errors.New("the node has no ID source")
		}
		id, err := ids.Next()
		if err != nil {
			return err
		}
		entry, to := Entry{Player: p.ID(), Number: o.Number}, o.To
		if to == 0 {
			to = p.ID()
		}
		err = troupe.PostDurable(troupe.HandleOf(p, troupe.ID("player", to)), receiveMail, time.Time{}, entry)
		if err != nil {
			return err
		}
		// The audit reports an order whose message was accepted and whose reminder was refused.
		err = troupe.PostDurable(troupe.HandleOf(p, troupe.ID("player", p.ID())), receiveReminder, time.Now().Add(o.RemindIn), entry)
		if err != nil {
			return err
		}
		ledger := &p.Doc.Data.Ledger
		entry.ID = int64(id)
		ledger.Orders = append(ledger.Orders, entry)
		*r = receipt{Player: p.ID(), ID: entry.ID, PID: os.Getpid(), Mails: len(ledger.Mails), Reminders: len(ledger.Reminders)}
		if !o.Save {
			return nil
		}
		return p.Doc.Save(ctx)
	},
}

var receiveMail = &troupe.Method[Entry, struct{}]{
	MethodInfo: troupe.MethodInfo{Name: "ReceiveMail", Number: 101, Durable: true},
	Invoke: func(_ context.Context, self any, e *Entry, _ *struct{}) error {
		ledger := &self.(*Player).Doc.Data.Ledger
		ledger.Mails = append(ledger.Mails, *e)
		return nil
	},
}

var receiveReminder = &troupe.Method[Entry, struct{}]{
	MethodInfo: troupe.MethodInfo{Name: "ReceiveReminder", Number: 102, Durable: true},
	Invoke: func(_ context.Context, self any, e *Entry, _ *struct{}) error {
		ledger := &self.(*Player).Doc.Data.Ledger
		ledger.Reminders = append(ledger.Reminders, *e)
		return nil
	},
}

// digAndSave is Dig with the change in the database before the reply.
var digAndSave = &troupe.Method[struct{}, struct{}]{
	MethodInfo: troupe.MethodInfo{Name: "DigAndSave", Number: 103, Access: troupe.AccessClient},
	Invoke: func(ctx context.Context, self any, _, _ *struct{}) error {
		p := self.(*Player)
		p.Doc.Data.Gold++
		return p.Doc.Save(ctx)
	},
}

func appendJSON[T any](b []byte, value *T) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err) // the types have only numbers and booleans
	}
	return append(b, text...)
}
