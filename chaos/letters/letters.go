// SPDX-License-Identifier: MIT

// Package letters has the actors of the workload of durable messages, and the types that the test
// server and the driver exchange. Payers send gold to purses. Each message has a number that its
// receiver expects, so the receiver notices one that is lost, doubled or out of order.
package letters

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// Kinds returns the payers and the purses.
func Kinds(idle time.Duration) []troupe.Kind {
	return []troupe.Kind{troupe.Virtual[payer]("payer", troupe.IdleAfter(idle)), troupe.Virtual[purse]("purse", troupe.IdleAfter(idle))}
}

// Documents returns the types of their documents.
func Documents() []*orm.Type {
	return []*orm.Type{orm.Document[payerData]("payer"), orm.Document[purseData]("purse")}
}

// An Order tells a payer to pay. Number counts the orders of that payer from 1.
type Order struct{ Payer, Number, Purse, Gold int64 }

// Run returns when the payment is durable. Repeating an order pays nothing.
func (o Order) Run(ctx context.Context, n *troupe.Node) error {
	return payerOf(n, o.Payer).Pay(ctx, o.Number, o.Purse, o.Gold)
}
