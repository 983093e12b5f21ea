// SPDX-License-Identifier: MIT

package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// originalOf returns the page of which a file is a complete translation.
func originalOf(file string) (original string, ok bool) {
	if file == "README.zh-CN.md" {
		return "README.md", true
	}
	page, isChinese := strings.CutPrefix(file, "docs/zh-CN/")
	return "docs/" + page, isChinese && page != "README.md" // the Chinese index lists fewer pages
}

// checkTranslation compares the number of sections and the code of a translation with its original.
// Comments and diagrams may differ. pages has the text of all Markdown files, by path.
func checkTranslation(file, original string, pages map[string]string) error {
	if pages[original] == "" {
		return fmt.Errorf("%s: its original %s does not exist", file, original)
	}
	if got, want := countSections(pages[file]), countSections(pages[original]); got != want {
		return fmt.Errorf("%s: %d sections (##), %s has %d", file, got, original, want)
	}
	got, want := fencedBlocks(file, pages[file]), fencedBlocks(original, pages[original])
	if len(got) != len(want) {
		return fmt.Errorf("%s: %d code blocks, %s has %d", file, len(got), original, len(want))
	}
	for i, b := range got {
		if b.language != want[i].language || !slices.Equal(codeLines(b), codeLines(want[i])) {
			return fmt.Errorf("%s:%d: the code differs from %s:%d", file, b.line, original, want[i].line)
		}
	}
	return nil
}

func countSections(text string) int {
	count := strings.Count(text, "\n## ")
	for _, b := range fencedBlocks("", text) {
		count -= strings.Count("\n"+b.code, "\n## ")
	}
	return count
}

// stringOrComment matches string literals too, because they can contain the mark of a comment.
// A directive such as //troupe:client has no space after its mark, and counts as code.
var stringOrComment = regexp.MustCompile(`"(?:\\.|[^"\\])*"|'[^']*'|` + "`[^`]*`" + `|(?:^|\s)(?://|#+)(?:\s.*|$)`)

// codeLines returns the lines of a block that a translation must keep.
func codeLines(b block) (lines []string) {
	if b.language == "mermaid" {
		return nil
	}
	for line := range strings.SplitSeq(b.code, "\n") {
		line = stringOrComment.ReplaceAllStringFunc(line, func(match string) string {
			if strings.ContainsAny(match[:1], "\"'`") {
				return match
			}
			return ""
		})
		line = strings.TrimRight(line, " \t")
		if line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}
