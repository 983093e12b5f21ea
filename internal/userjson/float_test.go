// SPDX-License-Identifier: MIT

package userjson

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestNonFiniteFloats(t *testing.T) {
	type Stamped struct {
		time.Time
		Speed float32
	}
	type Base struct{ Accuracy float64 }
	type result struct {
		Base
		Name    string
		Omitted float64 `json:",omitempty"`
		Quoted  float64 `json:"q,string"`
		Best    *float64
		Rounds  map[int][]float32
		Last    Stamped
	}
	value := result{
		Base: Base{math.NaN()}, Name: "NaN", Quoted: 1.5, Best: new(math.Inf(1)),
		Rounds: map[int][]float32{1: {0.1, float32(math.Inf(-1))}, 2: nil}, Last: Stamped{Speed: float32(math.NaN())},
	}
	const want = `{"Accuracy":"NaN","Name":"NaN","q":"1.5","Best":"Infinity","Rounds":{"1":[0.1,"-Infinity"],"2":null},` +
		`"Last":{"Time":"0001-01-01T00:00:00Z","Speed":"NaN"}}`
	var decoded result
	require.NoError(t, Unmarshal([]byte(want), &decoded))
	for _, v := range []result{value, decoded} {
		data, err := Marshal(v)
		require.NoError(t, err)
		require.Equal(t, want, string(data))
	}
	require.Error(t, Unmarshal([]byte(`{"Name":"NaN","Best":"many"}`), new(result)))
	_, err := Marshal([]any{math.NaN()})
	require.Error(t, err, "an interface would be read as a string")
}
