// SPDX-License-Identifier: MIT

// The checks of a txn.Guard, with which package room protects the handlers of a game.

package troupe

import (
	"reflect"
	"slices"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/txn"
)

// guardOf returns nil if the actor has no guard.
func guardOf(c *cell) txn.Guard {
	for _, a := range c.extra().attachments {
		if guard, ok := a.(txn.Guard); ok {
			return guard
		}
	}
	return nil
}

// admitStep decodes the arguments a second time, but only for an actor with a guard.
func admitStep(c *cell, s Step, describe func() cause.Cause) error {
	guard := guardOf(c)
	if guard == nil {
		return nil
	}
	m, generated := c.kind.byName[s.method].(*typeless)
	if !generated {
		return nil
	}
	args := reflect.New(m.argsType)
	err := m.parseArgs(slices.Clone(s.args), args.UnsafePointer())
	if err != nil {
		return err
	}
	return guard.AdmitStep(args.Elem(), describe().With)
}

func finishStep(c *cell) error {
	guard := guardOf(c)
	if guard == nil {
		return nil
	}
	return guard.FinishStep()
}

func admitAtomic(c *cell) error {
	guard := guardOf(c)
	if guard == nil {
		return nil
	}
	return guard.AdmitAtomic()
}

func admitDurable(c *cell, a *Arrival) error {
	guard := guardOf(c)
	if guard == nil {
		return nil
	}
	err := guard.AdmitDurable()
	if a.Skip {
		return nil
	}
	return err
}
