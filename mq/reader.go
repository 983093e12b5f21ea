// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
	"github.com/troupe-go/troupe/orm"
)

// ReaderData is the reader's document: the offsets at which its successor resumes (M6). Applications
// do not need it.
type ReaderData struct {
	// Era is the era of the stream that Floor and Late refer to.
	Era uint64
	// Floor is the sequence number up to which all messages are done, except those of Late.
	Floor uint64
	// Read is the last message that was read, and ReadAt when it was stored, in nanoseconds since
	// 1970. With them a reader detects that the stream is an old copy.
	Read   uint64
	ReadAt int64
	// Late lists the delayed receivers, each with its first pending message.
	Late []postman.Place
	// Layout lists the nodes that run the servers.
	Layout Layout
	// Raises lists the raises of the number of partitions. Only the main stream's reader has them.
	Raises []raiseRecord `orm:"omitzero"`
}

// reader is the singleton actor of one stream. It reads the stream in order,
// and has each message delivered to its receiver. The main stream's reader also
// decides the layout and the raises.
type reader struct {
	troupe.Actor

	doc       orm.Doc[ReaderData]
	pause     orm.Doc[ReaderData] // see pauseKey
	reading   *reading
	heard     map[string]heard // by node
	placement placementCheck
	// preparing is the raise whose streams the main reader is creating, if any.
	preparing preparation
	// firstLayout reports that this activation has decided the queue's first layout.
	firstLayout bool
}

// heard is the last report of a node.
type heard struct {
	report
	at time.Time
}

// whereMethod takes a node's report, and returns the layout.
var whereMethod = &troupe.Method[report, Layout]{
	Name: "Where", Number: 1,
	Invoke: func(ctx context.Context, self any, from *report, l *Layout) (err error) {
		r := self.(*reader)
		*l, err = r.where(ctx, from)
		l.Used = r.doc.Data.Era != 0 || !r.firstLayout // streams can exist before the era is saved
		return err
	},
}

// TroupeMethods implements troupe.Dispatcher.
func (*reader) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{whereMethod, raiseMethod, completeMethod, backlogMethod}
}

// where records a node's report and returns the layout. A changed layout is
// saved before any node receives it.
func (r *reader) where(ctx context.Context, from *report) (Layout, error) {
	now := time.Now()
	r.heard[from.Node] = heard{*from, now}
	c := &recentReports{reports: make(map[string]report, len(r.heard))}
	for name, h := range r.heard {
		if now.Sub(h.at) > 3*lookEvery {
			delete(r.heard, name)
			continue
		}
		c.reports[name] = h.report
	}
	for _, m := range r.Node().Members() {
		if m.Voter && !m.Draining {
			c.running = append(c.running, m.Name)
		}
	}
	old := r.doc.Data.Layout
	next := old.next(c, r.doc.Data.Era != 0)
	if reflect.DeepEqual(next, old) {
		return old, nil
	}
	r.doc.Data.Layout = next
	if err := r.doc.Save(ctx); err != nil {
		r.doc.Data.Layout = old
		return Layout{}, err
	}
	r.firstLayout = r.firstLayout || old.Cluster == 0
	r.Node().Logger().Info("mq: server layout changed", "cluster", next.Cluster, "at", next.Servers, "copied from", next.From)
	return next, nil
}

// noteEvery is how often the reader copies its offsets into its document. After
// a crash, the messages since then are read again, and their receivers skip
// them.
const noteEvery = time.Second

// OnActivate resumes at the offsets that the previous reader has saved.
func (r *reader) OnActivate(ctx context.Context) error {
	q, ok := troupe.Service[*Queue](r)
	if !ok {
		return fmt.Errorf("%w: the node has no queue: use Join", ErrConfig)
	}
	p := partition(r.ID())
	if r.Ref().Kind == partitionKind {
		raises, err := q.currentRaises(ctx)
		if err != nil {
			return err
		}
		if p == mainStream || !slices.Contains(raises.partitions(), p) {
			return fmt.Errorf("%w: the queue has no such partition", troupe.ErrNoActor)
		}
	}
	if err := r.doc.Load(ctx, r); err != nil {
		return err
	}
	if err := r.pause.LoadKey(ctx, r, p.pauseKey()); err != nil {
		return err
	}
	r.heard = make(map[string]heard)
	if r.Node().Health().Lease == "" { // a standalone node has its own server
		r.doc.Data.Layout.Servers, r.doc.Data.Layout.From = nil, ""
	}
	r.reading = newReading(q, p, r)
	r.reading.hasRaises.Store(len(r.doc.Data.Raises) > 0)
	r.Attach(readingEnds{r.reading})
	q.done.Go(r.reading.run)
	_, err := r.Every(noteEvery, func(context.Context) {
		r.note()
		if p != mainStream && r.placement.shouldMove(p, r.Node().Name(), readerHosts(r.Node())) {
			r.Passivate()
		}
	})
	return err
}

// note copies the state of the reading into the documents.
func (r *reader) note() {
	h := r.reading.note(&r.doc.Data)
	r.pause.Data = h.pauseRecord(&r.doc.Data)
	r.pause.Data.Late, r.pause.Data.Floor = r.reading.deadReceivers.get(), uint64(r.reading.programUse())
}

// OnDeactivate stops the reading, and copies its final offsets into the
// documents.
func (r *reader) OnDeactivate(ctx context.Context) error {
	r.reading.stop()
	<-r.reading.ended
	r.note()
	if err := r.storeLastWitness(ctx); err != nil { // the next reader stores one, unless the database is restored before
		r.reading.q.log.Debug("mq: final offset not stored in the stream", "err", err)
	}
	return nil
}

// readingEnds is an Attachment that stops the reading if the actor ends without
// OnDeactivate.
type readingEnds struct{ *reading }

func (readingEnds) TurnEnd()                         {}
func (readingEnds) Deactivate(context.Context) error { return nil }
func (e readingEnds) InstanceEnded()                 { e.stop() }

// HookIsOptional implements expiry.OptionalHook: the reader's successor reads the last messages again.
func (readingEnds) HookIsOptional() {}
