// SPDX-License-Identifier: MIT

package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"os"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// newCertificate writes an ECDSA P-256 certificate and its key into one PEM file for a server. It
// returns the file and the clients' configuration, which allows only what current browsers
// negotiate: TLS 1.3 with X25519MLKEM768. All servers use crypto/tls with its defaults, so they
// choose the same cipher suite.
func newCertificate() (file string, clients *tls.Config) {
	const host = "game.test"
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	compare.Must(err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{host}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	compare.Must(err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	compare.Must(err)

	f, err := os.CreateTemp("", "troupe-bench-*.pem")
	compare.Must(err)
	compare.Must(pem.Encode(f, &pem.Block{Type: "CERTIFICATE", Bytes: der}))
	compare.Must(pem.Encode(f, &pem.Block{Type: "PRIVATE KEY", Bytes: private}))
	compare.Must(f.Close())

	leaf, err := x509.ParseCertificate(der)
	compare.Must(err)
	roots := x509.NewCertPool()
	roots.AddCert(leaf)
	return f.Name(), &tls.Config{RootCAs: roots, ServerName: host, MinVersion: tls.VersionTLS13, CurvePreferences: []tls.CurveID{tls.X25519MLKEM768}}
}

// tlsOf reads the second argument of a server, the file of newCertificate. Without one it returns nil.
func tlsOf(args []string) *tls.Config {
	if len(args) < 2 {
		return nil
	}
	cert, err := tls.LoadX509KeyPair(args[1], args[1])
	compare.Must(err)
	return &tls.Config{Certificates: []tls.Certificate{cert}}
}
