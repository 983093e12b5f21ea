// SPDX-License-Identifier: MIT

package server

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/atomicfile"
	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/userfile"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/certs"
)

const (
	caDays   = 3650
	nodeDays = 365
	maxDays  = 36500

	replaceCA = `follow "Replacing the CA" in docs/operate/certificates.md`
)

// certsJob is a run of one of the commands "certs".
type certsJob struct {
	cluster    string
	caDir, dir string
	days       int
	roles      []string
	names      []string
	out        io.Writer
}

func (c *Config) certsCommand(run func(*certsJob) error) func(*flag.FlagSet) commands.Func {
	return func(fs *flag.FlagSet) commands.Func {
		j := new(certsJob)
		fs.StringVar(&j.caDir, "ca", "ca", "`directory` of the CA, with its secret key (default: ca)")
		dir := fs.String("certs", "", "`directory` of the certificates (default: certs)")
		roles := fs.String("roles", "", "`roles` of the nodes, separated by commas; a voter needs the role voter")
		fs.IntVar(&j.days, "days", 0, "validity in `days` (default: 3650 for the CA, 365 for nodes)")
		return func(_ context.Context, env commands.Env, names []string) error {
			j.cluster, j.dir, j.names, j.out = cmp.Or(c.Name, "game"), cmp.Or(*dir, c.Certs, "certs"), names, env.Out
			if j.roles = splitList(*roles); len(j.roles) == 0 {
				j.roles = c.Cluster.Roles
			}
			if j.days < 0 || j.days > maxDays {
				return badConfig("-days must be between 1 and %d", maxDays)
			}
			return run(j)
		}
	}
}

func (j *certsJob) valid(defaultDays int) time.Duration {
	return time.Duration(cmp.Or(j.days, defaultDays)) * 24 * time.Hour
}

func createCA(j *certsJob) error {
	if err := checkAbsent(j.caDir, "ca", "a new CA would not accept the certificates of the old one; choose another -ca"); err != nil {
		return err
	}
	ca, err := certs.NewCA(j.cluster, j.valid(caDays))
	if err != nil {
		return err
	}
	cert, key, err := ca.PEM()
	if err == nil {
		err = j.writePair(j.caDir, "ca", cert, key)
	}
	if err == nil {
		fmt.Fprintf(j.out, "Keep %s where no node can read it.\n", filepath.Join(j.caDir, "ca.key"))
	}
	return err
}

func issueCerts(j *certsJob) error {
	return j.issue(func(name string) ([]string, error) {
		return j.roles, checkAbsent(j.dir, name, `use "certs renew", or delete the files to change the roles`)
	})
}

func renewCerts(j *certsJob) error {
	return j.issue(func(name string) ([]string, error) {
		text, err := userfile.ReadText(filepath.Join(j.dir, name+".pem"), maxPEMFile)
		if err != nil {
			return nil, fmt.Errorf(`%w; check -certs, or use "certs issue"`, err)
		}
		old, err := parseCert(text)
		if err != nil {
			return nil, fmt.Errorf("%s.pem: %w", name, err)
		}
		id, err := transport.IdentityOf(old)
		if err != nil {
			return nil, fmt.Errorf("%s.pem is not the certificate of a node: %w", name, err)
		}
		return id.Roles, nil
	})
}

// issue signs all certificates before it writes any, so that a wrong name changes nothing.
func (j *certsJob) issue(rolesOf func(name string) ([]string, error)) error {
	ca, root, err := j.loadCA()
	if err != nil {
		return err
	}
	pairs := make([][2][]byte, len(j.names))
	for i, name := range j.names {
		if (transport.Peer{NodeID: name, ClusterID: "c", Incarnation: 1}).Validate() != nil || strings.EqualFold(name, "ca") {
			return badConfig(`%.130q cannot name a certificate: want letters, digits, '.', '_' or '-', and not "ca"`, name)
		}
		roles, err := rolesOf(name)
		if err == nil {
			pairs[i][0], pairs[i][1], err = ca.Issue(name, roles, j.valid(nodeDays))
		}
		if err != nil {
			return err
		}
	}
	if err := j.trust(root); err != nil {
		return err
	}
	for i, name := range j.names {
		if err := j.writePair(j.dir, name, pairs[i][0], pairs[i][1]); err != nil {
			return err
		}
	}
	if time.Until(root.NotAfter) < j.valid(nodeDays) {
		fmt.Fprintf(j.out, "The CA expires on %s, and its certificates with it. Before then, %s.\n", root.NotAfter.Format(time.DateOnly), replaceCA)
	}
	return nil
}

func (j *certsJob) loadCA() (ca *certs.CA, root *x509.Certificate, err error) {
	cert, err := userfile.ReadText(filepath.Join(j.caDir, "ca.pem"), maxPEMFile)
	key, keyErr := userfile.ReadText(filepath.Join(j.caDir, "ca.key"), maxPEMFile)
	if err = cmp.Or(err, keyErr); err != nil {
		return nil, nil, badConfig(`%w; name the CA's directory with -ca, or create it with "certs ca"`, err)
	}
	if ca, err = certs.LoadCA(j.cluster, cert, key); err == nil {
		root, err = parseCert(cert)
	}
	if err == nil && time.Now().After(root.NotAfter) {
		err = fmt.Errorf("the CA expired on %s; %s", root.NotAfter.Format(time.DateOnly), replaceCA)
	}
	return ca, root, err
}

const maxPEMFile = 1 << 20

// trust writes ca.pem next to the certificates, unless it is there. The file may list several CAs.
func (j *certsJob) trust(root *x509.Certificate) error {
	file := filepath.Join(j.dir, "ca.pem")
	text, err := userfile.ReadText(file, maxPEMFile)
	if errors.Is(err, fs.ErrNotExist) {
		return atomicfile.WriteMode(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Raw}), 0o644)
	} else if err != nil {
		return err
	}
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if bytes.Equal(block.Bytes, root.Raw) {
			return nil
		}
	}
	return fmt.Errorf("%s is from another CA, so the nodes would refuse the new certificates; check -ca and -certs, or %s", file, replaceCA)
}

func parseCert(text []byte) (*x509.Certificate, error) {
	block, _ := pem.Decode(text)
	if block == nil {
		return nil, errors.New("not a PEM certificate")
	}
	return x509.ParseCertificate(block.Bytes)
}

func checkAbsent(dir, name, remedy string) error {
	for _, file := range []string{name + ".pem", name + ".key"} {
		if _, err := os.Lstat(filepath.Join(dir, file)); err == nil {
			return fmt.Errorf("%s exists: %s", filepath.Join(dir, file), remedy)
		}
	}
	return nil
}

func (j *certsJob) writePair(dir, name string, cert, key []byte) error {
	path := filepath.Join(dir, name)
	leaf, err := parseCert(cert)
	if err == nil {
		err = atomicfile.WriteMode(path+".key", key, 0o600)
	}
	if err == nil {
		err = atomicfile.WriteMode(path+".pem", cert, 0o644)
	}
	if err != nil {
		return err
	}
	roles := ""
	if id, err := transport.IdentityOf(leaf); err == nil {
		roles = ", roles: " + cmp.Or(strings.Join(id.Roles, ","), "none")
	}
	_, err = fmt.Fprintf(j.out, "Wrote %[1]s.pem and %[1]s.key, valid until %s%s.\n", path, leaf.NotAfter.Format(time.DateOnly), roles)
	return err
}
