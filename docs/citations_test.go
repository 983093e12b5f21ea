// SPDX-License-Identifier: MIT

package docs

import (
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// releasedCitations has the pages and sections that releases name in errors, logs, alerts, findings, new games
// and the links of the API reference. The values are texts that their readers look for. Never remove an entry.
var releasedCitations = map[string][]string{
	"accounts.md":                {"SMTP_ADDR", "Apple"},
	"accounts.md#Sign in with X": {"signin.html"},

	"actors.md":                    {"troupe.Actor"},
	"actors.md#Rules for handlers": {"U2"},

	"codegen.md": {"troupe gen"},
	"codegen.md#Adding modules to a new game": {"go get"},

	"databases.md": {"GRANT"},
	"deploy.md":    {"Two replicas", "ExecStart", "staging"},

	"documents.md#Atomic handlers":            {"//troupe:atomic"},
	"documents.md#A document cannot be saved": {"OnTrouble"},

	"glossary.md":      {"passivation"},
	"jobs.md#Failures": {"retry"},
	"monitoring.md":    {"alerts.yml"},

	"operate.md":                              {"data is damaged"},
	"operate.md#A voter's disk is full":       {"disk is full"},
	"operate.md#Databases of another cluster": {"adopt"},

	"promises.md":           {"Single active instance"},
	"queue.md#Dead letters": {"discard"},

	"recovery.md":                               {"dev-copy", "data is damaged"},
	"recovery.md#Replacing a voter":             {"voters"},
	"recovery.md#Recovering from a lost quorum": {"mygame recover"},

	"security.md#Renewing certificates": {"certs issue"},
	"security.md#Replacing the CA":      {"certs ca"},

	"rooms.md":        {"room.Room["},
	"server.md":       {"server.Main"},
	"transactions.md": {"in doubt"},
	"tutorial.md":     {"troupe new"},

	"start/using-the-guides.md": {"cfg.Parts"},
}

// TestReleasedCitations follows the site's redirect of each cited place, and the links at its target.
func TestReleasedCitations(t *testing.T) {
	var redirects map[string]map[string]string // the new address, by the old page and its anchor
	require.NoError(t, json.Unmarshal([]byte(readPage(t, "../tools/site/redirects.json")), &redirects))
	for citation, wanted := range releasedCitations {
		page, heading, hasHeading := strings.Cut(citation, "#")
		anchor := ""
		if hasHeading {
			anchor = "#" + anchors("# " + heading)[0]
		}
		target, ok := redirects["docs/"+page][anchor]
		require.True(t, ok, "%s has no redirect", citation)
		require.NoFileExists(t, page, "the redirect would replace this page")

		page, anchor, _ = strings.Cut(strings.TrimPrefix(target, "docs/"), "#")
		reached := readPage(t, page)
		if anchor != "" {
			assert.Contains(t, anchors(reached), anchor, "the redirect of %s", citation)
		}
		for _, linked := range linkedPages(page, reached) {
			reached += readPage(t, linked)
		}
		for _, text := range wanted {
			if !strings.Contains(reached, text) {
				t.Errorf("%s does not lead to %q", citation, text)
			}
		}
	}
	// `troupe new` and exported .proto files cite these.
	assert.Contains(t, anchors(readPage(t, "../README.md")), "installation")
	assert.Contains(t, anchors(readPage(t, "../gate/PROTOCOL.md")), "schemas")
}

// TestIndex checks that each page is in its index, and that the user's index has no page of another index.
func TestIndex(t *testing.T) {
	lists := func(index, page string) bool {
		return slices.Contains(linkedPages(path.Join("docs", index), readPage(t, index)), "docs/"+page)
	}
	err := fs.WalkDir(os.DirFS("."), ".", func(page string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(page) != ".md" {
			return err
		}
		index := indexOf(page)
		assert.True(t, page == index || lists(index, page), "add %s to %s", page, path.Join("docs", index))
		if index != "README.md" && page != index {
			assert.False(t, lists("README.md", page), "remove %s from docs/README.md", page)
		}
		if strings.HasPrefix(page, "guides/") {
			assert.True(t, lists("zh-CN/README.md", page) || lists("zh-CN/README.md", "zh-CN/"+page), "add %s to docs/zh-CN/README.md", page)
		}
		return nil
	})
	require.NoError(t, err)
}

// indexOf returns the page that must link to a page. Both are relative to docs.
func indexOf(page string) string {
	switch {
	case strings.HasPrefix(page, "zh-CN/"):
		return "zh-CN/README.md"
	case strings.HasPrefix(page, "contributing/"):
		return "../CONTRIBUTING.md"
	case strings.HasPrefix(page, "reference/benchmarks/"):
		return "reference/benchmarks.md"
	}
	return "README.md"
}

// linkedPages returns the other Markdown files to which a text of a page links. Their paths have the same base as the page's.
func linkedPages(page, text string) (targets []string) {
	for _, m := range linkTarget.FindAllStringSubmatch(text, -1) {
		file, _, _ := strings.Cut(m[1], "#")
		if path.Ext(file) == ".md" && !strings.Contains(file, ":") {
			targets = append(targets, path.Join(path.Dir(page), file))
		}
	}
	return targets
}
