// SPDX-License-Identifier: MIT

package mysql

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"

	"github.com/go-sql-driver/mysql"
)

// tlsMode is a value of ssl-mode. A larger one is stronger.
type tlsMode int

const (
	tlsUnset tlsMode = iota
	tlsPreferred
	tlsRequired
	tlsVerifyCA
	tlsVerifyIdentity
)

// tlsParams collects the parameters about TLS. If they differ, the strongest applies.
type tlsParams struct {
	mode          tlsMode
	off           bool
	ca, cert, key string
	minVersion    uint16
}

const tlsRemedy = "ssl-mode=DISABLED, PREFERRED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY (or tls=true), with ssl-ca, ssl-cert and ssl-key for PEM files"

func (p *tlsParams) add(name, value string) error {
	key := paramKey(name)
	switch key {
	case "sslca", "sslrootcert", "serversslcert":
		if p.ca = value; value == "" {
			return fmt.Errorf("the parameter %s is empty; set it to a PEM file, or remove it", name)
		}
		return nil
	case "sslcert":
		p.cert = value
		return nil
	case "sslkey":
		p.key = value
		return nil
	case "enabledtlsprotocols", "tlsversions", "tlsversion":
		if !strings.Contains(value, "1.2") && strings.Contains(value, "1.3") {
			p.minVersion = tls.VersionTLS13
		}
		return nil
	}
	mode := tlsUnset
	switch key + "=" + strings.ReplaceAll(paramKey(value), " ", "") {
	case "sslmode=disabled", "sslmode=disable", "ssl=false", "ssl=0", "usessl=false":
		p.off = true
	case "requiressl=false", "verifyservercertificate=false", "sslverifycert=false", "sslverifyidentity=false":
	case "sslmode=preferred", "sslmode=prefer":
		mode = tlsPreferred
	case "sslmode=required", "sslmode=require", "sslmode=trust", "usessl=true", "requiressl=true",
		"sslaccept=acceptinvalidcerts", `ssl={"rejectunauthorized":false}`:
		mode = tlsRequired
	case "sslmode=verifyca", "verifyservercertificate=true", "sslverifycert=true":
		mode = tlsVerifyCA
	case "sslmode=verifyidentity", "sslmode=verifyfull", "sslaccept=strict", "sslverifyidentity=true",
		"ssl=true", "ssl=1", `ssl={"rejectunauthorized":true}`:
		mode = tlsVerifyIdentity
	default:
		return fmt.Errorf("the parameter %s or its value is not supported; use %s", name, tlsRemedy)
	}
	p.mode = max(p.mode, mode)
	return nil
}

// apply combines the parameters with the driver's own, tls, which cfg has parsed. The default is tlsPreferred.
func (p tlsParams) apply(cfg *mysql.Config) error {
	if p == (tlsParams{}) && cfg.TLSConfig != "" {
		return nil
	}
	switch cfg.TLSConfig {
	case "":
	case "false":
		p.off = true
	case "preferred":
		p.mode = max(p.mode, tlsPreferred)
	case "skip-verify":
		p.mode = max(p.mode, tlsRequired)
	case "true":
		p.mode = tlsVerifyIdentity
	default:
		return errors.New("the parameter tls names a registered configuration; remove the other parameters about TLS")
	}
	if p.key == "" && p.ca == "" { // Prisma's sslcert is the CA file
		p.ca, p.cert = p.cert, ""
	}
	if p.ca == "system" {
		p.ca, p.mode = "", tlsVerifyIdentity
	}
	switch {
	case p.ca != "":
		p.mode = max(p.mode, tlsVerifyCA)
	case p.mode == tlsVerifyCA: // every owner of a domain can get a certificate from a public CA
		p.mode = tlsVerifyIdentity
	case p.key != "", p.minVersion != 0:
		p.mode = max(p.mode, tlsRequired)
	}
	switch {
	case p.mode == tlsUnset && (p.off || !isTCP(cfg)): // a Unix socket or a tunnel needs no TLS
		return nil
	case p.mode == tlsUnset:
		p.mode = tlsPreferred
	case p.off:
		return errors.New("the URL turns TLS both on and off; keep only " + tlsRemedy)
	}
	host, _, _ := net.SplitHostPort(cfg.Addr) // a Unix socket has none
	config, err := p.config(host)
	cfg.TLS, cfg.AllowFallbackToPlaintext = config, p.mode == tlsPreferred
	return err
}

func (p tlsParams) config(host string) (*tls.Config, error) {
	config := &tls.Config{
		ServerName: host, MinVersion: cmp.Or(p.minVersion, tls.VersionTLS12),
		InsecureSkipVerify: p.mode < tlsVerifyIdentity, //nolint:gosec // only the stronger modes verify the server
	}
	if p.ca != "" {
		pem, err := os.ReadFile(p.ca)
		if err != nil {
			return nil, fmt.Errorf("ssl-ca: %w", err)
		}
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("ssl-ca: %s has no PEM certificate", p.ca)
		}
	}
	if p.cert != "" || p.key != "" {
		pair, err := tls.LoadX509KeyPair(p.cert, p.key)
		if err != nil {
			return nil, fmt.Errorf("ssl-cert and ssl-key: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	if p.mode == tlsVerifyCA {
		config.VerifyConnection = func(state tls.ConnectionState) error {
			opts := x509.VerifyOptions{Roots: config.RootCAs, Intermediates: x509.NewCertPool()}
			for _, cert := range state.PeerCertificates[1:] {
				opts.Intermediates.AddCert(cert)
			}
			_, err := state.PeerCertificates[0].Verify(opts)
			return err
		}
	}
	return config, nil
}
