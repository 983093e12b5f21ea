// SPDX-License-Identifier: MIT

package rollout

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

const (
	// keptActs, keptVersions and keptBytes limit the history and the stored versions. The active
	// version, the canary and the previous version are always kept.
	keptActs     = 1000
	keptVersions = 100
	keptBytes    = 64 << 20
	// trimAtOnce limits how many versions one change deletes because of keptVersions. Records of
	// older releases may have thousands.
	trimAtOnce = 8
	// keptBefore is how often Undo can go back.
	keptBefore = 32

	// stageInterval is the time between two stages of a rollout.
	stageInterval = 10 * time.Second
	// stages is the number of stages that follow the first node.
	stages = 4
)

// Act is an entry in the history of a set.
type Act struct {
	At time.Time `json:"at"`
	// By is the user of the option [By]. For an automatic entry, it is the name of the node that
	// caused it, or "rollout".
	By string `json:"by"`
	// Do is "apply", "undo", "halt" for an automatic rollback, or "everywhere" when a version has
	// reached all nodes.
	Do string `json:"do"`
	// Version is the version that was applied or rolled back. Empty means a version without files.
	Version string `json:"version"`
	// To describes the canary, if there was one: "first n2", "10 % of the actors".
	To string `json:"to,omitempty"`
	// Why is the reason that the user or the node gave.
	Why string `json:"why,omitempty"`
}

// deployment identifies one application of a version: its ID, and the Seq of the change that applied it. A version
// that is applied again is a new deployment, so earlier failures do not count against it. Stored records and
// messages have it in fields named Issue.
type deployment struct {
	ID  string
	Act uint64
}

// reach selects the nodes or actors that get the canary version. The zero value selects none.
type reach struct {
	// Nodes are the nodes that a staged rollout has reached. Since is when all of them had applied
	// it, in Unix milliseconds, or 0 until then.
	Nodes []string
	Since int64
	// Share is the fraction of all actors that get it, from 0 to 1. Only lists further actors.
	Share float64
	Only  []troupe.Ref
}

// record is the persistent state of a set. Its methods in this file do no I/O.
type record struct {
	Set string `orm:"index"`
	// Seq increases with each change, and is at least the time of the change in Unix milliseconds.
	// So a coordinator that has lost its record continues above the values that nodes remember.
	Seq uint64
	// Base is the active version. Next is the canary, for the nodes or actors that Reach selects.
	Base, Next deployment
	Reach      reach
	// Before are the previously active versions, oldest first.
	Before []deployment
	Kept   []kept
	Acts   []Act
	// Taken lists the nodes on which a version is on probation, and those that crashed during it.
	// One entry may be the result of proof.
	Taken []taken
}

// taken records that a node is switching to a version, or did so less than probation ago. Died
// means that the node has since ended without a clean shutdown.
type taken struct {
	Node, Born string // Born identifies one start of the node
	Issue      deployment
	At         int64 // in milliseconds since 1970
	Died       bool
}

// kept is a version whose files are stored.
type kept struct {
	ID    string
	Bytes int64
}

// request is what Apply and Undo ask for.
type request struct {
	Undo    bool
	ID      string
	By, Why string
	First   string
	Share   float64
	Only    []troupe.Ref
	Once    bool
	// Ready are the nodes that can take the version.
	Ready []joined
	// Based: the request is valid only while Active and Trying are those of the record.
	Based          bool
	Active, Trying string
}

// joined is a node that has joined the set. Nodes of one Group switch together.
type joined struct{ Node, Group string }

// errNothing: see ErrNothing, which users get.
var errNothing = errors.New("nothing is applied")

// errOldest: Undo has reached the end of the history.
var errOldest = errors.New("the version before the active one is no longer kept")

// isBase reports whether the record is as a request expects it. A request that is repeated after
// it has succeeded finds its own version.
func (r *record) isBase(q *request) bool {
	unchanged := r.Base.ID == q.Active && r.Next.ID == q.Trying
	alreadyCanary := r.Base.ID == q.Active && r.Next.ID == q.ID
	alreadyActive := r.Base.ID == q.ID && r.Next.ID == ""
	return unchanged || alreadyCanary || alreadyActive
}

