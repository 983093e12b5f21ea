// SPDX-License-Identifier: MIT

package docs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"log/slog"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/errorlog"
)

// variableLevels has the files that use slog.LevelError as a value, where errorMessages cannot find the text.
var variableLevels = map[string]string{
	"admin/audit.go":                       "audit entries use any level that the log writes, and are no errors",
	"hotfix/fixes.go":                      "only reads levels",
	"internal/errorlog/handler.go":         "only reads levels",
	"internal/loglimit/loglimit.go":        "errorMessages finds the calls of Limiter.Error",
	"internal/cluster/metastore/logger.go": "see errorlog.FromRaft",
}

// TestLoggedErrorsAreFindings logs each error message of the library on a node. It must become a finding,
// unless errorlog.Exceptions names a reason and another rule.
func TestLoggedErrorsAreFindings(t *testing.T) {
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	defer node.Stop(t.Context())
	desk, err := admin.Join(node, admin.Config{})
	require.NoError(t, err)
	code := strings.Join(slices.Collect(maps.Values(library(t))), "\n")

	messages := errorMessages(t)
	for _, message := range messages {
		node.Logger().Error(message)
		found := desk.Findings()
		if e, ok := errorlog.Exceptions[message]; ok {
			t.Logf("exception %q, rule %s: %s", message, e.Rule, e.Reason)
			require.Empty(t, found, message)
			assert.NotEmpty(t, e.Reason, message)
			assert.True(t, strings.Contains(code, `Rule: "`+e.Rule+`", Weight:`), "%s: no finding has the rule %q", message, e.Rule)
			continue
		}
		require.Len(t, found, 1, message)
		removed, err := errorlog.Of(node.Logger()).Acknowledge(found[0].ErrorID)
		require.NoError(t, err)
		require.Equal(t, message, removed.Message)
	}
	for _, listed := range slices.AppendSeq(slices.Collect(maps.Keys(errorlog.Exceptions)), maps.Keys(errorlog.Losses)) {
		assert.True(t, slices.Contains(messages, listed), "package errorlog lists %q, which the code does not log", listed)
	}
}

var (
	// indirectMessage matches the faults of the queue, and the errors that it records without a log line.
	indirectMessage = regexp.MustCompile(`(?:fault\{\s*what: "|kept\.Add\("mq: )([^"]+)"`)
	errorCall       = regexp.MustCompile(`(?i)(log|logger|limit|limiter|repeats)(\(\))?\.Error(Context)?$`)
)

// errorMessages returns the messages that the library logs at level Error. Of a computed message, it
// returns the source text.
func errorMessages(t *testing.T) (messages []string) {
	for name, text := range library(t) {
		if strings.Contains(text, "slog.LevelError") {
			assert.Contains(t, variableLevels, name)
		}
		for _, m := range indirectMessage.FindAllStringSubmatch(text, -1) {
			messages = append(messages, path.Dir(name)+": "+m[1])
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		require.NoError(t, err)
		for n := range ast.Preorder(file) {
			call, ok := n.(*ast.CallExpr)
			if !ok || len(call.Args) == 0 || !errorCall.MatchString(types.ExprString(call.Fun)) {
				continue
			}
			function, message := types.ExprString(call.Fun), call.Args[0]
			assert.False(t, strings.HasPrefix(function, "slog."), "%s: an error of the default logger is no finding", name)
			if !strings.Contains(strings.ToLower(function), "log") || strings.HasSuffix(function, "Context") {
				message = call.Args[1] // after a logger or a context
			}
			text := types.ExprString(message)
			if literal, err := strconv.Unquote(text); err == nil {
				text = literal
			}
			messages = append(messages, text)
		}
	}
	slices.Sort(messages)
	return slices.Compact(messages)
}
