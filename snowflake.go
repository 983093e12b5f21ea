// SPDX-License-Identifier: MIT

// Unique IDs. Snowflakes is the generator, and IDSource adds a worker number that is unique in the
// cluster.
//
// Duplicates could arise if the clock steps back, or if a worker number passes to another node
// while its previous holder still runs. S1 to S4 cover the clock. For worker numbers, the metadata
// store keeps a mark per number: a time that no ID with that number has passed. A holder commits a
// higher mark before it generates IDs up to that time, and the next holder starts after the mark.

package troupe

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/wallclock"
)

// Errors of Snowflakes, for errors.Is.
var (
	// ErrSnowflakeConfig reports an invalid SnowflakeConfig. The message names the field.
	ErrSnowflakeConfig = errors.New("troupe: bad snowflake config")

	// ErrClockBackwards reports that the clock stepped back by more than MaxBackwards, or is
	// that far behind After; see ClockBackwardsError. IDs are available again when the clock
	// has caught up, at most 30 s later.
	ErrClockBackwards = errors.New("troupe: clock stepped backwards")

	// ErrSequenceExhausted reports that IDs are requested faster than the bit layout allows.
	// New IDs are available within milliseconds.
	ErrSequenceExhausted = errors.New("troupe: snowflake sequence exhausted")

	// ErrSnowflakeOverflow reports that the clock is past the last millisecond that fits into
	// an ID (69 years after Origin by default).
	ErrSnowflakeOverflow = errors.New("troupe: snowflake time overflow")

	// ErrWorkerLeaseExpired reports that the lease of the worker number expires before the
	// timestamp of the next ID.
	ErrWorkerLeaseExpired = errors.New("troupe: snowflake worker lease expired")
)

// ClockBackwardsError reports how far the clock is behind. It wraps ErrClockBackwards.
type ClockBackwardsError struct {
	Behind time.Duration // distance to the latest time seen, or to Origin or After
	Max    time.Duration // the tolerated distance
}

func (e *ClockBackwardsError) Error() string {
	return fmt.Sprintf("%v: %v behind, at most %v tolerated", ErrClockBackwards, e.Behind, e.Max)
}

func (e *ClockBackwardsError) Unwrap() error { return ErrClockBackwards }

const (
	defaultWorkerBits   = 10
	defaultSequenceBits = 12
	minSnowflakeTime    = 41 // bits: 69 years

	// defaultSnowflakeOrigin is 2010-11-04 01:42:54.657 UTC, which Twitter
	// chose and github.com/bwmarrin/snowflake kept.
	defaultSnowflakeOrigin = 1288834974657

	// synctestStart is 2000-01-01, where the virtual time of testing/synctest begins and the
	// default origin is still in the future. It is the origin only in tests; elsewhere such a clock
	// is wrong.
	synctestStart = 946684800000

	defaultMaxBackwards = time.Second // covers a stepped leap second and most NTP corrections
	defaultMaxBorrow    = 100 * time.Millisecond
)

// cacheLineBytes is the length of a cache line on amd64 and most arm64.
const cacheLineBytes = 64

