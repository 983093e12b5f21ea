// SPDX-License-Identifier: MIT

package conversations

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestCSharpOverTLS: .NET has another stream for TLS than for TCP. It takes no certificate
// that the system does not trust.
func TestCSharpOverTLS(t *testing.T) {
	t.Parallel()
	dll := csharp(t)
	if dll == "" {
		t.Skip("a long test that needs dotnet")
	}
	w := newWorld(t, time.Minute)
	addr, trusted := tlsInFrontOf(t, w.ports[0].addr)
	for _, c := range []struct{ certificates, state string }{{trusted, "state connected n0"}, {os.DevNull, "state disconnected"}} {
		p := program("env", "SSL_CERT_FILE="+c.certificates, "SSL_CERT_DIR="+t.TempDir(), "dotnet", dll, "play")(t)
		p.login("ticket " + url("n0", false) + " " + w.token(7))
		p.do("start", "phone", "60000", "n0=tls://"+addr)
		p.see(c.state)
		if c.certificates != trusted {
			continue
		}
		for i, text := range []string{"one", "two", "three"} {
			p.do("call", "a", strconv.Itoa(int(methods()["Say"])), encode(text))
			p.see(fmt.Sprintf("reply a %s %d", text, i+1))
		}
		p.do("close")
		p.see("state ended closed")
	}
}

// tlsInFrontOf ends TLS and passes on to addr. It returns its own address and a file with its
// certificate.
func tlsInFrontOf(t *testing.T, addr string) (front, certificate string) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		DNSNames: []string{"localhost"}, IsCA: true, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	require.NoError(t, err)
	certificate = filepath.Join(t.TempDir(), "front.pem")
	require.NoError(t, os.WriteFile(certificate, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o644))
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}, MinVersion: tls.VersionTLS12})
	require.NoError(t, err)
	var all sync.WaitGroup
	all.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			all.Go(func() { pipe(&all, conn, addr) })
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		all.Wait()
	})
	_, port, err := net.SplitHostPort(listener.Addr().String())
	require.NoError(t, err)
	return "localhost:" + port, certificate
}

func pipe(all *sync.WaitGroup, conn net.Conn, addr string) {
	defer conn.Close()
	back, err := net.Dial("tcp", addr)
	if err != nil {
		return
	}
	all.Go(func() {
		_, _ = io.Copy(back, conn)
		_ = back.Close()
	})
	_, _ = io.Copy(conn, back)
}
