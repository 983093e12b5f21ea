// SPDX-License-Identifier: MIT

package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// Check sets the function that decides whether a prepared version may become active now. Use it for
// rules that depend on other data, because a node keeps the result of [Prepare]. v is nil for no
// version. Every reachable node calls fn before an Apply, an Undo, and an automatic rollback. An
// error refuses the change. fn may be called concurrently.
func Check(fn func(ctx context.Context, v *Version) error) Hook {
	return func(h *hooks) { h.check = fn }
}

// check returns a *refusal if the hook refuses v.
func (s *Set) check(ctx context.Context, v *Version) error {
	if s.hooks.check == nil {
		return nil
	}
	err := s.guard("Check", func() error { return s.hooks.check(ctx, v) })
	if err != nil && ctx.Err() == nil {
		return &refusal{err}
	}
	return err
}

// Return reports whether the node can go back to a version. id is "" for no version.
func (h *herald) Return(ctx context.Context, set, id string) (ready, error) {
	s := h.set(set)
	if s == nil || s.hooks.check == nil {
		return ready{}, nil
	}
	var v *Version
	var err error
	if p := s.plan.Load(); id == p.order.Base.ID {
		v = p.base // a canary ends; after a deployment, the node may be using an older version than id
	} else if id != "" {
		v, err = s.obtain(ctx, id)
	}
	if err == nil {
		err = s.check(ctx, v)
	}
	return ready{Joined: true}.after(err)
}

// checkReturn asks all nodes whether they can go back to a version. Nodes that do not respond
// do not block a rollback.
func (s *Set) checkReturn(ctx context.Context, id string) error {
	if s.hooks.check == nil {
		return nil
	}
	refused := each(ctx, s.node, readyTime, func(ctx context.Context, node string, to troupe.Ref) string {
		var r ready
		err := troupe.CallFrom(ctx, s.node, to, "Return", &r, s.name, id)
		if err != nil && !errors.Is(err, troupe.ErrUnknownKind) {
			s.node.Logger().Warn("rollout: node did not check the previous version", "set", s.name, "node", node, "err", err)
		}
		if r.Refused == "" || r.Other {
			return ""
		}
		return node + ": " + r.Refused
	})
	if refused = slices.DeleteFunc(refused, func(why string) bool { return why == "" }); len(refused) > 0 {
		return fmt.Errorf("%w: %s", ErrRefused, strings.Join(refused, "; "))
	}
	return nil
}

const haltRefused = "rollout: automatic rollback refused, apply a corrected version"

// checkHalt is checkReturn for the version that a rollback of v makes active.
func (s *Set) checkHalt(ctx context.Context, v deployment) error {
	o := s.plan.Load().order
	if v == o.Base {
		o.Next = deployment{} // a rollback of Base also ends the canary
	}
	id, _ := o.undoTarget()
	return s.checkReturn(ctx, id)
}

// mayHalt reports whether v can be rolled back automatically. After a refusal, it asks the nodes at
// most every pollEvery, and logs once. Only run calls it.
func (s *Set) mayHalt(ctx context.Context, v deployment, why string) bool {
	if s.watch.stuck == v && time.Since(s.watch.tried) < pollEvery {
		return false
	}
	err := s.checkHalt(ctx, v)
	if err == nil {
		return true
	}
	if s.watch.stuck != v {
		s.node.Logger().Error(haltRefused, "set", s.name, "version", v.ID, "why", why, "err", err)
	}
	s.watch.stuck, s.watch.tried = v, time.Now()
	return false
}

// haltChecked rolls a version back. If the set has a Check hook, the node's Set does that, because the
// nodes call the coordinator during their checks.
func (k *coordinator) haltChecked(ctx context.Context, h haltRequest) {
	all, _ := troupe.Service[*sets](k)
	if s := all.of(k.Key()); s != nil && s.hooks.check != nil {
		select {
		case s.delegated <- h:
			s.wake()
		default:
		}
	} else if err := k.Halt(ctx, h); err != nil {
		k.Logger().Warn("rollout: failed to roll back a version", "version", h.Issue.ID, "why", h.Why, "err", err)
	}
}

// haltDelegated performs a rollback that the coordinator has delegated to this node. The coordinator repeats its
// request every second while the version is active.
func (s *Set) haltDelegated(ctx context.Context) {
	select {
	case h := <-s.delegated:
		err := s.update(ctx)
		if o := s.plan.Load().order; err == nil && (h.Issue == o.Base || h.Issue == o.Next) && s.mayHalt(ctx, h.Issue, h.Why) {
			err = s.ask(ctx, "Halt", nil, h)
		}
		if err != nil && ctx.Err() == nil {
			s.node.Logger().Warn("rollout: failed to roll back a version", "set", s.name, "version", h.Issue.ID, "why", h.Why, "err", err)
		}
	default:
	}
}
