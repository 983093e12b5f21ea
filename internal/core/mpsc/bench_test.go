// SPDX-License-Identifier: MIT

//go:build !mpscmodel

package mpsc

import (
	"fmt"
	"runtime"
	"testing"
)

// benchMessages is what one iteration of a benchmark sends in all.
const benchMessages = 100_000

// wide is as large as an envelope.
type wide struct {
	p    *int
	a, b uint64
	c    any
	d, e uint64
}

// BenchmarkQueue measures the time from the first push to the last pop of 100,000 messages, for
// several numbers of producers. bench/ has the same beside channels and other queues.
func BenchmarkQueue(b *testing.B) {
	for name, limit := range map[string]uint32{"unbounded": 0, "bounded": 1 << 20} {
		for _, producers := range []int{1, 2, 4, 8, 16} {
			b.Run(fmt.Sprintf("%s/p%d", name, producers), func(b *testing.B) {
				var q Queue[wide]
				q.Init(NewPool[wide](0), limit)
				wake := make(chan struct{}, 1)
				b.ReportAllocs()
				for b.Loop() {
					for p := range producers {
						go produce(&q, (benchMessages+p)/producers, wake)
					}
					for n := 0; n < benchMessages; {
						<-wake
						n += consume(&q)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/benchMessages, "ns/msg")
			})
		}
	}
}

func produce(q *Queue[wide], share int, wake chan<- struct{}) {
	var v wide
	for range share {
		switch q.Push(&v) {
		case PushedFirst:
			wake <- struct{}{}
		case PushedAhead:
			runtime.Gosched()
		}
	}
}

// consume pops until the queue is idle.
func consume(q *Queue[wide]) (n int) {
	var v wide
	for {
		switch q.Pop(&v) {
		case Popped:
			n++
		case Empty:
			if q.TryIdle() {
				return n
			}
		case Pending:
			runtime.Gosched()
		}
	}
}
