// SPDX-License-Identifier: MIT

// Raising the number of partitions, and keeping their readers active.
//
// A raise creates the streams and saves itself as under way, which stops the senders. Then the main reader,
// or its successor, takes the ends and saves the raise as complete. These failures are possible:
//
//   - A crash before the first save leaves empty streams. The next raise uses or deletes them.
//   - After a crash between the saves, senders wait, and the successor takes the ends again.
//   - After the second save, M13 and M14 need no stored state, so a crash only repeats their queries.
//   - A sender that crashes or stays inactive has its messages in its document, and M13 finds those that were stored.
//   - A node that is paused, or whose queries are slow, may append beyond an end. That copy becomes a dead
//     letter that cannot be retried (M12).
//   - A stream that loses its files begins an era beyond its end (M9), and so has no valid message of an actor.
//   - A database that is restored to before a raise leaves streams with only rolled-back messages. The next
//     raise deletes them.
//   - A version without partitions refuses the main stream and the partitions' deliveries, which wait.

package mq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/commands"
)

// raiseTime bounds the command that raises the partitions, and the preparation of any raise.
const raiseTime = 2 * time.Minute

// RaisePartitions spreads the messages of actors over count streams, each with its own reader. count is
// 2, 4, 8, 16 or 32. It cannot be lowered again, and versions without partitions can no longer use the
// queue. Messages wait in their outboxes for a few seconds. Operators use the command "queue partitions".
//
// It fails with ErrConfig for another count, and with troupe.ErrVersion while an upgrade is held.
// It blocks until the raise is complete, and does nothing if
// there are count partitions. It waits up to two minutes for busy or unavailable servers. After other errors
// the raise may still complete; another call continues it.
func (q *Queue) RaisePartitions(ctx context.Context, count int) error {
	if count < 1 || count > maxPartitions || count&(count-1) != 0 {
		return fmt.Errorf("%w: %d partitions: want 2, 4, 8, 16 or 32", ErrConfig, count)
	}
	if err := q.beginRaise(ctx, count); err != nil {
		return err
	}
	for {
		if raises, err := q.currentRaises(ctx); err == nil && raises.count() >= count {
			return nil
		}
		if !sleep(ctx, q.ctx, readAgain) {
			return fmt.Errorf("%w: the raise has begun, and completes when the queue and the database are available", ErrNotReady)
		}
	}
}

// beginRaise calls the main reader until it has saved or refused the raise.
func (q *Queue) beginRaise(ctx context.Context, count int) error {
	ctx, cancel := context.WithTimeout(ctx, raiseTime)
	defer cancel()
	var delay error
	for {
		refusal, err := troupe.Invoke(ctx, troupe.HandleOf(q.node, mainStream.reader()), raiseMethod, raiseRecord{To: count})
		switch {
		case errors.Is(err, troupe.ErrTimeout), errors.Is(err, troupe.ErrUnreachable), errors.Is(err, troupe.ErrBackpressure):
			delay = cmp.Or(delay, err)
		case err != nil:
			return err
		case refusal.Temporary:
			delay = errors.New(refusal.Config)
		case refusal.Config != "":
			return fmt.Errorf("%w: %s", ErrConfig, refusal.Config)
		case refusal.Version != "":
			return fmt.Errorf("%w: %s", troupe.ErrVersion, refusal.Version)
		default:
			return nil
		}
		if !sleep(ctx, q.ctx, readAgain) {
			return fmt.Errorf("%w: %w; check that all servers run, and repeat the raise to continue it", ErrNotReady, delay)
		}
	}
}

// raiseCommand implements the command "queue partitions".
func (q *Queue) raiseCommand(ctx context.Context, c commands.Call) (string, error) {
	count, err := strconv.Atoi(c.Args[0])
	if err != nil {
		return "", fmt.Errorf("%w: %.40q partitions: want 2, 4, 8, 16 or 32", troupe.ErrBadArguments, c.Args[0])
	}
	ctx, cancel := context.WithTimeout(ctx, raiseTime)
	defer cancel()
	if raises, err := q.currentRaises(ctx); err == nil && raises.count() == count && !raises.isUnderWay() {
		return fmt.Sprintf("Nothing was changed. Partitions: %d.", count), nil
	}
	if err := q.RaisePartitions(ctx, count); errors.Is(err, ErrConfig) {
		return "", fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	} else if err != nil {
		return "", err
	}
	var limit int64
	for _, p := range q.view.known().partitions() {
		for _, suffix := range p.suffixes() {
			limit += q.cfg.streamConfig(p, suffix).MaxBytes
		}
	}
	return fmt.Sprintf("Partitions: %d. All streams together can take up to %d MiB on each server.", count, limit>>20), nil
}

// raiseRefusal says why a raise has not begun. Errors of this package do not keep their identity between nodes.
type raiseRefusal struct {
	Config  string `troupe:"1"`
	Version string `troupe:"2"`
	// Temporary asks the caller to repeat the call. Config has the cause.
	Temporary bool `troupe:"3"`
}

func notYet(format string, args ...any) raiseRefusal {
	return raiseRefusal{Config: fmt.Sprintf(format, args...), Temporary: true}
}

// raiseMethod begins a raise.
var raiseMethod = &troupe.Method[raiseRecord, raiseRefusal]{
	Name: "Raise", Number: 2,
	Invoke: func(ctx context.Context, self any, raise *raiseRecord, refusal *raiseRefusal) (err error) {
		*refusal, err = self.(*reader).raise(ctx, raise.To)
		return err
	},
}

