// SPDX-License-Identifier: MIT

// Development mode. Only the program, a flag or "troupe dev" turns it on.

package server

import (
	"net"
	"os"
)

// devVariable is set to 1 by "troupe dev".
const devVariable = "TROUPE_DEV"

func hasDevVariable() bool { return os.Getenv(devVariable) == "1" }

// isUnderDevCommand reports whether "troupe dev" runs this process. Its variables alone can be copied into a deploy.
func isUnderDevCommand() bool {
	info, err := os.Stat(os.Getenv(devDirVariable))
	return hasDevVariable() && err == nil && info.IsDir()
}

// checkDev refuses development mode on a server that other machines reach. Under "troupe dev",
// these machines are the developer's own, such as a phone.
func (c *Config) checkDev() error {
	setting := c.publicSetting()
	if !c.Dev || setting == "" || c.Offline || isUnderDevCommand() {
		return nil
	}
	remedy := "add -dev=false, or remove Config.Dev"
	if hasDevVariable() {
		remedy = "unset the environment variable " + devVariable
	}
	return badConfig("development mode logs password resets and trusts local users, so it cannot be combined with %s; %s", setting, remedy)
}

// publicSetting names a setting through which other machines reach the server, or returns "".
func (c *Config) publicSetting() string {
	isLocal := func(addr string) bool { return addr == Off || isLoopback(addr) }
	switch {
	case c.platform != nil:
		return "the environment variable PORT"
	case c.PlainText:
		return "-plain-text"
	case c.TLSCert != "":
		return "-tls-cert"
	case len(c.Proxies) > 0:
		return "-proxies"
	case c.URL != "" && !isLoopback(net.JoinHostPort(hostOf(c.URL), "0")):
		return "-url " + c.URL
	case !isLocal(c.HTTP):
		return "-http " + c.HTTP
	case !isLocal(c.AdminHTTP):
		return "-admin " + c.AdminHTTP
	case c.Node.Cluster != nil && c.Node.Cluster.Credentials != nil:
		return "-certs"
	}
	return ""
}
