// SPDX-License-Identifier: MIT

package server

import (
	"cmp"
	"net"
	"slices"

	"github.com/troupe-go/troupe"
)

func (c *Config) clustered() bool {
	return c.Node.Cluster != nil || len(c.Peers) > 0 || len(c.Cluster.Join) > 0 || c.Cluster.Discover != nil
}

// completeCluster sets c.Node.Cluster to a value that the server may change, or leaves it nil.
func (c *Config) completeCluster() error {
	switch {
	case c.Node.Cluster != nil:
		c.Node.Cluster = new(*c.Node.Cluster)
		return nil
	case !c.clustered() && (c.Cluster.Listen != "" || c.Cluster.Advertise != "" || c.Certs != "" || len(c.Voters) > 0):
		return badConfig("-listen, -advertise, -voters and -certs are for cluster members; add -peers")
	case !c.clustered():
		return nil
	case c.Node.Name == "":
		return badConfig("a cluster member needs -name")
	}
	name, cc := c.Node.Name, c.Cluster
	cc.Name, cc.Bootstrap, cc.DataDir, cc.Join = c.Name, nil, "", slices.Clone(cc.Join)
	self := slices.IndexFunc(c.Peers, func(p troupe.Server) bool { return p.Name == name })
	if cc.Voter = slices.Contains(c.Voters, name) || len(c.Voters) == 0 && self >= 0; cc.Voter {
		cc.DataDir = c.DataDir
	}
	if cc.Voter && self >= 0 {
		cc.Bootstrap = c.Peers
	}
	for i, p := range c.Peers {
		if i != self {
			cc.Join = append(cc.Join, p.Addr)
		}
	}
	if self >= 0 {
		cc.Advertise = cmp.Or(cc.Advertise, c.Peers[self].Addr)
	}
	if cc.Listen = cmp.Or(cc.Listen, listenFor(cc.Advertise)); cc.Listen == "" {
		return badConfig("node %q is not in -peers; correct -name, or set -advertise HOST:PORT for an additional node", name)
	}
	if c.Certs != "" {
		var err error
		if cc.Credentials, err = loadCredentials(c.Certs, name); err != nil {
			return badConfig("-certs: %w; the directory needs ca.pem, and %[2]s.pem from that CA with its %[2]s.key", err, name)
		}
	}
	if cc.Dev = cc.Credentials == nil; cc.Dev && cc.Transport == nil {
		for _, addr := range append([]string{cc.Listen}, cc.Join...) {
			if _, _, err := net.SplitHostPort(addr); err == nil && !isLoopback(addr) {
				return badConfig("the cluster address %s is not loopback, so the nodes need certificates; set -certs", addr)
			}
		}
	}
	c.Node.Cluster = &cc
	return nil
}

// listenFor returns the listen address of a node that others dial at addr. Only loopback is bound
// as it is: a host name may resolve to another address, or not yet at all.
func listenFor(addr string) string {
	if _, port, err := net.SplitHostPort(addr); err == nil && !isLoopback(addr) {
		return ":" + port
	}
	return addr
}