// completeMethod saves the final ends of the raise that is under way.
var completeMethod = &troupe.Method[raiseRecord, struct{}]{
	Name: "Complete", Number: 3,
	Invoke: func(ctx context.Context, self any, raise *raiseRecord, _ *struct{}) error {
		r := self.(*reader)
		if raises := raiseList(r.doc.Data.Raises); raises.isUnderWay() && raises.target() == raise.To && len(raise.Ends) == raises.count() {
			raises[len(raises)-1] = raiseRecord{raise.To, slices.Clone(raise.Ends), time.Now().UnixMicro()}
			r.Node().Logger().Info("mq: partitions raised", "partitions", raise.To)
		}
		return r.doc.Save(ctx)
	},
}

// raise creates the new streams, so that a server's refusal changes nothing, and saves the raise.
func (r *reader) raise(ctx context.Context, count int) (raiseRefusal, error) {
	q, raises := r.reading.q, raiseList(r.doc.Data.Raises)
	switch {
	case r.reading.part != mainStream:
		return raiseRefusal{Config: "only the main stream's reader raises the partitions"}, nil
	case count == raises.target():
		return raiseRefusal{}, r.doc.Save(ctx)
	case count < raises.target():
		return raiseRefusal{Config: fmt.Sprintf("the queue has %d partitions, and that number cannot be lowered", raises.target())}, nil
	case raises.isUnderWay():
		return notYet("the raise to %d partitions is not complete", raises.target()), nil
	case count != r.preparing.to && time.Since(r.preparing.stepped) < askTime: // each would delete the other's streams
		return notYet("a raise to %d partitions is being prepared", r.preparing.to), nil
	}
	if r.Node().UpgradeHeld() {
		return raiseRefusal{Version: `the upgrade is held, and a raise prevents a rollback; run "upgrade confirm" first`}, nil
	}
	if count != r.preparing.to {
		r.preparing = preparation{from: raises.count(), to: count}
	}
	if err := r.preparing.step(ctx, q); err != nil {
		return r.interruptRaise(ctx, err)
	}
	ends, err := q.takeEnds(ctx, raises.count())
	if err != nil {
		return r.interruptRaise(ctx, err)
	}
	r.preparing = preparation{}
	// A failed save may have reached the database, where nodes read it, so the
	// raise is never undone.
	r.doc.Data.Raises = append(r.doc.Data.Raises, raiseRecord{To: count, Ends: ends})
	r.reading.hasRaises.Store(true)
	return raiseRefusal{}, r.doc.Save(ctx)
}

// interruptRaise keeps the preparation for the next call, unless the cause needs an operator.
func (r *reader) interruptRaise(ctx context.Context, cause error) (raiseRefusal, error) {
	p, remedy := r.preparing, remedyFor(cause)
	if remedy == "" && !noRoom(cause) {
		r.preparing.stepped = time.Now()
		return notYet("%d of %d new streams are ready: %v", p.ready, p.to, cause), nil
	}
	r.preparing = preparation{}
	if remedy != "" {
		cause = fmt.Errorf("%w; %s", cause, remedy)
	}
	if isRefused(cause) {
		// The space that the new streams reserve could keep those in use from getting a parked stream and a history.
		cause = errors.Join(cause, r.reading.q.deleteUnused(ctx, p.from, 0, time.Now().Add(raiseTime)))
	}
	return raiseRefusal{}, fmt.Errorf("the partitions were not raised: %w", cause)
}

// takeEnds appends a barrier to each partition of count, and returns the
// offsets of the barriers.
func (q *Queue) takeEnds(ctx context.Context, count int) ([]troupe.Mark, error) {
	var ends []troupe.Mark
	for _, p := range partitionsOf(count) {
		s, err := q.openPartition(ctx, p)
		if err != nil {
			return nil, err
		}
		request, cancel := context.WithTimeout(ctx, 2*s.timeout)
		ack, err := s.js.Publish(request, s.name+barrierSubject, []byte(endData))
		if err == nil {
			_, _, err = s.state(request) // for the era
		}
		cancel()
		if noRoom(err) {
			return nil, fmt.Errorf("the stream %s is full until its next purge: %w", s.name, err)
		}
		if err != nil {
			q.lost(s)
			return nil, fmt.Errorf("stream %s: %w", s.name, err)
		}
		ends = append(ends, troupe.Mark{Era: s.era, Seq: ack.Sequence})
	}
	return ends, nil
}

// maintainPartitions completes a raise, and activates the partitions' readers, until the main reading ends.
func (r *reading) maintainPartitions() {
	q := r.q
	for pause := beginEvery; sleep(r.ctx, nil, pause); {
		pause = noteEvery
		if !r.hasRaises.Load() {
			continue
		}
		raises, err := q.currentRaises(r.ctx)
		if err != nil {
			continue // package orm reports the database
		}
		err = eachAtOnce(raises.partitions()[1:], func(p partition) error {
			ctx, cancel := context.WithTimeout(r.ctx, askTime)
			defer cancel()
			_, err := troupe.DeliverLetters(ctx, q.node, p.reader(), nil)
			return err
		})
		if r.ctx.Err() == nil {
			q.problems.set(faultPartition, err)
		}
		if raises.isUnderWay() && sleep(r.ctx, nil, 2*trustFor) { // the database has the raise, so all nodes will see it (M12)
			if err := r.complete(raises); r.ctx.Err() == nil {
				q.problems.set(faultRaise, err)
			}
			pause = trustFor / 5
		}
	}
}

func (r *reading) complete(raises raiseList) error {
	ends, err := r.q.takeEnds(r.ctx, raises.count())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.ctx, 5*askTime)
	defer cancel()
	_, err = troupe.Invoke(ctx, troupe.HandleOf(r.q.node, mainStream.reader()), completeMethod, raiseRecord{To: raises.target(), Ends: ends})
	return err
}