// SnowflakeConfig configures NewSnowflakes. Only Worker has no default. Two generators must not use
// the same worker number at the same time; see After and Until.
type SnowflakeConfig struct {
	// Worker is the number in every id, in [0, 1<<WorkerBits).
	Worker int64

	// Origin is the zero time of ids, in whole milliseconds. It must not change
	// once ids exist. Defaults to that of github.com/bwmarrin/snowflake, in 2010.
	//
	// If the clock is earlier than that default, a test binary uses 2000-01-01, where
	// the virtual time of testing/synctest begins. Any other program gets
	// ErrSnowflakeConfig, because its clock is wrong.
	Origin time.Time

	// WorkerBits defaults to 10; -1 means none. SequenceBits defaults to 12 and must be at least 1.
	// The timestamp gets the rest of the 63 bits, which must be at least 41.
	WorkerBits, SequenceBits int

	// Clock defaults to time.Now. It must be safe for concurrent use.
	Clock func() time.Time

	// MaxBackwards is how far the clock may step back without an error. IDs then continue in
	// the latest millisecond seen. Defaults to 1 s; -1 means zero. IDs also continue after a
	// step of more than 30 s, because the earlier time is then assumed to be wrong; see S4 at
	// Snowflakes.
	MaxBackwards time.Duration

	// MaxBorrow is how far the timestamp of IDs may run ahead of the latest time seen when the
	// sequence numbers of a millisecond are used up. It allows bursts of MaxBorrow *
	// 1<<SequenceBits IDs, 409,600 by default. The sustained rate is limited to 1<<SequenceBits
	// per millisecond. Defaults to 100 ms; -1 means zero.
	MaxBorrow time.Duration

	// After is a high-water mark: every ID has a later timestamp. Pass the HighWater of the
	// worker number's previous holder, or the Until of its lease. It may be far in the future
	// if that holder's clock was wrong (S4). The zero time means none.
	After time.Time

	// Until is the time at which the lease of the worker number expires: every ID has an
	// earlier timestamp. Extend postpones it. The zero time means never.
	Until time.Time
}

// Snowflakes generates unique int64 IDs that are roughly sorted by time:
//
//	0 | 41 bits: milliseconds since Origin | 10 bits: worker | 12 bits: sequence
//
// These invariants hold whatever the clock does:
//
//   - S1: The IDs of one generator strictly increase, so there are no duplicates.
//   - S2: The timestamp of an ID is in (After, Until), and at most MaxBackwards + MaxBorrow
//     ahead of the clock. After S4, it is also ahead by the clock's former error.
//   - S3: No call blocks. If no ID is available now, the call returns an error.
//   - S4: A clock that is set back by more than 30 s is assumed to have been wrong. IDs
//     continue from the latest one. Until the clock catches up, their timestamp advances only
//     when its sequence numbers are used up.
//
// S1 covers one generator. Two successive generators with the same worker number produce no
// duplicates if the second's After is at least the first's HighWater or Until. S2 then keeps
// their time ranges apart, even if the first is paused and resumes later. Without After, a
// restart must take longer than MaxBackwards + MaxBorrow and must not follow a backward step of
// the clock.
//
// All methods are safe for concurrent use, lock-free, and do not allocate unless they fail. A
// Snowflakes must not be copied.
type Snowflakes struct {
	// last is the latest ID without its worker bits: time<<sequenceBits | sequence. It only grows
	// (S1). When the sequence overflows, it carries into the next millisecond.
	last atomic.Int64
	_    [cacheLineBytes - 8]byte // every call writes last, and rarely the other fields

	// seen is the latest clock reading of any call, plus ahead. It only grows. It decides whether a
	// call fails, and never which ID it returns.
	seen atomic.Int64

	// ahead is the sum of all backward steps that S4 has accepted, in milliseconds.
	ahead atomic.Int64

	until atomic.Int64 // exclusive

	clock                    func() time.Time
	origin                   int64 // Unix milliseconds
	worker                   int64 // shifted into place
	workerBits, sequenceBits uint
	maxBackwards, maxBorrow  int64 // milliseconds
	maxTime, sequenceMask    int64
	maxBackwardsSet          time.Duration
}

