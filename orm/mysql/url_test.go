// SPDX-License-Identifier: MIT

package mysql

import (
	neturl "net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
	"github.com/troupe-go/troupe/transport/certs"
)

func TestURL(t *testing.T) {
	for url, want := range map[string][4]string{
		"mysql://ann:p@ss/word@db:3307/game?tls=true":             {"ann", "p@ss/word", "db:3307", "game"},
		"mysql://ann:p%40%2F+@db/game":                            {"ann", "p@/+", "db:3306", "game"},
		"mysql://ann:100%@db/game":                                {"ann", "100%", "db:3306", "game"},
		"mysql://ann:a#b?c=d&(e):@db/game?parseTime=true":         {"ann", "a#b?c=d&(e):", "db:3306", "game"},
		"mysql://ann:a@b/c?d=e@db/game":                           {"ann", "a@b/c?d=e", "db:3306", "game"},
		"mysql://ann:12/c?d@db/game":                              {"ann", "12/c?d", "db:3306", "game"},
		"mysql://ann@corp:pw@db/game":                             {"ann@corp", "pw", "db:3306", "game"},
		"mysql://a%3Ab:pw@[::1]/game":                             {"a:b", "pw", "[::1]:3306", "game"},
		"mysql://ann:p%40@tcp(db)/game":                           {"ann", "p%40", "db:3306", "game"},
		"ann:p@ss/word@tcp(db:3307)/game?time_zone='Etc/UTC'":     {"ann", "p@ss/word", "db:3307", "game"},
		"mysql://db/game":                                         {"", "", "db:3306", "game"},
		"mysql://ann@/game":                                       {"ann", "", "127.0.0.1:3306", "game"},
		"mysql://ann@unix(/run/mysql.sock)/game":                  {"ann", "", "/run/mysql.sock", "game"},
		"mysql://ann:pw@/game?unix_socket=/cloudsql/p:r:i":        {"ann", "pw", "/cloudsql/p:r:i", "game"},
		"mysql://ann:pw@db/game?reconnect=true&pool_timeout=1":    {"ann", "pw", "db:3306", "game"},
		"jdbc:mysql://db:3307/game?user=ann@corp&password=a@b/c=": {"ann@corp", "a@b/c=", "db:3307", "game"},
	} {
		cfg, err := parseDSN(url)
		require.NoError(t, err, url)
		require.Equal(t, want, [4]string{cfg.User, cfg.Passwd, cfg.Addr, cfg.DBName}, url)
	}
	for query, want := range map[string]time.Duration{"connect_timeout=7": 7 * time.Second, "connectTimeout=7000": 7 * time.Second} {
		cfg, err := parseDSN("mysql://db/game?connection_limit=9&serverTimezone=Etc/UTC&" + query)
		require.NoError(t, err)
		require.Equal(t, want, cfg.Timeout)
		require.Equal(t, map[string]string{conns.Setting: "9"}, cfg.Params)
	}
}

func modeOf(cfg *mysql.Config) tlsMode {
	switch {
	case cfg.TLS == nil:
		return tlsUnset
	case cfg.AllowFallbackToPlaintext:
		return tlsPreferred
	case !cfg.TLS.InsecureSkipVerify:
		return tlsVerifyIdentity
	case cfg.TLS.VerifyConnection != nil:
		return tlsVerifyCA
	}
	return tlsRequired
}

