// SPDX-License-Identifier: MIT

package forwarded

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPlatforms(t *testing.T) {
	const forwardedFor = "X-Forwarded-For: "
	for name, row := range map[string]struct {
		variable, peer, headers string
		client                  string
		known                   bool
	}{
		"Fly":       {"FLY_APP_NAME", "172.16.3.2", forwardedFor + "192.0.2.1, 203.0.113.7, 198.51.100.1\nFly-Client-IP: 203.0.113.7", "203.0.113.7", true},
		"Render":    {"RENDER", "10.1.2.3", forwardedFor + "192.0.2.1,203.0.113.7, 198.51.100.1, 10.19.6.5\nCF-Connecting-IP: 203.0.113.7", "203.0.113.7", true},
		"Railway":   {"RAILWAY_ENVIRONMENT_ID", "100.64.0.2", forwardedFor + "203.0.113.7, 198.51.100.1\nX-Real-IP: 203.0.113.7", "203.0.113.7", true},
		"Cloud Run": {"K_SERVICE", "169.254.1.1", forwardedFor + "192.0.2.1,203.0.113.7", "203.0.113.7", true},

		"Fly's header is missing":   {"FLY_APP_NAME", "172.16.3.2", forwardedFor + "198.51.100.1", "172.16.3.2", false},
		"headers of other platform": {"", "10.0.0.1", forwardedFor + "203.0.113.7\nFly-Client-IP: 192.0.2.1\nX-Real-IP: 192.0.2.1", "203.0.113.7", true},
		"client's own line":         {"", "10.0.0.1", forwardedFor + "192.0.2.1\n" + forwardedFor + "junk, 203.0.113.7", "203.0.113.7", true},
		"IPv6":                      {"", "fd00::1", forwardedFor + "192.0.2.1, [2001:db8::7]:5", "2001:db8::7", true},
		"mapped":                    {"", "::ffff:10.0.0.1", forwardedFor + "::ffff:203.0.113.7", "203.0.113.7", true},
		"direct connection":         {"", "203.0.113.7", forwardedFor + "192.0.2.1", "203.0.113.7", true},
		"client beside the proxy":   {"", "127.0.0.1", forwardedFor + "192.0.2.1, 127.0.0.1", "127.0.0.1", true},
		"a further proxy or router": {"", "10.0.0.1", forwardedFor + "192.0.2.1, 10.0.0.2", "10.0.0.2", false},
		"no address":                {"", "10.0.0.1", forwardedFor + "192.0.2.1, junk", "10.0.0.1", true},
		"no header":                 {"", "10.0.0.1", "", "10.0.0.1", false},
	} {
		t.Run(name, func(t *testing.T) {
			p := DetectPlatform(func(name string) string { return map[string]string{row.variable: "set"}[name] })
			var log strings.Builder
			x := Resolver{Proxies: p.Proxies, Header: p.Header, Log: slog.New(slog.NewTextHandler(&log, nil))}
			r := &http.Request{Method: http.MethodPost, RemoteAddr: row.peer, Header: http.Header{}}
			for line := range strings.Lines(row.headers) {
				header, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
				r.Header.Add(header, value)
			}
			_, c := x.Resolve(r)
			require.Equal(t, Addr(row.client), c.Addr)
			require.Equal(t, row.known, c.Known)
			if !c.Known {
				require.Contains(t, log.String(), "WARN")
			}
		})
	}
}
