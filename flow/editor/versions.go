// SPDX-License-Identifier: MIT

package editor

import (
	"bytes"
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
var errAlone = errors.New("editor: charts run from their files here: call Charts.Join to apply versions")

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
	files, active := e.charts.Files(), map[string][]byte{}
	if v := set.Active(); v != nil {
		active = v.Files
	}
	differ := []string{}
	for name, text := range files {
		if !bytes.Equal(text, active[name]) {
			differ = append(differ, strings.TrimSuffix(name, ".json"))
		}
	}
	for name := range active {
		if files[name] == nil {
			differ = append(differ, strings.TrimSuffix(name, ".json"))
		}
	}
	slices.Sort(differ)
	return struct {
		rollout.Status
		Files  string   `json:"files"` // the version that the files are
		Differ []string `json:"differ"`
	}{status, rollout.ID(files), differ}, nil
}

// serveApply makes the files the version of the cluster, or takes the last version back.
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
		more, err = reach(q.To, q.Share, q.Only)
		options = append(options, more...)
	}
	if err == nil {
		err = e.desk.Do(r, act, func(ctx context.Context) (string, error) {
			if q.Undo {
				return "done", set.Undo(ctx, q.Why, options...)
			}
			files := e.charts.Files()
			if id := rollout.ID(files); id != q.Files {
				return "", fmt.Errorf("%w: the files have changed since: look at them again", troupe.ErrBadArguments)
			}
			return "done", set.Apply(ctx, files, q.Why, options...)
		})
	}
	reply(w, struct{}{}, err)
}

// reach says who gets a version.
func reach(to string, share float64, only []string) ([]rollout.Option, error) {
	switch to {
	case "all":
		return []rollout.Option{rollout.AtOnce()}, nil
	case "first":
		return nil, nil
	case "share":
	default:
		return nil, fmt.Errorf("%w: to: want all, first or share", troupe.ErrBadArguments)
	}
	options := []rollout.Option{rollout.Share(share)}
	refs := make([]troupe.Ref, 0, len(only))
	for _, text := range only {
		ref, err := admin.ParseRef(text)
		if err != nil {
			return nil, err
		}
		refs = append(refs, ref)
	}
	if len(refs) > 0 {
		options = append(options, rollout.Only(refs...))
	}
	return options, nil
}
