// SPDX-License-Identifier: MIT

package recipes

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"github.com/troupe-go/troupe"
)

// maxOrderBytes leaves space for the player's other fields. Raise it only together with MaxDocBytes.
const maxOrderBytes = 900 << 10

// Fulfill grants the goods of an order once. The order and the goods are saved together.
//
//troupe:existing else RefuseOrder
func (p *Player) Fulfill(ctx context.Context, order string, g Goods) error {
	d := &p.Doc.Data
	if !d.Orders[order] && !d.Refunded[order] {
		if !g.valid() {
			return ErrInvalid
		}
		if err := p.addOrder(order, g); err != nil {
			return err
		}
		p.add(g.Item, g.Count)
	}
	return p.Doc.Save(ctx) // also for a duplicate, because the first save may have failed
}

// Refund takes the goods that an order has granted back once. g counts only for an order that Granted lacks.
//
//troupe:existing else RefuseOrder
func (p *Player) Refund(ctx context.Context, order string, g Goods) error {
	d := &p.Doc.Data
	if d.Orders[order] {
		g = cmp.Or(p.takeGranted(order), g)
		if !g.valid() {
			return ErrInvalid
		}
		delete(d.Orders, order)
		p.add(g.Item, -g.Count)
	}
	d.Refunded = orEmpty(d.Refunded)
	d.Refunded[order] = true // the payment's callback may still arrive, or arrive again
	return p.Doc.Save(ctx)
}

// RefuseOrder replaces Fulfill and Refund for an unknown or erased player.
func (p *Player) RefuseOrder(context.Context, string, Goods) error { return ErrNotFound }

// addOrder stores an order with its goods. It refuses an order that would keep the player from being saved.
func (p *Player) addOrder(order string, g Goods) error {
	d := &p.Doc.Data
	stored, err := json.Marshal([]any{d.Orders, d.Granted, d.Refunded})
	if err != nil {
		return err
	}
	if len(stored) > maxOrderBytes {
		return ErrFull
	}
	d.Orders, d.Granted = orEmpty(d.Orders), orEmpty(d.Granted)
	d.Granted[g.Item] = orEmpty(d.Granted[g.Item])
	d.Orders[order], d.Granted[g.Item][orderHash(order)] = true, g.Count
	return nil
}

// takeGranted removes the goods of an order from Granted, and returns them. They are zero if Granted lacks the order.
func (p *Player) takeGranted(order string) Goods {
	hash := orderHash(order)
	for item, counts := range p.Doc.Data.Granted {
		if count, ok := counts[hash]; ok {
			delete(counts, hash)
			return Goods{item, count}
		}
	}
	return Goods{}
}

// orderHash is the key of an order in Granted. A second copy of each ID would double the size of the orders.
func orderHash(order string) string {
	sum := sha256.Sum256([]byte(order))
	return base64.StdEncoding.EncodeToString(sum[:6])
}

// payment is the body of a callback.
type payment struct {
	Order  string
	Player int64
	Goods  Goods
	Refund bool
}

// valid leaves the goods to Fulfill and Refund, which do not need them for a known order.
func (p payment) valid() bool {
	return p.Order != "" && len(p.Order) <= 64 && p.Player != 0
}

// PaymentCallback serves a payment provider, which repeats each request until it gets status 200.
func PaymentCallback(node *troupe.Node, secret []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 4<<10))
		mac := hmac.New(sha256.New, secret) // replace this with your provider's signature
		mac.Write(body)
		if signature, _ := hex.DecodeString(r.Header.Get("Signature")); err != nil || !hmac.Equal(signature, mac.Sum(nil)) {
			http.Error(w, "invalid signature", http.StatusForbidden)
			return
		}
		var paid payment
		if json.Unmarshal(body, &paid) != nil || !paid.valid() {
			http.Error(w, "invalid order", http.StatusBadRequest)
			return
		}
		apply := PlayerOf(node, paid.Player).Fulfill
		if paid.Refund {
			apply = PlayerOf(node, paid.Player).Refund
		}
		err = apply(r.Context(), paid.Order, paid.Goods)
		switch {
		case errors.Is(err, ErrInvalid):
			http.Error(w, "invalid order", http.StatusBadRequest)
		case errors.Is(err, ErrNotFound):
			node.Logger().Warn("payment: unknown or erased player", "order", paid.Order, "player", paid.Player)
			http.Error(w, "unknown player", http.StatusNotFound)
		case errors.Is(err, ErrFull):
			node.Logger().Error("payment: too many orders", "order", paid.Order, "player", paid.Player,
				"remedy", "drop the player's old orders, or raise maxOrderBytes and MaxDocBytes")
			http.Error(w, "try again", http.StatusServiceUnavailable)
		case err != nil:
			node.Logger().Warn("payment: order not saved yet", "order", paid.Order, "err", err)
			http.Error(w, "try again", http.StatusServiceUnavailable)
		}
	}
}