// NewSnowflakes returns a generator. It fails with ErrSnowflakeConfig.
func NewSnowflakes(c SnowflakeConfig) (*Snowflakes, error) {
	g := &Snowflakes{clock: c.Clock, origin: defaultSnowflakeOrigin}
	if g.clock == nil {
		g.clock = time.Now
	}
	if !c.Origin.IsZero() {
		g.origin = c.Origin.UnixMilli()
	}
	if err := g.layout(c); err != nil {
		return nil, err
	}
	now := g.clock().UnixMilli()
	// The date alone does not identify virtual time: a hardware clock that lost power often
	// restarts at 2000-01-01 too, and ids from that origin would be issued again later.
	if c.Origin.IsZero() && g.origin > now && flag.Lookup("test.v") != nil {
		g.origin = synctestStart
	}
	if g.origin > now {
		return nil, fmt.Errorf("%w: Origin is %v in the future", ErrSnowflakeConfig, snowflakeMillis(g.origin-now))
	}
	g.maxBackwardsSet = snowflakeDefault(c.MaxBackwards, defaultMaxBackwards)
	g.maxBackwards = g.maxBackwardsSet.Milliseconds()
	g.maxBorrow = snowflakeDefault(c.MaxBorrow, defaultMaxBorrow).Milliseconds()
	g.last.Store(-1)
	if !c.After.IsZero() {
		after := c.After.UnixMilli() - g.origin
		if after > g.maxTime {
			return nil, fmt.Errorf("%w: After is beyond the last time of an id", ErrSnowflakeConfig)
		}
		if after >= 0 {
			g.seen.Store(after)
			g.last.Store(after<<g.sequenceBits | g.sequenceMask)
		}
	}
	g.until.Store(math.MaxInt64)
	if !c.Until.IsZero() {
		g.until.Store(c.Until.UnixMilli() - g.origin)
	}
	return g, nil
}

// layout validates and sets the bit layout and the worker number.
func (g *Snowflakes) layout(c SnowflakeConfig) error {
	workerBits, sequenceBits := c.WorkerBits, c.SequenceBits
	switch workerBits {
	case 0:
		workerBits = defaultWorkerBits
	case -1:
		workerBits = 0
	}
	if sequenceBits == 0 {
		sequenceBits = defaultSequenceBits
	}
	switch {
	case workerBits < 0 || workerBits > 63-minSnowflakeTime:
		return fmt.Errorf("%w: WorkerBits %d is not in 0-%d", ErrSnowflakeConfig, c.WorkerBits, 63-minSnowflakeTime)
	case sequenceBits < 1 || sequenceBits > 63-minSnowflakeTime-workerBits:
		return fmt.Errorf("%w: SequenceBits %d is not in 1-%d, which %d worker bits and %d bits of time leave",
			ErrSnowflakeConfig, sequenceBits, 63-minSnowflakeTime-workerBits, workerBits, minSnowflakeTime)
	case c.Worker < 0 || c.Worker >= 1<<workerBits:
		return fmt.Errorf("%w: Worker %d is not in 0-%d", ErrSnowflakeConfig, c.Worker, 1<<workerBits-1)
	}
	g.workerBits, g.sequenceBits = uint(workerBits), uint(sequenceBits)
	g.worker = c.Worker << sequenceBits
	g.sequenceMask = 1<<sequenceBits - 1
	g.maxTime = 1<<(63-workerBits-sequenceBits) - 1
	return nil
}

// Next returns a new ID. It fails with ErrClockBackwards, ErrSequenceExhausted,
// ErrWorkerLeaseExpired or ErrSnowflakeOverflow.
func (g *Snowflakes) Next() (int64, error) {
	first, err := g.reserve(1)
	if err != nil {
		return 0, err
	}
	return g.id(first), nil
}

// NextN fills dst with consecutive IDs, for little more than the cost of one. It generates
// either all of them or none, and fails with the errors of Next. A request for more IDs than
// MaxBorrow allows fails with ErrSequenceExhausted.
func (g *Snowflakes) NextN(dst []int64) error {
	if len(dst) == 0 {
		return nil
	}
	first, err := g.reserve(int64(len(dst)))
	if err != nil {
		return err
	}
	for i := range dst {
		dst[i] = g.id(first + int64(i))
	}
	return nil
}

// reserve reserves n consecutive values of last, and returns the first.
func (g *Snowflakes) reserve(n int64) (int64, error) {
	now, seen, err := g.readClock()
	if err != nil {
		return 0, err
	}
	for {
		last := g.last.Load()
		first := max(last+1, now<<g.sequenceBits)
		// Other calls may have seen a later time while this one was paused.
		if err := g.allow((first+n-1)>>g.sequenceBits, max(seen, g.seen.Load())); err != nil {
			return 0, err
		}
		if g.last.CompareAndSwap(last, first+n-1) {
			return first, nil
		}
	}
}

