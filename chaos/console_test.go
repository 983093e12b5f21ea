// SPDX-License-Identifier: MIT

package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTold(t *testing.T) {
	at := func(s int) time.Duration { return time.Duration(s) * time.Second }
	faults := []fault{
		{Class: "kill", Start: at(10), End: at(12), Settled: at(20)},
		{Class: "clock-back", Start: at(30), End: at(32), Settled: at(40)},
		{Class: "kill", Start: at(100), End: at(102), Settled: at(110)},
		{Class: "loss", Start: at(200), Settled: at(210), Pair: true},
	}
	head := func(s int, rule, node string) headline { return headline{at(s), rule, node} }
	by, alarms := told(faults, []headline{
		head(5, "cpu", ""), // of nothing
		head(11, "cpu", ""), head(13, "silent", "n1"), head(14, "gone", "n1"), head(15, "silent", "n1"),
		head(31, "silent", "n1"), head(33, "silent", "n1"), // no news
		head(60, "", ""), head(101, "silent", "n2"), head(102, "silent", "n1"),
		head(205, "way", ""), head(530, "gone", "n1"), head(541, "gone", "n1"),
	})
	require.Equal(t, map[string]Told{
		"kill":       {Faults: 2, After: map[string]float64{"silent": 3, "gone": 4}},
		"clock-back": {Faults: 1, Missed: 1, After: map[string]float64{}},
	}, by)
	require.Equal(t, map[string]int{"cpu": 1, "gone": 1}, alarms)
}
