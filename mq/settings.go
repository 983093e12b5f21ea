// SPDX-License-Identifier: MIT

// The streams' settings: creates the streams and keeps their limits equal to Config.

package mq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// The suffixes of the streams' names. The main stream has none.
const (
	deadSuffix    = "_dead"
	eventsSuffix  = "_events"
	parkedSuffix  = "_parked"
	historySuffix = "_history"
)

// suffixes lists the streams of a partition. The last two are created when the first message is purged.
func (p partition) suffixes() []string {
	if p != mainStream {
		return []string{"", parkedSuffix, historySuffix}
	}
	return []string{"", deadSuffix, eventsSuffix, parkedSuffix, historySuffix}
}

// subjects returns the subjects of the stream. After a raise, the main stream has a second one that is
// never used: versions without partitions then refuse the queue, and their messages wait in the outboxes.
func (s *stream) subjects(partitioned bool) []string {
	if partitioned && s.part == mainStream {
		return []string{s.name + ".>", s.name + "_needs_partitions"}
	}
	return []string{s.name + ".>"}
}

// streamConfig returns the settings of a stream, without its replicas.
func (c *Config) streamConfig(p partition, suffix string) jetstream.StreamConfig {
	name := p.name(c.Name) + suffix
	s := jetstream.StreamConfig{Name: name, Subjects: []string{name + ".>"}, Discard: jetstream.DiscardNew, MaxBytes: c.MaxBytes}
	switch suffix {
	case "":
		s.Duplicates = c.Keep       // for messages from outside, see As
		s.AllowAtomicPublish = true // older servers ignore it
		s.Metadata = map[string]string{metaEra: strconv.FormatInt(time.Now().UnixMicro(), 10)}
	case deadSuffix:
		s.MaxBytes = c.MaxBytes / 4
	case eventsSuffix: // a copy, so that the main stream does not wait for consumers
		s.Subjects, s.Sources = nil, []*jetstream.StreamSource{{Name: c.Name, FilterSubject: c.Name + ".*.*.event.*"}}
		s.Discard, s.MaxBytes = jetstream.DiscardOld, c.MaxBytes/4
	case historySuffix:
		s.Discard, s.MaxBytes = jetstream.DiscardOld, c.MaxBytes/2
	}
	return s
}

var (
	// errTooFew: no stream is created with fewer replicas than a cluster should have.
	errTooFew = errors.New("the NATS cluster has too few servers with JetStream and free storage for the replicas")
	// errNoJetStream: no server answers JetStream requests.
	errNoJetStream = errors.New("JetStream does not answer")
)

// openOrCreate returns a stream, which it creates if there is none. replicas is a number, replicasOwn
// or replicasNone.
func openOrCreate(ctx context.Context, js jetstream.JetStream, c jetstream.StreamConfig, replicas int) (s jetstream.Stream, err error) {
	defer func() {
		switch {
		case errors.Is(err, nats.ErrNoResponders):
			err = fmt.Errorf("%w: %w", errNoJetStream, err)
		case isRefused(err, codeNoPeers):
			err = fmt.Errorf("stream %s: %w: %w", c.Name, errTooFew, err)
		case err != nil:
			err = fmt.Errorf("stream %s: %w", c.Name, err)
		}
	}()
	s, err = lookUpStream(ctx, js, c.Name)
	if !errors.Is(err, jetstream.ErrStreamNotFound) || replicas == replicasNone {
		return s, err
	}
	c.Replicas = cmp.Or(replicas, maxServers)
	_, err = js.CreateStream(ctx, c)
	if replicas == replicasOwn && (isRefused(err, codeNoCluster) || isRefused(err) && js.Conn().ConnectedClusterName() == "") {
		c.Replicas = 1 // a single server
		_, err = js.CreateStream(ctx, c)
	}
	if err != nil && !errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) { // several nodes may create it at once
		return nil, fmt.Errorf("create with %d replicas: %w", c.Replicas, err)
	}
	return lookUpStream(ctx, js, c.Name)
}

// auxiliary returns the parked or the history stream. It creates it if create is set, and otherwise
// returns nil if there is none.
func (s *stream) auxiliary(ctx context.Context, suffix string, create bool) (jetstream.Stream, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*s.timeout)
	defer cancel()
	replicas := replicasNone
	if create {
		replicas = max(s.messages.CachedInfo().Config.Replicas, 1)
	}
	found, err := openOrCreate(ctx, s.js, s.cfg.streamConfig(s.part, suffix), replicas)
	if !create && errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil, nil
	}
	return found, err
}

// applySettings updates the streams whose limits or replicas differ from Config, and expires
// their old messages. Only the reader calls it: an update replaces the whole configuration, including the metadata.
func (s *stream) applySettings(ctx context.Context) error {
	var errs []error
	for _, suffix := range s.part.suffixes() {
		if err := s.update(ctx, suffix); err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
			errs = append(errs, fmt.Errorf("stream %s%s: %w", s.name, suffix, err))
		}
	}
	return errors.Join(errs...)
}

func (s *stream) update(ctx context.Context, suffix string) error {
	want := s.cfg.streamConfig(s.part, suffix)
	ctx, cancel := context.WithTimeout(ctx, 2*s.timeout)
	defer cancel()
	found, err := lookUpStream(ctx, s.js, want.Name)
	if err != nil {
		return err
	}
	info := found.CachedInfo()
	old, next := info.Config, info.Config
	next.MaxAge = 0 // older versions set it
	next.Metadata, err = s.expire(ctx, found, s.cfg.retention(suffix))
	if err != nil {
		return err
	}
	if want.Name == s.name {
		next.Subjects = s.subjects(len(s.knownRaises()) > 0)
	}
	next.Duplicates = cmp.Or(want.Duplicates, old.Duplicates)
	// The server enforces a lower limit by deleting the oldest messages, also with DiscardNew. Only
	// the history may lose messages that way.
	var postponed error
	notLowered := old.MaxBytes > 0 && want.MaxBytes >= old.MaxBytes
	fits := int64(info.State.Bytes) <= want.MaxBytes/4*3
	isHistory := want.Name == s.name+historySuffix
	if notLowered || fits || isHistory {
		next.MaxBytes = want.MaxBytes
	} else {
		postponed = fmt.Errorf("%w: Config.MaxBytes: the stream has %d bytes, and keeps its limit of %d until they are under 3/4 of %d",
			ErrConfig, info.State.Bytes, old.MaxBytes, want.MaxBytes)
	}
	if next.MaxBytes != old.MaxBytes || next.MaxAge != old.MaxAge || next.Duplicates != old.Duplicates || len(next.Subjects) != len(old.Subjects) ||
		next.Metadata[metaAges] != old.Metadata[metaAges] {
		if _, err := s.js.UpdateStream(ctx, next); err != nil {
			return err
		}
	}
	// The server refuses to change the replicas together with other settings.
	if replicas := s.wantedReplicas(info); replicas != next.Replicas {
		next.Replicas = replicas
		if _, err := s.js.UpdateStream(ctx, next); err != nil {
			return fmt.Errorf("it has %d replicas, want %d: %w", old.Replicas, replicas, err)
		}
	}
	return postponed
}

// wantedReplicas returns how many replicas an existing stream should have.
func (s *stream) wantedReplicas(info *jetstream.StreamInfo) int {
	switch {
	case len(s.cfg.Servers) == 0: // see Layout
	case s.cfg.Replicas > 0:
		return s.cfg.Replicas
	case s.js.Conn().ConnectedClusterName() != "":
		return max(info.Config.Replicas, maxServers)
	}
	return info.Config.Replicas
}
