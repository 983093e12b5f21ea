// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/userjson"
	"github.com/troupe-go/troupe/orm"
)

// stream is a node's handle of the JetStream streams of one partition.
type stream struct {
	cfg      *Config
	part     partition
	name     string
	js       jetstream.JetStream
	messages jetstream.Stream
	dead     jetstream.Stream
	events   jetstream.Stream // nil for a partition
	// era is the time at which the stream's current era began, in microseconds since 1970. begin is the last
	// sequence number of the previous era (M9).
	era, begin uint64
	// restoredFor is the value of metaRestored.
	restoredFor string
	// backup is nil if the queue has none.
	backup *backup
	// agrees is true when the database is known not to be older than the stream.
	agrees atomic.Bool
	// together is true if several messages can be appended in one batch; see appendAll.
	together bool
	// timeout bounds one request to the servers.
	timeout time.Duration
	// senders is a semaphore for the calls of Carry that use the server. waiting counts the calls that wait
	// for it.
	senders chan struct{}
	waiting atomic.Int64
	// deadSize is the dead letter stream's size, see reserveDead.
	deadSize deadSize
	// maxData bounds the data of a message, in bytes.
	maxData int
	// kindNames is orm.DB.KindNames.
	kindNames func(kind string) (current, former string)
	// knownRaises is view.known.
	knownRaises func() raiseList
	// purged is set when a stream that has an end has no message for an actor up to it, see lookUp.
	purged atomic.Pointer[position]
}

// The keys of the stream's metadata.
const (
	metaEra = "troupe.era"
	// metaBegin is the last sequence number of the previous era.
	metaBegin = "troupe.begin"
	// metaForgotten is a time. Messages that were sent before it may have been removed from the stream (M8).
	metaForgotten = "troupe.forgotten"
	// metaDoubt: actors' messages that were sent until then may have been delivered in an earlier era (M16).
	metaDoubt = "troupe.doubt"
	// metaRestored is set in a stream that was created from the backup. It is the era of the reader's document then, for which
	// the stream has lost no message. Older versions set it to "true".
	metaRestored = "troupe.restored"
)

// The headers of durable messages.
const (
	headerNumber = "Troupe-Number" // the message's number at its sender
	headerAt     = "Troupe-At"
	headerType   = "Content-Type"
	typeJSON     = "application/json"
)

const (
	headerExpected        = "Nats-Expected-Last-Subject-Sequence"
	headerExpectedSubject = "Nats-Expected-Last-Subject-Sequence-Subject"
)

// openStream opens the streams that senders and workers need. replicas is as in openOrCreate.
func (q *Queue) openStream(ctx context.Context, js jetstream.JetStream, p partition, replicas int) (*stream, error) {
	cfg := &q.cfg
	ctx, cancel := context.WithTimeout(ctx, 2*cfg.requestTimeout)
	defer cancel()
	s := &stream{
		cfg: cfg, part: p, name: p.name(cfg.Name), knownRaises: q.view.known, js: js, timeout: cfg.requestTimeout, maxData: int(js.Conn().MaxPayload()) - headerRoom,
		kindNames: func(kind string) (string, string) { return kind, kind },
	}
	if db, ok := troupe.Service[*orm.DB](q.node); ok {
		s.kindNames = db.KindNames
	}
	if s.maxData < orm.MaxLetterBytes {
		return nil, fmt.Errorf("%w: the server's limit is %d bytes", nats.ErrMaxPayload, js.Conn().MaxPayload())
	}
	var err error
	s.messages, err = openOrCreate(ctx, js, cfg.streamConfig(p, ""), replicas)
	if p != mainStream && errors.Is(err, jetstream.ErrStreamNotFound) {
		s.messages, err = createPartition(ctx, js, cfg, p)
	}
	if err != nil {
		return nil, err
	}
	info := s.messages.CachedInfo()
	if len(cfg.Servers) > 0 {
		if err := checkLeader(info); err != nil {
			return nil, err
		}
	}
	if is := info.Config.Subjects; !slices.Equal(is, s.subjects(false)) && !slices.Equal(is, s.subjects(true)) {
		return nil, fmt.Errorf("%w: Config.Name: there is another stream of the name %s", ErrConfig, s.name)
	}
	if s.dead, err = openOrCreate(ctx, js, cfg.streamConfig(mainStream, deadSuffix), replicas); err != nil {
		return nil, err
	}
	if p == mainStream {
		if s.events, err = openOrCreate(ctx, js, cfg.streamConfig(p, eventsSuffix), replicas); err != nil {
			return nil, err
		}
	}
	if p == mainStream && replicas != replicasNone {
		if err := q.servePrograms(ctx, s); err != nil {
			return nil, err
		}
	}
	s.together = info.Config.AllowAtomicPublish && info.Config.Replicas > 1
	senders := maxSenders
	if info.Config.Replicas <= 1 {
		senders = maxSendersAlone
	}
	s.senders = make(chan struct{}, senders/p.among())
	s.era, s.restoredFor = eraOf(info), info.Config.Metadata[metaRestored]
	s.begin, _ = strconv.ParseUint(info.Config.Metadata[metaBegin], 10, 64) // 0 if it is missing
	return s, nil
}

