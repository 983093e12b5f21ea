// SPDX-License-Identifier: MIT

package bots

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe/examples/studio/bag"
	"github.com/troupe-go/troupe/examples/studio/pb"
)

// A Report describes a run whose audit has passed.
type Report struct {
	Bots, Logins, Requests, Purchases int
}

func (r Report) String() string {
	return fmt.Sprintf("%d bots, %d logins, %d requests, %d purchases: gold and items add up", r.Bots, r.Logins, r.Requests, r.Purchases)
}

var errUnbalanced = errors.New("gold and items do not add up")

// audit counts until the last durable messages have arrived.
func audit(ctx context.Context, all []*bot) (Report, error) {
	deadline := time.Now().Add(recoveryTimeout)
	err := count(ctx, all)
	for errors.Is(err, errUnbalanced) && time.Now().Before(deadline) {
		time.Sleep(pause)
		err = count(ctx, all)
	}
	report := Report{Bots: len(all)}
	for _, b := range all {
		report.Logins += b.logins
		report.Requests += b.requests
		report.Purchases += len(b.bought)
	}
	return report, err
}

// cashOut returns the bot's chips to its bag.
func (b *bot) cashOut() error {
	if _, err := Ask[*pb.Stood](b.client, new(pb.Stand)); err != nil {
		return err
	}
	return b.client.Look()
}

// count checks that each confirmed item exists, that no item exists twice, and that all gold is accounted for.
func count(ctx context.Context, all []*bot) error {
	var joined *pb.Joined
	err := all[0].try(ctx, func() (err error) {
		joined, err = Ask[*pb.Joined](all[0].client, &pb.Join{Guild: all[0].first})
		return err
	})
	if err != nil {
		return err
	}
	gold, exists := joined.Guild.GetGold(), make(map[string]bool)
	for _, b := range all {
		if err := b.try(ctx, b.cashOut); err != nil {
			return err
		}
		gold += b.client.Bag.Gold
		for _, item := range b.client.Bag.Items {
			if exists[item.Name] {
				return fmt.Errorf("%w: %s exists twice", ErrWrong, item.Name)
			}
			exists[item.Name] = true
			gold += bag.Price
		}
	}
	for _, b := range all {
		for _, name := range b.bought {
			if !exists[name] {
				return fmt.Errorf("%w: %s is missing", errUnbalanced, name)
			}
		}
	}
	if want := int64(len(all)) * bag.StartGold; gold != want {
		return fmt.Errorf("%w: they are worth %d instead of %d", errUnbalanced, gold, want)
	}
	return nil
}
