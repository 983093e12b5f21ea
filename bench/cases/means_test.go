// SPDX-License-Identifier: MIT

package cases

import (
	"strings"
	"testing"

	"github.com/troupe-go/troupe/bench/compare"
)

func TestMeansCompareWithTheFastestFramework(t *testing.T) {
	results := []compare.Result{
		{Case: "savina/a", Contender: compare.Ours, NsOp: 10},
		{Case: "savina/a", Contender: inCluster, NsOp: 20},
		{Case: "savina/a", Contender: "goroutine", NsOp: 1},
		{Case: "savina/a", Contender: "ergo", NsOp: 80},
		{Case: "savina/a", Contender: "hollywood", NsOp: 90},
		{Case: "savina/b", Contender: compare.Ours, NsOp: 10},
		{Case: "savina/b", Contender: "ergo", Error: "no result"},
		{Case: "savina/b", Contender: "hollywood", NsOp: 5},
		{Case: "remote/c", Contender: compare.Ours, NsOp: 10},
		{Case: "remote/c", Contender: "byhand", NsOp: 1},
	}
	const want = `
savina, fastest other framework / troupe: geometric mean 2.00 of 2 workloads, worst 0.50 in savina/b

savina, fastest other framework / cluster: geometric mean 4.00 of 1 workloads, worst 4.00 in savina/a
`
	var got strings.Builder
	if err := WriteMeans(&got, results); err != nil {
		t.Fatal(err)
	}
	if got.String() != want {
		t.Errorf("got:\n%s\nwant:\n%s", &got, want)
	}
}
