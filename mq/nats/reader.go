// SPDX-License-Identifier: MIT

// The reader submits the messages of programs to the queue, in the order of their stream.
//
// NATS keeps no offset for it. The queue stores each message's position in the same commit as the message, and refuses
// a position that it has passed. So the reader may read any message again, and begins at the stream's first message
// whenever the stream does not continue what the queue has seen.

package nats

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
)

const (
	readerKind = "mq_nats"
	// The sequence numbers in one call of Submit differ by less than maxBatch. Only a single message exceeds maxBatchBytes.
	maxBatch, maxBatchBytes = 64, 1 << 20
	// trimEvery is also the longest wait for a message.
	trimEvery = 5 * time.Second
	// keepMessages is how long a submitted message stays in the stream. After a restore of the database, the reader
	// submits those again that the backup lacks.
	keepMessages = 7 * 24 * time.Hour
)

// readerActor is the singleton that chooses the reader's node.
type readerActor struct{ troupe.Actor }

// OnActivate does not wait for NATS.
func (a *readerActor) OnActivate(context.Context) error {
	b, _ := troupe.Service[*Bridge](a) // Join provides it with the kind
	ctx, cancel := context.WithCancel(b.ctx)
	a.Attach(cancelAtEnd{cancel})
	b.spawn(func() { b.read(ctx) })
	return nil
}

// TroupeMethods implements troupe.Dispatcher.
func (*readerActor) TroupeMethods() []troupe.AnyMethod { return nil }

// cancelAtEnd is an attachment that ends a context with the instance of its actor.
type cancelAtEnd struct{ cancel context.CancelFunc }

func (cancelAtEnd) TurnEnd()                         {}
func (cancelAtEnd) Deactivate(context.Context) error { return nil }
func (c cancelAtEnd) InstanceEnded()                 { c.cancel() }

// read returns when ctx has ended.
func (b *Bridge) read(ctx context.Context) {
	for pauses := retryPauses(); ctx.Err() == nil; sleep.For(ctx, pauses.Next()) {
		js := b.connection()
		if js == nil {
			pauses.Reset() // stayConnected reports that
			continue
		}
		r := &reading{Bridge: b, js: js}
		err := r.open(ctx)
		for err == nil {
			if err = r.step(ctx); err == nil {
				pauses.Reset()
				b.report(outageRead, nil)
			}
		}
		if ctx.Err() == nil {
			b.report(outageRead, err)
			b.requestCheck()
		}
	}
}

// reading follows the stream until any error.
type reading struct {
	*Bridge
	js       jetstream.JetStream
	stream   jetstream.Stream
	consumer jetstream.Consumer // the server deletes it when it is no longer used
	// received counts the consumer's deliveries.
	received uint64
	// last is the last message that was submitted. newest is the greatest time of all these, because
	// the clocks of the stream's leaders differ, and Position.Time must not decrease.
	last   mark
	newest int64
	// marks has an earlier value of last for each trim, oldest first.
	marks   []mark
	trimmed time.Time
}

// mark identifies a message of the stream.
type mark struct {
	seq    uint64
	stored time.Time
}

var errInterrupted = errors.New("the stream has changed, or a delivery was lost")

func (r *reading) open(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	position, err := r.queue.LastPosition(ctx, r.cfg.Name)
	if err != nil {
		return err
	}
	if r.stream, err = r.js.Stream(ctx, r.cfg.Name); err != nil {
		return err
	}
	c := jetstream.ConsumerConfig{
		FilterSubject: natsmsg.MessageFilter(r.cfg.Name), AckPolicy: jetstream.AckNonePolicy,
		InactiveThreshold: time.Minute, MemoryStorage: true, Replicas: 1,
	}
	if position.Seq > 0 {
		m, err := r.stream.GetMsg(ctx, position.Seq)
		switch {
		case err == nil && m.Time.UnixNano() <= position.Time:
			r.last = mark{m.Sequence, m.Time}
			r.marks = []mark{r.last}
			c.DeliverPolicy, c.OptStartSeq = jetstream.DeliverByStartSequencePolicy, max(position.Seq, maxBatch)-maxBatch+1
		case err != nil && !errors.Is(err, jetstream.ErrMsgNotFound):
			return err
		default:
			r.reportGap(position.Seq + 1)
		}
	}
	r.consumer, err = r.stream.CreateConsumer(ctx, c)
	return err
}

// reportGap logs an error if the stream no longer has the message that the queue expects next.
func (r *reading) reportGap(next uint64) {
	if first := r.stream.CachedInfo().State.FirstSeq; first > next {
		r.repeats.Error(r.node.Logger(), "nats: messages of programs are missing", "stream", r.cfg.Name, "from", next, "to", first-1, errorlog.DataLoss,
			"remedy", "the database was restored from an old backup, or the stream was purged; let the programs send these messages again")
	}
}

