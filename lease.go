// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// Lease is a named distributed lock, for a job such as "run the nightly ranking". It is held as
// long as the holder's node is a cluster member. A lease with its own TTL must also be renewed,
// which Lease does automatically.
//
// A lease alone does not guarantee exclusion: a paused process may continue after its lease has
// passed to another holder. Pass Epoch to the protected resource, and make that resource refuse
// smaller epochs. Any goroutine may call the methods.
type Lease struct {
	name  string
	epoch uint64
	done  chan struct{}
	once  sync.Once
	err   error
	end   func(ctx context.Context) error // releases the lease
}

// Name returns the lease's name.
func (l *Lease) Name() string { return l.name }

// Epoch returns the fencing token. Each holder of the name has a greater epoch than all earlier
// holders. A standalone node derives it from the clock; see Fence.
func (l *Lease) Epoch() uint64 { return l.epoch }

// Done is closed when the lease is lost or released.
func (l *Lease) Done() <-chan struct{} { return l.done }

// Err returns nil while the lease is held, and ErrLeaseLost after.
func (l *Lease) Err() error {
	select {
	case <-l.done:
		return l.err
	default:
		return nil
	}
}

// Release releases the lease. A second call does nothing.
func (l *Lease) Release(ctx context.Context) error {
	if !l.lose(ErrLeaseLost) {
		return nil
	}
	return l.end(ctx)
}

// lose marks the lease as ended. It reports whether this call ended it.
func (l *Lease) lose(err error) (first bool) {
	l.once.Do(func() {
		l.err = err
		close(l.done)
		first = true
	})
	return first
}

// AcquireLease acquires the named lease, or fails with ErrLeaseHeld if it has a holder. With
// ttl 0, the lease lasts as long as this node is a cluster member. With a ttl of at least 1 s,
// it also expires that long after the last renewal.
//
// It blocks for one commit of the metadata store. ErrNoQuorum means that the commit was not
// possible, or did not finish before ctx ended. A lease that is granted after that is released
// automatically. Until then, another attempt on this node fails with ErrLeaseHeld.
func (n *Node) AcquireLease(ctx context.Context, name string, ttl time.Duration) (*Lease, error) {
	if name == "" || ttl < 0 || ttl > 0 && ttl < time.Second {
		return nil, fmt.Errorf("lease %q: %w: empty name, or a TTL below 1s", name, ErrBadConfig)
	}
	if err := n.admit(false); err != nil {
		return nil, fmt.Errorf("lease %q: %w", name, err)
	}
	if n.cluster == nil {
		return n.leases.acquire(n, name)
	}
	return n.cluster.acquireLease(ctx, name, ttl)
}

// WaitLease is like AcquireLease, but waits until the lease is free or ctx ends. Waiters are
// not served in any particular order.
func (n *Node) WaitLease(ctx context.Context, name string, ttl time.Duration) (*Lease, error) {
	ticker := time.NewTicker(leasePoll)
	defer ticker.Stop()
	for {
		l, err := n.AcquireLease(ctx, name, ttl)
		if !errors.Is(err, ErrLeaseHeld) {
			return l, err
		}
		for n.leaseHeld(name) { // polling reads memory, while each AcquireLease writes a log entry
			select {
			case <-ticker.C:
			case <-ctx.Done():
				return nil, fmt.Errorf("%w: %w", err, ctx.Err())
			case <-n.stopped:
				return nil, fmt.Errorf("lease %q: %w", name, ErrStopped)
			}
		}
	}
}

// leasePoll is how often WaitLease checks whether the lease is free.
const leasePoll = 20 * time.Millisecond

func (n *Node) leaseHeld(name string) bool {
	if n.cluster != nil {
		if _, held := n.cluster.meta.LookupLease(name); held {
			return true
		}
	}
	n.leases.mu.Lock()
	defer n.leases.mu.Unlock()
	_, ours := n.leases.names[name]
	return ours || n.leases.held[name] != nil
}

func (cl *cluster) acquireLease(ctx context.Context, name string, ttl time.Duration) (*Lease, error) {
	s := cl.session.Load()
	if s == nil { // Start is still joining
		return nil, fmt.Errorf("lease %q: %w", name, errNotStarted)
	}
	// The log records only which node holds a lease, so it would also grant the lease to a second
	// caller on this node. The local reservation prevents that.
	if !cl.node.leases.reserve(name) {
		return nil, fmt.Errorf("lease %q: %w: by this node", name, ErrLeaseHeld)
	}
	asked := cl.node.now()
	epoch, err := cl.askLease(ctx, s, name, ttl)
	if err != nil {
		return nil, fmt.Errorf("lease %q: %w", name, err)
	}
	l := &Lease{name: name, epoch: epoch, done: make(chan struct{})}
	l.end = func(ctx context.Context) error {
		if err := s.ReleaseLease(ctx, name, epoch); err != nil {
			cl.spawn(func() { cl.releaseLater(l, s) })
			return fmt.Errorf("release lease %q: %w", name, metaError(err))
		}
		cl.node.leases.free(name)
		return nil
	}
	cl.spawn(func() { cl.keepLease(l, s, ttl, asked) })
	return l, nil
}

