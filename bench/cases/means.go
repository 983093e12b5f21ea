// SPDX-License-Identifier: MIT

package cases

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/bench/compare"
)

// WriteMeans writes the geometric mean and the worst of the ratios to the fastest other framework, for the groups
// savina and remote. It omits a line for which the results have no such ratio.
func WriteMeans(w io.Writer, results []compare.Result) error {
	_, err := io.WriteString(w, meanLine(results, "savina", compare.Ours)+meanLine(results, "savina", inCluster)+
		meanLine(results, "remote", compare.Ours))
	return err
}

func meanLine(results []compare.Result, group, ours string) string {
	count, logSum, worst, worstCase := 0, 0.0, math.Inf(1), ""
	for _, r := range results {
		if r.Contender != ours || r.Error != "" || !strings.HasPrefix(r.Case, group+"/") {
			continue
		}
		ratio := fastestFramework(results, r.Case) / r.NsOp
		if math.IsInf(ratio, 1) {
			continue
		}
		count++
		logSum += math.Log(ratio)
		if ratio < worst {
			worst, worstCase = ratio, r.Case
		}
	}
	if count == 0 {
		return ""
	}
	return fmt.Sprintf("\n%s, fastest other framework / %s: geometric mean %.2f of %d workloads, worst %.2f in %s\n",
		group, ours, math.Exp(logSum/float64(count)), count, worst, worstCase)
}

// fastestFramework returns infinity if no other framework has a result in the case.
func fastestFramework(results []compare.Result, name string) (nsOp float64) {
	nsOp = math.Inf(1)
	for _, r := range results {
		isFramework := slices.ContainsFunc(peerPrograms, func(p peer) bool { return p.name == r.Contender })
		if isFramework && r.Case == name && r.Error == "" {
			nsOp = min(nsOp, r.NsOp)
		}
	}
	return nsOp
}
