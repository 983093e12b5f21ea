// SPDX-License-Identifier: MIT

// The check of the JavaScript that a further go:generate line makes from the TypeScript client.

package gen

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const outfileFlag = "--outfile="

// esbuildLine omits the lines with quotes or variables, which only go generate can expand.
var esbuildLine = regexp.MustCompile(`(?m)^//go:generate go tool esbuild ([^"$\n]+)$`)

// checkBundles reports the outdated outputs of the esbuild lines in goFile that read the TypeScript client.
func checkBundles(ctx context.Context, goFile string, o Options) error {
	source, err := os.ReadFile(goFile)
	if err != nil {
		return err
	}
	isClient := func(arg string) bool { return filepath.Clean(arg) == filepath.Join(o.Dir, o.TS) }
	var bundles []output
	for _, line := range esbuildLine.FindAllStringSubmatch(string(source), -1) {
		args := strings.Fields(line[1])
		outfile := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, outfileFlag) })
		dependsOnFolder := slices.Contains(args, "--sourcemap=inline") || slices.Contains(args, "--sourcemap=both")
		if outfile < 0 || dependsOnFolder || !slices.ContainsFunc(args, isClient) || lacksEsbuild(ctx) {
			continue
		}
		bundle, err := buildBundle(ctx, args, outfile)
		if err != nil {
			return err
		}
		bundles = append(bundles, bundle)
	}
	return finish(bundles, o)
}

// lacksEsbuild is true for the starters in troupe's own repository, whose pages npm builds.
func lacksEsbuild(ctx context.Context) bool {
	tools, err := exec.CommandContext(ctx, "go", "list", "tool").Output()
	return err == nil && !strings.Contains(string(tools), "/esbuild\n")
}

// buildBundle runs esbuild, with args[outfile] redirected to a temporary folder.
func buildBundle(ctx context.Context, args []string, outfile int) (output, error) {
	bundle := output{name: strings.TrimPrefix(args[outfile], outfileFlag)}
	dir, err := os.MkdirTemp("", "troupe-gen-")
	if err != nil {
		return bundle, err
	}
	defer os.RemoveAll(dir)
	temporary := filepath.Join(dir, filepath.Base(bundle.name))
	args = slices.Concat([]string{"tool", "esbuild"}, args[:outfile], []string{outfileFlag + temporary}, args[outfile+1:])
	printed, err := exec.CommandContext(ctx, "go", args...).CombinedOutput()
	if err != nil {
		return bundle, fmt.Errorf("check %s: go tool esbuild: %w\n%s", bundle.name, err, printed)
	}
	bundle.content, err = readOutput(temporary)
	return bundle, err
}
