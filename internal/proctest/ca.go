// SPDX-License-Identifier: MIT

package proctest

import (
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/troupe-go/troupe/transport/certs"
)

// These lifetimes outlast jumps of the wall clock, and the console does not warn about them.
const (
	caLifetime   = 365 * 24 * time.Hour
	certLifetime = 30 * 24 * time.Hour
)

// A CA writes certificates to a directory, as the flag -certs of package server expects them.
type CA struct {
	dir    string
	issuer *certs.CA
}

// NewCA creates the CA of a cluster, and writes ca.pem. dir must exist.
func NewCA(dir, cluster string) (*CA, error) {
	issuer, err := certs.NewCA(cluster, caLifetime)
	if err != nil {
		return nil, err
	}
	root, _, err := issuer.PEM()
	if err != nil {
		return nil, err
	}
	return &CA{dir, issuer}, os.WriteFile(filepath.Join(dir, "ca.pem"), root, 0o600)
}

// Issue writes NAME.pem and NAME.key.
func (ca *CA) Issue(name string, roles ...string) error {
	cert, key, err := ca.issuer.Issue(name, roles, certLifetime)
	if err != nil {
		return err
	}
	base := filepath.Join(ca.dir, name)
	return errors.Join(os.WriteFile(base+".pem", cert, 0o600), os.WriteFile(base+".key", key, 0o600))
}