// createPartition creates a partition's stream, with as many replicas as the main stream. Any node may do
// that, but only on servers that have the main stream now: the connection may have reached new servers, to
// which Queue.move is still copying the partitions.
func createPartition(ctx context.Context, js jetstream.JetStream, cfg *Config, p partition) (jetstream.Stream, error) {
	main, err := openOrCreate(ctx, js, cfg.streamConfig(mainStream, ""), replicasNone)
	if err != nil {
		return nil, err
	}
	return openOrCreate(ctx, js, cfg.streamConfig(p, ""), max(main.CachedInfo().Config.Replicas, 1))
}

// eraOf returns the time at which the stream's current era began, which by default is its creation.
func eraOf(info *jetstream.StreamInfo) uint64 {
	if era, err := strconv.ParseUint(info.Config.Metadata[metaEra], 10, 64); err == nil {
		return era
	}
	return uint64(info.Created.UnixMicro())
}

// inEra returns a stream that only decodes the messages of another era.
func (s *stream) inEra(era uint64) *stream {
	return &stream{cfg: s.cfg, part: s.part, name: s.name, era: era, maxData: s.maxData, kindNames: s.kindNames, knownRaises: s.knownRaises}
}

// state returns the current state of the stream, and the time in metaForgotten.
func (s *stream) state(ctx context.Context) (jetstream.StreamState, int64, error) {
	info, err := s.messages.Info(ctx)
	if err != nil {
		return jetstream.StreamState{}, 0, err
	}
	if eraOf(info) != s.era {
		return info.State, 0, errEra
	}
	return info.State, forgottenOf(info), nil
}

func forgottenOf(info *jetstream.StreamInfo) int64 {
	forgotten, _ := strconv.ParseInt(info.Config.Metadata[metaForgotten], 10, 64) // 0 if it is missing
	return forgotten
}

// errEra means that a new era has begun since the stream was opened.
var errEra = errors.New("the stream was recreated")

// note writes values into the stream's metadata. It never lowers metaForgotten.
func (s *stream) note(ctx context.Context, values map[string]uint64) error {
	info, err := s.messages.Info(ctx)
	if err != nil {
		return err
	}
	c := info.Config
	if c.Metadata = maps.Clone(c.Metadata); c.Metadata == nil {
		c.Metadata = make(map[string]string)
	}
	for key, value := range values {
		if old, _ := strconv.ParseUint(c.Metadata[key], 10, 64); key == metaForgotten {
			value = max(value, old)
		}
		c.Metadata[key] = strconv.FormatUint(value, 10)
	}
	_, err = s.js.UpdateStream(ctx, c)
	return err
}

// errBehind means that the sender's last message in the stream is not the one that the sender expected.
var errBehind = errors.New("the stream has a different last message of this sender")

// append stores a message if the sender's last message has the sequence number last, which is 0 if there is
// none (M2).
func (s *stream) append(ctx context.Context, sender string, l *troupe.Letter, last uint64) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	m := s.message(sender, l)
	s.expect(m, sender, last)
	return s.publish(ctx, m)
}

// headerProto has troupe.Letter.Proto.
const headerProto = "Troupe-Proto"

// setProto adds headerProto to an event, unless only the event fits.
func (s *stream) setProto(m *nats.Msg, forms string) {
	if forms != "" && len(forms) <= min(userjson.MaxFormsBytes, s.maxData-len(m.Data)) {
		m.Header.Set(headerProto, forms)
	}
}

