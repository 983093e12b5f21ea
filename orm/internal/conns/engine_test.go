// SPDX-License-Identifier: MIT

package conns

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestEngineCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var refusal, outage error
		asked := 0
		engine := &Engine{Ask: func(context.Context) (error, error) {
			asked++
			return refusal, outage
		}}
		probeFor := func(d time.Duration) (err error) {
			for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
				err = engine.check(t.Context())
			}
			return err
		}
		require.NoError(t, probeFor(time.Hour))
		require.Equal(t, 19, asked, "an ordinary server is rarely asked")

		refusal = errors.New("distributed")
		require.ErrorIs(t, probeFor(engineCheckEvery), refusal)
		refusal, outage = nil, errors.New("no connection")
		require.EqualError(t, probeFor(time.Second), "distributed", "an outage does not end the refusal")
		outage = nil
		require.NoError(t, probeFor(time.Second))
		require.NoError(t, engine.Refusal())

		engine.CanDistribute.Store(true)
		refusal = errors.New("distributed again")
		require.ErrorIs(t, probeFor(time.Second), refusal)
	})
}
