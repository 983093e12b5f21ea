// SPDX-License-Identifier: MIT

package txtest

import (
	"context"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

// TestFirstRefusalInRunOrderWins checks "Order of steps" in docs/reference/transactions.md.
func TestFirstRefusalInRunOrderWins(t *testing.T) {
	simulate(t, options{}, func(t *testing.T, w *world) {
		const caller = 10
		r := rand.New(rand.NewPCG(1, 1))
		own := troupe.ID("account", caller)
		for _, c := range []struct {
			run   func(steps ...troupe.Step) error
			order []troupe.Ref
		}{
			{w.atomically, []troupe.Ref{
				troupe.ID("account", 2), own, troupe.Name("account", "a"), troupe.Name("account", "b"), troupe.ID("a-guild", 1),
			}},
			{func(steps ...troupe.Step) error { return w.within(caller, steps...) }, []troupe.Ref{
				own, troupe.ID("account", 2), troupe.ID("account", 11), troupe.ID("vault", 1), troupe.ID("a-guild", 1),
			}},
		} {
			for first := range c.order { // that actor and all later ones refuse, in each of their two steps
				var steps []troupe.Step
				for _, i := range r.Perm(len(c.order)) {
					for _, refusal := range []error{errRefused, errDone} {
						if i < first {
							refusal = nil
						}
						script := w.shared.Add(func(context.Context, *Account) error { return refusal })
						steps = append(steps, AccountAt(w.Node(client), c.order[i]).StepApply(script))
					}
				}
				err := c.run(steps...)
				requireNotCommitted(t, err, errRefused)
				var failed *troupe.CallError
				require.ErrorAs(t, err, &failed)
				require.Equal(t, first, slices.Index(c.order, failed.To), failed.To)
			}
		}
	})
}
