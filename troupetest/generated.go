// SPDX-License-Identifier: MIT

package troupetest

import (
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// CheckGenerated fails the test if the output of "troupe gen" is out of date, so that a directive or a tag has no effect.
// It checks each go:generate line that runs "troupe gen", in the test's folder and below, and fails if there is none.
// It changes no file. Call it outside of a synctest bubble.
func CheckGenerated(t testing.TB) {
	t.Helper()
	err := readSourceFolders()
	if err != nil {
		t.Fatalf("troupetest: %v", err)
	}
	cmd := exec.CommandContext(t.Context(), "go", "generate", "-x", "-run", "troupe gen", "./...")
	cmd.Env = append(os.Environ(), "TROUPE_GEN_CHECK=1")
	output, err := cmd.CombinedOutput()
	switch {
	case err != nil:
		t.Fatalf("troupetest: the check of the generated code has failed: %v\n%s", err, output)
	case !strings.Contains(string(output), "troupe gen"): // -x prints each command
		t.Fatal(`troupetest: no Go file in this folder or below runs the generator; add a line such as "//go:generate go tool troupe gen"`)
	}
}

// readSourceFolders makes the cache of "go test" depend on the source files. An edited directive is only
// a comment, so it may leave the test's binary unchanged.
func readSourceFolders() error {
	return fs.WalkDir(os.DirFS("."), ".", func(name string, entry fs.DirEntry, err error) error {
		if name == "." {
			return err
		}
		hasNoPackages := strings.HasPrefix(entry.Name(), ".") || slices.Contains([]string{"node_modules", "vendor"}, entry.Name())
		isUnreadable := err != nil // such as the data of a running server
		if entry.IsDir() && (hasNoPackages || isUnreadable) {
			return fs.SkipDir
		}
		return nil
	})
}
