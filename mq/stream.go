// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
)

// stream is the letters in the queue's servers, as a node has found them.
type stream struct {
	name    string
	js      jetstream.JetStream
	letters jetstream.Stream
	dead    jetstream.Stream
	events  jetstream.Stream
	// era is when it began, in microseconds since 1970, behind letter number begin (M9).
	era, begin uint64
	// agrees: the database is not older than the stream.
	agrees atomic.Bool
	// together: letters can be stored together, see appendAll.
	together bool
	// timeout bounds one request to the servers.
	timeout time.Duration
}

// What the names of the other streams end with.
const (
	deadSuffix   = "_dead"
	eventsSuffix = "_events"
)

// The keys of the stream's metadata.
const (
	metaEra = "troupe.era"
	// metaBegin: letters up to that number belong to the era before.
	metaBegin = "troupe.begin"
	// metaForgotten: letters that were sent before that may have been there (M8).
	metaForgotten = "troupe.forgotten"
)

// The headers of letters.
const (
	headerNumber = "Troupe-Number" // of their sender
	headerAt     = "Troupe-At"
	headerType   = "Content-Type"
	typeJSON     = "application/json"
)

const (
	headerExpected        = "Nats-Expected-Last-Subject-Sequence"
	headerExpectedSubject = "Nats-Expected-Last-Subject-Sequence-Subject"
)

func openStream(ctx context.Context, js jetstream.JetStream, cfg *Config, replicas int) (*stream, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*cfg.requestTimeout)
	defer cancel()
	s := &stream{name: cfg.Name, js: js, timeout: cfg.requestTimeout}
	counts := []int{replicas}
	if replicas == replicasOwn {
		counts = []int{3, 1} // what they can
	}
	open := func(c jetstream.StreamConfig) (jetstream.Stream, error) {
		there, err := js.Stream(ctx, c.Name)
		if err == nil || !errors.Is(err, jetstream.ErrStreamNotFound) {
			return there, err
		}
		if replicas == replicasNone {
			return nil, err
		}
		for _, n := range counts {
			c.Replicas = n
			_, err = js.CreateStream(ctx, c)
			if err == nil || errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) {
				return js.Stream(ctx, c.Name) // several nodes may make it at once: one of them has
			}
			if !hasFewerCopies(err) {
				break
			}
		}
		if isRefused(err, noPeers) {
			err = fmt.Errorf("%w: %w", errTooFew, err)
		}
		return nil, err
	}
	var err error
	s.letters, err = open(jetstream.StreamConfig{
		Name: cfg.Name, Subjects: []string{cfg.Name + ".>"}, Discard: jetstream.DiscardNew, MaxBytes: cfg.MaxBytes,
		Duplicates:         cfg.Keep, // of letters from outside, see As
		AllowAtomicPublish: true,     // servers that are too old for that leave it out
		Metadata:           map[string]string{metaEra: strconv.FormatInt(time.Now().UnixMicro(), 10)},
	})
	if err != nil {
		return nil, fmt.Errorf("stream %s: %w", cfg.Name, err)
	}
	s.dead, err = open(jetstream.StreamConfig{
		Name: cfg.Name + deadSuffix, Subjects: []string{cfg.Name + "_dead.>"}, Discard: jetstream.DiscardNew, MaxBytes: cfg.MaxBytes / 4, MaxAge: cfg.KeepDead,
	})
	if err != nil {
		return nil, fmt.Errorf("stream %s_dead: %w", cfg.Name, err)
	}
	// Events are copied, so that letters can be forgotten before all who listen have come back.
	s.events, err = open(jetstream.StreamConfig{
		Name: cfg.Name + eventsSuffix, Sources: []*jetstream.StreamSource{{Name: cfg.Name, FilterSubject: cfg.Name + ".*.*.event.*"}},
		Discard: jetstream.DiscardOld, MaxBytes: cfg.MaxBytes / 4, MaxAge: cfg.KeepEvents,
	})
	if err != nil {
		return nil, fmt.Errorf("stream %s_events: %w", cfg.Name, err)
	}
	if replicas != replicasNone {
		if err := s.serve(ctx, cfg.Programs); err != nil {
			return nil, err
		}
	}
	info := s.letters.CachedInfo()
	if !slices.Equal(info.Config.Subjects, []string{cfg.Name + ".>"}) {
		return nil, fmt.Errorf("%w: Config.Name: there is another stream of the name %s", ErrConfig, cfg.Name)
	}
	s.together = info.Config.AllowAtomicPublish && info.Config.Replicas > 1
	s.era = eraOf(info)
	s.begin, _ = strconv.ParseUint(info.Config.Metadata[metaBegin], 10, 64) // 0 if it is missing
	return s, nil
}

