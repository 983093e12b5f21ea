// SPDX-License-Identifier: MIT

//go:build unix

package main

import (
	"crypto/tls"
	"crypto/x509"
	"net/http/httptest"

	"github.com/troupe-go/troupe/examples/mmo/bots"
	"github.com/troupe-go/troupe/examples/mmo/server"
)

// gatewayThreads is what the example's command adds to GOMAXPROCS for its gateways.
func gatewayThreads(nodes int) int { return max(nodes-1, 0) }

func secureServer(cfg *server.Config) { cfg.GateTLS = loopbackTLS() }

func secureBots(cfg *bots.Config) { cfg.TLS = loopbackTLS() }

// loopbackTLS configures servers and clients with the certificate of package httptest, which is the
// same in every process.
func loopbackTLS() *tls.Config {
	s := httptest.NewTLSServer(nil)
	defer s.Close()
	roots := x509.NewCertPool()
	roots.AddCert(s.Certificate())
	return &tls.Config{Certificates: s.TLS.Certificates, RootCAs: roots, MinVersion: tls.VersionTLS13}
}
