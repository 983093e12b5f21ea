// SPDX-License-Identifier: MIT

package transport

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
)

// TLS returns a configuration for connections of other protocols, for either end: TLS 1.3, and
// both sides present a certificate of the cluster's authority. check decides about the other
// side's, whose chain is good; see IdentityOf. It never sees one of another cluster. Replace and
// Reload change the configuration, too.
func (c *Credentials) TLS(check func(leaf *x509.Certificate) error) *tls.Config {
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		GetCertificate:         func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return &c.cur.Load().cert, nil },
		GetClientCertificate:   func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &c.cur.Load().cert, nil },
		ClientAuth:             tls.RequireAnyClientCert,
		InsecureSkipVerify:     true, // of the DNS name only, as in tlsConfig
		SessionTicketsDisabled: true,
		VerifyConnection: func(cs tls.ConnectionState) error {
			if len(cs.PeerCertificates) == 0 {
				return fmt.Errorf("%w: no certificate", ErrIdentity)
			}
			return verifyChain(cs.PeerCertificates, c.cur.Load().roots, x509.ExtKeyUsageAny, func(leaf *x509.Certificate) error {
				own, err := c.identity()
				if err != nil {
					return err
				}
				if id, err := IdentityOf(leaf); err == nil && id.ClusterID != own.ClusterID {
					return fmt.Errorf("%w: certificate is for cluster %q", ErrWrongCluster, id.ClusterID)
				}
				return check(leaf)
			})
		},
	}
}
