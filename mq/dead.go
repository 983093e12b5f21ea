// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/postman"
)

// The headers of dead letters.
const (
	headerReason = "Troupe-Reason"
	headerTries  = "Troupe-Tries"
	headerFrom   = "Troupe-From"
	// headerConsumer names the consumer that has not processed an event. When the event is sent again,
	// other consumer groups skip it.
	headerConsumer = "Troupe-Consumer"
	// headerRetryOf is the sequence number of the message that SendAgain repeats, in the same era.
	headerRetryOf = "Troupe-Retry-Of"
	// headerRetryFrom replaces headerRetryOf if that message was in a partition. It has the fields of origin.
	headerRetryFrom = "Troupe-Retry-From"
	// headerRepair has deadLetter.repair.
	headerRepair = "Troupe-Repair"
	// headerFormer has the reason that a dead letter had before a repair marked it as rolled back.
	headerFormer = "Troupe-Former-Reason"
)

// retrySender is the first part of the sender of SendAgain.
const retrySender = "dead"

// deadLetter is a message or event that is about to be stored as a dead letter.
type deadLetter struct {
	to     troupe.Ref
	method string
	args   []byte
	json   bool
	from   string
	why    string
	tries  int
	id     string // identifies the message, so that the stream stores it once
	// consumer is set for an event. method is then the event's name.
	consumer string
	proto    string // troupe.Letter.Proto
	// repair is set by a repair, to the end of the message's stream.
	repair uint64
	// isRevived: a repair stores it in place of the reader, so later repairs treat it as the reader's.
	isRevived bool
}

// maxReason bounds the error text of a dead letter, in bytes.
const maxReason = 1 << 10

// addDeadLetter stores a dead letter (M7).
func (s *stream) addDeadLetter(ctx context.Context, d deadLetter) error {
	publish, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	why := headerText(d.why)
	m := &nats.Msg{
		Subject: s.cfg.Name + "_dead." + address(d.to) + "." + part(d.method),
		Data:    d.args,
		Header:  nats.Header{headerReason: {why}, headerTries: {strconv.Itoa(d.tries)}, headerFrom: {headerText(d.from)}},
	}
	if d.json {
		m.Header.Set(headerType, typeJSON)
	}
	if d.repair != 0 {
		m.Header.Set(headerRepair, strconv.FormatUint(d.repair, 10))
	}
	if d.consumer != "" {
		m.Header.Set(headerConsumer, d.consumer)
		s.setProto(m, d.proto)
	}
	id := s.part.idPrefix() + part(d.id)
	ack, err := s.js.PublishMsg(publish, m, jetstream.WithMsgID(id))
	isFromRepair := d.repair != 0 || d.isRevived
	for err == nil && ack.Duplicate && isFromRepair { // a repair has found no such dead letter, so it was deleted within Keep
		id = fmt.Sprint(id, "/", ack.Sequence)
		ack, err = s.js.PublishMsg(publish, m, jetstream.WithMsgID(id))
	}
	if errors.Is(err, nats.ErrMaxPayload) { // an external program's message may leave no space for the headers
		m.Header = nats.Header{}
		if d.json {
			m.Header.Set(headerType, typeJSON)
		}
		ack, err = s.js.PublishMsg(publish, m)
	}
	if err != nil {
		return err
	}
	return s.backup.await(ctx, deadStream, troupe.Mark{Seq: ack.Sequence})
}

// headerText reduces text to one line of limited length, for a header.
func headerText(text string) string {
	line := []rune(text)
	for i, r := range line {
		if r < ' ' {
			line[i] = ' '
		}
	}
	if text = string(line); len(text) > maxReason {
		text = strings.ToValidUTF8(text[:maxReason], "") + "..."
	}
	return text
}

// Invalid messages and events are dead-lettered only while the stream is under these shares of its
// limit. The rest is for messages whose receivers wait until the dead letter is stored.
const (
	invalidShare = 0.25
	eventShare   = 0.5
)

var errDeadShare = errors.New("their share of the dead letter stream is full")

