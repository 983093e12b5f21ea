// SPDX-License-Identifier: MIT

package cputime

import (
	"fmt"
	"testing"
	"testing/fstest"
)

func TestThrottles(t *testing.T) {
	for _, tc := range []struct {
		name, groups string
		counts       map[string]int // by folder below /sys/fs/cgroup
		want         uint64
	}{
		{"v2 in a container", "0::/\n", map[string]int{"": 7}, 7},
		{"v2 with a quota on the parent", "0::/pod/game\n", map[string]int{"/pod": 5, "/pod/game": 2, "/other": 100}, 7},
		{"v2 outside of the namespace", "0::/../game\n", map[string]int{"": 7}, 7},
		{"v1 on a host", "0::/\n3:cpuset:/\n2:cpu,cpuacct:/game\n", map[string]int{"/cpu/game": 7, "": 100}, 7},
		{"v1 in a container", "2:cpuacct,cpu:/docker/1f\n0::/\n", map[string]int{"/cpu": 7}, 7},
		{"not mounted", "0::/game\n", nil, 0},
		{"no groups", "", map[string]int{"": 100}, 0},
		{"malformed", "game\n", map[string]int{"": 100}, 0},
	} {
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(tc.groups)}}
		for folder, count := range tc.counts {
			root["sys/fs/cgroup"+folder+"/cpu.stat"] = &fstest.MapFile{Data: fmt.Appendf(nil, "nr_periods 900\nnr_throttled %d\nnr_bursts 0\n", count)}
		}
		if got := throttles(root); got != tc.want {
			t.Errorf("%s: got %d, want %d", tc.name, got, tc.want)
		}
	}
}
