// SPDX-License-Identifier: MIT

package transport

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
)

// TLS returns a TLS configuration for other protocols, for the client or the server. It
// requires TLS 1.3, and a certificate from the cluster's CA on both sides. check receives the
// peer's certificate after its chain was verified, and accepts or refuses it; see IdentityOf.
// Certificates of another cluster are refused before check. Replace and Reload also apply to
// the returned configuration.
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
