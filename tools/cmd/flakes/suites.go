// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"
)

// A suite is the tests that one process runs: those of a package, or a browser script.
type suite struct {
	name    string // the package's directory or the script, relative to the root
	dir     string // the working directory
	command func(seed int64) []string
}

// prepare returns the suites that the arguments name, and writes their test binaries to the directory binaries.
func prepare(ctx context.Context, o options, arguments []string, binaries string) ([]suite, error) {
	var suites []suite
	var patterns []string
	for _, argument := range arguments {
		if filepath.Ext(argument) == ".mjs" {
			suites = append(suites, scriptSuite(o.root, argument))
		} else {
			patterns = append(patterns, argument)
		}
	}
	dirs, err := packageDirs(ctx, o.root, patterns)
	if err != nil {
		return nil, err
	}

	buildFlags := []string{"-race=" + strconv.FormatBool(o.race)}
	if o.delay {
		overlay, err := writeDelayOverlay(ctx, o.root, binaries)
		if err != nil {
			return nil, err
		}
		buildFlags = append(buildFlags, "-overlay="+overlay)
	}
	builds, ctx := errgroup.WithContext(ctx)
	builds.SetLimit(o.jobs)
	packages := make([]suite, len(dirs))
	for i, dir := range dirs {
		builds.Go(func() (err error) {
			packages[i], err = packageSuite(ctx, o, dir, filepath.Join(binaries, strconv.Itoa(i)+".test"), buildFlags)
			return err
		})
	}
	err = builds.Wait()
	if err != nil {
		return nil, err
	}
	suites = append(suites, slices.DeleteFunc(packages, func(s suite) bool { return s.command == nil })...)
	if len(suites) == 0 {
		return nil, errors.New("the arguments and flags select no test")
	}
	return suites, nil
}

func scriptSuite(root, script string) suite {
	path := filepath.Join(root, script)
	return suite{
		name: script, dir: filepath.Dir(filepath.Dir(path)),
		command: func(int64) []string { return []string{"node", path} },
	}
}

// packageDirs returns the directories of the matching packages that have tests.
func packageDirs(ctx context.Context, root string, patterns []string) ([]string, error) {
	if len(patterns) == 0 {
		return nil, nil
	}
	const format = "{{if or .TestGoFiles .XTestGoFiles}}{{.Dir}}{{end}}"
	list := exec.CommandContext(ctx, "go", append([]string{"list", "-f", format}, patterns...)...)
	list.Dir, list.Stderr = root, os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == '\n' }), nil
}

// packageSuite builds the test binary of the package in dir. It returns the zero suite if the
// options select none of the package's tests.
func packageSuite(ctx context.Context, o options, dir, binary string, buildFlags []string) (suite, error) {
	tests, err := testNames(dir, o.virtual)
	if err != nil {
		return suite{}, err
	}
	tests = slices.DeleteFunc(tests, func(test string) bool { return !o.run.MatchString(test) })
	if len(tests) == 0 {
		return suite{}, nil
	}
	name, err := filepath.Rel(o.root, dir)
	if err != nil {
		return suite{}, err
	}
	build := exec.CommandContext(ctx, "go", append([]string{"test", "-c", "-vet=off", "-o", binary}, buildFlags...)...)
	build.Dir = dir
	out, err := build.CombinedOutput()
	if err != nil {
		return suite{}, fmt.Errorf("build the tests of %s: %w\n%s", name, err, out)
	}
	command := func(seed int64) []string {
		return []string{
			binary, "-test.short=" + strconv.FormatBool(!o.landing), "-test.v", "-test.timeout=" + o.timeout.String(),
			"-test.run=^(" + strings.Join(tests, "|") + ")$", "-test.shuffle=" + strconv.FormatInt(seed, 10),
		}
	}
	return suite{name: filepath.ToSlash(name), dir: dir, command: command}, nil
}
