// SPDX-License-Identifier: MIT

// The stored form of a message, and its validation.

package mq

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
	"github.com/troupe-go/troupe/orm"
)

// record is a message of the main stream, wherever it is stored now. The history has its fields by
// name, encoded by gob.
type record struct {
	Seq     uint64 // in the main stream
	Stored  int64  // when the main stream got it, in nanoseconds since 1970
	Subject string
	// Number and At are those of troupe.Letter. Both are 0 if the sender is no actor.
	Number uint64
	At     int64
	JSON   bool
	Data   []byte
	// RetryOf is the Seq of the message whose dead letter was sent again as this one, or 0.
	RetryOf uint64
	// RetryFrom replaces RetryOf if that message was in a partition.
	RetryFrom origin
	// Trace is troupe.Letter.Trace.
	Trace string
	// IsCopy: the message was restored from the backup, and first stored in an earlier era.
	IsCopy bool

	isKept bool   // see headerKept
	size   int    // of Data, also if that was not read
	parked uint64 // the sequence number in the parked stream, if it was read from there
}

func recordOf(m *jetstream.RawStreamMsg) *record {
	r := &record{Seq: m.Sequence, Stored: m.Time.UnixNano(), Subject: m.Subject, JSON: isJSON(m.Header), Data: m.Data, size: sizeOf(m)}
	r.Number, _ = strconv.ParseUint(m.Header.Get(headerNumber), 10, 64) // programs send neither header
	r.At, _ = strconv.ParseInt(m.Header.Get(headerAt), 10, 64)
	r.RetryOf, _ = strconv.ParseUint(m.Header.Get(headerRetryOf), 10, 64)
	if from := m.Header.Get(headerRetryFrom); from != "" {
		r.RetryFrom = parseOrigin(from)
	}
	r.Trace = traceOf(m.Header).Traceparent()
	r.IsCopy, r.isKept = m.Header.Get(headerStored) != "", m.Header.Get(headerKept) != ""
	return r
}

// isRetry reports whether the message repeats another one of the queue that s belongs to.
func (r *record) isRetry(s *stream) bool {
	return r.RetryOf != 0 || r.RetryFrom != (origin{}) || strings.HasPrefix(r.Subject, s.name+"."+retrySender+".")
}

// raw is the reverse of recordOf, without the origin of a retry.
func (r *record) raw() *jetstream.RawStreamMsg {
	header := nats.Header{headerNumber: {strconv.FormatUint(r.Number, 10)}, headerAt: {strconv.FormatInt(r.At, 10)}}
	setTrace(header, r.Trace)
	if r.JSON {
		header.Set(headerType, typeJSON)
	}
	return &jetstream.RawStreamMsg{Subject: r.Subject, Sequence: r.Seq, Header: header, Data: r.Data, Time: time.Unix(0, r.Stored)}
}

const (
	// headerRoom is the part of the server's max_payload that messages leave free for the headers of
	// their parked copy or dead letter.
	headerRoom = 8 << 10
	// maxMethod bounds the name of a handler, in bytes.
	maxMethod = 255
)

// checkMessage returns why no actor can receive a message, or nil. With these limits, every subject is
// shorter than the 4,096 bytes at which a server closes the connection.
func (s *stream) checkMessage(to troupe.Ref, method string, size int) error {
	switch {
	case size > s.maxData:
		return fmt.Errorf("the message has %d bytes, the limit is %d", size, s.maxData)
	case to.IsZero() && len(method) > troupe.MaxEventName:
		return fmt.Errorf("the event's name has %d bytes, the limit is %d", len(method), troupe.MaxEventName)
	case to.IsZero():
		return nil
	case len(method) > maxMethod:
		return fmt.Errorf("the handler's name has %d bytes, the limit is %d", len(method), maxMethod)
	}
	_, to.Kind = s.kindNames(to.Kind)
	if _, err := orm.Key(to); err != nil {
		return fmt.Errorf("receiver %.60q: %w", to.String(), err)
	}
	return nil
}

// errAfterEnd: see M12.
var errAfterEnd = errors.New("an actor's message reached this stream after the partitions were raised; " +
	"the actor sends it again to its partition, so discard this copy. Programs must not set the header " + headerNumber)

// checkPlace returns why a message does not belong in this stream, or nil.
func (s *stream) checkPlace(r *record, to troupe.Ref) error {
	if s.part != mainStream && (r.Number == 0 || !s.part.has(to)) {
		return fmt.Errorf("the stream %s is only for messages from actors to the receivers of that partition; publish to %s", s.name, s.cfg.Name)
	}
	if raise, end := s.knownRaises().endOf(s.part); raise.isComplete() && r.Number != 0 && end.Less(troupe.Mark{Era: s.era, Seq: r.Seq}) {
		return errAfterEnd
	}
	return nil
}

// messageOf returns a record as a message to deliver, under the current name of the receiver's kind.
func (s *stream) messageOf(r *record) postman.Letter {
	from, to, method, err := parseMessageSubject(r.Subject)
	if err == nil && to.Kind == "" {
		err = fmt.Errorf("%.200q names no kind", r.Subject)
	}
	if err == nil {
		err = s.checkMessage(to, method, max(r.size, len(r.Data)))
	}
	if err == nil {
		err = s.checkPlace(r, to)
	}
	if sender, bad := senderOf(r.Subject); bad == nil && r.Number != 0 { // only actors number their messages
		sender.Kind, _ = s.kindNames(sender.Kind)
		from = sender.String()
	}
	l := postman.Letter{
		Stored: time.Unix(0, r.Stored),
		At:     troupe.Mark{Era: s.era, Seq: r.Seq}, From: from, Args: r.Data, JSON: r.JSON, Trace: r.Trace,
	}
	if s.part != mainStream {
		l.Partitions = uint32(s.part.among())
	}
	if err != nil {
		l.Invalid = err.Error()
		return l
	}
	l.Self = r.Number != 0 && isToSender(r.Subject)
	to.Kind, _ = s.kindNames(to.Kind)
	l.To, l.Method = to, method
	return l
}
