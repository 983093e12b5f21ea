// SPDX-License-Identifier: MIT

package duel

import "testing"

func TestScalarCommandDoesNotAllocate(t *testing.T) {
	ctx, d := t.Context(), new(Duel)
	args := duelSteerAppendArgs(nil, &duelSteerArgs{X: 1, Y: 2})
	allocations := testing.AllocsPerRun(100, func() {
		if _, err := duelCommands(ctx, d, 1, duelSteer.Number, args); err != nil {
			t.Fatal(err)
		}
	})
	if allocations != 0 || d.Doc.Data.Y != 2 {
		t.Errorf("%v allocations and Y = %v, want 0 and 2", allocations, d.Doc.Data.Y)
	}
}
