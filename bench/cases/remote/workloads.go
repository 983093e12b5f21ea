// SPDX-License-Identifier: MIT

// Package remote has what all contenders of the cases remote/* share: the workloads, their payloads and expected
// results, and the start of a cluster.
//
// Each contender is a cluster of three processes on loopback. Node 0 has the senders, and nodes 1 and 2 the
// receivers. One-way workloads use the same Window in every contender, so that no queue grows without a bound.
package remote

// Shape is the pattern of a workload's messages.
type Shape int

const (
	// Stream: each sender sends the numbers from 1 on, round-robin to its receivers on node 1.
	Stream Shape = iota
	// PingPong: each sender sends a number to its receiver on node 1, which sends back the next number.
	PingPong
	// Call is PingPong with blocking calls.
	Call
	// Publish: each sender publishes the numbers from 1 on to its receivers on nodes 1 and 2.
	Publish
	// Virtual: goroutines call each virtual actor once. The library places the actors on all three nodes.
	Virtual
)

// A Workload is a shape with parameters. Sender i has the Targets receivers from number i*Targets on.
type Workload struct {
	Name, About      string
	Shape            Shape
	Senders, Targets int64
	Batch            int64 // messages of one sender in a round
	Payload          Payload
	Global           bool  // troupe uses a global topic instead of an actor topic
	Warmup           int64 // rounds of a warm-up; for Virtual, the number of unmeasured runs
}

// Workloads lists the workloads.
func Workloads() []Workload {
	return []Workload{
		{Name: "send-1-1", About: "one actor sends numbers to one actor", Shape: Stream, Senders: 1, Targets: 1, Batch: 10_000, Warmup: 10},
		{Name: "scatter", About: "100 actors each send to 100 actors in turn", Shape: Stream, Senders: 100, Targets: 100, Batch: 200, Warmup: 3},
		{Name: "struct-300", About: "16 actors send a struct of 300 bytes", Shape: Stream, Senders: 16, Targets: 4, Batch: 200, Payload: WithState, Warmup: 5},
		{Name: "bytes-64k", About: "one actor sends payloads of 64 KiB", Shape: Stream, Senders: 1, Targets: 1, Batch: 32, Payload: WithBlob, Warmup: 10},
		{Name: "pingpong-1", About: "round trips of one-way messages between two actors", Shape: PingPong, Senders: 1, Targets: 1, Batch: 1, Warmup: 500},
		{Name: "pingpong-1000", About: "round trips of 1,000 pairs of actors", Shape: PingPong, Senders: 1000, Targets: 1, Batch: 1, Warmup: 20},
		{Name: "call-1", About: "one actor calls another, one call at a time", Shape: Call, Senders: 1, Targets: 1, Batch: 1, Warmup: 500},
		{Name: "broadcast", About: "deliveries of one global topic to 10,000 subscribers", Shape: Publish, Senders: 1, Targets: 10_000, Batch: 2, Global: true, Warmup: 4},
		{Name: "guilds", About: "deliveries of 100 actor topics to 100 subscribers each", Shape: Publish, Senders: 100, Targets: 100, Batch: 2, Warmup: 4},
		{Name: "virtual-cold", About: "250 goroutines make the first calls to 100,000 virtual actors", Shape: Virtual, Senders: 250, Targets: 1, Batch: 1},
		{Name: "virtual-warm", About: "250 goroutines make the second calls to 100,000 virtual actors", Shape: Virtual, Senders: 250, Targets: 1, Batch: 1, Warmup: 1},
	}
}

// Operations returns the number of messages, round trips, deliveries or calls of a run.
func (w *Workload) Operations(rounds int64) int64 {
	if w.Shape == Publish {
		return w.Senders * w.Targets * w.Batch * rounds
	}
	return w.Senders * w.Batch * rounds
}

// Want returns the result of a run.
func (w *Workload) Want(rounds int64) int64 {
	switch w.Shape {
	case Stream:
		return w.Senders * sumTo(w.Batch*rounds)
	case Publish:
		return w.Senders * w.Targets * sumTo(w.Batch*rounds)
	case Virtual:
		return sumTo(w.Senders * rounds)
	}
	return w.Senders * rounds
}

func sumTo(n int64) int64 { return n * (n + 1) / 2 }

// NodeOf returns the node of a receiver.
func (w *Workload) NodeOf(receiver int64) int {
	if w.Shape == Publish {
		return 1 + int(receiver%2)
	}
	return 1
}

// Window is the flow control of a sender. A round is a batch of messages, and then a request for an acknowledgement
// to one receiver on each node. Two rounds are in flight. The last round asks every receiver. An acknowledgement
// has the sum of the numbers that the receiver has handled since its previous one.
type Window struct {
	Value, Sum          int64 // the last number sent, and the sum of the acknowledgements
	rounds, probes, all int64 // probes and all count the acknowledgements of a round and of the last round
	sent, acks          int64
}

// NewWindow returns a sender's window for one run.
func (w *Workload) NewWindow(rounds int64) Window {
	if w.Shape == Publish {
		return Window{rounds: rounds, probes: 2, all: w.Targets}
	}
	return Window{rounds: rounds, probes: 1, all: w.Targets}
}

// Fill calls send for each round that may begin.
func (w *Window) Fill(send func(last bool)) {
	for w.sent < w.rounds && w.sent-w.acks/w.probes < 2 {
		w.sent++
		send(w.sent == w.rounds)
	}
}

// Ack counts an acknowledgement, and reports whether it was the last.
func (w *Window) Ack(sum int64) (done bool) {
	w.Sum += sum
	w.acks++
	return w.acks == (w.rounds-1)*w.probes+w.all
}

// Asked returns the number of the first of a sender's receivers that acknowledges a round. All later ones do too.
func (w *Window) Asked(last bool) int64 {
	if last {
		return 0
	}
	return w.all - w.probes
}

// NextEvent returns the event number i of a round's batch. Only the batch's last event is acknowledged.
func (w *Window) NextEvent(i, batch int64, last bool) Event {
	w.Value++
	if i < batch-1 {
		return Event{Value: w.Value, Asked: w.all, Text: Line}
	}
	return Event{Value: w.Value, Asked: w.Asked(last), Text: Line}
}
