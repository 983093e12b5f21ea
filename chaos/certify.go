// SPDX-License-Identifier: MIT

package main

import (
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/troupe-go/troupe/transport/certs"
)

// certify makes the CA and a certificate for every node. They outlive the jumps
// of wall clocks.
// lasting is so long that the console does not warn.
const lasting = 30 * 24 * time.Hour

func (c *cluster) certify() error {
	var err error
	if c.ca, err = certs.NewCA("chaos", lasting); err != nil {
		return err
	}
	root, _, err := c.ca.PEM()
	if err != nil {
		return err
	}
	for i := range nodes {
		if err := c.issue(i); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(c.dir, "ca.crt"), root, 0o600)
}

// issue writes the certificate of the node at place i for its present name.
func (c *cluster) issue(i int) error {
	var roles []string
	if i < voters {
		roles = []string{"voter"}
	}
	crt, key, err := c.ca.Issue(c.names[i], roles, lasting)
	if err != nil {
		return err
	}
	base := filepath.Join(c.dir, c.names[i])
	return errors.Join(os.WriteFile(base+".crt", crt, 0o600), os.WriteFile(base+".key", key, 0o600))
}