// deadSize caches the size and the limit of the dead letter stream. The size includes later reservations.
type deadSize struct {
	mu           sync.Mutex
	bytes, limit int64
	at           time.Time
}

// reserveDead counts a dead letter with size bytes of data, or fails with errDeadShare.
func (s *stream) reserveDead(ctx context.Context, size int, share float64) error {
	d := &s.deadSize
	d.mu.Lock()
	stale := time.Since(d.at) > time.Second
	d.mu.Unlock()
	var info *jetstream.StreamInfo
	if stale {
		var err error
		if info, err = s.dead.Info(ctx); err != nil {
			return err
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if info != nil && time.Since(d.at) > time.Second {
		d.bytes, d.limit, d.at = int64(info.State.Bytes), info.Config.MaxBytes, time.Now()
	}
	if float64(d.bytes) > share*float64(d.limit) {
		return errDeadShare
	}
	d.bytes += int64(size + storedBytes)
	return nil
}

// errNoDeadLetter wraps the errors of Queue.addDeadLetter, which has reported them.
var errNoDeadLetter = errors.New("store a dead letter")

// addDeadLetter stores a dead letter, counts it, and reports a refusal.
func (q *Queue) addDeadLetter(ctx context.Context, s *stream, d deadLetter) error {
	err := s.addDeadLetter(ctx, d)
	if err == nil {
		q.noteDead(d)
		return nil
	}
	if isRefused(err) {
		q.problems.report(faultDead, err)
	}
	return fmt.Errorf("%w: %w", errNoDeadLetter, err)
}

// noteDead counts a new dead letter, and makes it a finding unless it needs no action. The finding omits
// the reason, for which the queue page requires the permission Read.
func (q *Queue) noteDead(d deadLetter) {
	q.cfg.Metrics.GivenUp()
	kept := errorlog.Of(q.node.Logger())
	switch {
	case d.why == reasonRolledBack:
	case strings.HasPrefix(d.why, "in doubt"):
		kept.Add("mq: messages are in doubt", errorlog.DataLoss, slog.String("remedy", "check the receiver of each such dead letter on the queue page, and retry the message only if its effect is missing"))
	default:
		kept.Add("mq: messages became dead letters", errorlog.DataLoss, slog.String("remedy", "correct the causes that the queue page shows, and retry or discard the messages there"))
	}
}

// deadLetterOf returns the dead letter for a message of the main stream.
func deadLetterOf(l *postman.Letter, why string, tries int) deadLetter {
	return deadLetter{to: l.To, method: l.Method, args: l.Args, json: l.JSON, from: l.From, why: why, tries: tries, id: fmt.Sprint(l.At.Era, "-", l.At.Seq)}
}

// origin identifies a message of a partition. It is zero for the main stream.
type origin struct {
	Partition partition
	Era, Seq  uint64
}

// originOf returns the message that has become the dead letter with that id, or zero.
func originOf(id string) (o origin) {
	var number, count int
	if _, err := fmt.Sscanf(id, "_%dof%d-%d-%d", &number, &count, &o.Era, &o.Seq); err != nil {
		return origin{}
	}
	o.Partition = partition(count + number - 1)
	return o
}

func (o origin) writeTo(header nats.Header) {
	if o != (origin{}) {
		header.Set(headerRetryFrom, fmt.Sprint(o.Partition, o.Era, o.Seq))
	}
}

// parseOrigin is the reverse of writeTo. It returns zero for an invalid header, which a program may have set.
func parseOrigin(text string) (o origin) {
	if _, err := fmt.Sscan(text, &o.Partition, &o.Era, &o.Seq); err != nil {
		return origin{}
	}
	return o
}

// deadRef describes the dead letter of a message.
type deadRef struct {
	number uint64
	first  uint64 // the number before any repair replaced it
	repair uint64 // see deadLetter.repair
	former string // see headerFormer
}

// deadID returns deadLetter.id with its partition's prefix. A repair that replaces a dead letter appends "/" and the old
// number, because the stream drops a repeated ID.
func deadID(header nats.Header) string {
	id, _, _ := strings.Cut(header.Get(jetstream.MsgIDHeader), "/")
	return id
}

func deadRefOf(m *jetstream.RawStreamMsg) deadRef {
	d := deadRef{number: m.Sequence, first: m.Sequence, former: m.Header.Get(headerFormer)}
	d.repair, _ = strconv.ParseUint(m.Header.Get(headerRepair), 10, 64) // 0 if it is missing
	if _, numbers, isReplaced := strings.Cut(m.Header.Get(jetstream.MsgIDHeader), "/"); isReplaced {
		_, _ = fmt.Sscanf(numbers, "%d", &d.first) // replaceDead has written it
	}
	return d
}

// deadSince returns, by sequence number, the messages that were dead-lettered after a reader saved
// data. Its successor reads them again, and must neither process nor dead-letter them a second time.
func (s *stream) deadSince(ctx context.Context, data *ReaderData) (map[uint64]deadRef, error) {
	dead := make(map[uint64]deadRef)
	info, err := s.dead.Info(ctx)
	if err != nil || info.State.Msgs == 0 {
		return dead, err
	}
	c := jetstream.ConsumerConfig{HeadersOnly: true}
	if data.ReadAt != 0 && len(data.Late) < postman.MaxAside { // otherwise the reader's offset may be much older than ReadAt
		since := time.Unix(0, data.ReadAt).Add(-time.Minute)
		c.OptStartTime = &since
	}
	prefix := s.part.idPrefix() + fmt.Sprint(s.era, "-")
	err = s.scan(ctx, s.dead, c, info.State.LastSeq, func(m *jetstream.RawStreamMsg) error {
		if rest, ok := strings.CutPrefix(deadID(m.Header), prefix); ok {
			if seq, err := strconv.ParseUint(rest, 10, 64); err == nil && dead[seq].number == 0 { // a second one is from an interrupted replaceDead
				dead[seq] = deadRefOf(m)
			}
		}
		return nil
	})
	return dead, err
}

// DeadLetter is a durable message or an event that could not be processed.
type DeadLetter struct {
	// Number identifies the dead letter for SendAgain and ThrowAway.
	Number uint64     `json:"number"`
	To     troupe.Ref `json:"-"`
	// Consumer is set for an event: the consumer group or program that has not processed it. To is zero
	// then, and Method is the event's name.
	Consumer string `json:"consumer,omitempty"`
	// Actor is To as text, or "consumer" and Consumer.
	Actor  string    `json:"actor"`
	Method string    `json:"method"`
	From   string    `json:"from"`
	Reason string    `json:"reason"`
	Tries  int       `json:"tries"`
	At     time.Time `json:"at"`
	// RolledBack reports that a database restore has undone the sending. A retry would double the message's
	// effect, so the queue page refuses it.
	RolledBack bool `json:"rolledBack,omitempty"`
	// Args are the encoded arguments: JSON if the field JSON is set, otherwise protobuf.
	Args []byte `json:"-"`
	JSON bool   `json:"-"`
}

// ErrNoLetter means that no dead letter has that number, for example because it was retried or discarded.
var ErrNoLetter = errors.New("mq: no such dead letter")

// DeadLetters returns at most limit dead letters, from a number on, the oldest first. It blocks.
func (q *Queue) DeadLetters(ctx context.Context, from uint64, limit int) ([]DeadLetter, error) {
	s, err := q.open(ctx)
	if err != nil {
		return nil, err
	}
	var list []DeadLetter
	for len(list) < limit {
		d, _, err := s.deadFrom(ctx, from, true)
		if errors.Is(err, ErrNoLetter) {
			return list, nil
		}
		if err != nil {
			return list, err
		}
		list = append(list, d)
		from = d.Number + 1
	}
	return list, nil
}

// deadFrom returns the dead letter with a number, and its headers. With later, it returns the first one
// from that number on.
func (s *stream) deadFrom(ctx context.Context, number uint64, later bool) (DeadLetter, nats.Header, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	var options []jetstream.GetMsgOpt
	if later {
		options = append(options, jetstream.WithGetMsgSubject(s.name+"_dead.>"))
	}
	m, err := s.dead.GetMsg(ctx, max(number, 1), options...)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return DeadLetter{}, nil, ErrNoLetter
	}
	if err != nil {
		return DeadLetter{}, nil, fmt.Errorf("%w: %w", ErrNotReady, err)
	}
	d := DeadLetter{
		Number: m.Sequence, From: m.Header.Get(headerFrom), Reason: m.Header.Get(headerReason), At: firstStored(m.Header, m.Time),
		Args: m.Data, JSON: isJSON(m.Header), Consumer: m.Header.Get(headerConsumer),
	}
	if d.Reason == "" {
		d.Reason = "unknown: the message is so large that the reason could not be stored with it"
	}
	if d.Reason == reasonRolledBack || d.Reason == formerReasonRolledBack {
		d.Reason, d.RolledBack = reasonRolledBack, true
	}
	d.Tries, _ = strconv.Atoi(m.Header.Get(headerTries)) // only for display
	d.To, d.Method, err = parseDead(m.Subject)
	if err != nil {
		d.Reason += "; " + err.Error()
	}
	if d.Actor = admin.FormatRef(d.To); d.Consumer != "" {
		d.Actor = "consumer " + d.Consumer
	}
	return d, m.Header, nil
}

// SendAgain retries a dead letter and deletes it. The retry is a new message whose sender is "dead" and
// the number, and is sent once however often SendAgain is called. It blocks.
//
// An event is handled again by its consumer group only. External programs that consume events of that
// name all receive it.
func (q *Queue) SendAgain(ctx context.Context, number uint64) error {
	s, err := q.open(ctx)
	if err != nil {
		return err
	}
	d, header, err := s.deadFrom(ctx, number, false)
	if err != nil {
		return err
	}
	if d.To.IsZero() && d.Consumer == "" {
		return fmt.Errorf("%w: %d has no receiver and can only be discarded: %s", ErrNoLetter, number, d.Reason)
	}
	sender := fmt.Sprintf("%s.%d-%d", retrySender, s.era, number)
	m := &nats.Msg{
		Subject: messageSubject(s.name, sender, d.To, d.Method), Data: d.Args,
		Header: nats.Header{headerExpected: {"0"}, headerExpectedSubject: {s.name + "." + sender + ".>"}},
	}
	if d.JSON {
		m.Header.Set(headerType, typeJSON)
	}
	id := deadID(header)
	if seq, ok := strings.CutPrefix(id, fmt.Sprint(s.era, "-")); ok {
		m.Header.Set(headerRetryOf, seq)
	}
	originOf(id).writeTo(m.Header)
	if d.Consumer != "" {
		m.Subject = eventSubject(s.name, sender, d.Method)
		m.Header.Set(headerConsumer, d.Consumer)
		s.setProto(m, header.Get(headerProto))
	}
	publish, cancel := context.WithTimeout(ctx, q.cfg.requestTimeout)
	defer cancel()
	seq, err := s.publish(publish, m)
	if errors.Is(err, errBehind) { // it was sent already
		_, seq, err = s.last(ctx, sender, 0)
	}
	if err != nil {
		return q.sendFailed(ctx, s, err)
	}
	if err := s.awaitBackup(ctx, seq); err != nil {
		return err
	}
	return q.ThrowAway(ctx, number)
}

// ThrowAway discards a dead letter permanently. It blocks.
func (q *Queue) ThrowAway(ctx context.Context, number uint64) error {
	s, err := q.open(ctx)
	if err != nil {
		return err
	}
	if err := s.backup.discard(ctx, number); err != nil {
		return err
	}
	request, cancel := context.WithTimeout(ctx, q.cfg.requestTimeout)
	defer cancel()
	if err = s.dead.DeleteMsg(request, number); err == nil {
		return nil
	}
	// The server has no error code of its own for a missing message here.
	if _, _, missing := s.deadFrom(ctx, number, false); errors.Is(missing, ErrNoLetter) || number == 0 {
		return ErrNoLetter
	}
	return fmt.Errorf("%w: %w", ErrNotReady, err)
}
