// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"encoding/binary"
	"errors"
	"math"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/fields"
	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	// feedPoll is how long a follower lets a voter hold a request while there is no entry.
	feedPoll = 500 * time.Millisecond
	// A request times out after twice the duration of the previous one, within these bounds.
	// The lower bound leaves time to change voters before Status.Quorum turns false.
	minFeedTimeout = 2 * feedPoll
	maxFeedTimeout = 30 * time.Second
	// A follower sends feedBurst requests without delay, and then one per feedPace, unless it
	// is catching up or a caller waits for the local copy.
	feedPace  = 10 * time.Millisecond
	feedBurst = 32
	// staleVoter is the time without a leader after which a follower looks for another voter.
	staleVoter = quorumWindow / 2
	// followFor is how long a follower stays with one voter. Choosing again spreads the load
	// over voters that have restarted or were unknown.
	followFor = 30 * time.Second

	probeStagger = 50 * time.Millisecond // head start of one voter over the next
	probeTimeout = 3 * time.Second
	// snapshotTries bounds the requests for one chunk. The first chunk takes as long as the
	// voter needs to write the snapshot.
	snapshotTries = 3
)

var (
	errSilentVoter = errors.New("metastore: voter does not respond")
	errStaleVoter  = errors.New("metastore: voter has no quorum")
	errStuckVoter  = errors.New("metastore: voter has no new entries")
)

// follower keeps a non-voter's copy up to date. Its fields belong to runFeed.
type follower struct {
	n       *Node
	timeout time.Duration // of the next request
	due     time.Time     // the pace allows the next request from then on
	probes  sync.WaitGroup
}

// runFeed follows one voter after another until ctx ends or the node halts.
func (n *Node) runFeed(ctx context.Context) {
	f := &follower{n: n, timeout: minFeedTimeout}
	defer f.probes.Wait()
	for failed := ""; ctx.Err() == nil; {
		addr := f.choose(ctx, failed)
		if addr == "" {
			continue
		}
		begun := time.Now()
		err := f.follow(ctx, addr)
		if errors.Is(err, ErrHalted) {
			n.fatal(err)
			return
		}
		if failed = ""; err == nil {
			continue
		}
		failed = addr
		n.log.Debug("metastore: feed failed", "voter", addr, "err", err)
		if time.Since(begun) < tickEvery {
			sleep.For(ctx, 2*tickEvery)
		}
	}
}

type probeResult struct {
	addr  string
	stale time.Duration
	err   error
}

// choose returns a random voter that responds and has a leader. It probes failed last. The probes
// overlap, so a silent voter costs only probeStagger. After probeTimeout, choose returns any voter
// that responded, because its state may name other voters, or "" if none did.
func (f *follower) choose(ctx context.Context, failed string) (addr string) {
	choosing, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	results, pending := make(chan probeResult), map[string]bool{}
	// await collects results for d, or with untilFailure until a probe fails.
	await := func(d time.Duration, untilFailure bool) (done bool) {
		timer := time.NewTimer(d)
		defer timer.Stop()
		for {
			select {
			case r := <-results:
				delete(pending, r.addr)
				if r.err == nil {
					addr = r.addr
				}
				if good := r.err == nil && r.stale < staleVoter; good || untilFailure {
					return good
				}
			case <-timer.C:
				return false
			case <-choosing.Done():
				return true
			}
		}
	}
	for {
		for _, voter := range f.candidates(ctx, failed) {
			if pending[voter] {
				continue
			}
			pending[voter] = true
			f.probes.Go(func() {
				select {
				case results <- f.probe(ctx, voter): // not cancelled: that would close its connection
				case <-choosing.Done():
				}
			})
			if await(probeStagger, true) {
				return addr
			}
		}
		f.n.findSeeds()
		if await(2*tickEvery, false) {
			return addr
		}
	}
}

// candidates returns the voters in random order with failed at the end, or none while the
// node does not know its cluster.
func (f *follower) candidates(ctx context.Context, failed string) []string {
	voters := f.n.voters()
	if !slices.ContainsFunc(voters, func(addr string) bool {
		err := f.n.learnCluster(ctx, addr)
		if err != nil {
			f.n.log.Debug("metastore: feed failed", "voter", addr, "err", err)
		}
		return err == nil
	}) {
		return nil
	}
	rand.Shuffle(len(voters), func(i, j int) { voters[i], voters[j] = voters[j], voters[i] })
	if i := slices.Index(voters, failed); i >= 0 {
		voters = append(slices.Delete(voters, i, i+1), failed)
	}
	return voters
}

// learnCluster asks a voter for the cluster's name, once.
func (n *Node) learnCluster(ctx context.Context, addr string) error {
	if *n.cluster.Load() != (core.ClusterID{}) {
		return nil
	}
	st, err := n.askStatus(ctx, addr)
	if err != nil {
		return err
	}
	if st.cluster == (core.ClusterID{}) {
		return errors.New("metastore: the peer has no cluster yet")
	}
	if n.roster.superseded(st.cluster) {
		return errors.New("metastore: the peer belongs to a superseded generation")
	}
	return n.adopt(st.cluster)
}

