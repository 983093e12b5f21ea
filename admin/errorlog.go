// SPDX-License-Identifier: MIT

// Logged errors as findings, and their acknowledgment.

package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/typed"
)

const (
	askErrors      = "admin.errors"
	askAcknowledge = "admin.acknowledge"
	// errorsTimeout bounds both queries. An acknowledgment waits for the disk.
	errorsTimeout = 5 * time.Second
)

// serveErrors reports the node's logged errors, and serves the commands "errors".
func (d *Desk) serveErrors() {
	log := errorlog.Of(d.node.Logger())
	d.log = log.Watch(d.log)
	d.Report(func() (found []Finding) {
		for _, e := range log.Entries() {
			found = append(found, errorFinding(e, d.node.Name(), log.Unsaved()))
		}
		return found
	})
	d.Answer(askErrors, func(context.Context, Question) (any, error) { return log.Entries(), nil })
	d.Answer(askAcknowledge, func(_ context.Context, q Question) (any, error) {
		var id string
		if err := q.Read(&id); err != nil {
			return nil, err
		}
		return log.Acknowledge(id)
	})
	mux := http.NewServeMux()
	mux.HandleFunc("GET /list", d.listErrors)
	mux.HandleFunc("POST /acknowledge", d.serveAcknowledge)
	privateDesk{d}.MountAPI(errorlog.API, mux)
}

func errorFinding(e errorlog.Entry, node string, unsaved error) Finding {
	f := Finding{Rule: "error", Weight: 35, What: "Logged error: " + e.Message, WhatZh: "日志中的错误：" + e.Message}
	if text, ok := strings.CutPrefix(e.Message, "mq: "); ok {
		f = Finding{Rule: "queue", Weight: 54, What: "Durable messages: " + text, WhatZh: "可靠消息故障：" + text}
	} else if e.IsLoss() {
		_, text, _ := strings.Cut(e.Message, ": ")
		f = Finding{Rule: "data", Weight: 54, What: "Data needs a review: " + text, WhatZh: "数据需要核查：" + text}
	}
	f.What, f.WhatZh, f.ErrorID = f.What+".", f.WhatZh+"。", e.ID

	last := e.Last.UTC().Format("2006-01-02 15:04:05 UTC")
	if e.Details != "" {
		last += " (" + e.Details + ")"
	}
	f.Why = fmt.Sprintf(`Occurrences on %s: %d, the last at %s. Remedy: %s. Then run "troupe errors acknowledge %s".`,
		node, e.Count, last, cmp.Or(e.Remedy, "read the node's log, and correct the cause"), f.ErrorID)
	f.WhyZh = fmt.Sprintf("在 %s 上发生 %d 次，最近一次：%s。处理方法：%s。然后运行“troupe errors acknowledge %s”。",
		node, e.Count, last, cmp.Or(e.Remedy, "查看节点日志并排除原因"), f.ErrorID)
	if unsaved != nil {
		f.Why += fmt.Sprintf(" A restart may lose this finding: %v.", unsaved)
		f.WhyZh += fmt.Sprintf("重启后此问题可能不再显示：%v。", unsaved)
	}
	return f
}

func (d *Desk) listErrors(w http.ResponseWriter, r *http.Request) {
	var nodes []errorlog.Report
	for _, a := range d.askPatiently(r.Context(), askErrors, "") {
		report := errorlog.Report{Node: a.Node}
		if err := a.Read(&report.Entries); err != nil {
			report.Error = err.Error()
		}
		nodes = append(nodes, report)
	}
	WriteJSON(w, nodes)
}

// askPatiently queries all nodes within errorsTimeout, and shares no responses.
func (d *Desk) askPatiently(ctx context.Context, name, id string) []Answer {
	ctx, cancel := context.WithTimeout(ctx, errorsTimeout)
	defer cancel()
	body, _ := json.Marshal(id) // a string
	return d.askEach(ctx, asked{Name: name, Body: body})
}

func (d *Desk) serveAcknowledge(w http.ResponseWriter, r *http.Request) {
	var body struct{ ID, Why string }
	if err := ReadJSON(r, 16<<10, &body); err != nil {
		WriteError(w, err)
		return
	}
	id := strings.ToLower(typed.Narrow(typed.Trim(body.ID)))
	var outcome string
	err := d.Do(r, Act{Right: Operate, Do: "errors acknowledge", Detail: id, Why: body.Why}, func(ctx context.Context) (_ string, err error) {
		outcome, err = d.acknowledge(ctx, id)
		return outcome, err
	})
	if err != nil {
		WriteError(w, err)
		return
	}
	WriteJSON(w, map[string]string{"text": outcome})
}

func (d *Desk) acknowledge(ctx context.Context, id string) (outcome string, err error) {
	var nodes, failures []string
	var message string
	for _, a := range d.askPatiently(ctx, askAcknowledge, id) {
		var removed *errorlog.Entry
		err := a.Read(&removed)
		if err != nil {
			failures = append(failures, a.Node+": "+err.Error())
		}
		if removed != nil {
			nodes, message = append(nodes, a.Node), removed.Message
		}
	}
	switch {
	case len(failures) > 0:
		return "", fmt.Errorf("acknowledged on %d nodes, but others may still have the error: %s", len(nodes), strings.Join(failures, "; "))
	case len(nodes) == 0:
		return "", fmt.Errorf(`%w: nothing was acknowledged: no running node has an error with the ID %.40q; the command "errors" lists them`, troupe.ErrBadArguments, id)
	}
	return fmt.Sprintf("Acknowledged %q on %s.", message, strings.Join(nodes, ", ")), nil
}
