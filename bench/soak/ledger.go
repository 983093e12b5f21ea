// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
)

// A ledger records the purchases of all players. Each receipt is sent once.
type ledger struct {
	mu           sync.Mutex
	acknowledged []bool // by receipt
}

func (l *ledger) issue() (receipt int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.acknowledged = append(l.acknowledged, false)
	return int64(len(l.acknowledged) - 1)
}

func (l *ledger) acknowledge(receipt int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.acknowledged[receipt] = true
}

// audit compares the ledger with the database. Call it after the last purchase.
func (l *ledger) audit(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	stored, err := storedReceipts(ctx)
	if err != nil {
		return fmt.Errorf("read the database: %w", err)
	}
	fmt.Printf("saves: %d sent, %d in the database\n", len(l.acknowledged), len(stored))
	return l.compare(stored)
}

// compare checks that each acknowledged receipt is stored (I6), and that none is stored twice (I10).
func (l *ledger) compare(stored []int64) error {
	copies := make(map[int64]int, len(stored))
	var lost, twice []int64
	for _, receipt := range stored {
		if copies[receipt]++; copies[receipt] == 2 {
			twice = append(twice, receipt)
		}
	}
	for receipt, acknowledged := range l.acknowledged {
		if acknowledged && copies[int64(receipt)] == 0 {
			lost = append(lost, int64(receipt))
		}
	}
	var errs []error
	if len(lost) > 0 {
		errs = append(errs, fmt.Errorf("I6: %d acknowledged saves are lost, such as receipt %d", len(lost), lost[0]))
	}
	if len(twice) > 0 {
		errs = append(errs, fmt.Errorf("I10: %d purchases ran twice, such as receipt %d", len(twice), twice[0]))
	}
	return errors.Join(errs...)
}

func storedReceipts(ctx context.Context) (receipts []int64, err error) {
	store, err := postgres.Open(ctx, testbed.PostgresURL(), postgres.Options{})
	if err != nil {
		return nil, err
	}
	db, err := orm.Open(ctx, store, orm.Config{Types: documents()})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close(ctx)) }()
	for options := []orm.FindOption{orm.Limit(1000)}; ; {
		page, err := orm.Find[PlayerData](ctx, db, options...)
		for _, player := range page.Items {
			receipts = append(receipts, player.Data.Receipts...)
		}
		if err != nil || page.Next == nil {
			return receipts, err
		}
		options = append(options[:1], orm.After(page.Next))
	}
}
