// SPDX-License-Identifier: MIT

//go:build unix

package main

import (
	"crypto/tls"
	"crypto/x509"
	"net/http/httptest"
)

// loopbackTLS configures servers and clients with the certificate of package httptest, which is the
// same in every process.
func loopbackTLS() *tls.Config {
	s := httptest.NewTLSServer(nil)
	defer s.Close()
	roots := x509.NewCertPool()
	roots.AddCert(s.Certificate())
	return &tls.Config{Certificates: s.TLS.Certificates, RootCAs: roots, MinVersion: tls.VersionTLS13}
}