// step submits the next messages, if any arrive within trimEvery.
func (r *reading) step(ctx context.Context) error {
	messages, marks, err := r.fetch(ctx)
	if err != nil {
		return err
	}
	if err := r.verify(ctx, len(messages) == 0); err != nil {
		return err
	}
	for len(messages) > 0 {
		n := batchSize(messages)
		if err := r.queue.Submit(ctx, messages[:n]...); err != nil {
			return err
		}
		r.last, messages, marks = marks[n-1], messages[n:], marks[n:]
	}
	if time.Since(r.trimmed) < trimEvery {
		return nil
	}
	r.trimmed = time.Now()
	ctx, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	return errors.Join(r.trimMessages(ctx), r.trimEvents(ctx, r.js))
}

func batchSize(messages []queue.Message) int {
	size := 0
	for i := range messages {
		size += len(messages[i].Args)
		if i > 0 && (size > maxBatchBytes || messages[i].Position.Seq-messages[0].Position.Seq >= maxBatch) {
			return i
		}
	}
	return len(messages)
}

// fetch waits for one message, and adds those that are available then.
func (r *reading) fetch(ctx context.Context) (messages []queue.Message, marks []mark, _ error) {
	var waiting uint64
	receive := func(batch jetstream.MessageBatch, err error) error {
		if err != nil {
			return err
		}
		for m := range batch.Messages() {
			meta, err := m.Metadata()
			if r.received++; err != nil || meta.Sequence.Consumer != r.received {
				return errors.Join(errInterrupted, err)
			}
			r.newest, waiting = max(r.newest, meta.Timestamp.UnixNano()), meta.NumPending
			message := r.messageOf(m.Subject(), natsmsg.Header(m.Headers()), m.Data())
			message.Position = queue.Position{Stream: r.cfg.Name, Seq: meta.Sequence.Stream, Time: r.newest}
			messages, marks = append(messages, message), append(marks, mark{meta.Sequence.Stream, meta.Timestamp})
		}
		if err := batch.Error(); !errors.Is(err, context.DeadlineExceeded) {
			return err
		}
		return nil
	}
	wait, cancel := context.WithTimeout(ctx, trimEvery)
	defer cancel()
	err := receive(r.consumer.Fetch(1, jetstream.FetchContext(wait)))
	if err == nil && waiting > 0 {
		err = receive(r.consumer.FetchNoWait(int(min(waiting, maxBatch-1))))
	}
	return messages, marks, err
}

// messageOf marks a message as invalid if its program may not send it.
func (b *Bridge) messageOf(subject string, header natsmsg.Header, data []byte) queue.Message {
	program, instance := natsmsg.SenderOf(subject)
	to, method, err := natsmsg.ParseMessage(subject)
	m := queue.Message{To: to, Origin: program + "/" + instance, Method: method, Args: data, JSON: header.IsJSON(), Trace: header.Trace()}
	switch {
	case err != nil:
		m.Invalid = err.Error()
	case !slices.Contains(b.cfg.Programs[program].Kinds, to.Kind):
		m.Invalid = fmt.Sprintf("the program %.60q may not send to %.100q: see Kinds in nats.Config.Programs", program, to.String())
	}
	return m
}

// verify fails if the stream has lost its end, because the consumer would then skip new messages.
// After a wait without messages, it also fails if the consumer is gone or has sent a message in vain.
func (r *reading) verify(ctx context.Context, isIdle bool) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if isIdle {
		if info, err := r.consumer.Info(ctx); err != nil || info.Delivered.Consumer != r.received {
			return errors.Join(errInterrupted, err)
		}
	}
	if r.last.seq == 0 {
		return nil
	}
	if m, err := r.stream.GetMsg(ctx, r.last.seq); err != nil || !m.Time.Equal(r.last.stored) {
		return errors.Join(errInterrupted, err)
	}
	return nil
}

// trimMessages deletes the submitted messages after keepMessages, except the last one. It deletes the older half of
// them when the stream is half full.
func (r *reading) trimMessages(ctx context.Context) error {
	info, err := r.stream.Info(ctx)
	if err != nil || r.last.seq <= info.State.FirstSeq {
		return err
	}
	if len(r.marks) == 0 || r.marks[len(r.marks)-1].seq != r.last.seq {
		r.marks = append(r.marks, r.last)
	}
	var keep uint64
	if info.Config.MaxBytes > 0 && int64(info.State.Bytes) > info.Config.MaxBytes/2 {
		keep = (info.State.FirstSeq + r.last.seq + 1) / 2
	}
	for len(r.marks) > 0 && time.Since(r.marks[0].stored) > keepMessages {
		keep, r.marks = max(keep, r.marks[0].seq), r.marks[1:]
	}
	if keep <= info.State.FirstSeq {
		return nil
	}
	if err := r.verify(ctx, false); err != nil {
		return err
	}
	return r.stream.Purge(ctx, jetstream.WithPurgeSequence(keep))
}