// readClock returns the current time and the latest time seen, in milliseconds since Origin. now is
// never negative.
func (g *Snowflakes) readClock() (now, seen int64, err error) {
	for {
		// ahead and seen are read before the clock. Otherwise a call that is paused in between
		// would mistake the progress of other calls for a backward step.
		ahead := g.ahead.Load()
		seen = g.seen.Load()
		now = g.clock().UnixMilli() - g.origin
		behind := seen - now - ahead
		switch {
		case behind > wallclock.Slack.Milliseconds(): // S4
			g.ahead.CompareAndSwap(ahead, ahead+behind)
			continue
		case behind > g.maxBackwards && g.ahead.Load() != ahead:
			continue
		case behind > g.maxBackwards:
			return 0, 0, &ClockBackwardsError{Behind: snowflakeMillis(behind), Max: g.maxBackwardsSet}
		case now > g.maxTime:
			return 0, 0, ErrSnowflakeOverflow
		}
		current := now + ahead
		for old := seen; current > old && !g.seen.CompareAndSwap(old, current); {
			old = g.seen.Load()
		}
		return max(0, now), max(seen, current), nil
	}
}

// allow returns an error if an ID must not have the timestamp t, given the latest time seen. It
// enforces the upper bounds of S2.
func (g *Snowflakes) allow(t, seen int64) error {
	switch {
	case t > g.maxTime:
		return ErrSnowflakeOverflow
	case t >= g.until.Load():
		return ErrWorkerLeaseExpired
	case t-seen > g.maxBorrow:
		return ErrSequenceExhausted
	}
	return nil
}

// id puts the worker between time and sequence.
func (g *Snowflakes) id(number int64) int64 {
	return number>>g.sequenceBits<<(g.workerBits+g.sequenceBits) | g.worker | number&g.sequenceMask
}

// Extend extends the lease of the worker number. It never shortens the lease, so delayed calls
// are harmless.
func (g *Snowflakes) Extend(until time.Time) {
	t := until.UnixMilli() - g.origin
	for old := g.until.Load(); old < t && !g.until.CompareAndSwap(old, t); {
		old = g.until.Load()
	}
}

// HighWater returns the timestamp of the latest ID. The next holder of the worker number must
// generate later IDs. Before the first ID it returns After, or Origin if After is zero. It does
// not cover IDs that are generated after the call.
func (g *Snowflakes) HighWater() time.Time {
	return time.UnixMilli(g.origin + max(0, g.last.Load()>>g.sequenceBits))
}

// SnowflakeParts are the parts of an id.
type SnowflakeParts struct {
	Time             time.Time // in whole milliseconds
	Worker, Sequence int64
}

// Decompose splits an ID with this layout and Origin into its parts. The ID may come from
// another worker. It returns false for a negative number, which is not an ID.
func (g *Snowflakes) Decompose(id int64) (SnowflakeParts, bool) {
	if id < 0 {
		return SnowflakeParts{}, false
	}
	return SnowflakeParts{
		Time:     time.UnixMilli(g.origin + id>>(g.workerBits+g.sequenceBits)),
		Worker:   id >> g.sequenceBits & (1<<g.workerBits - 1),
		Sequence: id & g.sequenceMask,
	}, true
}

// snowflakeDefault applies the rule that 0 is the default and -1 is off.
func snowflakeDefault(d, byDefault time.Duration) time.Duration {
	if d == 0 {
		return byDefault
	}
	return max(0, d)
}

// snowflakeMillis converts milliseconds to a Duration, saturating on overflow.
func snowflakeMillis(ms int64) time.Duration {
	return time.Duration(min(ms, math.MaxInt64/int64(time.Millisecond))) * time.Millisecond
}

// IDSource generates snowflake IDs that are unique in the whole cluster. Its worker number is
// leased from the metadata store. Any goroutine may call its methods, which cost no more than
// those of Snowflakes.
type IDSource struct {
	current atomic.Pointer[Snowflakes]
	process *identity.Process // nil in a cluster
}

