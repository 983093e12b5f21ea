// SPDX-License-Identifier: MIT

package editor

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/rollout"
)

// errAlone: charts are not applied in this program.
var errAlone = errors.New("editor: chart versions are not enabled on this node: call Charts.Join")

// maxActs bounds what the page shows of the past.
const maxActs = 50

// applied answers with the versions in the cluster, and how the files differ from the active one.
func (e *editor) applied(r *http.Request) (any, error) {
	set := flow.Applied(e.desk.Node())
	if set == nil {
		return nil, errAlone
	}
	status, err := set.Status(r.Context())
	if err != nil {
		return nil, err
	}
	status.Acts = status.Acts[:min(len(status.Acts), maxActs)]
	files, built := filesOf(e.charts.Texts()), filesOf(e.charts.BuiltIn())
	active := built
	if v := set.Active(); v != nil {
		active = v.Files
	}
	differ := changed(files, active)
	for name := range active {
		if _, ok := files[name]; !ok && strings.HasSuffix(name, ".json") && !strings.HasSuffix(name, ".try.json") {
			differ = append(differ, strings.TrimSuffix(name, ".json"))
		}
	}
	slices.Sort(differ)
	return struct {
		rollout.Status
		Files  string   `json:"files"` // the version that the files are
		Differ []string `json:"differ"`
		Built  []string `json:"built"` // charts of the build that are in neither the files nor the active version
	}{status, rollout.ID(files), differ, slices.DeleteFunc(changed(built, active), func(name string) bool { return slices.Contains(differ, name) })}, nil
}

// filesOf names charts by their files.
func filesOf(texts map[string][]byte) map[string][]byte {
	files := make(map[string][]byte, len(texts))
	for name, text := range texts {
		files[name+".json"] = text
	}
	return files
}

// changed returns the charts of files that others lacks or has with another text, in order.
func changed(files, others map[string][]byte) []string {
	names := []string{}
	for name, text := range files {
		if !bytes.Equal(text, others[name]) {
			names = append(names, strings.TrimSuffix(name, ".json"))
		}
	}
	slices.Sort(names)
	return names
}

// serveRestore saves the charts of an earlier version, or one chart of the build, as edits.
func (e *editor) serveRestore(w http.ResponseWriter, r *http.Request) {
	var q struct {
		Version string `json:"version"`
		Chart   string `json:"chart"` // of the build, if there is no version
		Why     string `json:"why"`
	}
	err := read(r, &q)
	if err == nil {
		act := admin.Act{Right: admin.Change, Do: "restore charts", Detail: cmp.Or(q.Version, q.Chart), Why: q.Why}
		err = e.desk.Do(r, act, func(ctx context.Context) (string, error) {
			texts, err := e.earlier(ctx, q.Version, q.Chart)
			if err == nil {
				err = e.charts.Restore(texts)
			}
			return "saved, not applied", err
		})
	}
	if err != nil {
		admin.WriteError(w, err)
		return
	}
	admin.WriteJSON(w, struct{}{})
}

// earlier returns the charts of a version, or one chart of the build.
func (e *editor) earlier(ctx context.Context, version, chart string) (map[string][]byte, error) {
	set := flow.Applied(e.desk.Node())
	if set == nil {
		return nil, errAlone
	}
	if version == "" {
		text, ok := e.charts.BuiltIn()[chart]
		if !ok {
			return nil, fmt.Errorf("%w in the build: %q", flow.ErrNoChart, chart)
		}
		return map[string][]byte{chart: text}, nil
	}
	files, err := set.Files(ctx, version)
	texts := make(map[string][]byte, len(files))
	for file, text := range files {
		if name, ok := strings.CutSuffix(file, ".json"); ok && !strings.HasSuffix(name, ".try") {
			texts[name] = text
		}
	}
	return texts, err
}

// serveApply makes the active version with the saved edits the version of the cluster, or takes the last version back.
func (e *editor) serveApply(w http.ResponseWriter, r *http.Request) {
	var q struct {
		Undo  bool     `json:"undo"`
		Files string   `json:"files"` // the version that was looked at
		To    string   `json:"to"`    // "all", "first", "share"
		Share float64  `json:"share"`
		Only  []string `json:"only"`
		Why   string   `json:"why"`
	}
	err := read(r, &q)
	set := flow.Applied(e.desk.Node())
	if err == nil && set == nil {
		err = errAlone
	}
	if err != nil {
		reply(w, nil, err)
		return
	}
	user, err := e.desk.Check(r, admin.Act{Right: admin.Operate})
	options := []rollout.Option{rollout.By(user)}
	act := admin.Act{Right: admin.Operate, Do: "take charts back", Why: q.Why}
	if !q.Undo && err == nil {
		act.Do, act.Detail = "apply charts", q.Files+" to "+q.To
		var more []rollout.Option
		more, err = e.reach(q.To, q.Share, q.Only)
		options = append(options, more...)
	}
	if err == nil {
		err = e.desk.Do(r, act, func(ctx context.Context) (string, error) {
			if q.Undo {
				return "done", set.Undo(ctx, q.Why, options...)
			}
			err := e.applyEdited(ctx, set, q.Files, q.Why, options)
			if errors.Is(err, rollout.ErrStale) { // a canary becomes the active version by itself, which is no conflict
				err = e.applyEdited(ctx, set, q.Files, q.Why, options)
			}
			return "done", err
		})
	}
	if err != nil {
		admin.WriteError(w, err)
		return
	}
	admin.WriteJSON(w, struct{}{})
}

// applyEdited applies the saved charts, unless their version differs from the one that the user has reviewed.
func (e *editor) applyEdited(ctx context.Context, set *rollout.Set, reviewed, why string, options []rollout.Option) error {
	files, based, err := e.charts.Edited(ctx, set)
	if err != nil {
		return err
	}
	if rollout.ID(files) != reviewed {
		return fmt.Errorf("%w: the saved charts have changed in the meantime: review them and apply again", troupe.ErrBadArguments)
	}
	return set.Apply(ctx, files, why, append(options, based)...)
}

// reach returns the options that select who gets a version. share is a fraction, and only has the testers.
func (e *editor) reach(to string, share float64, only []string) ([]rollout.Option, error) {
	hasAudience := share != 0 || len(only) > 0
	switch {
	case to != "all" && to != "first" && to != "share":
		return nil, fmt.Errorf("%w: to: want all, first or share", troupe.ErrBadArguments)
	case to != "share" && hasAudience:
		return nil, fmt.Errorf("%w: a rollout by nodes has no share and no testers", troupe.ErrBadArguments)
	case to == "all":
		return []rollout.Option{rollout.AtOnce()}, nil
	case to == "first":
		return nil, nil
	case !hasAudience:
		return nil, fmt.Errorf("%w: the canary would reach no actor: give a share above 0%%, or testers", troupe.ErrBadArguments)
	case share < 0 || share > 1:
		return nil, fmt.Errorf("%w: the share is %.4g%%, want 0%% to 100%%", troupe.ErrBadArguments, 100*share)
	}
	var options []rollout.Option
	if share > 0 {
		options = append(options, rollout.Share(share))
	}
	for _, text := range only {
		ref, err := admin.ParseRef(text)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(e.desk.Node().Kinds(), func(k troupe.KindInfo) bool { return k.Name == ref.Kind }) {
			return nil, fmt.Errorf("%w: the tester %.80q names no registered kind of actor", troupe.ErrBadArguments, text)
		}
		options = append(options, rollout.Only(ref))
	}
	return options, nil
}
