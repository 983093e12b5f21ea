// SPDX-License-Identifier: MIT

package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/userfile"
	"github.com/troupe-go/troupe/transport"
)

const (
	// reloadEvery is how often certificate files are read again, so that renewal needs no restart.
	reloadEvery = 5 * time.Second
	// reloadWarnEvery is how often invalid files are logged.
	reloadWarnEvery = time.Minute
	// minTokenBytes is the length below which admin.Token never accepts a token.
	minTokenBytes = 16
	maxTokensFile = 1 << 20
)

// loadSecrets reads the files of certificates and tokens.
func (s *Server) loadSecrets() error {
	c := &s.cfg
	if c.AdminTokens != "" {
		holders, err := readTokens(c.AdminTokens)
		if err != nil {
			return badConfig("-admin-tokens: %w", err)
		}
		c.Admin.Allow, c.adminSecret = admin.Token(holders...), fmt.Sprint(holders)
	}
	if cc := c.Node.Cluster; c.Certs != "" && cc != nil && cc.Credentials != nil {
		s.keepLoading("certs", cc.Credentials.Reload)
	}
	if c.TLSCert == "" {
		return nil
	}
	var current atomic.Pointer[tls.Certificate]
	load := func() error {
		cert, err := tls.LoadX509KeyPair(c.TLSCert, c.TLSKey)
		if err != nil {
			return err
		}
		if cert.Leaf != nil && time.Now().After(cert.Leaf.NotAfter) {
			return fmt.Errorf("the certificate expired on %s", cert.Leaf.NotAfter.Format(time.DateOnly))
		}
		current.Store(&cert)
		return nil
	}
	if err := load(); err != nil {
		return badConfig("-tls-cert %s: %w; it needs a valid PEM certificate, and -tls-key the key of that certificate", c.TLSCert, err)
	}
	s.tls = &tls.Config{
		MinVersion:     tls.VersionTLS12,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return current.Load(), nil },
	}
	s.keepLoading("tls-cert", load)
	return nil
}

// loadCredentials reads the files of a node. It also verifies the certificate as other nodes will,
// because their refusal would show only as a timeout.
func loadCredentials(dir, node string) (*transport.Credentials, error) {
	certFile, keyFile, caFile := filepath.Join(dir, node+".pem"), filepath.Join(dir, node+".key"), filepath.Join(dir, "ca.pem")
	credentials, err := transport.LoadCredentials(certFile, keyFile, caFile)
	if err != nil {
		return nil, err
	}
	pair, err := tls.LoadX509KeyPair(certFile, keyFile)
	if err != nil {
		return nil, err
	}
	pool := func(file string) *x509.CertPool {
		text, e := os.ReadFile(file)
		err = cmp.Or(err, e)
		p := x509.NewCertPool()
		p.AppendCertsFromPEM(text)
		return p
	}
	opts := x509.VerifyOptions{Roots: pool(caFile), Intermediates: pool(certFile), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}}
	if err == nil {
		_, err = pair.Leaf.Verify(opts)
	}
	return credentials, err
}

func (s *Server) keepLoading(flagName string, load func() error) {
	log := s.cfg.Node.Logger
	s.Go(func(ctx context.Context) error {
		tick := time.NewTicker(reloadEvery)
		defer tick.Stop()
		var warned time.Time
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-tick.C:
				err := load()
				if err != nil && time.Since(warned) >= reloadWarnEvery {
					warned = time.Now()
					log.Warn("server: failed to reload a certificate, keeping the old one", "flag", flagName, "err", err)
				}
			}
		}
	})
}

// readTokens parses lines of the form "USER PERMISSION TOKEN". Its errors quote nothing from the
// file, because a token may be in the wrong column.
func readTokens(file string) ([]admin.Holder, error) {
	text, err := userfile.ReadText(file, maxTokensFile)
	if err != nil {
		return nil, err
	}
	var holders []admin.Holder
	for i, line := range strings.Split(string(text), "\n") {
		f := strings.Fields(line)
		if len(f) == 0 || strings.HasPrefix(f[0], "#") {
			continue
		}
		holder, ok := parseHolder(f)
		if !ok {
			return nil, fmt.Errorf("%s:%d: want a user, one of look, read, support, change and operate, and a token of at least %d characters", file, i+1, minTokenBytes)
		}
		if slices.ContainsFunc(holders, func(h admin.Holder) bool { return h.Token == f[2] }) {
			return nil, fmt.Errorf("%s:%d: an earlier line has the same token; give each operator another one", file, i+1)
		}
		holders = append(holders, holder)
	}
	if len(holders) == 0 {
		return nil, fmt.Errorf("%s has no operator; add a line USER PERMISSION TOKEN", file)
	}
	return holders, nil
}

// parseHolder reads the fields of a line of the tokens file.
func parseHolder(fields []string) (h admin.Holder, ok bool) {
	if len(fields) != 3 || len(fields[2]) < minTokenBytes {
		return h, false
	}
	h = admin.Holder{User: fields[0], Token: fields[2]}
	if fields[1] == admin.SupportRole.String() {
		h.Most = admin.SupportRole
		return h, true
	}
	err := h.Most.UnmarshalText([]byte(fields[1]))
	return h, err == nil
}
