// SPDX-License-Identifier: MIT

package certs

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"net"
	"net/url"
	"time"

	"github.com/troupe-go/troupe/transport"
)

// IssueAt is Issue for a certificate that also serves ordinary TLS clients. hosts lists the DNS names and
// IP addresses that those clients dial. Nodes do not need hosts to authenticate each other.
func (ca *CA) IssueAt(nodeID string, roles, hosts []string, valid time.Duration) (certPEM, keyPEM []byte, err error) {
	id := transport.Peer{ClusterID: ca.clusterID, NodeID: nodeID, Roles: roles, Incarnation: 1}
	if err := id.Validate(); err != nil {
		return nil, nil, fmt.Errorf("certs: %w", err)
	}
	tmpl, err := template(nodeID, valid)
	if err != nil {
		return nil, nil, err
	}
	tmpl.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	tmpl.URIs = []*url.URL{transport.IdentityURI(id)}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			tmpl.IPAddresses = append(tmpl.IPAddresses, ip)
		} else {
			tmpl.DNSNames = append(tmpl.DNSNames, host)
		}
	}
	return ca.sign(tmpl)
}

// sign generates a key and signs a certificate for it, which expires no later than the CA.
func (ca *CA) sign(tmpl *x509.Certificate) (certPEM, keyPEM []byte, err error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, fmt.Errorf("certs: %w", err)
	}
	if tmpl.NotAfter.After(ca.cert.NotAfter) {
		tmpl.NotAfter = ca.cert.NotAfter
	}
	tmpl.KeyUsage = x509.KeyUsageDigitalSignature
	der, err := x509.CreateCertificate(rand.Reader, tmpl, ca.cert, key.Public(), ca.key)
	if err != nil {
		return nil, nil, fmt.Errorf("certs: %w", err)
	}
	return encode(der, key)
}
