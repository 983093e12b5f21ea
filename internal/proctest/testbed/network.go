// SPDX-License-Identifier: MIT

//go:build linux

package testbed

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"strconv"
	"strings"
)

// The last bytes of the addresses that are not those of nodes.
const (
	driverHost   = 1
	databaseHost = 2
	delayHost    = 3
	firstNode    = 10
)

// MaxNodes is the number of addresses for nodes.
const MaxNodes = 240

// DriverIP returns the address at which nodes reach this process.
func DriverIP() string { return hostIP(driverHost) }

// DatabaseIP returns a second address of this process's network, so that a node can be cut off from
// the database and not from its clients.
func DatabaseIP() string { return hostIP(databaseHost) }

// NodeIP returns the address with the number n, which is below MaxNodes.
func NodeIP(n int) string { return hostIP(firstNode + n) }

func hostIP(host int) string {
	if !Isolated() {
		return "127.0.0.1"
	}
	return fmt.Sprintf("10.77.0.%d", host)
}

func hostMAC(host byte) net.HardwareAddr { return net.HardwareAddr{2, 0, 10, 77, 0, host} }

// makeBridge sets the bridge's MAC address. Otherwise the bridge takes that of a port, which changes
// whenever ports come and go.
func makeBridge(ctx context.Context) error {
	return ipBatch(ctx, 0, "link set lo up", fmt.Sprintf("link add br0 address %s type bridge", hostMAC(driverHost)),
		"addr add "+DriverIP()+"/24 dev br0", "addr add "+DatabaseIP()+"/24 dev br0", "link set br0 up")
}

// Connect gives a process of StartNode the address NodeIP(n), and lets its program begin. link names
// the node's port at the bridge. Connect kills the process if it fails.
func (b *Bed) Connect(ctx context.Context, p *Node, link string, n int) error {
	if p.release == nil {
		return nil
	}
	defer p.release.Close()
	_ = Run(ctx, "ip link del %s", link) // a predecessor's link, which may be gone
	inner := []string{"link set lo up", "link set eth0 up", "addr add " + NodeIP(n) + "/24 dev eth0"}
	if b.delayed {
		inner = append(inner, delayRoutes()...)
	}
	err := ipBatch(ctx, 0,
		fmt.Sprintf("link add %s type veth peer name eth0 address %s netns %d", link, hostMAC(byte(firstNode+n)), p.PID()),
		"link set "+link+" master br0 up")
	if err == nil {
		err = ipBatch(ctx, p.PID(), inner...)
	}
	if err != nil {
		p.Kill()
	}
	return err
}

// ipBatch runs commands of ip(8) in the network namespace of the process pid, or in this one for 0.
func ipBatch(ctx context.Context, pid int, lines ...string) error {
	cmd := exec.CommandContext(ctx, "ip", "-batch", "-")
	if pid != 0 {
		cmd = exec.CommandContext(ctx, "nsenter", "-t", strconv.Itoa(pid), "-n", "ip", "-batch", "-")
	}
	cmd.Stdin = strings.NewReader(strings.Join(lines, "\n") + "\n")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("ip %s: %w: %s", strings.Join(lines, "; "), err, out)
	}
	return nil
}
