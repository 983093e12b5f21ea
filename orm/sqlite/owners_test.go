// SPDX-License-Identifier: MIT

package sqlite

import (
	"path/filepath"
	"testing"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestOwners: see ormtest.RunOwners.
func TestOwners(t *testing.T) {
	testlevel.Long(t, "the conformance suite has a short one")
	s, err := Open(filepath.Join(t.TempDir(), "owners.db"), Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	ormtest.RunOwners(t, s, true, 500)
}
