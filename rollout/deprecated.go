// SPDX-License-Identifier: MIT

package rollout

import "context"

// AddBaseline adds an [ID] to [Set.Baselines].
//
// Deprecated: Package table records its baselines itself.
func (s *Set) AddBaseline(ctx context.Context, id string) error {
	return privateSet{s}.AddBaseline(ctx, id)
}
