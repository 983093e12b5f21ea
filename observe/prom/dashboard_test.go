// SPDX-License-Identifier: MIT

package prom_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/observe/prom"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// dashboardQueries returns the PromQL of all panels.
func dashboardQueries(t *testing.T) (queries []string) {
	text, err := os.ReadFile("dashboard.json")
	require.NoError(t, err)
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	require.NoError(t, json.Unmarshal(text, &dashboard))
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			queries = append(queries, strings.ReplaceAll(target.Expr, "$__rate_interval", "1m"))
		}
	}
	require.NotEmpty(t, queries)
	return queries
}

type someActor struct{ troupe.Actor }

// exportedLabels returns the label names of each series that the collectors export.
func exportedLabels(t *testing.T) map[string][]string {
	var o prom.Options
	actors, gate := prom.New(o), prom.NewGate(o)
	node, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	require.NoError(t, node.Register(troupe.Virtual[someActor]("player")))
	db, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Types: []*orm.Type{orm.Document[struct{ N int }]("some")}})
	require.NoError(t, err)
	defer func() { require.NoError(t, db.Close(t.Context())) }()

	// A vector has series only after its first use.
	actors.Add(troupe.CountTurns, "player", 1)
	gate.Connected("tcp")
	gate.Disconnected("tcp", "eof")
	gate.Request("player", "Buy", 0, 1, 1, 1)
	gate.Pushed(1, 1)
	gate.Refused("full")
	registry := prometheus.NewRegistry()
	registry.MustRegister(actors, gate, prom.Active(node), prom.Health(node), prom.Transactions(node), prom.NewDocuments(o), prom.Unsaved(db, o), prom.NewQueue(o))
	registry.MustRegister(prom.Jobs(node, new(jobs.Jobs)))
	families, err := registry.Gather()
	require.NoError(t, err)

	exported := make(map[string][]string)
	for _, family := range families {
		name, labels := family.GetName(), []string{"job", "instance"}
		for _, label := range family.GetMetric()[0].GetLabel() {
			labels = append(labels, label.GetName())
		}
		if family.GetMetric()[0].GetHistogram() != nil {
			name, labels = name+"_bucket", append(labels, "le")
		}
		exported[name] = labels
	}
	// Only a cluster member has these; see TestVoterMetrics.
	exported["troupe_spare_voters"] = exported["troupe_ready"]
	exported["troupe_voter_voting"] = append([]string{"voter"}, exported["troupe_ready"]...)
	exported[expiryMetric] = append([]string{"use"}, exported["troupe_ready"]...) // see TestCertificateMetrics
	return exported
}

func TestDashboardAndAlertsUseExportedMetrics(t *testing.T) {
	rules, err := os.ReadFile("alerts.yml")
	require.NoError(t, err)
	exported := exportedLabels(t)
	metric, matcher, grouping := regexp.MustCompile(`troupe_\w+`), regexp.MustCompile(`(\w+)[=!]~?"`), regexp.MustCompile(`by \((.*?)\)`)
	alerts := regexp.MustCompile(`expr: .*`).FindAllString(string(rules), -1)
	require.Len(t, alerts, strings.Count(string(rules), "- alert:"))
	for _, query := range append(dashboardQueries(t), alerts...) {
		var labels []string
		for _, found := range append(matcher.FindAllStringSubmatch(query, -1), grouping.FindAllStringSubmatch(query, -1)...) {
			labels = append(labels, strings.Split(found[1], ", ")...)
		}
		names := metric.FindAllString(query, -1)
		require.NotEmpty(t, names, query)
		known := []string{"alertname", "alertstate"}
		for _, name := range names {
			require.Contains(t, exported, name, query)
			known = append(known, exported[name]...)
		}
		require.Subset(t, known, labels, query)
	}
}

func needPromtool(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil && os.Getenv("CI") != "true" {
		t.Skip("promtool is not installed")
	}
}

// Grafana runs a query without "instant" over the whole time range, and shows its last point however old it is.
func TestStatsAreCurrent(t *testing.T) {
	text, err := os.ReadFile("dashboard.json")
	require.NoError(t, err)
	var dashboard struct {
		Panels []struct {
			Type, Title string
			Targets     []struct {
				Expr           string
				Instant, Range bool
			}
		}
	}
	require.NoError(t, json.Unmarshal(text, &dashboard))
	// Node b is down from the start, and node a from minute 3.
	rules := `tests:
- interval: 1m
  input_series:
  - {series: 'up{job="g",instance="a"}', values: 1 1 1 0 0}
  - {series: 'up{job="g",instance="b"}', values: 0 0 0 0 0}
  - {series: 'troupe_ready{job="g",instance="a"}', values: 1 1 1 stale}
  - {series: 'troupe_quorum{job="g",instance="a"}', values: 1 1 0 stale}
  - {series: 'troupe_spare_voters{job="g",instance="a"}', values: 0 0 -1 stale}
  promql_expr_test:
`
	want := map[string][]string{"Ready nodes": {"1", "1", "0"}, "Nodes not ready": {"1", "1", "2"}, "Spare voters": {"0", "-1", ""}}
	for _, panel := range dashboard.Panels {
		if panel.Type != "stat" {
			continue
		}
		target := panel.Targets[0]
		require.True(t, target.Instant && !target.Range, panel.Title)
		for i, value := range want[panel.Title] {
			if value != "" {
				value = "{labels: '{}', value: " + value + "}"
			}
			query := strings.NewReplacer("$job", "g", "$instance", ".*").Replace(target.Expr)
			rules += fmt.Sprintf("  - {expr: '%s', eval_time: %dm, exp_samples: [%s]}\n", query, i+1, value)
		}
		delete(want, panel.Title)
	}
	require.Empty(t, want)
	needPromtool(t)
	file := filepath.Join(t.TempDir(), "stats.yml")
	require.NoError(t, os.WriteFile(file, []byte(rules), 0o600))
	out, err := exec.CommandContext(t.Context(), "promtool", "test", "rules", file).CombinedOutput()
	require.NoError(t, err, "%s", out)
}

func TestPromtool(t *testing.T) {
	needPromtool(t)
	// promtool parses the dashboard's queries as recording rules.
	rules := "groups:\n- name: dashboard\n  rules:\n"
	for _, query := range dashboardQueries(t) {
		rules += "  - record: panel\n    expr: '" + query + "'\n"
	}
	panels := filepath.Join(t.TempDir(), "panels.yml")
	require.NoError(t, os.WriteFile(panels, []byte(rules), 0o600))
	for _, args := range [][]string{{"check", "rules", "alerts.yml", panels}, {"test", "rules", "testdata/alerts_test.yml"}} {
		out, err := exec.CommandContext(t.Context(), "promtool", args...).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
}
