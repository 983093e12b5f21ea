// SPDX-License-Identifier: MIT

package savina

import "slices"

// This file has the state and the computations of the workloads that run an algorithm. A contender adds only the messages.

// Their parameters.
const (
	Clients      = 20
	Series       = 10
	Channels     = 8
	FilterStages = 5
	QueenWorkers = 20
	sievePrimes  = 16 // for each stage
	queenDepth   = 7  // a worker finishes a board with this many queens
	blockSide    = 16
)

// Concurrent dictionary. Each client waits for a result before its next request. Clients use different keys,
// so the results do not depend on the schedule.

// Request returns the next request of a client. An op below 10 writes, and the other 90 read.
func (r *Random) Request(client int64) (op, key int64) {
	return r.Below(100), r.Below(4096)*Clients + client
}

// Dictionary is the state of the actor that all clients ask.
type Dictionary map[int64]int64

// Apply executes a request.
func (d Dictionary) Apply(op, key int64) int64 {
	if op < 10 {
		d[key] += op + 1
	}
	return d[key]
}

func dictionaryResult(n int64) (sum int64) {
	for client := range int64(Clients) {
		d, r := Dictionary{}, Random(client)
		for range n {
			sum += d.Apply(r.Request(client))
		}
	}
	return sum
}

// Logistic map. For each term, a series asks its own computer, and begins no other term until it has the result.

// FirstTerm is the start of a series.
func FirstTerm(series int64) float64 { return 0.1 + 0.0025*float64(series) }

// NextTerm is the work of a computer.
func NextTerm(series int64, x float64) float64 { return (3.46 + 0.025*float64(series)) * x * (1 - x) }

// TermResult is what a series reports.
func TermResult(x float64) int64 { return int64(x * 1e15) }

func logmapResult(n int64) (sum int64) {
	for s := range int64(Series) {
		x := FirstTerm(s)
		for range n {
			x = NextTerm(s, x)
		}
		sum += TermResult(x)
	}
	return sum
}

// Filter bank: pacer <-> source -> fork -> Channels x (delay, FIR, sample, delay, FIR, tag) -> integrator
// -> combiner -> sink.

// Sample returns an output of the source.
func Sample(i int64) int64 { return i % 1000 }

// Filter is one of the FilterStages stages of a channel.
type Filter struct {
	Channel, Stage int64
	seen           int64
	last           [8]int64
}

// Step returns the output for the next input.
func (f *Filter) Step(v int64) (out int64) {
	at := f.seen % int64(len(f.last))
	delayed := f.last[at]
	f.last[at] = v
	f.seen++
	switch f.Stage {
	case 0, 3:
		return delayed
	case 1, 4:
		for i, x := range f.last {
			out += x * (f.Channel + int64(i) + 1)
		}
	case 2:
		if f.seen%Channels == 0 {
			return v
		}
	}
	return out
}

// Integrator collects one value of each channel.
type Integrator struct {
	queues [Channels]Queue[int64]
	ready  int
}

// Add returns a row once it is complete, and otherwise nil.
func (g *Integrator) Add(channel, v int64) (row []int64) {
	g.queues[channel].Push(v)
	if g.queues[channel].Len() == 1 {
		g.ready++
	}
	if g.ready < Channels {
		return nil
	}
	row = make([]int64, Channels)
	for i := range row {
		row[i] = g.queues[i].Pop()
		if g.queues[i].Len() == 0 {
			g.ready--
		}
	}
	return row
}

// Combine is the work of the combiner.
func Combine(row []int64) (sum int64) {
	for _, v := range row {
		sum += v
	}
	return sum
}

// Checksum is the state of the sink. Value depends on the order of the values.
type Checksum struct{ Count, Value int64 }

// Add appends a value.
func (c *Checksum) Add(v int64) { c.Count, c.Value = c.Count+1, c.Value*31+v }

func filterResult(n int64) int64 {
	sums := make([]int64, n)
	for channel := range int64(Channels) {
		var stages [FilterStages]Filter
		for i := range stages {
			stages[i] = Filter{Channel: channel, Stage: int64(i)}
		}
		for i := range n {
			v := Sample(i)
			for s := range stages {
				v = stages[s].Step(v)
			}
			sums[i] += v
		}
	}
	var c Checksum
	for _, v := range sums {
		c.Add(v)
	}
	return c.Value
}

// Sieve of Eratosthenes: a pipeline that grows. It gets the odd numbers from 3.

// Sieve is one stage.
type Sieve struct {
	primes [sievePrimes]uint32
	count  int
	Sum    int64 // of its primes
}

