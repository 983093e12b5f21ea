// SPDX-License-Identifier: MIT

package server

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestChartCanaryReachesTheMonstersOfItsZone(t *testing.T) {
	o := newOperator(t)
	o.boot()
	var listing struct {
		Charts map[string]struct{ Text, Version string }
	}
	o.ask("charts/charts", nil, &listing)
	built := listing.Charts["monster/common"]
	var applied struct{ Files string }
	o.ask("charts/applied", nil, &applied)
	o.ask("charts/apply", object{"files": applied.Files, "to": "all"}, new(any)) // a standalone node otherwise runs each saved chart
	edited := json.RawMessage(strings.Replace(built.Text, `"beyond": 220`, `"beyond": 300`, 1))
	o.ask("charts/save", object{"chart": "monster/common", "text": edited, "base": built.Text}, new(any))
	o.ask("charts/applied", nil, &applied)
	o.ask("charts/apply", object{"files": applied.Files, "to": "share", "only": []string{"zone/1"}}, new(any))

	for name, zone := range map[string]int64{"Ann": 1, "Bob": 2} {
		require.NoError(t, o.player(name).Teleport(t.Context(), zone, 640, 640))
		_, err := o.player(name).Join(t.Context())
		require.NoError(t, err)
	}
	charts, err := o.charts()
	require.NoError(t, err)
	hasCanary := map[string]bool{} // by the name of the zone
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		census, err := charts.Census("monster/common")
		require.NoError(t, err)
		for _, run := range census.Some {
			_, zone, _ := strings.Cut(run.Name, ", ")
			hasCanary[zone] = run.Version != built.Version
		}
		require.Equal(t, map[string]bool{"Greenmeadow": true, "Wolfwood": false}, hasCanary)
	}, time.Minute, 50*time.Millisecond)
}
