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

// TestIndex checks that the site's navigation has every page.
func TestIndex(t *testing.T) {
	err := fs.WalkDir(os.DirFS("."), ".", func(page string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(page) != ".md" {
			return err
		}
		index := "README.md"
		if strings.HasPrefix(page, "zh-CN/") {
			index = "zh-CN/README.md"
		}
		if page != index && !slices.Contains(linkedPages(index, readPage(t, index)), page) {
			t.Errorf("add %s to docs/%s", page, index)
		}
		if strings.HasPrefix(page, "guides/") {
			listed := linkedPages("zh-CN/README.md", readPage(t, "zh-CN/README.md"))
			assert.True(t, slices.Contains(listed, page) || slices.Contains(listed, "zh-CN/"+page), "add %s to docs/zh-CN/README.md", page)
		}
		return nil
	})
	require.NoError(t, err)
}

// linkedPages returns the other Markdown files to which a text of a page links, relative to docs.
func linkedPages(page, text string) (targets []string) {
	for _, m := range linkTarget.FindAllStringSubmatch(text, -1) {
		file, _, _ := strings.Cut(m[1], "#")
		if path.Ext(file) == ".md" && !strings.Contains(file, ":") {
			targets = append(targets, path.Join(path.Dir(page), file))
		}
	}
	return targets
}
