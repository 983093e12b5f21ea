// SPDX-License-Identifier: MIT

package table

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/table/report"
)

// ErrRemovesKeys means that a plan was not applied because it removes keys and is not confirmed.
var ErrRemovesKeys = errors.New("table: removing keys needs a confirmation")

// Plan is a checked change of a cluster's tables that is not applied yet.
type Plan struct {
	// Report has the differences from the active version, or for an undo from the newest version.
	Report *report.Report
	// ConfirmRemoval allows Apply to remove keys, which players' saved data may still hold.
	ConfirmRemoval bool

	set    *rollout.Set
	log    *slog.Logger
	status rollout.Status    // when the plan was made
	files  map[string][]byte // nil for an undo
	notes  []report.Problem  // about the versions in effect
	// baseline is the ID of the built-in files if the version takes them into account; see unused.go.
	baseline string
}

// Plan checks a new version on this node, and changes nothing. The version consists of files and of
// the other tables of the newest version, which is the canary if there is one. A file replaces its
// whole table. If the table has several files, it replaces only the one with the same name. Without
// files, the plan is to give the canary to other actors.
//
// For invalid files, the error is a [report.Errors]. It wraps troupe.ErrTooLarge if the node lacks
// the memory. A node makes one plan at a time. The files must not change afterwards.
func (s *Set[T]) Plan(ctx context.Context, files map[string][]byte) (*Plan, error) {
	return s.plan(ctx, files, false)
}

// PlanAll is like [Set.Plan], but files are the complete version.
func (s *Set[T]) PlanAll(ctx context.Context, files map[string][]byte) (*Plan, error) {
	return s.plan(ctx, files, true)
}

func (s *Set[T]) plan(ctx context.Context, files map[string][]byte, complete bool) (*Plan, error) {
	p, active, canary, err := s.beginPlan(ctx)
	if err != nil {
		return nil, err
	}
	if err := take(ctx, s.turns.load); err != nil {
		return nil, err
	}
	defer func() { <-s.turns.load }()
	if len(files) == 0 && p.status.Trying == "" {
		return nil, fmt.Errorf("%w: there are no files, and no canary to extend", rollout.ErrConfig)
	}
	if s.convert != nil {
		done, err := reserve(convertCost(files))
		if err != nil {
			return nil, err
		}
		defer done()
		if files, err = s.convert(files); err != nil {
			return nil, err
		}
	}
	files, err = s.builtIn.schema.convertText(files)
	if err != nil {
		return nil, err
	}
	var base map[string][]byte
	if !complete {
		if base, err = s.baseFiles(ctx, cmp.Or(p.status.Trying, p.status.Active)); err != nil {
			return nil, err
		}
	}
	files = s.builtIn.schema.merge(base, files)
	p.files = s.builtIn.schema.withoutNotes(files)
	if size := sizeOf(p.files); size > rollout.MaxBytes {
		return nil, report.Errors{*problemf("the tables have %d bytes as CSV, but a cluster accepts at most %d MiB", "表格的 CSV 共 %d 字节，超过集群的 %d MiB 上限", size, rollout.MaxBytes>>20)}
	}
	done, err := reserve(s.builtIn.schema.loadCost(p.files))
	if err != nil {
		return nil, err
	}
	defer done()
	v, err := s.load(files)
	if err != nil {
		return nil, err
	}
	if v.doubts != nil {
		return nil, v.doubts
	}
	if err := s.checkCharts(v); err != nil {
		return nil, err
	}
	if complete || len(s.differing(cmp.Or(canary, active))) == 0 || len(s.differing(v)) == 0 {
		p.baseline = s.builtIn.id()
	}
	return p.with(v.compare(active, canary)), nil
}

func (p *Plan) with(r *report.Report) *Plan {
	p.Report, r.Notes = r, slices.Concat(p.notes, r.Notes)
	return p
}

// baseFiles returns the files of a version. If the version is from an earlier build, they lack the
// tables that the game no longer has, and include the built-in files of its new tables.
func (s *Set[T]) baseFiles(ctx context.Context, id string) (map[string][]byte, error) {
	if id == "" {
		return s.builtIn.files, nil
	}
	var files map[string][]byte
	v, invalid := s.rollout.Version(ctx, id)
	if invalid == nil {
		files = migrated(v.Files)
	} else if fetched, err := s.rollout.Files(ctx, id); err == nil {
		files = migrated(fetched)
	} else {
		return nil, fmt.Errorf("table: %w", err)
	}
	tableOf := func(name string, data []byte) *tableType {
		t, _ := s.builtIn.schema.tableOf(name, data)
		return t
	}
	present := map[*tableType]bool{}
	for name, data := range files {
		present[tableOf(name, data)] = true
	}
	for name, data := range s.builtIn.files {
		if t := tableOf(name, data); t != nil && !present[t] {
			files[name] = data
		}
	}
	maps.DeleteFunc(files, func(name string, data []byte) bool {
		mayChangeID := invalid != nil || isUndecodable(name, data) // any other version must keep its ID
		return mayChangeID && tableOf(name, data) == nil
	})
	return files, nil
}

