// SPDX-License-Identifier: MIT

// Package withchannels has the workloads with one goroutine per actor. Each channel has a capacity that
// cannot deadlock. There are no addresses, supervision or timeouts, so this is a floor and not a peer.
package withchannels

import "github.com/troupe-go/troupe/bench/cases/savina"

// Prepare returns a workload. Some of its goroutines end only with the process.
func Prepare(workload string) savina.Run {
	return map[string]savina.Run{
		"pingpong": pingpong, "ring": ring, "counting": counting, "fjthroughput": fjthroughput, "fjcreate": fjcreate,
		"fib": fib, "chameneos": chameneos, "big": big, "buffer": buffer, "philosophers": philosophers,
		"bank": bank, "barber": barber, "skynet": skynet,
		"dictionary": dictionary, "logmap": logmap, "filterbank": filterbank, "sieve": sieve, "nqueens": nqueens, "apsp": apsp,
	}[workload]
}

func channels[T any](n, capacity int) []chan T {
	all := make([]chan T, n)
	for i := range all {
		all[i] = make(chan T, capacity)
	}
	return all
}

func pingpong(n int64) (pongs int64) {
	ping, pong := make(chan struct{}, 1), make(chan struct{}, 1)
	go func() {
		for range ping {
			pong <- struct{}{}
		}
	}()
	for ; pongs < n; pongs++ {
		ping <- struct{}{}
		<-pong
	}
	return pongs
}

func ring(n int64) int64 {
	out := savina.NewResults()
	links := channels[int64](savina.RingActors, 1)
	for i, in := range links {
		go func() {
			next := links[(i+1)%len(links)]
			for hops := range in {
				if hops == n {
					out <- hops
					return
				}
				next <- hops + 1
			}
		}()
	}
	links[0] <- 0
	return <-out
}

func counting(n int64) (total int64) {
	in := make(chan int64, 1024)
	go func() {
		for i := range n {
			in <- i + 1
		}
		close(in)
	}()
	for v := range in {
		total += v
	}
	return total
}

func fjthroughput(n int64) int64 {
	out := savina.NewResults()
	workers := channels[int64](savina.Workers, 1024)
	for _, in := range workers {
		go func() {
			var total int64
			for range n {
				total += savina.Work(<-in)
			}
			out <- total
		}()
	}
	for i := range n {
		for _, w := range workers {
			w <- i
		}
	}
	return out.Sum(savina.Workers)
}

func fjcreate(n int64) int64 {
	out := savina.NewResults()
	total := make(chan int64)
	go func() { total <- out.Sum(n) }()
	for i := range n {
		in := make(chan int64, 1)
		go func() { out <- savina.Work(<-in) }()
		in <- i
	}
	return <-total
}

func fib(n int64) int64 {
	out := savina.NewResults()
	var compute func(n int64, parent chan<- int64)
	compute = func(n int64, parent chan<- int64) {
		if n <= 2 {
			parent <- 1
			return
		}
		in := make(chan int64, 2)
		go compute(n-1, in)
		go compute(n-2, in)
		parent <- <-in + <-in
	}
	go compute(n, out)
	return <-out
}

func chameneos(n int64) int64 {
	out := savina.NewResults()
	type message struct{ who, color int64 } // who is -1 for a change of color, and -2 for the end
	mall, all := make(chan message, savina.Chameneoses), channels[message](savina.Chameneoses, 1)
	go func() {
		waiting := int64(-1)
		for m := range mall {
			switch {
			case n == 0:
				all[m.who] <- message{who: -2}
			case waiting < 0:
				waiting = m.who
			default:
				all[waiting] <- m
				n, waiting = n-1, -1
			}
		}
	}()
	for i, in := range all {
		go func() {
			for color, meetings := int64(i%3), int64(0); ; meetings++ {
				mall <- message{int64(i), color}
				switch m := <-in; m.who {
				case -2:
					out <- meetings
					return
				case -1:
					color = m.color
				default:
					color = savina.Blend(color, m.color)
					all[m.who] <- message{-1, color}
				}
			}
		}()
	}
	return out.Sum(savina.Chameneoses)
}

func big(n int64) int64 {
	out := savina.NewResults()
	type message struct {
		from int64
		pong bool
	}
	all := channels[message](savina.BigActors, savina.BigActors+1)
	for i, in := range all {
		go func() {
			self, random, pongs := int64(i), savina.Random(i), int64(0)
			asked := random.Below(savina.BigActors)
			all[asked] <- message{from: self}
			for m := range in {
				if !m.pong {
					all[m.from] <- message{self, true}
					continue
				}
				pongs++
				if m.from != asked || pongs == n {
					out <- pongs
					continue
				}
				asked = random.Below(savina.BigActors)
				all[asked] <- message{from: self}
			}
		}()
	}
	return out.Sum(savina.BigActors)
}

