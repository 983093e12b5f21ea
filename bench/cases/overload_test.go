// SPDX-License-Identifier: MIT

package cases

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/troupe-go/troupe/bench/compare"
)

// overloaded runs one of overloadCases with n operations.
func overloaded(t *testing.T, name string, n int) map[string]float64 {
	t.Helper()
	var out bytes.Buffer
	if err := compare.RunChild(&out, overloadCases(), name, compare.Ours, n, 1); err != nil {
		t.Fatal(err)
	}
	var sample struct {
		Error   string
		Metrics map[string]float64
	}
	if err := json.Unmarshal(out.Bytes(), &sample); err != nil || sample.Error != "" {
		t.Fatal(err, sample.Error)
	}
	return sample.Metrics
}

// TestOverload: with little load, nobody gives up.
func TestOverload(t *testing.T) {
	if testing.Short() {
		t.Skip("the lease of a killed node")
	}
	if m := overloaded(t, "overload/storm", 500); m["gave_up"] != 0 {
		t.Errorf("storm: %v", m)
	}
}