func sizeOf(files map[string][]byte) (size int) {
	for _, data := range files {
		size += len(data)
	}
	return size
}

// PlanUndo plans the removal of the canary, or else the return to the previous version. The error is
// rollout.ErrNothing if there is none, and wraps a [report.Errors] if it fails the checks of a new
// version.
func (s *Set[T]) PlanUndo(ctx context.Context) (*Plan, error) {
	p, active, canary, err := s.beginPlan(ctx)
	if err != nil {
		return nil, err
	}
	previous, newest := active, cmp.Or(canary, active)
	if p.status.Trying == "" {
		id, err := s.rollout.UndoTarget(ctx)
		if err != nil {
			return nil, err
		}
		if previous, err = s.byID(ctx, id); err != nil {
			return nil, fmt.Errorf("table: load the previous version %s: %w", id, err)
		}
	}
	if err := s.recheck(previous); err != nil {
		return nil, fmt.Errorf("table: the previous version is no longer valid: %w", err)
	}
	return p.with(previous.compare(newest, nil)), nil
}

// beginPlan returns an empty plan and the versions that actors have. canary may be nil.
func (s *Set[T]) beginPlan(ctx context.Context) (p *Plan, active, canary *version[T], err error) {
	if s.rollout == nil {
		return nil, nil, nil, errNotJoined
	}
	p = &Plan{set: s.rollout, log: s.node.Logger()}
	if p.status, err = s.rollout.Status(ctx); err != nil {
		return nil, nil, nil, fmt.Errorf("table: %w", err)
	}
	// After a deployment, applied versions may be invalid. It must be possible to replace them.
	invalid := func(id string, err error) bool {
		if !errors.As(err, new(report.Errors)) && !errors.Is(err, troupe.ErrTooLarge) {
			return false
		}
		p.notes = append(p.notes, *problemf("node %s cannot load version %s, so changes and removed keys may be missing from this report; review the change on a node that has the version",
			"节点 %s 无法加载版本 %s，因此本报告可能遗漏部分修改和被删除的主键；请在已加载该版本的节点上查看", s.node.Name(), id))
		return true
	}
	if active, err = s.byID(ctx, p.status.Active); invalid(p.status.Active, err) {
		active, err = s.versionFor(nil), nil
	}
	if err == nil && p.status.Trying != "" {
		if canary, err = s.byID(ctx, p.status.Trying); invalid(p.status.Trying, err) {
			err = nil
		}
	}
	if err != nil {
		return nil, nil, nil, fmt.Errorf("table: %w", err)
	}
	return p, active, canary, nil
}

var errNotJoined = fmt.Errorf("%w: the tables have not joined a node", rollout.ErrConfig)

func (s *Set[T]) byID(ctx context.Context, id string) (*version[T], error) {
	if id == "" {
		return s.builtIn, nil
	}
	v, err := s.rollout.Version(ctx, id)
	if err != nil {
		return nil, err
	}
	return s.loaded(v), nil
}

// Apply carries out the plan with the options of rollout.Set.Apply, or of Undo for an undo. Every
// reachable node checks the version first.
//
// After [ErrRemovesKeys], rollout.ErrRefused and rollout.ErrStale, nothing has changed on any node.
// ErrStale means that another version was applied since the plan was made.
func (p *Plan) Apply(ctx context.Context, why string, options ...rollout.Option) error {
	if p.Report.Removed() > 0 && !p.ConfirmRemoval {
		return fmt.Errorf("%w: %s", ErrRemovesKeys, removedKeys(p.Report))
	}
	options = append(slices.Clone(options), rollout.BasedOn(p.status))
	if p.files == nil {
		return p.set.Undo(ctx, why, options...)
	}
	if err := p.set.Apply(ctx, p.files, why, options...); err != nil {
		return err
	}
	if p.baseline != "" {
		if err := private.Of(p.set).AddBaseline(ctx, p.baseline); err != nil { // the version is applied; at worst, a warning is wrong
			p.log.Warn("table: failed to record the built-in tables", "set", p.status.Set, "err", err)
		}
	}
	return nil
}

// removedKeys returns a text such as "Items 7, 9; Zones 3".
func removedKeys(r *report.Report) string {
	const listed = 10
	var tables []string
	for _, t := range r.Tables {
		var keys []string
		for _, c := range t.Changes[:min(t.Removed, listed)] {
			keys = append(keys, fmt.Sprintf("%.60s", c.Key))
		}
		if t.Removed > listed {
			keys = append(keys, fmt.Sprintf("and %d more", t.Removed-listed))
		}
		if len(keys) > 0 {
			tables = append(tables, t.Name+" "+strings.Join(keys, ", "))
		}
	}
	return strings.Join(tables, "; ")
}