// Passes reports whether v goes to the next stage.
func (s *Sieve) Passes(v int64) bool {
	for _, p := range s.primes[:s.count] {
		if uint32(v)%p == 0 {
			return false
		}
	}
	if s.count == sievePrimes {
		return true
	}
	s.primes[s.count] = uint32(v)
	s.count++
	s.Sum += v
	return false
}

func sieveResult(n int64) (sum int64) {
	crossed := make([]bool, n)
	for v := int64(3); v < n; v += 2 {
		if crossed[v] {
			continue
		}
		sum += v
		for m := v * v; m < n; m += v {
			crossed[m] = true
		}
	}
	return sum
}

// N-queens. A master gives boards to workers in turn. A worker returns the longer boards to the master, or
// finishes a board that is long enough.

// Queens passes the extensions of a short board to more. For a long board, it returns the number of solutions.
func Queens(n int64, board []byte, more func([]byte)) int64 {
	var columns, left, right uint32
	for _, column := range board {
		bit := uint32(1) << column
		columns, left, right = columns|bit, (left|bit)<<1, (right|bit)>>1
	}
	if len(board) >= min(queenDepth, int(n)) {
		return solutions(1<<n-1, columns, left, right)
	}
	for column := range byte(n) {
		if (columns|left|right)>>column&1 == 0 {
			more(append(slices.Clip(board), column))
		}
	}
	return 0
}

func solutions(all, columns, left, right uint32) (count int64) {
	if columns == all {
		return 1
	}
	for free := all &^ (columns | left | right); free != 0; free &= free - 1 {
		bit := free & -free
		count += solutions(all, columns|bit, (left|bit)<<1, (right|bit)>>1)
	}
	return count
}

func queensResult(n int64) int64 { return solutions(1<<n-1, 0, 0, 0) }

// All-pairs shortest paths (Floyd-Warshall). In each step, a block of the matrix goes to all blocks in its row
// and its column.

// Block is the state of one actor.
type Block struct {
	Step           int32
	Data           []int32 // never changed, only replaced
	Neighbors      []int64
	side, row, col int
	inbox          [2]struct { // by the parity of the step: a neighbor is at most one step ahead
		count        int
		inRow, inCol []int32
	}
}

func distance(from, to int) int32 {
	if from == to {
		return 0
	}
	return int32(1 + Work(int64(from)<<16|int64(to)))
}

// NewBlock returns block number id of a matrix of side x side blocks.
func NewBlock(side, id int64) *Block {
	b := &Block{side: int(side), row: int(id / side), col: int(id % side), Data: make([]int32, blockSide*blockSide)}
	for i := range b.Data {
		b.Data[i] = distance(b.row*blockSide+i/blockSide, b.col*blockSide+i%blockSide)
	}
	for i := range b.side {
		if i != b.col {
			b.Neighbors = append(b.Neighbors, int64(b.row*b.side+i))
		}
		if i != b.row {
			b.Neighbors = append(b.Neighbors, int64(i*b.side+b.col))
		}
	}
	return b
}

// Take stores the data of a neighbor.
func (b *Block) Take(step, from int32, data []int32) {
	in, via := &b.inbox[step&1], int(step)/blockSide
	in.count++
	switch int(from) {
	case b.row*b.side + via:
		in.inRow = data
	case via*b.side + b.col:
		in.inCol = data
	}
}

// Advance does a step if it can. The caller must then publish Data, or report Result if IsDone.
func (b *Block) Advance() bool {
	in := &b.inbox[b.Step&1]
	if in.count < len(b.Neighbors) {
		return false
	}
	via, k := int(b.Step)/blockSide, int(b.Step)%blockSide
	if via == b.col {
		in.inRow = b.Data
	}
	if via == b.row {
		in.inCol = b.Data
	}
	next := make([]int32, len(b.Data))
	for i := range blockSide {
		first := in.inRow[i*blockSide+k]
		for j, second := range in.inCol[k*blockSide : (k+1)*blockSide] {
			next[i*blockSide+j] = min(b.Data[i*blockSide+j], first+second)
		}
	}
	b.Data, b.Step, in.count = next, b.Step+1, 0
	return true
}

// IsDone reports whether all steps are done.
func (b *Block) IsDone() bool { return int(b.Step) == b.side*blockSide }

// Result is the sum of the distances.
func (b *Block) Result() (sum int64) {
	for _, d := range b.Data {
		sum += int64(d)
	}
	return sum
}

func pathsResult(side int64) int64 {
	n := int(side) * blockSide
	d := make([]int32, n*n)
	for i := range d {
		d[i] = distance(i/n, i%n)
	}
	for k := range n {
		for i := range n {
			for j := range n {
				d[i*n+j] = min(d[i*n+j], d[i*n+k]+d[k*n+j])
			}
		}
	}
	return (&Block{Data: d}).Result()
}