// probe measures a voter's staleness with a feed request that returns no entries.
func (f *follower) probe(ctx context.Context, addr string) probeResult {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	body, err := f.n.call(ctx, addr, opFeed, feedRequest(math.MaxInt64, 0))
	if err != nil {
		f.n.log.Debug("metastore: feed failed", "voter", addr, "err", err)
	}
	return probeResult{addr, readStaleness(&fields.Reader{Rest: body}), err}
}

func feedRequest(from uint64, wait time.Duration) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(nil, from), uint64(wait/time.Millisecond))
}

func readStaleness(w *fields.Reader) time.Duration {
	return time.Duration(min(w.Uvarint(), uint64(never/time.Millisecond))) * time.Millisecond
}

// follow pulls entries from one voter for followFor, or until an error.
func (f *follower) follow(ctx context.Context, addr string) error {
	n, begun := f.n, time.Now()
	advanced, wait := begun, time.Duration(0) // do not wait for the first response, which renews Status.Quorum
	for ctx.Err() == nil {
		from := n.Applied()
		body, err := f.call(ctx, addr, opFeed, feedRequest(from, wait), 0)
		if errors.Is(err, errNeedSnapshot) {
			if err = f.download(ctx, addr); err == nil {
				advanced = time.Now()
				continue
			}
		}
		if err != nil {
			return err
		}
		w := &fields.Reader{Rest: body}
		stale := readStaleness(w)
		if err := f.apply(w); err != nil {
			return err
		}
		if stale < quorumWindow {
			n.contactAt(n.cfg.Clock() - int64(stale))
		}
		if n.Applied() > from {
			advanced = time.Now()
		}
		switch {
		case stale >= staleVoter:
			return errStaleVoter
		case time.Since(advanced) > quorumWindow:
			// The leader commits every second. A voter that is catching up, or whose disk
			// hangs, still receives heartbeats.
			return errStuckVoter
		case len(body) >= feedChunk/2: // more entries are waiting
		case time.Since(begun) > followFor:
			return nil
		default:
			f.pace(ctx)
		}
		wait = feedPoll
	}
	return ctx.Err()
}

// apply executes the entries of an answer.
func (f *follower) apply(w *fields.Reader) error {
	for len(w.Rest) > 0 {
		index, term, data := w.Uvarint(), w.Uvarint(), w.Bytes()
		if w.Bad {
			return errors.New("metastore: malformed feed")
		}
		if index <= f.n.Applied() {
			continue
		}
		if _, err := f.n.replica.apply(index, term, data); err != nil {
			return err
		}
	}
	return nil
}

// pace delays the next request while the log is busy, so that one answer carries many entries.
func (f *follower) pace(ctx context.Context) {
	now := time.Now()
	delay := min(max(f.due.Sub(now), -feedBurst*feedPace)+feedPace, feedPace)
	f.due = now.Add(delay)
	if delay <= 0 || f.n.replica.awaited() {
		return
	}
	timer := time.NewTimer(delay)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-f.n.replica.wanted:
	case <-ctx.Done():
	}
}

// call sends one request, with a timeout of at least atLeast. Each timeout doubles the next
// one, so a slow voter or link delays the follower but does not stop it.
func (f *follower) call(ctx context.Context, addr string, op byte, req []byte, atLeast time.Duration) ([]byte, error) {
	begun := time.Now()
	ctx, cancel := context.WithTimeout(ctx, max(f.timeout, atLeast))
	defer cancel()
	body, err := f.n.call(ctx, addr, op, req)
	f.timeout = min(max(2*time.Since(begun), minFeedTimeout), maxFeedTimeout)
	if err != nil && ctx.Err() != nil {
		return nil, errors.Join(errSilentVoter, err)
	}
	return body, err
}

// download fetches and installs a snapshot.
func (f *follower) download(ctx context.Context, addr string) error {
	var id, size, offset uint64
	var chunks net.Buffers
	for id == 0 || offset < size {
		body, err := f.chunk(ctx, addr, id, offset)
		if err != nil {
			return err
		}
		w := &fields.Reader{Rest: body}
		gotID, gotSize := w.Uvarint(), w.Uvarint()
		malformed := w.Bad || gotID == 0 || len(w.Rest) == 0
		otherSnapshot := id != 0 && (gotID != id || gotSize != size)
		if malformed || otherSnapshot {
			return errors.New("metastore: malformed snapshot chunk")
		}
		id, size, offset = gotID, gotSize, offset+uint64(len(w.Rest))
		chunks = append(chunks, w.Rest)
	}
	if id <= f.n.Applied() {
		return errors.New("metastore: snapshot is older than the copy here")
	}
	return f.n.replica.restore(&chunks)
}

// chunk fetches a part of a snapshot. It stays with a slow voter that still responds to
// probes, because another voter would have to write its own snapshot.
func (f *follower) chunk(ctx context.Context, addr string, id, offset uint64) ([]byte, error) {
	req := binary.AppendUvarint(binary.AppendUvarint(nil, id), offset)
	for try := 1; ; try++ {
		body, err := f.call(ctx, addr, opSnapshot, req, attemptTimeout)
		if !errors.Is(err, errSilentVoter) || try == snapshotTries || f.probe(ctx, addr).err != nil {
			return body, err
		}
	}
}
