// SPDX-License-Identifier: MIT

// The creation of a log, and the import of an earlier queue into it.

package queue

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// Import fills a new log. The log counts as missing until the last commit, so an interrupted import is simply
// repeated. Its methods may block. It is not safe for concurrent use.
//
// Actors have the names that their kinds had before any rename.
type Import struct {
	w     *writer
	state *state
	// MinEra must exceed the era of every offset that a receiver may have stored. Partitions is the number of
	// partitions that the queue will have. Both are optional.
	MinEra     uint64
	Partitions int
	// Finish, if set, is called after the last commit. A crash can prevent that.
	Finish func(context.Context)
}

// Store returns the database of the log.
func (i *Import) Store() orm.Store { return i.w.store }

// createLog returns the first head of a log. fill may be nil.
func createLog(ctx context.Context, w *writer, fill func(context.Context, *Import) error) (head, error) {
	i := &Import{w: w, state: &state{head: head{Partitions: 1}}}
	if w.savedHead != nil {
		if err := i.clear(ctx); err != nil {
			return head{}, err
		}
	}
	if fill != nil {
		if err := fill(ctx, i); err != nil {
			return head{}, err
		}
	}
	h := &i.state.head
	h.Era, h.Target = max(uint64(time.Now().UnixMicro()), i.MinEra), min(max(i.Partitions, 1), MaxPartitions)
	err := i.commit(ctx)
	if err == nil && i.Finish != nil {
		i.Finish(ctx)
	}
	return *h, err
}

// clear deletes the rows of an interrupted import.
func (i *Import) clear(ctx context.Context) error {
	for table, prefix := range map[*orm.Table]string{i.w.items: "", i.w.log: receiptsPrefix(0)} {
		err := i.w.scan(ctx, table, prefix, "", func(rows []orm.Row) error {
			for _, key := range keysOf(rows) {
				i.state.next.rows = append(i.state.next.rows, rowChange{inLog: table == i.w.log, key: key})
			}
			return i.commit(ctx)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// commit saves the rows so far. It leaves a split to the running partition.
func (i *Import) commit(ctx context.Context) error {
	s := i.state
	s.closeReceipts(time.Now())
	c := s.next
	c.head, s.next, s.receipts = s.head, change{}, receipts{}
	group, err := i.w.groupOf(&c)
	if group == nil {
		return err
	}
	return i.w.save(ctx, group)
}

func (i *Import) commitIfFull(ctx context.Context) error {
	if !i.state.isFull() && len(i.state.receipts.open.Sent) < maxChangeRows {
		return nil
	}
	return i.commit(ctx)
}

// AddMessage adds a message that may be pending. Add those of a receiver in the order of their delivery. With
// Message.Imported, the receiver skips a message that it has processed in the earlier queue.
func (i *Import) AddMessage(ctx context.Context, m Message) error {
	m.Seq = i.state.nextSeq()
	i.state.park(&m)
	return i.commitIfFull(ctx)
}

// AddReceipt keeps an actor from storing a message again that is still in its outbox. sender is the key of that
// document in table, and sent is troupe.Letter.At.
func (i *Import) AddReceipt(ctx context.Context, sender, table string, sent int64) error {
	if !i.state.receipts.has(sender, sent) {
		i.state.addReceipts(sender, []string{table}, []int64{sent})
	}
	return i.commitIfFull(ctx)
}

// SetPosition makes the log refuse the messages of one external stream up to a position.
func (i *Import) SetPosition(p Position) { i.state.head.Streams = map[string]Position{p.Stream: p} }

// AddID refuses another message with the ID and receiver of m, until Config.Keep after m.Stored. Add an ID only once.
func (i *Import) AddID(ctx context.Context, m Message) error {
	i.state.addID(&m)
	return i.commitIfFull(ctx)
}

// AddGroup subscribes a consumer group to the events of a name.
func (i *Import) AddGroup(group, event string) { i.state.subscribe(group, event, time.Time{}) }

// AddEvent adds an event that a consumer group has not handled. It includes AddGroup.
func (i *Import) AddEvent(ctx context.Context, group string, m Message) error {
	i.AddGroup(group, m.Method)
	i.state.queueEvent(i.state.findGroup(group, m.Method), m)
	return i.commitIfFull(ctx)
}

// AddDead adds a dead letter with its own Number and At. Add each number only once.
func (i *Import) AddDead(ctx context.Context, d DeadLetter) error {
	d.Reason = shorten(d.Reason, maxText)
	i.state.insertDead(d)
	return i.commitIfFull(ctx)
}

// Exists reports whether a database has a log that is ready for use. It only reads.
func Exists(ctx context.Context, store orm.Store) (bool, error) {
	t := newTables(store)
	var h head
	_, err := t.get(ctx, t.log, headKey(0), &h)
	return h.Era != 0, ignoreMissingTable(err)
}

// ErrExists refuses an import into a database whose log is in use.
var ErrExists = errors.New("the database already has a queue")

// ErrNotImported means that the database has no log, because its messages are in NATS.
var ErrNotImported = errors.New("the database's queue is still in the NATS streams of an earlier version")

// Create creates the log of a database on which no node runs. It fails with ErrExists if the log exists.
func Create(ctx context.Context, store orm.Store, fill func(context.Context, *Import) error) error {
	if exists, err := Exists(ctx, store); exists || err != nil {
		return cmp.Or(err, ErrExists)
	}
	t := newTables(store)
	if err := t.create(ctx); err != nil {
		return err
	}
	w, h, err := t.fence(ctx, 0, orm.FirstToken(troupe.Fence{}, 1))
	if fenced, ok := errors.AsType[*orm.FencedError](err); ok { // a cluster has begun a log, and has refused the earlier queue
		w, h, err = t.fence(ctx, 0, orm.FirstToken(fenced.Row.Fence(), 1))
	}
	if err != nil {
		return err
	}
	if h.Era != 0 {
		return ErrExists
	}
	_, err = createLog(ctx, w, fill)
	return err
}

// Reader is the type of EachPending. Package mq shares it with a server that has a queue.
type Reader func(ctx context.Context, store orm.Store, visit func(to troupe.Ref, a *troupe.Arrival)) error

// EachPending calls visit for the messages in a database, as their receivers would get them, including some that are
// processed. It only reads, so the queue may run meanwhile.
func EachPending(ctx context.Context, store orm.Store, visit func(to troupe.Ref, a *troupe.Arrival)) error {
	t := newTables(store)
	var first head
	if _, err := t.get(ctx, t.log, headKey(0), &first); err != nil || first.Era == 0 {
		return ignoreMissingTable(err)
	}
	add := func(m *Message) { visit(m.To, new(m.arrival(first.Era))) }
	for partition := range first.Target {
		err := each(ctx, t, t.log, journalPrefix(partition), "", func(_ string, messages *[]*Message) error {
			for _, m := range *messages {
				add(m)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return each(ctx, t, t.items, allParked, "", func(_ string, m *Message) error {
		add(m)
		return nil
	})
}

func ignoreMissingTable(err error) error {
	if errors.Is(err, orm.ErrSchema) {
		return nil
	}
	return err
}
