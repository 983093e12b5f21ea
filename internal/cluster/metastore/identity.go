// SPDX-License-Identifier: MIT

package metastore

import (
	"bytes"
	"fmt"
)

// keyIdentity is the key of SetIdentity in the stable store.
var keyIdentity = []byte("troupe/identity")

// SetIdentity stores a label of package identity, which Survey and ReadDirectory then report.
func (n *Node) SetIdentity(label []byte) error {
	if bytes.Equal(label, *n.identity.Load()) {
		return nil
	}
	if err := n.stores.log.Set(keyIdentity, label); err != nil {
		return fmt.Errorf("metastore: identity: %w", err)
	}
	n.identity.Store(&label)
	return nil
}

func (n *Node) loadIdentity() error {
	label, err := n.stores.get(keyIdentity)
	if err != nil {
		return fmt.Errorf("metastore: identity: %w", err)
	}
	n.identity.Store(&label)
	return nil
}
