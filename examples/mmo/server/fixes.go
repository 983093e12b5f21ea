// SPDX-License-Identifier: MIT

//go:build hotfix

package server

import (
	"crypto/ed25519"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/hotfix"
)

// openFixes lets a node take hot fixes that were signed with the key whose public half is given.
// Programs for that are larger and take longer to build, so this one has a tag.
func (i *Instance) openFixes(desk *admin.Desk, key string) error {
	if key == "" {
		return nil
	}
	public, err := hotfix.ParseKey(key)
	if err != nil {
		return err
	}
	fixes, err := hotfix.Join(i.Node, hotfix.Config{Keys: []ed25519.PublicKey{public}})
	if err != nil {
		return err
	}
	desk.Mount("fixes", fixes.Handler())
	return nil
}