// message returns the NATS message that stores l.
func (s *stream) message(sender string, l *troupe.Letter) *nats.Msg {
	m := &nats.Msg{Data: l.Args, Header: nats.Header{
		headerNumber: {strconv.FormatUint(l.Number, 10)},
		headerAt:     {strconv.FormatInt(l.At, 10)},
		headerKept:   {"1"},
	}}
	setTrace(m.Header, l.Trace)
	if l.To.IsZero() {
		m.Subject = eventSubject(s.name, sender, l.Method)
		m.Header[headerType] = []string{typeJSON}
		s.setProto(m, l.Proto.Forms)
	} else {
		m.Subject = messageSubject(s.name, sender, l.To, l.Method)
	}
	return m
}

// expect makes the stream refuse m unless the sender's last message has the sequence number last.
func (s *stream) expect(m *nats.Msg, sender string, last uint64) {
	m.Header[headerExpected] = []string{strconv.FormatUint(last, 10)}
	m.Header[headerExpectedSubject] = []string{s.name + "." + sender + ".>"}
}

// publish stores m and returns its sequence number. It fails with errBehind if the condition of expect is
// false.
func (s *stream) publish(ctx context.Context, m *nats.Msg) (uint64, error) {
	ack, err := s.js.PublishMsg(ctx, m, jetstream.WithRetryAttempts(0))
	if err == nil {
		return ack.Sequence, nil
	}
	if isBehind(err) {
		return 0, errBehind
	}
	return 0, err
}

// isBehind reports whether the stream has refused a message because of the condition of expect.
func isBehind(err error) bool {
	return isRefused(err, jetstream.JSErrCodeStreamWrongLastSequence, jetstream.JSErrCodeStreamWrongLastSequenceConstant)
}

// last returns the number and time of a sender's last message. seq is the sequence number of the last message
// under the sender's address, or 0 if there is none. known is the sequence number of any of the sender's
// messages.
func (s *stream) last(ctx context.Context, sender string, known uint64) (last troupe.Letter, seq uint64, err error) {
	get, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	subject := s.name + "." + sender + ".>"
	m, err := s.messages.GetLastMsgForSubject(get, subject)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return last, 0, nil
	}
	if err != nil {
		return last, 0, err
	}
	seq = m.Sequence
	if r := recordOf(m); r.Number != 0 {
		return troupe.Letter{Number: r.Number, At: r.At}, seq, nil
	}
	// A program, or a role of Queue.As, has the same name as the actor.
	for from := min(known, seq); from < seq; from = m.Sequence + 1 {
		m, err = s.nextIn(ctx, s.messages, subject, from)
		if m == nil {
			break
		}
		if r := recordOf(m); r.Number != 0 {
			last = troupe.Letter{Number: r.Number, At: r.At}
		}
	}
	return last, seq, err
}

// get returns a message by its sequence number, nil if the server does not have it.
func (s *stream) get(ctx context.Context, in jetstream.Stream, seq uint64) (*jetstream.RawStreamMsg, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	m, err := in.GetMsg(ctx, seq)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return nil, nil
	}
	return m, err
}

func (s *stream) purge(ctx context.Context, in jetstream.Stream, options ...jetstream.StreamPurgeOpt) error {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	return in.Purge(ctx, options...)
}

// errLags means that the responding server has just become the leader, and does not have all messages yet.
var errLags = errors.New("the server that answers lags behind")

// confirmMissing returns nil if a message is missing at a leader that has applied its log beyond it.
func (s *stream) confirmMissing(ctx context.Context, in jetstream.Stream, seq uint64) error {
	before, err := leaderOf(ctx, in, seq)
	if err != nil {
		return err
	}
	m, err := s.get(ctx, in, seq)
	if err != nil {
		return err
	}
	after, err := leaderOf(ctx, in, seq)
	if err == nil && (m != nil || after != before) { // another leader may have answered in between
		err = errLags
	}
	return err
}

// leaderOf returns the name of the responding server. It fails if that server lacks messages up to last.
func leaderOf(ctx context.Context, in jetstream.Stream, last uint64) (string, error) {
	info, err := in.Info(ctx)
	switch {
	case err != nil:
		return "", err
	case info.State.LastSeq < last:
		return "", errLags
	case info.Cluster == nil:
		return "", nil
	}
	return info.Cluster.Leader, nil
}

// isJSON reports whether the headers say that a message is JSON, however the sender has spelled that.
func isJSON(header nats.Header) bool {
	for key, values := range header {
		if strings.EqualFold(key, headerType) && len(values) > 0 {
			media, _, _ := strings.Cut(values[0], ";")
			return strings.EqualFold(strings.TrimSpace(media), typeJSON)
		}
	}
	return false
}
