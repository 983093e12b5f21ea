// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package live

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestStaticProgram links this test statically and runs it again.
func TestStaticProgram(t *testing.T) {
	const inner = "TROUPE_TEST_STATIC"
	err := Check()
	if static := os.Getenv(inner) != ""; errors.Is(err, ErrUnsupported) != static {
		t.Fatalf("linked statically: %t; Check returns %v", static, err)
	} else if static || !testlevel.IsLong() {
		return
	}
	cmd := exec.Command("go", "test", "-count=1", "-run=^TestStaticProgram$", "-ldflags=-linkmode=external -extldflags=-static", ".")
	cmd.Env = append(os.Environ(), inner+"=1")
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "ok ") {
		t.Fatalf("%v\n%s", err, out)
	}
}
