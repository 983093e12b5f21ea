// SPDX-License-Identifier: MIT

package userjson

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/protomsg/testpb/nextpb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
)

func TestOlderVersionRefusesAWiderNumberOfAnEvent(t *testing.T) {
	for _, count := range []int{1, 3000} { // the larger event has no binary form
		read := func(damage int64) (got []*openpb.Item, err error) {
			var sent []*nextpb.Item
			for range count {
				sent = append(sent, &nextpb.Item{Serial: new(int64(1)), Damage: &damage})
			}
			data, forms := separate(t, sent)
			err = UnmarshalSeparately(data, strings.ReplaceAll(forms, "nextpb", "openpb"), &got)
			return got, err
		}
		got, err := read(3)
		require.NoError(t, err)
		require.EqualValues(t, 3, got[0].GetAttack())
		_, err = read(3_000_000_000)
		require.Error(t, err)
	}
}