// Next returns a new ID. If the node is cut off from the cluster, Next works for up to 10 s,
// and then fails with ErrWorkerLeaseExpired until the node reconnects. A standalone node returns
// that error while another process may have its database. See Snowflakes.Next for the other errors.
func (s *IDSource) Next() (int64, error) {
	if s.process.Suspended() {
		return 0, ErrWorkerLeaseExpired
	}
	return s.current.Load().Next()
}

// NextN fills dst with new ids.
func (s *IDSource) NextN(dst []int64) error {
	if s.process.Suspended() {
		return ErrWorkerLeaseExpired
	}
	return s.current.Load().NextN(dst)
}

// Decompose splits an id.
func (s *IDSource) Decompose(id int64) (SnowflakeParts, bool) { return s.current.Load().Decompose(id) }

// idWindow is how far ahead of the clock a node sets the mark of its worker number. The node raises
// the mark every idWindow/4, with one commit.
const idWindow = 10 * time.Second

// NewIDSource leases a worker number in the named pool and returns a source of IDs. The lease
// sets cfg.Worker, After and Until. All nodes must use the same Origin and bit layout for one
// pool. A standalone node uses cfg.Worker unchanged. The source ends with the node.
//
// A node has one source per pool. A second call returns the same source, or ErrBadConfig if cfg
// differs. Clock is not compared; the first call's Clock is used.
//
// Before Start, it returns immediately, so that the source can be passed to Provide. Start then
// leases the number before the first actor is activated. In a cluster, the source fails with
// ErrWorkerLeaseExpired until then.
func (n *Node) NewIDSource(ctx context.Context, pool string, cfg SnowflakeConfig) (*IDSource, error) {
	like, err := n.unusedIDs(cfg)
	if err != nil {
		return nil, err
	}
	if n.cluster != nil && n.state.Load() != nodeNew {
		if err := n.admit(false); err != nil {
			return nil, fmt.Errorf("ids %q: %w", pool, err)
		}
	}
	for {
		p, first := n.ids.get(pool, like)
		if first {
			return n.ids.make(p, pool, func() error { return n.beginIDs(ctx, pool, cfg, &p.source) })
		}
		select {
		case <-p.made:
		case <-ctx.Done():
			return nil, fmt.Errorf("ids %q: %w: %w", pool, ErrNoQuorum, ctx.Err())
		}
		switch {
		case p.err != nil: // another call failed, possibly because of its own context; try again
		case !p.like.alike(like):
			return nil, fmt.Errorf("ids %q: %w: this node already has a source for the pool with a different configuration", pool, ErrBadConfig)
		default:
			return &p.source, nil
		}
	}
}

// unusedIDs returns a generator that serves only to compare configurations. In a cluster it omits
// the fields that the lease sets.
func (n *Node) unusedIDs(cfg SnowflakeConfig) (*Snowflakes, error) {
	if n.cluster != nil {
		cfg.Worker, cfg.After, cfg.Until = 0, time.Time{}, time.Time{}
	}
	return NewSnowflakes(cfg)
}

// alike reports whether two unused generators have the same configuration.
func (g *Snowflakes) alike(o *Snowflakes) bool {
	return g.worker == o.worker && g.workerBits == o.workerBits && g.sequenceBits == o.sequenceBits &&
		g.origin == o.origin && g.last.Load() == o.last.Load() && g.until.Load() == o.until.Load() &&
		g.maxBackwards == o.maxBackwards && g.maxBorrow == o.maxBorrow
}

// idPools holds the IDSources of a node, one per pool. Two sources for one pool would generate the
// same IDs, because the log returns the same worker number to every request of a node.
type idPools struct {
	mu    sync.Mutex
	pools map[string]*idPool
	// unused has, for each pool, the last leased number with its original mark, until a generator
	// uses that number. The entry outlives a failed NewIDSource.
	unused map[string]metastore.Worker
}