// inUse reports whether v is the active or the canary version.
func (r *record) inUse(v deployment) bool { return v == r.Base || v == r.Next }

// begin starts a change: it returns a copy of the record with a new Seq.
func (r record) begin(now time.Time) record {
	r.Seq = max(r.Seq+1, uint64(max(now.UnixMilli(), 0)))
	r.Before, r.Kept, r.Acts = slices.Clone(r.Before), slices.Clone(r.Kept), slices.Clone(r.Acts)
	r.Reach.Nodes = slices.Clone(r.Reach.Nodes)
	return r
}

func (r *record) note(a Act) {
	r.Acts = append(r.Acts, a)
	if over := len(r.Acts) - keptActs; over > 0 {
		r.Acts = slices.Delete(r.Acts, 0, over)
	}
}

// apply returns the record after applying q. bytes is the size of the version.
func (r record) apply(q *request, bytes int64, now time.Time) (record, error) {
	if q.ID == r.Base.ID && r.Next.ID == "" {
		return r, nil // already active everywhere
	}
	r = r.begin(now)
	act := Act{At: now, By: q.By, Do: "apply", Version: q.ID, Why: q.Why}
	next := deployment{q.ID, r.Seq}
	to := reach{Share: q.Share, Only: q.Only}
	switch {
	case q.ID == r.Base.ID: // ends the canary
		r.Next, r.Reach = deployment{}, reach{}
	case q.Once || q.ID == "" || q.Share >= 1:
		r.settle(next)
	case q.Share > 0 || len(q.Only) > 0:
		if r.Next.ID == q.ID {
			next = r.Next // the same canary continues
		}
		r.Next, r.Reach, act.To = next, to, to.String()
	default:
		first := firstNodes(q)
		if len(first) == 0 {
			return r, fmt.Errorf("%w: node %q is not ready for set %s; the ready nodes are: %s", ErrConfig, q.First, r.Set, names(q.Ready))
		}
		r.Next, r.Reach = next, reach{Nodes: first}
		act.To = "first " + strings.Join(first, ", ")
	}
	if q.ID != "" {
		r.Kept = slices.DeleteFunc(r.Kept, func(k kept) bool { return k.ID == q.ID })
		r.Kept = append(r.Kept, kept{q.ID, bytes})
	}
	r.note(act)
	return r, nil
}

// settle makes v the active version of all nodes, and ends the canary.
func (r *record) settle(v deployment) {
	if r.Base.ID != v.ID {
		r.Before = append(r.Before, r.Base)
		if over := len(r.Before) - keptBefore; over > 0 {
			r.Before = slices.Delete(r.Before, 0, over)
		}
	}
	r.Base, r.Next, r.Reach = v, deployment{}, reach{}
}

// undo returns the record without the version that was applied last.
func (r record) undo(by, why string, now time.Time) (record, error) {
	if r.Next.ID == "" && r.Base.ID == "" && len(r.Before) == 0 {
		return r, errNothing
	}
	if r.Next.ID == "" && len(r.Before) == 0 { // an empty deployment precedes the first version
		return r, errOldest
	}
	r = r.begin(now)
	r.note(Act{At: now, By: by, Do: "undo", Version: r.back(), Why: why})
	return r, nil
}

// back removes the canary or, if there is none, the active version. It returns the removed ID.
func (r *record) back() (gone string) {
	if gone = r.Next.ID; gone != "" {
		r.Next, r.Reach = deployment{}, reach{}
		return gone
	}
	gone, r.Base = r.Base.ID, deployment{}
	if last := len(r.Before) - 1; last >= 0 {
		r.Base = deployment{r.Before[last].ID, r.Seq}
		r.Before = r.Before[:last]
	}
	return gone
}

// halt returns the record after an automatic rollback of v. If v is no longer the active or the
// canary version, the record is unchanged.
func (r record) halt(v deployment, node, why string, now time.Time) record {
	if v.ID == "" || !r.inUse(v) {
		return r
	}
	r = r.begin(now)
	if v == r.Base {
		r.Next, r.Reach = deployment{}, reach{} // the canary ends too, and must be applied again
	}
	r.note(Act{At: now, By: node, Do: "halt", Version: r.back(), Why: why})
	return r
}

