// SPDX-License-Identifier: MIT

package docs

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

var (
	fencedCode = regexp.MustCompile("(?ms)^[ \t]*```(\\w*)\n(.*?)^[ \t]*```$")
	inlineCode = regexp.MustCompile("`[^`]*`")
	// linkTarget matches inline links, link definitions, and HTML attributes.
	linkTarget  = regexp.MustCompile(`(?m)(?:\]\(|^\[[^\]^]+\]: +|\b(?:href|src)=")([^\s)"]+)`)
	headingText = regexp.MustCompile(`(?m)^#{1,6} +(.*?) *$`)
	linkedText  = regexp.MustCompile(`\[([^\]]*)\]\([^)]*\)`)
	htmlAnchor  = regexp.MustCompile(`<a (?:id|name)="([^"]+)"`)
	notInAnchor = regexp.MustCompile(`[^\p{L}\p{N}_ -]`)
)

// TestLinks checks the relative links and anchors of all Markdown files.
func TestLinks(t *testing.T) {
	broken, err := brokenLinks(os.DirFS(".."))
	require.NoError(t, err)
	for _, link := range broken {
		t.Error(link)
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	broken, err := brokenLinks(fstest.MapFS{
		"a.md": {Data: []byte("# Top\n[ok](d/b.md#the-ormdoc-type) [ok](d/b.md#again-1) [ok](#top) [ok](d/) [ok](https://example.com/x)\n" +
			"`Of[T](code)`\n```go\nOf[T](code)\n```\n[bad](c.md) [bad](d/b.md#comment) <img src=\"x.png\">\n")},
		"d/b.md": {Data: []byte("## The `orm.Doc` type\n## Again\n## Again\n```sh\n# comment\n```\n[ok](../a.md) [bad](#top)\n")},
	})
	require.NoError(t, err)
	require.Equal(t, []string{
		"a.md: c.md: no such file", "a.md: d/b.md#comment: no such heading", "a.md: x.png: no such file",
		"d/b.md: #top: no such heading",
	}, broken)
}

// brokenLinks describes each relative link in a Markdown file whose target does not exist.
func brokenLinks(root fs.FS) ([]string, error) {
	pages := map[string]string{} // the text without code blocks, by file name
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (name == ".git" || name == "tmp" || name == "bin" || d.Name() == "node_modules"):
			return fs.SkipDir
		case path.Ext(name) != ".md":
			return nil
		}
		text, err := fs.ReadFile(root, name)
		pages[name] = fencedCode.ReplaceAllString(string(text), "")
		return err
	})
	var broken []string
	for name, text := range pages {
		for _, m := range linkTarget.FindAllStringSubmatch(inlineCode.ReplaceAllString(text, ""), -1) {
			if err := checkLink(root, pages, name, m[1]); err != nil {
				broken = append(broken, fmt.Sprintf("%s: %s: %v", name, m[1], err))
			}
		}
	}
	slices.Sort(broken)
	return broken, err
}

func checkLink(root fs.FS, pages map[string]string, from, link string) error {
	u, err := url.Parse(link)
	if err != nil || u.IsAbs() {
		return err
	}
	file := from
	if u.Path != "" {
		file = path.Join(path.Dir(from), u.Path)
	}
	if _, err := fs.Stat(root, file); err != nil {
		return errors.New("no such file")
	}
	if text, ok := pages[file]; ok && u.Fragment != "" && !slices.Contains(anchors(text), u.Fragment) {
		return errors.New("no such heading")
	}
	return nil
}

// anchors returns the anchors of a page, as GitHub derives them from its headings.
func anchors(text string) []string {
	var all []string
	seen := map[string]int{}
	for _, m := range headingText.FindAllStringSubmatch(text, -1) {
		title := strings.ToLower(linkedText.ReplaceAllString(m[1], "$1"))
		anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(title, ""), " ", "-")
		if seen[anchor]++; seen[anchor] > 1 {
			anchor = fmt.Sprintf("%s-%d", anchor, seen[anchor]-1)
		}
		all = append(all, anchor)
	}
	for _, m := range htmlAnchor.FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return all
}

// TestRecipes checks that each Go block of a recipe is an excerpt of the tested code.
func TestRecipes(t *testing.T) {
	for _, name := range []string{"items", "daily-reset", "stamina", "offline-earnings", "mail", "trading", "friends", "guilds"} {
		checkRecipes(t, readPage(t, "guides/gameplay/"+name+".md"), "../examples/recipes/*.go")
	}
	payments, _, _ := strings.Cut(readPage(t, "guides/data/payments.md"), "\n## Receive the webhook\n")
	checkRecipes(t, payments, "../examples/recipes/*.go")
	for _, name := range []string{"mail-to-all", "realms"} {
		checkRecipes(t, readPage(t, "guides/data/"+name+".md"), "../examples/recipes/realms/*.go")
	}
	checkRecipes(t, readPage(t, "guides/actors/async-calls.md"), "../gate/internal/asyncguide/game.go")
	pages, err := filepath.Glob("start/existing-server/*.md")
	require.NoError(t, err)
	require.NotEmpty(t, pages)
	for _, page := range append(pages, "start/existing-server.md") {
		checkRecipes(t, readPage(t, page), "../examples/studio/*.go", "../examples/studio/*/*.go", "../examples/studio/*/*.sql",
			"../gate/attach_protocols_test.go", "../account/dialog_test.go", "../chaos/transports/*.go")
	}
}

// checkRecipes checks the blocks of a text against the files that match the patterns.
func checkRecipes(t *testing.T, recipes string, patterns ...string) {
	var files []string
	for _, pattern := range patterns {
		matches, err := filepath.Glob(pattern)
		require.NoError(t, err)
		files = append(files, matches...)
	}
	var source strings.Builder
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		source.Write(text)
	}
	blocks := fencedCode.FindAllStringSubmatch(recipes, -1)
	require.NotEmpty(t, blocks)
	for _, block := range blocks {
		isCode := block[1] == "go" || block[1] == "sql"
		isAddition := strings.Contains(block[2], "\t// ...\n") // chaos/systemtest/launched pastes those
		if isCode && !isAddition && !strings.Contains(source.String(), "\n"+block[2]) {
			first, _, _ := strings.Cut(block[2], "\n")
			t.Errorf("the block that starts with %q differs from %s", first, patterns[0])
		}
	}
}
