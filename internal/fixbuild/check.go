// SPDX-License-Identifier: MIT

package fixbuild

import (
	"context"
	"debug/buildinfo"
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/fixfile"
)

// Check looks whether the source in dir, from which a program is built, has a fix: else the bug
// comes back with its next start. It has it if the commit of the fix is part of the program's
// history, or if each function is as in the fix. Otherwise it returns the functions that are not.
func Check(ctx context.Context, file, dir string, fix fixfile.Head) (missing []string, err error) {
	info, err := buildinfo.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrProgram, err)
	}
	m := &maker{options: Options{Dir: dir}, program: &program{goVersion: info.GoVersion, module: info.Main.Path, env: buildEnv(info)}}
	commit := "HEAD"
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			commit = s.Value
		case "-tags":
			m.program.tags = strings.Split(s.Value, ",")
		}
	}
	if err := m.locate(ctx); err != nil {
		return nil, err
	}
	if fix.Source != "" && !strings.HasSuffix(fix.Source, "+") {
		if _, err := m.run(ctx, "git", "merge-base", "--is-ancestor", "--end-of-options", fix.Source, commit); err == nil {
			return nil, nil
		}
	}
	now := &tree{root: m.root, module: m.module, tags: m.program.tags, toolTags: m.toolTags}
	if err := now.read(); err != nil {
		return nil, err
	}
	for name, sum := range fix.Texts {
		if d := now.decls[name]; d == nil || fixfile.Sum([]byte(d.text)) != sum {
			missing = append(missing, name)
		}
	}
	slices.Sort(missing)
	return missing, nil
}
