// SPDX-License-Identifier: MIT

package proctest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"testing"
)

// Build compiles pkg to the file bin. flags are those of go build.
func Build(ctx context.Context, bin, pkg string, flags ...string) error {
	args := slices.Concat([]string{"build"}, flags, []string{"-o", bin, pkg}) // -C must be the first flag
	if out, err := exec.CommandContext(ctx, "go", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", pkg, err, out)
	}
	return nil
}

// Output runs cmd, and returns its standard output and error. It fails the test if cmd fails.
func Output(t testing.TB, cmd *exec.Cmd) string {
	t.Helper()
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, output)
	}
	return string(output)
}

const childVariable = "TROUPE_TEST_CHILD"

// Child returns a command that runs this test binary again. Its TestMain must check IsChild.
func Child(args ...string) *exec.Cmd {
	cmd := exec.Command(os.Args[0], args...)
	cmd.Env = append(os.Environ(), childVariable+"=1")
	return cmd
}

// IsChild reports whether this process comes from Child, and must run the program instead of the tests.
func IsChild() bool { return os.Getenv(childVariable) != "" }
