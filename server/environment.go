// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/forwarded"
	"github.com/troupe-go/troupe/internal/typed"
)

const (
	// platformStopTimeout fits into the 10 s after which many platforms kill a stopping process.
	platformStopTimeout = 8 * time.Second
	minAdminToken       = 16
)

// WithEnvironment returns cfg with the settings of a hosting platform's environment variables:
//
//	PORT             HTTP on all interfaces, PlainText, and a StopTimeout of 8 s unless cfg has one
//	DATABASE_URL     Database
//	PUBLIC_URL       URL; a bare domain means https
//	ALLOWED_ORIGINS  Origins, separated by commas
//	ADMIN_TOKEN      AdminPublic, and an Admin.Allow for one operator with the permission Operate
//
// With PORT, the server expects a container behind a proxy. It refuses a database file on the container's own disk.
// Without Proxies and TLSCert, it takes a client's address from the proxy that connects from a private network;
// docs/operate/proxies.md names the headers, and the variables by which it recognizes a platform.
//
// A variable replaces the value in cfg, and a flag replaces both. Spaces and quotes around a value are
// removed. An invalid value is an ErrConfig of Main, Run or New. Under "troupe dev", the variables are
// ignored, because on a developer's machine they may belong to another program.
func WithEnvironment(cfg Config) Config {
	var notes platformNotes
	for _, v := range platformVariables {
		value, isSet := os.LookupEnv(v.name)
		value = typed.Unquote(value)
		switch {
		case !isSet, value == "" && !v.refusesEmpty:
		case isUnderDevCommand():
			notes.ignored = append(notes.ignored, v.name)
		default:
			if err := v.apply(&cfg, value); err != nil {
				cfg.environmentErr = errors.Join(cfg.environmentErr, badConfig("the environment variable %s %w", v.name, err))
			}
		}
	}
	cfg.Parts = append(slices.Clip(cfg.Parts), Part{Name: "environment", Setup: notes.log})
	return cfg
}

var platformVariables = []struct {
	name  string
	apply func(cfg *Config, value string) error
	// refusesEmpty: an empty value is a mistake, and not the same as no variable.
	refusesEmpty bool
}{
	{name: "PORT", apply: applyPort},
	{name: "DATABASE_URL", apply: applyDatabaseURL, refusesEmpty: true},
	{name: "PUBLIC_URL", apply: applyPublicURL},
	{name: "ALLOWED_ORIGINS", apply: applyOrigins},
	{name: "ADMIN_TOKEN", apply: applyAdminToken},
}

// applyPort serves players on all interfaces. The platform's proxy terminates TLS.
func applyPort(cfg *Config, value string) error {
	port, err := strconv.ParseUint(value, 10, 16)
	if err != nil || port == 0 {
		return fmt.Errorf("is %q; want a number from 1 to 65535", value)
	}
	cfg.HTTP, cfg.PlainText = fmt.Sprint(":", port), true
	cfg.platform = new(forwarded.DetectPlatform(os.Getenv))
	if cfg.StopTimeout == 0 {
		cfg.StopTimeout = platformStopTimeout
	}
	return nil
}

var urlScheme = regexp.MustCompile(`^[a-z][a-z0-9+:]*://`)

// applyDatabaseURL refuses an empty value and an unresolved reference, either of which would open a new
// database on the local disk. Its error omits the value, which may contain a password.
func applyDatabaseURL(cfg *Config, value string) error {
	if !urlScheme.MatchString(value) {
		return errors.New("is empty or not a URL; want postgres://USER:PASSWORD@HOST/NAME")
	}
	cfg.Database, cfg.environmentDatabase = value, value
	return nil
}

func applyPublicURL(cfg *Config, value string) error {
	address := value
	if !strings.Contains(address, "://") {
		address = "https://" + address // platforms show a bare domain
	}
	u, err := url.Parse(address)
	isSite := err == nil && u.Hostname() != "" && !strings.HasSuffix(u.Host, ":")
	if !isSite || (u.Scheme != "https" && u.Scheme != "http") {
		return fmt.Errorf("is %q; want the address that players open, such as https://game.example", value)
	}
	cfg.URL = address
	return nil
}

// applyAdminToken serves the console on the players' port, to an operator who has the token.
func applyAdminToken(cfg *Config, value string) error {
	if len(value) < minAdminToken {
		return fmt.Errorf("is too short; want at least %d random characters, as from: openssl rand -hex 16", minAdminToken)
	}
	cfg.Admin.Allow = admin.Token(admin.Holder{User: "operator", Token: value, Most: admin.Operate})
	cfg.AdminPublic, cfg.adminSecret = true, value
	return nil
}

// platformNotes are logged when the server has its logger, and the flags are parsed.
type platformNotes struct{ ignored []string }

func (n platformNotes) log(_ context.Context, s *Server) error {
	log := s.node.Logger()
	if len(n.ignored) > 0 {
		log.Info("server: troupe dev ignores the variables of a hosting platform; use flags instead", "variables", n.ignored)
	}
	if s.cfg.platform != nil {
		log.Info("server: PORT is set, expecting a proxy that terminates TLS", "http", s.cfg.HTTP)
	}
	return nil
}
