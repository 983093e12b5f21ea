// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"io"
	"net/http"

	"github.com/troupe-go/troupe"
)

// Fulfill grants the goods of an order once. The order and the goods are saved together.
func (p *Player) Fulfill(ctx context.Context, order string, g Goods) error {
	d := &p.doc.Data
	if !d.Orders[order] {
		if d.Orders == nil {
			d.Orders = map[string]bool{}
		}
		d.Orders[order] = true
		d.Items[g.Item] += g.Count
	}
	return p.doc.Save(ctx) // also for a duplicate, because the first save may have failed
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
		var paid struct {
			Order  string
			Player int64
			Goods  Goods
		}
		if json.Unmarshal(body, &paid) != nil || paid.Order == "" || len(paid.Order) > 64 || paid.Player == 0 || !paid.Goods.valid() {
			http.Error(w, "invalid order", http.StatusBadRequest)
		} else if err := PlayerOf(node, paid.Player).Fulfill(r.Context(), paid.Order, paid.Goods); err != nil {
			node.Logger().Warn("payment: order not saved yet", "order", paid.Order, "err", err)
			http.Error(w, "try again", http.StatusServiceUnavailable)
		}
	}
}
