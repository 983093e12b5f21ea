// SPDX-License-Identifier: MIT

package withchannels

import "github.com/troupe-go/troupe/bench/cases/savina"

const pipe = 256 // the capacity of a channel in a pipeline

func dictionary(n int64) int64 {
	type request struct {
		op, key int64
		reply   chan int64
	}
	out, requests := savina.NewResults(), make(chan request, savina.Clients)
	go func() {
		d := savina.Dictionary{}
		for r := range requests {
			r.reply <- d.Apply(r.op, r.key)
		}
	}()
	for client := range int64(savina.Clients) {
		go func() {
			random, reply, total := savina.Random(client), make(chan int64, 1), int64(0)
			for range n {
				op, key := random.Request(client)
				requests <- request{op, key, reply}
				total += <-reply
			}
			out <- total
		}()
	}
	return out.Sum(savina.Clients)
}

func logmap(n int64) int64 {
	out, all := savina.NewResults(), channels[struct{}](savina.Series, int(n))
	for i, in := range all {
		asked, computed := make(chan float64, 1), make(chan float64, 1)
		go func() {
			for x := range asked {
				computed <- savina.NextTerm(int64(i), x)
			}
		}()
		go func() {
			x := savina.FirstTerm(int64(i))
			for range n {
				<-in
				asked <- x
				x = <-computed
			}
			out <- savina.TermResult(x)
		}()
	}
	for range n {
		for _, in := range all {
			in <- struct{}{}
		}
	}
	return out.Sum(savina.Series)
}

// stage starts a goroutine of a pipeline, and returns its output.
func stage[T any](run func(out chan<- T)) <-chan T {
	c := make(chan T, pipe)
	go func() {
		run(c)
		close(c)
	}()
	return c
}

func filterbank(n int64) int64 {
	emit, more := make(chan struct{}, 1), make(chan struct{}, 1)
	go func() {
		for range n {
			emit <- struct{}{}
			<-more
		}
	}()
	source := stage(func(out chan<- int64) {
		for i := range n {
			<-emit
			out <- savina.Sample(i)
			more <- struct{}{}
		}
	})
	tagged := filterChannels(source)
	rows := stage(func(out chan<- []int64) {
		var g savina.Integrator
		for range n * savina.Channels {
			m := <-tagged
			row := g.Add(m[0], m[1])
			if row != nil {
				out <- row
			}
		}
	})
	sums := stage(func(out chan<- int64) {
		for row := range rows {
			out <- savina.Combine(row)
		}
	})
	var c savina.Checksum
	for v := range sums {
		c.Add(v)
	}
	return c.Value
}

// filterChannels returns the output of all channels, as pairs of a channel and a value.
func filterChannels(source <-chan int64) <-chan [2]int64 {
	firsts, tagged := channels[int64](savina.Channels, pipe), make(chan [2]int64, pipe)
	go func() {
		for v := range source {
			for _, first := range firsts {
				first <- v
			}
		}
	}()
	for channel, first := range firsts {
		var last <-chan int64 = first
		for i := range int64(savina.FilterStages) {
			in := last
			last = stage(func(out chan<- int64) {
				f := savina.Filter{Channel: int64(channel), Stage: i}
				for v := range in {
					out <- f.Step(v)
				}
			})
		}
		go func() {
			for v := range last {
				tagged <- [2]int64{int64(channel), v}
			}
		}()
	}
	return tagged
}

func sieve(n int64) int64 {
	return sift(stage(func(out chan<- int64) {
		for v := int64(3); v < n; v += 2 {
			out <- v
		}
	}))
}

// sift is a stage of the sieve. It returns the sum of its primes and of those of the later stages.
func sift(in <-chan int64) int64 {
	var s savina.Sieve
	var next chan int64
	later := make(chan int64, 1)
	for v := range in {
		if !s.Passes(v) {
			continue
		}
		if next == nil {
			next = make(chan int64, pipe)
			go func() { later <- sift(next) }()
		}
		next <- v
	}
	if next == nil {
		return s.Sum
	}
	close(next)
	return s.Sum + <-later
}

func nqueens(n int64) (total int64) {
	type report struct {
		board     []byte // nil when a worker has finished a board
		solutions int64
	}
	work, reports := make(chan []byte, pipe), make(chan report, pipe)
	for range savina.QueenWorkers {
		go func() {
			for board := range work {
				reports <- report{solutions: savina.Queens(n, board, func(longer []byte) { reports <- report{board: longer} })}
			}
		}()
	}
	var waiting savina.Queue[[]byte]
	work <- nil
	for open := 1; open > 0; {
		r := <-reports
		if r.board == nil {
			total += r.solutions
			open--
		} else {
			waiting.Push(r.board)
			open++
		}
		for waiting.Len() > 0 && len(work) < pipe {
			work <- waiting.Pop()
		}
	}
	return total
}

func apsp(side int64) int64 {
	type message struct {
		step, from int32
		data       []int32
	}
	out, all := savina.NewResults(), channels[message](int(side*side), 4*int(side))
	for id, in := range all {
		go func() {
			b := savina.NewBlock(side, int64(id))
			for !b.IsDone() {
				for _, other := range b.Neighbors {
					all[other] <- message{b.Step, int32(id), b.Data}
				}
				for !b.Advance() {
					m := <-in
					b.Take(m.step, m.from, m.data)
				}
			}
			out <- b.Result()
		}()
	}
	return out.Sum(side * side)
}
