// SPDX-License-Identifier: MIT

package docs

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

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
