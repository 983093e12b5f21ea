// SPDX-License-Identifier: MIT

// Package connect opens connections to NATS. Its errors have no credentials.
package connect

import (
	"crypto/tls"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Split returns the URLs in the value of the flag -nats.
func Split(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r <= ' ' })
}

// Normalize adds missing schemes. It refuses a malformed URL, which the client would quote in its error.
func Normalize(servers []string) ([]string, error) {
	var urls []string
	for i, server := range Split(strings.Join(servers, ",")) {
		if !strings.Contains(server, "://") {
			server = "nats://" + server
		}
		if u, err := url.Parse(server); err != nil || u.Hostname() == "" || strings.Contains(u.Path+u.RawQuery+u.Fragment, "@") {
			return nil, fmt.Errorf("URL number %d is invalid: want nats://USER:PASSWORD@HOST:PORT, with reserved characters written as %%XX", i+1)
		}
		urls = append(urls, server)
	}
	return urls, nil
}

// Open connects to one of the servers, whose URLs are from Normalize. The connection ends with its first failure.
// The caller closes it. config may be nil.
func Open(urls []string, config *tls.Config, options ...nats.Option) (jetstream.JetStream, error) {
	options = append(options, nats.Name("troupe"), nats.NoReconnect(), nats.PingInterval(5*time.Second),
		nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {})) // the default prints, and the requests report the same
	if config != nil {
		options = append(options, nats.Secure(config))
	}
	conn, err := nats.Connect(strings.Join(urls, ","), options...)
	if err != nil {
		return nil, fmt.Errorf("connect to NATS: %w", err)
	}
	js, err := jetstream.New(conn)
	if err != nil {
		conn.Close()
	}
	return js, err
}
