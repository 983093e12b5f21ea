// SPDX-License-Identifier: MIT

// Package savina has what all contenders share: parameters, computations and expected results.
//
// The workloads follow the descriptions of the Savina suite (Imam and Sarkar, 2014), and of the Skynet test.
// The numbers of actors are Savina's. The sizes are scaled, and the computations are short,
// so that the library is what is measured. One rule differs: a customer whom the barber's lounge refuses
// returns when a seat is free. With immediate retries, the amount of work varies by a factor of 100 between runs.
package savina

// A Workload has a name, a default size and the result that a run of size n must return.
type Workload struct {
	Name string
	Size int64
	Want func(n int64) int64
}

// A Run does the work of size n, including the creation of its actors, and returns the result. It is called once.
type Run func(n int64) int64

// Results is where the last actors of a workload report.
type Results chan int64

// NewResults returns a channel with space for the reports of all accounts.
func NewResults() Results { return make(Results, Accounts) }

// Sum waits for a number of reports, and adds them up.
func (r Results) Sum(reports int64) (total int64) {
	for range reports {
		total += <-r
	}
	return total
}

// The parameters of the workloads.
const (
	RingActors   = 100
	Workers      = 60
	Chameneoses  = 100
	BigActors    = 120
	BufferSize   = 50
	Producers    = 40
	Consumers    = 40
	Philosophers = 20
	Accounts     = 1000
	BankBatch    = 50_000 // transfers that the teller starts in one turn
	Seats        = 1000
	BarberBatch  = 5000 // customers that the factory creates in one turn
)

// Workloads lists the workloads.
func Workloads() []Workload {
	return []Workload{
		{"pingpong", 1_000_000, same},  // round trips
		{"ring", 1_500_000, same},      // hops
		{"counting", 3_000_000, sumTo}, // messages
		{"fjthroughput", 25_000, func(n int64) int64 { return Workers * sumOfWork(n) }}, // messages per worker
		{"fjcreate", 100_000, sumOfWork},                                                // actors
		{"fib", 23, Fib},                                                                // the argument
		{"chameneos", 200_000, func(n int64) int64 { return 2 * n }},                    // meetings
		{"big", 4000, func(n int64) int64 { return BigActors * n }},                     // pings per actor
		{"buffer", 5000, func(n int64) int64 { return Producers * sumOfWork(n) }},       // items per producer
		{"philosophers", 5000, func(n int64) int64 { return Philosophers * n }},         // meals per philosopher
		{"bank", 100_000, bankResult},                                                   // transfers
		{"barber", 30_000, sumTo},                                                       // haircuts
		{"skynet", 1_000_000, func(n int64) int64 { return sumTo(n - 1) }},              // leaves, a power of 10
		{"dictionary", 15_000, dictionaryResult},                                        // requests per client
		{"logmap", 25_000, logmapResult},                                                // terms per series
		{"filterbank", 35_000, filterResult},                                            // samples
		{"sieve", 80_000, sieveResult},                                                  // the limit
		{"nqueens", 12, queensResult},                                                   // the side of the board
		{"apsp", 14, pathsResult},                                                       // blocks on a side of the matrix
	}
}

func same(n int64) int64  { return n }
func sumTo(n int64) int64 { return n * (n + 1) / 2 }

func sumOfWork(n int64) (sum int64) {
	for i := range n {
		sum += Work(i)
	}
	return sum
}

// Fib returns a Fibonacci number.
func Fib(n int64) int64 {
	a, b := int64(0), int64(1)
	for range n {
		a, b = b, a+b
	}
	return a
}

// Work is a computation of about 20 ns.
func Work(v int64) int64 {
	r := Random(v)
	for range 8 {
		r.Below(2)
	}
	return r.Below(1000)
}

// Busy is a computation of about 1 us. It returns 0.
func Busy(v int64) int64 {
	for range 50 {
		v = Work(v)
	}
	return v / 1000
}

// Random is a linear congruential generator.
type Random uint64

// Below returns a number from 0 to n-1.
func (r *Random) Below(n int64) int64 {
	*r = *r*6364136223846793005 + 1442695040888963407
	return int64(uint64(*r)>>33) % n
}

// Transfer returns the next transfer. Money flows to higher accounts, so waiting for the receiver cannot deadlock.
func (r *Random) Transfer() (from, to, amount int64) {
	from = r.Below(Accounts * 8 / 10)
	return from, from + 1 + r.Below(Accounts-from-1), 1 + r.Below(1000)
}

// bankResult is the sum of each account's number times its balance.
func bankResult(n int64) (sum int64) {
	var r Random
	for range n {
		from, to, amount := r.Transfer()
		sum += (to - from) * amount
	}
	return sum
}

// Blend returns the color of two chameneos after their meeting.
func Blend(a, b int64) int64 {
	if a == b {
		return a
	}
	return 3 - a - b
}

// Queue is a FIFO queue for the state of actors.
type Queue[T any] struct {
	items []T
	head  int
}

// Len returns the number of items.
func (q *Queue[T]) Len() int { return len(q.items) - q.head }

// Push appends v.
func (q *Queue[T]) Push(v T) {
	if q.head > 0 && q.head >= len(q.items)/2 && len(q.items) == cap(q.items) {
		q.items, q.head = q.items[:copy(q.items, q.items[q.head:])], 0
	}
	q.items = append(q.items, v)
}

// Pop removes the oldest item.
func (q *Queue[T]) Pop() T {
	q.head++
	return q.items[q.head-1]
}

// Table is the state of the philosophers' waiter.
type Table struct{ taken [Philosophers]bool }

// Take takes both forks of a philosopher, if they are free.
func (t *Table) Take(p int64) bool {
	right := (p + 1) % Philosophers
	if t.taken[p] || t.taken[right] {
		return false
	}
	t.taken[p], t.taken[right] = true, true
	return true
}

// Return puts both forks back.
func (t *Table) Return(p int64) {
	right := (p + 1) % Philosophers
	if !t.taken[p] || !t.taken[right] {
		panic("a philosopher ate without forks")
	}
	t.taken[p], t.taken[right] = false, false
}