// spread returns the record with the next stage of a rollout, once the nodes of the current stage
// have run the version for stageInterval. nodes lists all live nodes in order. settled reports whether a
// node has processed the current record, successfully or not.
func (r record) spread(nodes []joined, settled func(node string) bool, now time.Time) record {
	if len(r.Reach.Nodes) == 0 {
		return r
	}
	var waiting []joined
	for _, n := range nodes {
		if !slices.Contains(r.Reach.Nodes, n.Node) {
			waiting = append(waiting, n)
		} else if !settled(n.Node) {
			return r
		}
	}
	switch {
	case len(waiting) == 0 && len(nodes) > 0:
		r = r.begin(now)
		r.note(Act{At: now, By: "rollout", Do: "everywhere", Version: r.Next.ID})
		r.settle(r.Next)
		return r
	case r.Reach.Since == 0:
		r.Reach.Since = now.UnixMilli()
		return r
	case now.UnixMilli()-r.Reach.Since < stageInterval.Milliseconds() && now.UnixMilli() >= r.Reach.Since: // the clock may have been set back
		return r
	}
	r = r.begin(now)
	most := max((len(nodes)+stages-1)/stages, 1)
	for _, n := range waiting {
		if most <= 0 {
			break
		}
		for _, m := range waiting {
			sameGroup := n.Group != "" && m.Group == n.Group
			if (m == n || sameGroup) && !slices.Contains(r.Reach.Nodes, m.Node) {
				r.Reach.Nodes = append(r.Reach.Nodes, m.Node)
				most--
			}
		}
	}
	r.Reach.Since = 0
	return r
}

// probation is the time after a switch during which a node's crash counts against the version.
const probation = time.Minute

// proof is the entry of Taken which says that Base has run on all nodes for a minute, so that
// crashes no longer count against it. It names no node and no version.
func (r *record) proof() taken { return taken{Issue: deployment{Act: r.Base.Act}, Died: true} }

func (r *record) proven() bool { return slices.Contains(r.Taken, r.proof()) }

// noteReport updates Taken from a node's report that it runs v. young means that v is on probation there.
// An entry from an earlier start of the node becomes a crash.
func (r *record) noteReport(node, born string, v deployment, young bool, now time.Time) {
	proven := v == r.Base && r.proven()
	known := !young || v.ID == "" || proven
	r.Taken = slices.DeleteFunc(slices.Clone(r.Taken), func(t taken) bool {
		if t.Node != node || t.Born != born {
			return false
		}
		known = known || t.Issue == v
		// After two switches, only the later version is on probation.
		replaced := t.Issue != v && young
		survived := now.UnixMilli()-t.At >= probation.Milliseconds()
		return replaced || survived
	})
	for i, t := range r.Taken {
		if t.Node == node && t.Born != born {
			r.Taken[i].Died = true
		}
	}
	if !known {
		r.Taken = append(r.Taken, taken{Node: node, Born: born, Issue: v, At: now.UnixMilli()})
	}
}

// end records that a node has stopped: cleanly if inOrder is true, and otherwise by a crash.
func (r *record) end(node string, inOrder bool) {
	r.Taken = slices.DeleteFunc(slices.Clone(r.Taken), func(t taken) bool { return t.Node == node && !t.Died && inOrder })
	for i, t := range r.Taken {
		if t.Node == node {
			r.Taken[i].Died = true
		}
	}
}

// crashedVersions returns the versions that were on probation when node crashed.
func (r *record) crashedVersions(node string) (list []deployment) {
	for _, t := range r.Taken {
		if t.Node == node && t.Died {
			list = append(list, t.Issue)
		}
	}
	return list
}

// crashingVersion returns the active or canary version if two nodes crashed during its probation, and their
// names.
func (r *record) crashingVersion() (v deployment, nodes string) {
	for i, a := range r.Taken {
		for _, b := range r.Taken[i+1:] {
			twoNodesCrashed := a.Died && b.Died && a.Node != b.Node
			if twoNodesCrashed && a.Issue == b.Issue && r.inUse(a.Issue) {
				return a.Issue, a.Node + ", " + b.Node
			}
		}
	}
	return deployment{}, ""
}