// firstMark returns the mark that w had when it was leased, if no ID has been generated under that
// lease. The current mark may be higher only because of an attempt of this node that timed out.
func (t *idPools) firstMark(w metastore.Worker) int64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	if first, ok := t.unused[w.Pool]; ok && first.Number == w.Number && first.Epoch == w.Epoch {
		return first.Mark
	}
	if t.unused == nil {
		t.unused = make(map[string]metastore.Worker)
	}
	t.unused[w.Pool] = w
	return w.Mark
}

// use forgets the original mark, because IDs may now be generated up to the current mark.
func (t *idPools) use(pool string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.unused, pool)
}

// lastID returns the timestamp of the node's latest ID.
func (t *idPools) lastID() (last time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, p := range t.pools {
		if g := p.source.current.Load(); g != nil && g.HighWater().After(last) {
			last = g.HighWater()
		}
	}
	return last
}

type idPool struct {
	source IDSource
	like   *Snowflakes
	made   chan struct{} // closed when err is known
	err    error
}

// get returns the named pool. If first is true, the caller must call make.
func (t *idPools) get(name string, like *Snowflakes) (p *idPool, first bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if p = t.pools[name]; p != nil {
		return p, false
	}
	if t.pools == nil {
		t.pools = make(map[string]*idPool)
	}
	p = &idPool{like: like, made: make(chan struct{}), err: ErrPanic}
	t.pools[name] = p
	return p, true
}

// make initializes the pool's source with begin. If begin fails or panics (in the user's Clock),
// make removes the pool, so that the next caller tries again.
func (t *idPools) make(p *idPool, name string, begin func() error) (*IDSource, error) {
	defer func() {
		if p.err != nil {
			t.mu.Lock()
			delete(t.pools, name)
			t.mu.Unlock()
		}
		close(p.made)
	}()
	if p.err = begin(); p.err != nil {
		return nil, p.err
	}
	return &p.source, nil
}

// beginIDs gives source a generator. In a cluster that has not started, Start leases the number
// later.
func (n *Node) beginIDs(ctx context.Context, pool string, cfg SnowflakeConfig, source *IDSource) error {
	if n.cluster == nil {
		source.process = n.process()
		if cfg.Clock == nil {
			cfg.Clock = source.process.Now
		}
		g, err := NewSnowflakes(cfg)
		source.current.Store(g)
		return err
	}
	l := &idLease{cl: n.cluster, pool: pool, cfg: cfg, source: source, busy: make(chan struct{}, 1)}
	if early, err := n.leaseAtStart(l); early || err != nil {
		return err
	}
	if err := l.begin(ctx); err != nil {
		return err
	}
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	n.cluster.ids = append(n.cluster.ids, l)
	return nil
}

// leaseAtStart defers the lease to Start, and reports true, if the node has not started. Until then
// the source has a generator whose lease has expired.
func (n *Node) leaseAtStart(l *idLease) (early bool, err error) {
	if n.state.Load() != nodeNew {
		return false, nil
	}
	n.lifecycle <- struct{}{}
	defer func() { <-n.lifecycle }()
	if n.state.Load() != nodeNew {
		return false, nil
	}
	expired := l.cfg
	expired.Until = time.UnixMilli(1)
	g, err := NewSnowflakes(expired)
	if err != nil {
		return false, err
	}
	l.source.current.Store(g)
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	n.cluster.ids = append(n.cluster.ids, l)
	return true, nil
}

// idLease leases and renews the worker number of an IDSource.
type idLease struct {
	cl     *cluster
	pool   string
	cfg    SnowflakeConfig
	source *IDSource

	busy    chan struct{} // capacity 1; locks the fields below, and is held during requests
	session *metastore.Session
	worker  metastore.Worker
}

// begin leases a worker number and starts the goroutine that renews it.
func (l *idLease) begin(ctx context.Context) error {
	s := l.cl.session.Load()
	if s == nil {
		return fmt.Errorf("ids %q: %w", l.pool, errNotStarted) // Start is still joining
	}
	if err := l.acquire(ctx, s); err != nil {
		return fmt.Errorf("ids %q: %w", l.pool, err)
	}
	l.cl.spawn(l.run)
	return nil
}