func TestURLModes(t *testing.T) {
	ca := writeCerts(t, t.TempDir()) + "/ca.pem"
	for query, want := range map[string]tlsMode{
		"":                               tlsPreferred,
		"requireSSL=false&timeout=5s":    tlsPreferred,
		"tls=false":                      tlsUnset,
		"tls=skip-verify":                tlsRequired,
		"socket=/run/mysqld/mysqld.sock": tlsUnset,
		"ssl-mode=DISABLED":              tlsUnset,
		"useSSL=false&allowPublicKeyRetrieval=true":           tlsUnset,
		"ssl-mode=PREFERRED":                                  tlsPreferred,
		"ssl-mode=REQUIRED":                                   tlsRequired,
		"sslmode=require&allowFallbackToPlaintext=true":       tlsRequired,
		"useSSL=true&requireSSL=false":                        tlsRequired,
		"ssl-mode=REQUIRED&tls=preferred":                     tlsRequired,
		"ssl-mode=REQUIRED&ssl-ca=" + ca:                      tlsVerifyCA,
		"ssl_ca=" + ca:                                        tlsVerifyCA,
		"sslcert=" + ca:                                       tlsVerifyCA,
		"ssl-mode=VERIFY_CA":                                  tlsVerifyIdentity,
		"sslaccept=strict":                                    tlsVerifyIdentity,
		`ssl={"rejectUnauthorized":true}`:                     tlsVerifyIdentity,
		"ssl=%7B%22rejectUnauthorized%22%3Atrue%7D":           tlsVerifyIdentity,
		"tls=true&interpolateParams=true":                     tlsVerifyIdentity,
		"tls=true&ssl-mode=PREFERRED&ssl-ca=" + ca:            tlsVerifyIdentity,
		"sslMode=VERIFY_IDENTITY&enabledTLSProtocols=TLSv1.3": tlsVerifyIdentity,
		"ssl_verify_cert=true&ssl_verify_identity=true":       tlsVerifyIdentity,
	} {
		cfg, err := parseDSN("mysql://ann:pw@db/game?" + query)
		require.NoError(t, err, query)
		require.Equal(t, want, modeOf(cfg), query)
		require.Empty(t, cfg.Params, query)
		if want == tlsVerifyIdentity {
			require.Equal(t, "db", cfg.TLS.ServerName, query)
		}
	}
}

func TestURLRefused(t *testing.T) {
	for rest, want := range map[string]string{
		"db":                                  "and a database",
		"db:3306?ssl-mode=REQUIRED":           "and a database",
		"db/?ssl-mode=REQUIRED":               "names no database",
		"db1,,db2/game":                       "not of the form",
		"db/game?ssl-mode=STRICT":             "ssl-mode",
		"db/game?ssl":                         "ssl-mode",
		"db/game?sslidentity=a.p12":           "sslidentity",
		"db/game?trustCertificateKeyStoreUrl": "ssl-ca",
		"db/game?sslpassword=secret":          "sslpassword",
		"db/game?ssl-mode=REQUIRED&tls=false": "both on and off",
		"db/game?ssl-ca=/no/a@b/ca.pem":       "ssl-ca: open /no/a@b/ca.pem",
		"db/game?ssl-ca=url.go":               "no PEM certificate",
		"db/game?auth-plugin=x":               "auth-plugin",
		"db/game?ssl-mode=REQUIRED&ssl-ca=":   "ssl-ca is empty",
		"db/game?timeout=10":                  "parameter timeout",
		"db/game?readTimeout=":                "parameter readTimeout",
		"db/game?parseTime=yes":               "parameter parseTime",
		"db/game?passwd=(secret":              "rename the parameter passwd",
		"db/game&password=secret":             "not of the form",
		"db/game?strict=true":                 "strict",
	} {
		_, err := Open("mysql://ann:secret/secret@"+rest, Options{})
		require.ErrorIs(t, err, orm.ErrConfig, rest)
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), "secret")
	}
}

func TestUnknownParameter(t *testing.T) {
	err := openWith(t, "cacheEverything=true").Migrate(t.Context(), nil)
	require.ErrorContains(t, err, "cacheEverything")
	require.ErrorContains(t, err, "remove that parameter")
}

// FuzzURL: an encoded password arrives whole, and no other password makes the parser panic.
func FuzzURL(f *testing.F) {
	f.Add("a@b/c?d=e")
	f.Fuzz(func(t *testing.T, password string) {
		if !strings.ContainsAny(password, "?&") || !aboutTLS.MatchString(paramKey(password)) { // it must not read files
			_, _ = parseDSN("mysql://ann:" + password + "@db/game")
		}
		cfg, err := parseDSN("mysql://" + neturl.UserPassword("ann", password).String() + "@db/game?ssl-mode=REQUIRED")
		require.NoError(t, err)
		require.Equal(t, [2]string{password, "db:3306"}, [2]string{cfg.Passwd, cfg.Addr})
	})
}

// writeCerts writes ca.pem, the pair server.pem and server.key for localhost, and other.pem, the
// certificate of another CA. It returns dir.
func writeCerts(t *testing.T, dir string) string {
	files := make(map[string][]byte)
	for _, name := range []string{"other.pem", "ca.pem"} {
		ca, err := certs.NewCA("test", time.Hour)
		require.NoError(t, err)
		files[name], _, err = ca.PEM()
		require.NoError(t, err)
		files["server.pem"], files["server.key"], err = ca.IssueAt("db", nil, []string{"localhost"}, time.Hour)
		require.NoError(t, err)
	}
	for name, data := range files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), data, 0o644))
	}
	return dir
}