// trim removes the versions beyond keptVersions and keptBytes, and returns their IDs.
func (r *record) trim() (gone []string) {
	needed := func(id string) bool {
		previous := len(r.Before) > 0 && r.Before[len(r.Before)-1].ID == id
		return id == r.Base.ID || id == r.Next.ID || previous
	}
	bytes := int64(0)
	for _, k := range r.Kept {
		bytes += k.Bytes
	}
	surplus := min(len(r.Kept)-keptVersions, trimAtOnce)
	r.Kept = slices.DeleteFunc(slices.Clone(r.Kept), func(k kept) bool {
		tooMany := len(gone) < surplus && !slices.ContainsFunc(r.Before, func(v deployment) bool { return v.ID == k.ID })
		withinLimits := bytes <= keptBytes && !tooMany
		if withinLimits || needed(k.ID) {
			return false
		}
		bytes -= k.Bytes
		gone = append(gone, k.ID)
		return true
	})
	for i, v := range slices.Backward(r.Before) {
		if slices.Contains(gone, v.ID) { // Undo must not skip it
			r.Before = slices.Clone(r.Before[i+1:])
			break
		}
	}
	return gone
}

// forgetCrashes removes the crashes of versions that cannot become active again.
func (r *record) forgetCrashes() {
	r.Taken = slices.DeleteFunc(slices.Clone(r.Taken), func(t taken) bool {
		crash := t.Died && t != r.proof()
		canBeActive := r.inUse(t.Issue) || slices.Contains(r.Before, t.Issue)
		return crash && !canBeActive
	})
}

func (r *record) keeps(id string) bool {
	return slices.ContainsFunc(r.Kept, func(k kept) bool { return k.ID == id })
}

// firstNodes returns the node that a version begins with, and those of its group.
func firstNodes(q *request) (first []string) {
	at := slices.IndexFunc(q.Ready, func(n joined) bool { return q.First == "" || n.Node == q.First })
	if at < 0 {
		return nil
	}
	for i, n := range q.Ready {
		sameGroup := n.Group != "" && n.Group == q.Ready[at].Group
		if i == at || sameGroup {
			first = append(first, n.Node)
		}
	}
	return first
}

func names(nodes []joined) string {
	var all []string
	for _, n := range nodes {
		all = append(all, n.Node)
	}
	return strings.Join(all, ", ")
}

// String describes Share and Only. It omits Nodes.
func (r *reach) String() string {
	var parts []string
	if r.Share > 0 {
		const percent = 100
		parts = append(parts, fmt.Sprintf("%.4g %% of the actors", r.Share*percent))
	}
	const few = 5
	for i, ref := range r.Only {
		if i == few {
			parts = append(parts, fmt.Sprintf("and %d more", len(r.Only)-few))
			break
		}
		parts = append(parts, admin.FormatRef(ref))
	}
	return strings.Join(parts, ", ")
}

// has reports whether Share or Only selects an actor. salt depends on the version, so that each
// version has a different share of the actors.
func (r *reach) has(ref troupe.Ref, salt uint64) bool {
	if r.Share > 0 && float64(hashOf(ref, salt)>>11)*0x1p-53 < r.Share {
		return true
	}
	return len(r.Only) > 0 && slices.Contains(r.Only, ref)
}

// hashOf spreads actors evenly, and is the same on every node and in every build.
func hashOf(ref troupe.Ref, salt uint64) uint64 {
	h := saltOf(ref.Kind) ^ salt
	if ref.Name != "" {
		h = h*31 + saltOf(ref.Name)
	} else {
		h = h*31 + uint64(ref.ID)
	}
	// The end of splitmix64, by Sebastiano Vigna.
	h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
	h = (h ^ h>>27) * 0x94d049bb133111eb
	return h ^ h>>31
}

// saltOf is FNV-1a.
func saltOf(text string) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(text) {
		h = (h ^ uint64(text[i])) * 1099511628211
	}
	return h
}

func checkShare(share float64) error {
	if math.IsNaN(share) || share <= 0 || share > 1 {
		return fmt.Errorf("%w: Share is %v, want more than 0 and at most 1", ErrConfig, share)
	}
	return nil
}