// buffer keeps the manager of the other contenders. One buffered channel would do, and would be much faster.
func buffer(n int64) (total int64) {
	type message struct {
		from, v  int64
		consumed bool
	}
	in := make(chan message, savina.Producers+savina.Consumers)
	produce, consume := channels[struct{}](savina.Producers, 1), channels[int64](savina.Consumers, 1)
	var items, producers, consumers savina.Queue[int64]
	for i, allowed := range produce {
		go func() {
			for item := range n {
				in <- message{from: int64(i), v: item}
				<-allowed
			}
		}()
	}
	for i, next := range consume {
		consumers.Push(int64(i))
		go func() {
			for item := range next {
				in <- message{int64(i), savina.Work(item), true}
			}
		}()
	}
	for left := n * savina.Producers; left > 0; {
		m := <-in
		if m.consumed {
			total, left = total+m.v, left-1
			if items.Len() == 0 {
				consumers.Push(m.from)
			} else {
				consume[m.from] <- items.Pop()
			}
			if producers.Len() > 0 {
				produce[producers.Pop()] <- struct{}{}
			}
			continue
		}
		if consumers.Len() > 0 {
			consume[consumers.Pop()] <- m.v
		} else {
			items.Push(m.v)
		}
		if items.Len() >= savina.BufferSize-savina.Producers {
			producers.Push(m.from)
		} else {
			produce[m.from] <- struct{}{}
		}
	}
	return total
}

func philosophers(n int64) int64 {
	out := savina.NewResults()
	type message struct {
		who      int64
		finished bool
	}
	waiter, answers := make(chan message, 2*savina.Philosophers), channels[bool](savina.Philosophers, 1)
	go func() {
		var table savina.Table
		for m := range waiter {
			if m.finished {
				table.Return(m.who)
			} else {
				answers[m.who] <- table.Take(m.who)
			}
		}
	}()
	for i, in := range answers {
		go func() {
			var meals int64
			for meals < n {
				waiter <- message{who: int64(i)}
				if <-in {
					waiter <- message{int64(i), true}
					meals++
				}
			}
			out <- meals
		}()
	}
	return out.Sum(savina.Philosophers)
}

func bank(n int64) int64 {
	out := savina.NewResults()
	type message struct {
		to, amount int64
		reply      chan struct{} // not nil for a deposit
	}
	accounts, paid := channels[message](savina.Accounts, 128), make(chan struct{}, savina.BankBatch)
	for i, in := range accounts {
		go func() {
			balance, reply := int64(0), make(chan struct{}, 1)
			for m := range in {
				if m.reply != nil {
					balance += m.amount
					m.reply <- struct{}{}
					continue
				}
				balance -= m.amount
				accounts[m.to] <- message{amount: m.amount, reply: reply}
				paid <- <-reply
			}
			out <- int64(i) * balance
		}()
	}
	var random savina.Random
	for ; n > 0; n -= savina.BankBatch {
		for range min(n, savina.BankBatch) {
			from, to, amount := random.Transfer()
			accounts[from] <- message{to: to, amount: amount}
		}
		for range min(n, savina.BankBatch) {
			<-paid
		}
	}
	for _, a := range accounts {
		close(a)
	}
	return out.Sum(savina.Accounts)
}

func barber(n int64) (total int64) {
	const full, wait, done = -2, -1, 0
	type customer chan int64
	type news struct {
		returned customer
		number   int64
	}
	lounge, chair := make(chan customer, savina.BarberBatch+1), make(chan customer, 1) // nil in the lounge asks for the next customer
	street := make(chan news, savina.BarberBatch)
	go func() {
		for c := range chair {
			c <- wait
			c <- done + savina.Busy(1)
			lounge <- nil
		}
	}()
	go func() {
		var seats savina.Queue[customer]
		awake := false
		for c := range lounge {
			if c != nil && seats.Len() == savina.Seats {
				c <- full
				continue
			}
			if c != nil {
				seats.Push(c)
				if awake {
					c <- wait
					continue
				}
			}
			awake = seats.Len() > 0
			if awake {
				chair <- seats.Pop()
			}
		}
	}()
	var refused savina.Queue[customer]
	for made, served := int64(0), int64(0); served < n; {
		for range min(n-made, savina.BarberBatch) {
			made++
			c, number := make(customer, 4), made+savina.Busy(made)
			go func() {
				for m := range c {
					switch m {
					case full:
						street <- news{returned: c}
					case done:
						street <- news{number: number}
						return
					}
				}
			}()
			lounge <- c
		}
		for served < made {
			if m := <-street; m.returned != nil {
				refused.Push(m.returned)
			} else {
				total, served = total+m.number, served+1
			}
			for refused.Len() > 0 && made-served-int64(refused.Len()) < savina.Seats {
				lounge <- refused.Pop()
			}
		}
	}
	return total
}

func skynet(n int64) int64 {
	out := savina.NewResults()
	var split func(first, size int64, parent chan<- int64)
	split = func(first, size int64, parent chan<- int64) {
		if size == 1 {
			parent <- first
			return
		}
		in, total := make(chan int64, 10), int64(0)
		for i := range int64(10) {
			go split(first+i*size/10, size/10, in)
		}
		for range 10 {
			total += <-in
		}
		parent <- total
	}
	go split(0, n, out)
	return <-out
}