// askLease requests a lease from the log. The caller has reserved the name, and askLease frees it
// if the lease is not granted. The request outlives ctx, so the log may grant it after the caller
// has left; releaseAbandoned handles that case.
func (cl *cluster) askLease(ctx context.Context, s *metastore.Session, name string, ttl time.Duration) (uint64, error) {
	type answer struct {
		epoch uint64
		err   error
	}
	got := make(chan answer) // unbuffered: a completed send proves that the caller has the result
	cl.spawn(func() {
		epoch, err := s.AcquireLease(cl.ctx, name, ttl)
		doubt := errors.Is(err, metastore.ErrInDoubt)
		if err != nil && !doubt {
			cl.node.leases.free(name)
		}
		select {
		case got <- answer{epoch, err}:
		case <-ctx.Done():
			doubt = doubt || err == nil
		case <-cl.ctx.Done():
		}
		if doubt {
			cl.releaseAbandoned(s, name, ttl, epoch, err)
		}
	})
	select {
	case a := <-got:
		return a.epoch, metaError(a.err)
	case <-ctx.Done():
		return 0, fmt.Errorf("%w: %w", ErrNoQuorum, ctx.Err())
	case <-cl.ctx.Done():
		return 0, ErrStopped
	}
}

// releaseAbandoned releases a lease that the log has granted, or may have granted, without the
// caller receiving it. While the outcome is in doubt, it repeats the request to learn the epoch.
func (cl *cluster) releaseAbandoned(s *metastore.Session, name string, ttl time.Duration, epoch uint64, err error) {
	var no *metastore.RefusedError
	for err != nil && !errors.As(err, &no) {
		if cl.sleep(100 * time.Millisecond); cl.ctx.Err() != nil || s.Gate() == core.GateFenced {
			break // the lease ends with the session
		}
		epoch, err = s.AcquireLease(cl.ctx, name, ttl)
	}
	if err != nil {
		cl.node.leases.free(name)
		return
	}
	cl.releaseLater(&Lease{name: name, epoch: epoch}, s)
}

// releaseLater retries the release until it is committed or the session ends, and then frees the
// name. The name stays reserved until then, because the log would treat a new request from this
// node as a retry: it would return the old lease, with the old expiry time.
func (cl *cluster) releaseLater(l *Lease, s *metastore.Session) {
	defer cl.node.leases.free(l.name)
	for {
		select {
		case <-s.Done():
			return
		case <-cl.ctx.Done():
			return
		default:
		}
		cl.sleep(100 * time.Millisecond)
		ctx, cancel := context.WithTimeout(cl.ctx, cl.node.cfg.CallTimeout)
		err := s.ReleaseLease(ctx, l.name, l.epoch)
		cancel()
		if err == nil || errors.Is(err, metastore.ErrStale) {
			return
		}
	}
}

// keepLease renews a lease until it is lost or released. The local deadline counts from before each
// request was sent, minus a margin for clock drift, so the holder gives up before the log does.
func (cl *cluster) keepLease(l *Lease, s *metastore.Session, ttl time.Duration, asked int64) {
	lost := func() {
		if l.lose(ErrLeaseLost) { // otherwise Release has ended the lease, and cleans up
			cl.releaseLater(l, s)
		}
	}
	if ttl == 0 {
		select {
		case <-l.done:
		case <-s.Done():
		case <-cl.ctx.Done():
		}
		lost()
		return
	}
	usable := int64(ttl - ttl/100 - 100*time.Millisecond)
	ticker := time.NewTicker(ttl / 4)
	defer ticker.Stop()
	for seq := uint64(1); ; seq++ {
		left := time.NewTimer(time.Duration(asked + usable - cl.node.now()))
		select {
		case <-l.done:
		case <-s.Done():
			lost()
		case <-cl.ctx.Done():
			lost()
		case <-left.C:
			lost()
		case <-ticker.C:
			now := cl.node.now()
			var no *metastore.RefusedError
			switch err := cl.renewLease(l, s, seq, time.Duration(asked+usable-now)); {
			case err == nil:
				asked = now
			case errors.As(err, &no):
				lost()
			}
		}
		left.Stop()
		if l.Err() != nil {
			return
		}
	}
}

// renewLease sends one renewal and waits for the response, at most for left. It also returns when
// the session ends, because another node may then acquire the lease regardless of its TTL.
func (cl *cluster) renewLease(l *Lease, s *metastore.Session, seq uint64, left time.Duration) error {
	var watch sync.WaitGroup
	defer watch.Wait()
	ctx, cancel := context.WithTimeout(cl.ctx, left)
	defer cancel()
	watch.Go(func() {
		select {
		case <-s.Done():
		case <-l.done:
		case <-ctx.Done():
		}
		cancel()
	})
	return s.RenewLease(ctx, l.name, l.epoch, seq)
}

// localLeases holds the leases of a standalone node in held. In a cluster only names is used: it
// lists the leases that this node holds, requests or is releasing.
type localLeases struct {
	mu    sync.Mutex
	held  map[string]*Lease
	names map[string]struct{}
}

// reserve adds name to names. It reports false if the name is already there.
func (t *localLeases) reserve(name string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if _, ok := t.names[name]; ok {
		return false
	}
	if t.names == nil {
		t.names = make(map[string]struct{})
	}
	t.names[name] = struct{}{}
	return true
}

func (t *localLeases) free(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.names, name)
}

func (t *localLeases) acquire(n *Node, name string) (*Lease, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.held[name] != nil {
		return nil, fmt.Errorf("lease %q: %w", name, ErrLeaseHeld)
	}
	if t.held == nil {
		t.held = make(map[string]*Lease)
	}
	l := &Lease{name: name, epoch: n.nextEpoch(0), done: make(chan struct{})}
	l.end = func(context.Context) error {
		t.mu.Lock()
		defer t.mu.Unlock()
		if t.held[name] == l {
			delete(t.held, name)
		}
		return nil
	}
	t.held[name] = l
	return l, nil
}

// endAll ends the leases when the node stops.
func (t *localLeases) endAll() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, l := range t.held {
		l.lose(ErrLeaseLost)
	}
	t.held = nil
}
