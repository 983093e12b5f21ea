// SPDX-License-Identifier: MIT

// Connection URLs as managed services, Prisma and JDBC write them.

package mysql

import (
	"fmt"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

const hostPort = `(?:[^@/:?,()]+|\[[^]]+\])(?::\d+)?`

var (
	urlScheme = regexp.MustCompile(`^(jdbc:)?(mysql|mariadb)://`)
	// urlHead matches all before the query: the user and password, which may contain any character;
	// the driver's form of an address, or hosts; and the database.
	urlHead = regexp.MustCompile(`(?s)^(?:(.*)@)?(?:([^@()/:]+\([^@]*\)|tcp|unix|)|(` + hostPort + `(?:,` + hostPort + `)*))/([^/?]*)$`)
	// variable matches the name of a server variable.
	variable  = regexp.MustCompile(`^[\w@.]+$`)
	paramName = regexp.MustCompile(`^[\w@.-]+$`)
	// aboutTLS matches names that may be meant to protect the connection.
	aboutTLS = regexp.MustCompile(`ssl|tls|cert|encrypt$|store(url|password|type)`)
)

// errMalformed does not quote the URL, because any part of it may belong to the password.
var errMalformed = fmt.Errorf("%w: the URL is not of the form mysql://user:password@host:port/database?name=value, "+
	"with a host and a database; percent-encode special characters in parameters", orm.ErrConfig)

// paramKey returns the name of a parameter without the differences between clients: sslMode,
// ssl-mode and ssl_mode are all sslmode.
func paramKey(name string) string {
	return strings.ToLower(strings.NewReplacer("-", "", "_", "").Replace(name))
}

// ignored reports whether a parameter tunes another client and has no effect here.
func ignored(name string) bool {
	switch name {
	case "allowPublicKeyRetrieval", "autoReconnect", "reconnect", "serverTimezone", "connectionTimeZone", "useUnicode",
		"characterEncoding", "useLegacyDatetimeCode", "zeroDateTimeBehavior", "rewriteBatchedStatements", "cachePrepStmts",
		"useServerPrepStmts", "tcpKeepAlive", "socketTimeout", "socket_timeout", "pool_timeout", "statement_cache_size":
		return true
	}
	return false
}

// cutQuery splits a URL without a scheme into the submatches of urlHead and the query. Both a
// password and a parameter may contain "?", "@" and "/".
func cutQuery(s string) (head []string, query string) {
	for i := range len(s) + 1 {
		if i < len(s) && s[i] != '?' {
			continue
		}
		query = s[min(i+1, len(s)):]
		if head = urlHead.FindStringSubmatch(s[:i]); head != nil && plausible(query) {
			return head, query
		}
	}
	return nil, ""
}

// plausible reports whether query is not just the end of a password, a host and a database.
func plausible(query string) bool {
	for pair := range strings.SplitSeq(query, "&") {
		name, _, _ := strings.Cut(pair, "=")
		key := paramKey(name)
		_, after, _ := strings.Cut(pair, "@")
		free := key == "password" || key == "socket" || key == "unixsocket" || aboutTLS.MatchString(key)
		if pair != "" && !paramName.MatchString(name) || strings.Contains(after, "/") && !free {
			return false
		}
	}
	return true
}

// unescape decodes percent-encoding. It keeps text with a plain percent sign.
func unescape(s string) string {
	if plain, err := url.PathUnescape(s); err == nil {
		return plain
	}
	return s
}

// parseDSN parses a URL or a DSN of the driver. The user and password of the driver's form,
// user:password@tcp(host)/database, are not percent-encoded.
func parseDSN(dsn string) (*mysql.Config, error) {
	head, query := cutQuery(dsn[len(urlScheme.FindString(dsn)):])
	if head == nil || strings.Contains(strings.ToLower(head[4]), "password=") {
		return nil, errMalformed
	}
	p := urlParams{address: head[2]}
	p.user, p.password, _ = strings.Cut(head[1], ":")
	hosts := splitHosts(head[3])
	if len(hosts) > 0 {
		p.user, p.password, p.address = unescape(p.user), unescape(p.password), "tcp("+hosts[0]+")"
	}
	for pair := range strings.SplitSeq(query, "&") {
		if err := p.add(pair); err != nil {
			return nil, fmt.Errorf("%w: %w", orm.ErrConfig, err)
		}
	}
	cfg, err := mysql.ParseDSN(p.address + "/" + head[4] + "?" + strings.Join(p.rest, "&"))
	if err == nil {
		err = p.tls.apply(cfg)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", orm.ErrConfig, err)
	}
	cfg.User, cfg.Passwd = p.user, p.password
	if len(hosts) > 1 && isTCP(cfg) {
		cfg.Addr = strings.Join(hosts, ",") // see configFor
	}
	return cfg, nil
}

// splitHosts returns each host of a URL with its port.
func splitHosts(list string) (hosts []string) {
	for host := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' }) {
		if _, _, err := net.SplitHostPort(host); err != nil {
			host += ":3306"
		}
		hosts = append(hosts, host)
	}
	return hosts
}

// urlParams collects the parameters of a URL.
type urlParams struct {
	user, password, address string
	tls                     tlsParams
	// rest is for the driver, which sends the parameters that it does not know to the server.
	rest []string
}

func (p *urlParams) add(pair string) error {
	name, raw, hasValue := strings.Cut(pair, "=")
	value := unescape(raw)
	switch key := paramKey(name); {
	case name == "tls" && hasValue:
		p.rest = append(p.rest, "tls="+url.QueryEscape(value))
	case aboutTLS.MatchString(key):
		return p.tls.add(name, value)
	case !hasValue, ignored(name):
	case key == "user":
		p.user = value
	case key == "password":
		p.password = value
	case key == "socket", key == "unixsocket":
		p.address = "unix(" + value + ")"
	case key == "connectionlimit":
		p.rest = append(p.rest, conns.Setting+"="+url.QueryEscape(value))
	case key == paramKey(allowReplicaParam):
		allowed, err := strconv.ParseBool(value)
		if err != nil {
			return fmt.Errorf("the parameter %s is neither true nor false", name)
		}
		p.rest = append(p.rest, allowReplicaParam+"="+strconv.FormatBool(allowed))
	case key == "connecttimeout":
		n, err := strconv.ParseUint(value, 10, 31)
		if err != nil {
			return fmt.Errorf("the parameter %s is not a number; replace it by timeout, such as timeout=10s", name)
		}
		unit := time.Second
		if name == "connectTimeout" { // JDBC
			unit = time.Millisecond
		}
		p.rest = append(p.rest, "timeout="+(time.Duration(n)*unit).String())
	case key == "pwd", key == "pass", key == "passwd": // the server's error could quote the value
		return fmt.Errorf("rename the parameter %s to password", name)
	case name == "strict", !variable.MatchString(name): // the driver panics on strict
		return fmt.Errorf("remove the unknown parameter %s", name)
	default:
		pair = name + "=" + strings.ReplaceAll(raw, "/", "%2F")
		if _, err := mysql.ParseDSN("/?" + pair); err != nil { // the driver does not name the parameter
			return fmt.Errorf("the parameter %s: %w", name, err)
		}
		p.rest = append(p.rest, pair)
	}
	return nil
}