// errTooFew: a stream keeps the number of copies that it was made with, so it is not made before there is
// a server for each.
var errTooFew = errors.New("a cluster needs three servers with JetStream and room for the letters, and has not as many yet")

// noPeers is the code of an error: a cluster has, or knows as yet, too few servers for the copies.
const noPeers = 10005

// hasFewerCopies reports whether servers have refused a stream because of its copies, and always will: there is
// one server by itself, or the account may not have so much.
func hasFewerCopies(err error) bool {
	const noCluster, noSuchLimits, noStorage = 10074, 10120, 10047
	return isRefused(err, noCluster, noSuchLimits, noStorage)
}

// isRefused reports whether an error is the servers' answer, with one of the codes.
func isRefused(err error, codes ...jetstream.ErrorCode) bool {
	var refused *jetstream.APIError
	return errors.As(err, &refused) && slices.Contains(codes, refused.ErrorCode)
}

// serve makes the consumers of programs.
func (s *stream) serve(ctx context.Context, programs map[string]Program) error {
	for name, p := range programs {
		c := jetstream.ConsumerConfig{Durable: part(name), DeliverPolicy: jetstream.DeliverNewPolicy, AckPolicy: jetstream.AckExplicitPolicy, AckWait: workTime}
		for _, event := range p.Events {
			c.FilterSubjects = append(c.FilterSubjects, s.name+".*.*.event."+event)
		}
		if len(c.FilterSubjects) == 0 {
			continue
		}
		if _, err := s.events.CreateOrUpdateConsumer(ctx, c); err != nil {
			return fmt.Errorf("consumer %s: %w", name, err)
		}
	}
	return nil
}

// eraOf returns when a stream was made, or began anew.
func eraOf(info *jetstream.StreamInfo) uint64 {
	if era, err := strconv.ParseUint(info.Config.Metadata[metaEra], 10, 64); err == nil {
		return era
	}
	return uint64(info.Created.UnixMicro())
}

// state returns what the servers say about the stream now, and until when it has forgotten
// letters.
func (s *stream) state(ctx context.Context) (jetstream.StreamState, int64, error) {
	info, err := s.letters.Info(ctx)
	if err != nil {
		return jetstream.StreamState{}, 0, err
	}
	if eraOf(info) != s.era {
		return info.State, 0, errEra
	}
	forgotten, _ := strconv.ParseInt(info.Config.Metadata[metaForgotten], 10, 64)
	return info.State, forgotten, nil
}

// errEra: a new one has begun.
var errEra = errors.New("the stream was made anew")

// note changes the metadata of the stream.
func (s *stream) note(ctx context.Context, values map[string]uint64) error {
	info, err := s.letters.Info(ctx)
	if err != nil {
		return err
	}
	c := info.Config
	if c.Metadata = maps.Clone(c.Metadata); c.Metadata == nil {
		c.Metadata = make(map[string]string)
	}
	for key, value := range values {
		c.Metadata[key] = strconv.FormatUint(value, 10)
	}
	_, err = s.js.UpdateStream(ctx, c)
	return err
}

// errBehind: the sender's last letter is another one than it knows.
var errBehind = errors.New("the stream has other letters of this sender")

// append stores a letter behind the sender's last one, which is at last; 0: there is none (M2).
func (s *stream) append(ctx context.Context, sender string, l *troupe.Letter, last uint64) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	m := s.message(sender, l)
	s.expect(m, sender, last)
	return s.publish(ctx, m)
}

// message is a letter as the stream has it.
func (s *stream) message(sender string, l *troupe.Letter) *nats.Msg {
	m := &nats.Msg{Data: l.Args, Header: nats.Header{
		headerNumber: {strconv.FormatUint(l.Number, 10)},
		headerAt:     {strconv.FormatInt(l.At, 10)},
	}}
	if l.To.IsZero() {
		m.Subject = eventSubject(s.name, sender, l.Method)
		m.Header[headerType] = []string{typeJSON}
	} else {
		m.Subject = letterSubject(s.name, sender, l.To, l.Method)
	}
	return m
}

