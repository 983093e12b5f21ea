// SPDX-License-Identifier: MIT

package postgres

import (
	"testing"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestOwners: see ormtest.RunOwners.
func TestOwners(t *testing.T) {
	testlevel.Long(t, "the conformance suite has a short one")
	ormtest.RunOwners(t, open(t, dsn(t)), true, 1000)
}
