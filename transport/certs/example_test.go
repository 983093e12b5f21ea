// SPDX-License-Identifier: MIT

package certs_test

import (
	"crypto/tls"
	"fmt"
	"time"

	"github.com/troupe-go/troupe/transport/certs"
)

// A deployment tool creates the CA of a cluster, and a certificate for the voter n1.
func Example() {
	const year = 365 * 24 * time.Hour
	ca, err := certs.NewCA("mygame", 10*year) // keep ca.PEM() to issue more certificates later
	panicOn(err)
	certPEM, keyPEM, err := ca.Issue("n1", []string{"voter"}, year) // the files n1.pem and n1.key
	panicOn(err)

	pair, err := tls.X509KeyPair(certPEM, keyPEM)
	panicOn(err)
	fmt.Println(pair.Leaf.URIs)
	// Output: [troupe://mygame/voter/n1]
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
