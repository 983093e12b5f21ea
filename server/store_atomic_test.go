// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// autocommitStore commits each write of a group by itself, as a proxy that ignores transactions does.
type autocommitStore struct{ *storetest.Shared }

func (s autocommitStore) Save(ctx context.Context, groups []orm.Group) (outcomes []orm.Outcome, err error) {
	for _, group := range groups {
		outcome := orm.Saved
		for _, w := range group {
			one, err := s.Shared.Save(ctx, []orm.Group{{w}})
			if err != nil {
				return nil, err
			}
			outcome = max(outcome, one[0])
		}
		outcomes = append(outcomes, outcome)
	}
	return outcomes, nil
}

func TestEngineThatCommitsAPartOfAGroupIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		database := storetest.New()
		for range 2 {
			cfg := game(t.TempDir())
			cfg.Offline, cfg.Store = true, autocommitStore{database.Connect()}
			s, err := server.New(t.Context(), cfg)
			require.NoError(t, err)
			err = s.Start(t.Context())
			require.ErrorIs(t, err, orm.ErrConfig)
			require.Regexp(t, "committed a part of a transaction.*sharded MongoDB", err.Error())
		}
	})
}
