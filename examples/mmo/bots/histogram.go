// SPDX-License-Identifier: MIT

package bots

import (
	"math"
	"sync/atomic"
	"time"
)

// histogram counts durations in buckets of 1/32 of a power of two, from 10 µs to
// hours: at most 3.2 % wide. All methods may be called from any goroutine. The
// zero value is empty.
type histogram struct {
	buckets [numBuckets]atomic.Int64
	count   atomic.Int64
	max     atomic.Int64
}

const (
	smallest   = 10 * time.Microsecond
	perPower   = 32
	numBuckets = 1 + 32*perPower
)

// bucketOf uses the exponent and the first bits of the mantissa. A logarithm would be too slow for hundreds
// of thousands of durations per second.
func bucketOf(d time.Duration) int {
	if d <= smallest {
		return 0
	}
	bits := math.Float64bits(float64(d) / float64(smallest))
	return min(1+int(bits>>(52-5))-1023*perPower, numBuckets-1)
}

// bucketEnd is the upper bound of a bucket.
func bucketEnd(i int) time.Duration {
	power, part := i/perPower, i%perPower
	return time.Duration(math.Ldexp(float64(smallest)*(1+float64(part)/perPower), power))
}

func (h *histogram) note(d time.Duration) {
	h.buckets[bucketOf(d)].Add(1)
	h.count.Add(1)
	for {
		old := h.max.Load()
		if int64(d) <= old || h.max.CompareAndSwap(old, int64(d)) {
			return
		}
	}
}

// quantile returns an upper bound of the q-th quantile, at most 3.2 % too high.
func (h *histogram) quantile(q float64) time.Duration {
	rank := int64(math.Ceil(q * float64(h.count.Load())))
	if rank == 0 {
		return 0
	}
	var seen int64
	for i := range h.buckets {
		if seen += h.buckets[i].Load(); seen >= rank {
			return min(bucketEnd(i), time.Duration(h.max.Load()))
		}
	}
	return time.Duration(h.max.Load())
}

func (h *histogram) reset() {
	for i := range h.buckets {
		h.buckets[i].Store(0)
	}
	h.count.Store(0)
	h.max.Store(0)
}

// Latency summarizes a histogram, in milliseconds.
type Latency struct {
	Count int64   `json:"count"`
	P50   float64 `json:"p50"`
	P99   float64 `json:"p99"`
	Max   float64 `json:"max"`
}

func (h *histogram) summary() Latency {
	return Latency{Count: h.count.Load(), P50: millis(h.quantile(0.5)), P99: millis(h.quantile(0.99)), Max: millis(time.Duration(h.max.Load()))}
}

func millis(d time.Duration) float64 {
	return math.Round(float64(d)/float64(time.Millisecond)*100) / 100
}