// expect makes the stream refuse a letter if the sender's last one is not at last.
func (s *stream) expect(m *nats.Msg, sender string, last uint64) {
	m.Header[headerExpected] = []string{strconv.FormatUint(last, 10)}
	m.Header[headerExpectedSubject] = []string{s.name + "." + sender + ".>"}
}

// publish returns where a message is stored. The error is errBehind if the sender has another last letter
// than it expected.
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

// isBehind reports whether the stream has refused a letter because of the sender's last one.
func isBehind(err error) bool {
	return isRefused(err, jetstream.JSErrCodeStreamWrongLastSequence, jetstream.JSErrCodeStreamWrongLastSequenceConstant)
}

// last returns the sender's last letter, its number and time, and where it lies; 0 if there is
// none.
func (s *stream) last(ctx context.Context, sender string) (troupe.Letter, uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	m, err := s.letters.GetLastMsgForSubject(ctx, s.name+"."+sender+".>")
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return troupe.Letter{}, 0, nil
	}
	if err != nil {
		return troupe.Letter{}, 0, err
	}
	number, _ := strconv.ParseUint(m.Header.Get(headerNumber), 10, 64) // a program's letters have none
	at, _ := strconv.ParseInt(m.Header.Get(headerAt), 10, 64)
	return troupe.Letter{Number: number, At: at}, m.Sequence, nil
}

// letterOf reads a letter. With an error, it is one that nobody can take in.
func (s *stream) letterOf(subject string, header nats.Header, seq uint64, stored time.Time, data []byte) (postman.Letter, error) {
	from, to, method, err := parseLetter(subject)
	return postman.Letter{To: to, Stored: stored, Arrival: troupe.Arrival{
		At: troupe.Mark{Era: s.era, Seq: seq}, From: from, Method: method, Args: data, JSON: header.Get(headerType) == typeJSON,
	}}, err
}

// subjectTo matches the letters for one actor.
func (s *stream) subjectTo(to troupe.Ref) string { return s.name + ".*.*.to." + address(to) + ".*" }

// next returns the first letter with such a subject from a place on, nil if there is none.
func (s *stream) next(ctx context.Context, subject string, from uint64) (*jetstream.RawStreamMsg, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	m, err := s.letters.GetMsg(ctx, max(from, 1), jetstream.WithGetMsgSubject(subject))
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return nil, nil
	}
	return m, err
}

// errLags: the server that answers does not have all letters yet: it has just begun to lead.
var errLags = errors.New("the server that answers lags behind")

// fetch reads letters for one actor again, from a place on. None means that there are none up to last.
func (s *stream) fetch(ctx context.Context, to troupe.Ref, from, last uint64, limit int) ([]postman.Letter, error) {
	var found []postman.Letter
	for len(found) < limit {
		m, err := s.next(ctx, s.subjectTo(to), from)
		if m == nil && err == nil && len(found) == 0 {
			m, err = s.nextOf(ctx, s.subjectTo(to), from, last)
		}
		if m == nil || err != nil {
			if len(found) > 0 {
				err = nil // those first
			}
			return found, err
		}
		if l, err := s.letterOf(m.Subject, m.Header, m.Sequence, m.Time, m.Data); err == nil {
			found = append(found, l)
		}
		from = m.Sequence + 1
	}
	return found, nil
}

// nextOf is next by a server that has all letters up to last: one that begins to lead finds none of
// those that it is about to read from its log. It fails if it cannot know that.
func (s *stream) nextOf(ctx context.Context, subject string, from, last uint64) (*jetstream.RawStreamMsg, error) {
	before, err := s.leader(ctx, last)
	if err != nil {
		return nil, err
	}
	m, err := s.next(ctx, subject, from)
	if m != nil || err != nil {
		return m, err
	}
	after, err := s.leader(ctx, last)
	if err == nil && after != before {
		err = errLags // another one may have answered in between
	}
	return nil, err
}

// leader returns the name of the server that answers. It fails if that has not all letters up to last.
func (s *stream) leader(ctx context.Context, last uint64) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	info, err := s.letters.Info(ctx)
	switch {
	case err != nil:
		return "", err
	case eraOf(info) != s.era:
		return "", errEra
	case info.State.LastSeq < last:
		return "", errLags
	case info.Cluster == nil:
		return "", nil
	}
	return info.Cluster.Leader, nil
}