// acquire leases a worker number under s, and installs a generator that starts after its mark.
func (l *idLease) acquire(ctx context.Context, s *metastore.Session) error {
	probe, err := NewSnowflakes(l.cfg)
	if err != nil {
		return err
	}
	w, err := s.AcquireWorker(ctx, l.pool, uint32(1)<<min(probe.workerBits, 16))
	if err != nil {
		return metaError(err)
	}
	after := time.UnixMilli(l.cl.node.ids.firstMark(w))
	until := l.nextMark(after)
	if w, err = s.MarkWorker(ctx, w, until.UnixMilli(), false); err != nil {
		return metaError(err)
	}
	cfg := l.cfg
	cfg.Worker, cfg.Until = int64(w.Number), until
	if w.Mark != 0 {
		cfg.After = after
	}
	g, err := NewSnowflakes(cfg)
	if err != nil {
		return err
	}
	l.cl.node.ids.use(l.pool)
	l.session, l.worker = s, w
	l.source.current.Store(g)
	return nil
}

// nextMark returns the mark to commit now: idWindow after the later of the clock and mark.
func (l *idLease) nextMark(mark time.Time) time.Time {
	now := time.Now()
	if l.cfg.Clock != nil {
		now = l.cfg.Clock()
	}
	if mark.After(now) {
		now = mark
	}
	return now.Add(idWindow)
}

// idRetry is the pause after a failed renewal. It is short because the window may be about to end.
const idRetry = 100 * time.Millisecond

// run raises the mark before the clock reaches it. After a change of session it leases a new
// number, unless openSession has done that already.
func (l *idLease) run() {
	timer := time.NewTimer(idWindow / 4)
	defer timer.Stop()
	for {
		select {
		case <-l.cl.ctx.Done():
			return
		case <-timer.C:
		}
		ctx, cancel := context.WithTimeout(l.cl.ctx, l.cl.node.cfg.CallTimeout)
		pause := idWindow / 4
		if l.renew(ctx, l.cl.session.Load()) != nil {
			pause = idRetry
		}
		cancel()
		timer.Reset(pause)
	}
}

// await leases a number under s. While s lasts, it retries if the voters do not answer.
func (l *idLease) await(ctx context.Context, s *metastore.Session) error {
	for {
		err := l.renew(ctx, s)
		if err == nil {
			return nil
		}
		transient := errors.Is(err, ErrNoQuorum) || errors.Is(err, ErrBackpressure)
		if !transient || ctx.Err() != nil || s.Left() == 0 {
			return fmt.Errorf("ids %q: %w", l.pool, err)
		}
		l.cl.sleep(idRetry)
	}
}

// renew raises the mark. If the current number was leased under another session, it leases one
// under s instead.
func (l *idLease) renew(ctx context.Context, s *metastore.Session) error {
	select {
	case l.busy <- struct{}{}:
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrNoQuorum, ctx.Err())
	}
	defer func() { <-l.busy }()
	err := ErrPanic
	l.cl.node.guard("SnowflakeConfig.Clock", func() {
		if l.session != s {
			err = l.acquire(ctx, s)
		} else {
			err = l.extend(ctx)
		}
	})
	if err != nil {
		l.cl.log.Debug("troupe: worker number not renewed", "pool", l.pool, "err", err)
	}
	return err
}

func (l *idLease) extend(ctx context.Context) error {
	until := l.nextMark(time.Time{})
	if wallclock.Wrong(time.UnixMilli(l.worker.Mark), until) {
		// The mark is far in the future, because the clock was wrong. IDs with this number would
		// have timestamps that are hours or months ahead. Release it and lease another number,
		// whose mark is not affected.
		session := l.session
		l.session = nil // whatever the outcome, the next step is acquire
		if _, err := session.MarkWorker(ctx, l.worker, l.worker.Mark, true); err != nil {
			return metaError(err)
		}
		return l.acquire(ctx, session)
	}
	w, err := l.session.MarkWorker(ctx, l.worker, until.UnixMilli(), false)
	if err != nil {
		return metaError(err)
	}
	l.worker = w
	l.source.current.Load().Extend(until)
	return nil
}
